package io.onlink.feature.encryption.xfrm;

import static io.onlink.linux.Namespace.TUNNEL;
import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.feature.encryption.ipsec.EspPeer;
import io.onlink.feature.encryption.ipsec.EspPolicy;
import io.onlink.feature.encryption.ipsec.EspReconciler;
import io.onlink.feature.encryption.ipsec.EspSettings;
import io.onlink.feature.encryption.ipsec.EspState;
import io.onlink.linux.model.Outer;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes policies to this kernel and reads them with ip(8). States need ESP: see lab/scenarios/encrypt. */
@Tag("netns")
class XfrmTest {
    private static final Ipv4 A = Ipv4.parse("192.0.2.1");
    private static final Ipv4 B = Ipv4.parse("192.0.2.2");
    private static final EspPolicy FOU = new EspPolicy(
            new EspPolicy.Selector(true, A, B, 17, 0, 5117, 0), new EspState(A, B, 0x8badf00d, false), false);
    private static final EspPolicy VTI = new EspPolicy(
            new EspPolicy.Selector(false, B, Ipv4.ANY, 0, 0, 0, B.bits()), new EspState(B, A, 0, true), true);

    @Test
    void policiesAreWrittenReadAndDeleted() throws Exception {
        inside(() -> {
            try (Xfrm xfrm = Xfrm.open()) {
                xfrm.add(new EspPolicy(FOU.selector(), FOU.template(), true));
                xfrm.replace(FOU);
                xfrm.add(VTI);
                assertThat(xfrm.policies()).containsExactlyInAnyOrder(FOU, VTI);
                assertThat(run("ip xfrm policy"))
                        .contains(
                                "src 192.0.2.1/32 dst 192.0.2.2/32",
                                "dport 5117",
                                "dir out priority 114",
                                "spi 0x8badf00d reqid 114000000 mode transport",
                                "dir in action block",
                                "mark 0xc0000202/0xffffffff",
                                "mode tunnel");
                xfrm.delete(VTI);
                xfrm.delete(VTI);
                assertThat(xfrm.policies()).containsExactly(FOU);
            }
        });
    }

    @Test
    void listenerHearsOfEachPolicyOnceTheKernelHasIt() throws Exception {
        inside(() -> {
            try (Xfrm xfrm = Xfrm.open()) {
                EspPolicy blocking = new EspPolicy(FOU.selector(), FOU.template(), true);
                List<List<EspPolicy>> heard = new ArrayList<>();
                xfrm.onPolicy(() -> heard.add(xfrm.policies()));
                xfrm.add(blocking);
                xfrm.replace(FOU);
                assertThat(heard).containsExactly(List.of(blocking), List.of(FOU));
            }
        });
    }

    @Test
    void policiesOfOtherProgramsStay() throws Exception {
        inside(() -> {
            run("ip xfrm policy add dir out src 192.0.2.1 dst 192.0.2.2 proto 17 dport 5117 tmpl proto esp reqid 1");
            String before = run("ip xfrm policy");
            assertThat(Xfrm.isInstalled()).isFalse();
            try (Xfrm xfrm = Xfrm.open()) {
                xfrm.add(FOU);
                xfrm.replace(FOU);
                xfrm.add(VTI);
            }
            assertThat(Xfrm.removeAll(TUNNEL)).isTrue();
            assertThat(run("ip xfrm policy")).isEqualTo(before);
        });
    }

    @Test
    void requireBlocksEveryPeerWithoutKeys() throws Exception {
        Map<Ipv4, EspPeer> peers = new HashMap<>();
        IntStream.range(0, 100).forEach(i -> peers.put(new Ipv4(B.bits() + i), EspPeer.SILENT));
        EspSettings settings =
                new EspSettings(A, Set.of(Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED), 1, List.of(), List.of());
        inside(() -> {
            run("ip link add other0 up type bridge");
            run("ip address add 192.0.2.1/24 dev other0");
            try (Xfrm xfrm = Xfrm.open();
                    Xfrm another = Xfrm.open();
                    XfrmEvents own = XfrmEvents.open(xfrm);
                    XfrmEvents events = XfrmEvents.open(another);
                    DatagramChannel socket = DatagramChannel.open()) {
                EspReconciler reconciler = new EspReconciler(settings, xfrm, null, new Random(1));
                reconciler.reconcile(peers, Map.of(), 0);
                assertThatThrownBy(() -> socket.send(
                                ByteBuffer.allocate(1), new InetSocketAddress(B.toString(), Outer.FOU.port())))
                        .isInstanceOf(IOException.class);
                assertThat(socket.send(ByteBuffer.allocate(1), new InetSocketAddress(B.toString(), 5114)))
                        .isEqualTo(1);

                assertThat(own.await(0)).as("own changes end the wait").isFalse();
                assertThat(events.await(0)).isTrue();
                reconciler.reconcile(peers, Map.of(), TimeUnit.MINUTES.toNanos(1));
                assertThat(events.await(0))
                        .as("the second pass changes something")
                        .isFalse();
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"199, 32 32, 32 32", "200, 32 32, 0 32", "200, 24 24, 24 24"})
    void manyPeersAreHashedByTheirAddressUntilAllIsRemoved(int peers, String before, String during) throws Exception {
        inside(() -> {
            run("ip xfrm policy set hthresh4 " + before);
            EspSettings settings =
                    new EspSettings(A, Set.of(Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED), 1, List.of(), List.of());
            try (Xfrm xfrm = Xfrm.open()) {
                new EspReconciler(settings, xfrm, null, new Random(1))
                        .reconcile(
                                IntStream.range(0, peers)
                                        .boxed()
                                        .collect(Collectors.toMap(i -> new Ipv4(B.bits() + i), i -> EspPeer.SILENT)),
                                Map.of(),
                                0);
            }
            assertThat(run("ip -s -s xfrm policy count"))
                    .contains("IPv4 thresholds: local " + during.replace(" ", " remote "));

            Xfrm.removeAll(TUNNEL);
            assertThat(run("ip -s -s xfrm policy count"))
                    .contains("IPv4 thresholds: local " + before.replace(" ", " remote "));
        });
    }

    @Test
    void switchThatBypassesPoliciesIsNamed() throws Exception {
        inside(() -> {
            run("ip link add other0 up type bridge");
            run("ip address add 192.0.2.1/24 dev other0");
            try (LinuxKernel kernel = LinuxKernel.open(TUNNEL)) {
                assertThat(XfrmSwitches.problem(kernel.dump(), A)).isEmpty();
                run("sysctl -w net.ipv4.conf.other0.disable_xfrm=1");
                assertThat(XfrmSwitches.problem(kernel.dump(), A).orElseThrow())
                        .contains("net.ipv4.conf.other0.disable_xfrm is set");
            }
        });
    }

    @Test
    void flushEndsTheWait() throws Exception {
        inside(() -> {
            run("ip xfrm policy add dir out src 192.0.2.1");
            try (Xfrm xfrm = Xfrm.open();
                    XfrmEvents events = XfrmEvents.open(xfrm)) {
                assertThat(events.await(0)).isFalse();
                run("ip xfrm policy flush");
                assertThat(events.await(0)).isTrue();
                assertThat(events.takeChanged()).isTrue();
                events.wake();
                assertThat(events.await(0)).isTrue();
                assertThat(events.takeChanged()).isFalse();
                assertThat(events.await(0)).isFalse();
            }
        });
    }

    @Test
    void segmentationOffloadIsSwitchedOffAndOn() throws Exception {
        inside(() -> {
            try (Segmentation segmentation = Segmentation.open()) {
                segmentation.offload(List.of("missing0", TUNNEL), false);
                assertThat(run("ethtool -k " + TUNNEL))
                        .contains(
                                "tcp-segmentation-offload: off",
                                "tx-udp-segmentation: off",
                                "tx-gso-list: off",
                                "generic-segmentation-offload: on");
                segmentation.offload(List.of(TUNNEL), true);
                assertThat(run("ethtool -k " + TUNNEL))
                        .contains("tcp-segmentation-offload: on", "tx-udp-segmentation: on");
            }
        });
    }
}
