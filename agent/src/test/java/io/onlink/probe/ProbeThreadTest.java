package io.onlink.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.crypto.Keyring;
import io.onlink.crypto.ProbeMac;
import io.onlink.guard.DroppedSource;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.Namespace;
import io.onlink.linux.TunnelSocket;
import io.onlink.mesh.NodeName;
import io.onlink.thread.InputFaults;
import io.onlink.thread.Uncaught;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A prober on a real socket. Its only peer, h2, never answers. */
@Tag("netns")
class ProbeThreadTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final TunnelSocket.Place PLACE =
            new TunnelSocket.Place(Namespace.TUNNEL, Ipv4.parse("10.42.1.0"), ProbeThread.PORT);
    private static final Target H2 =
            Targets.of(new NodeName("h2"), List.of(Ipv4.parse("10.42.2.0")), true, true, Ipv4.parse("172.31.7.2"), 0);
    private static final String SILENT =
            "^h2 10\\.42\\.2\\.0 .*: the agents can talk, but no tunnel packet arrives.*\n$";
    private static final String CANNOT_PROBE =
            "^trouble cannot probe through the tunnel: .*\nh2 .*: not measured: cannot probe through the tunnel";

    private static ProbeThread start(Supplier<Set<DroppedSource>> dropped) {
        ProbeThread.Callbacks callbacks =
                new ProbeThread.Callbacks(() -> {}, dropped, peer -> {}, nodeIp -> {}, () -> {});
        ProbeThread probing = ProbeThread.start(PLACE, Prefix.of(PLACE.address(), 24), Keyring.INSECURE, callbacks);
        probing.peers(List.of(H2), 1480);
        return probing;
    }

    /** Why it cannot probe, if so, and a line for each path. */
    private static String text(ProbeThread probing) {
        String problem = probing.problem();
        return (problem.isEmpty() ? "" : "trouble " + problem + "\n")
                + probing.paths().stream().map(path -> path + "\n").collect(Collectors.joining());
    }

    private static void awaitText(ProbeThread probing, String pattern) {
        await().atMost(SOON).untilAsserted(() -> assertThat(text(probing)).containsPattern(pattern));
    }

    private static void addRoute() throws Exception {
        Namespace.run("ip route add 10.42.2.0/24 dev " + Namespace.TUNNEL);
    }

    @Test
    void probesContinueInRecreatedTunnel() throws Exception {
        Namespace.inside(() -> {
            addRoute();
            try (ProbeThread probing = start(Set::of)) {
                awaitText(probing, SILENT);

                Namespace.run("ip link delete " + Namespace.TUNNEL);
                awaitText(probing, CANNOT_PROBE);
                assertThat(text(probing)).doesNotContain("protocol 4");
                assertThat(probing.isUp()).isFalse();

                Namespace.run("ip link add " + Namespace.TUNNEL + " type veth peer name far");
                Namespace.run("ip link set far up");
                Namespace.run("ip address add 10.42.1.0/32 dev " + Namespace.TUNNEL);
                Namespace.run("ip link set " + Namespace.TUNNEL + " up");
                addRoute();
                awaitText(probing, SILENT);
            }
        });
    }

    @Test
    void probesStartOnceThePortIsFree() throws Exception {
        Namespace.inside(() -> {
            addRoute();
            TunnelSocket other = TunnelSocket.open(PLACE, 100);
            try (other;
                    ProbeThread probing = start(Set::of)) {
                awaitText(probing, CANNOT_PROBE);
                assertThat(text(probing)).contains("5116");
                assertThat(probing.isUp()).isFalse();

                other.close();
                await().atMost(SOON).until(probing::isUp);
            }
        });
    }

    @Test
    void internalErrorEndsTheAgent() throws Exception {
        Namespace.inside(() -> {
            addRoute();
            Supplier<Set<DroppedSource>> dropped = () -> {
                throw new IllegalStateException("thrown by the test");
            };
            try (Uncaught uncaught = new Uncaught();
                    ProbeThread probing = start(dropped)) {
                assertThat(uncaught.fault()).hasMessage("thrown by the test");
                assertThat(probing.isUp()).isFalse();
            }
        });
    }

    @Test
    void faultDropsOnlyThatPacket() throws Exception {
        Namespace.inside(() -> {
            Namespace.run("ip address add 10.42.2.0/32 dev lo");
            // Only a received probe is reported as authenticated.
            ProbeThread.Callbacks callbacks = new ProbeThread.Callbacks(
                    () -> {},
                    Set::of,
                    peer -> {},
                    nodeIp -> {
                        throw new IllegalStateException("thrown by the test");
                    },
                    () -> {});
            byte[] probe = new Packet(false, Packet.SMALL, 2, 0, 1)
                    .encode(
                            new ProbeMac(Keyring.INSECURE, "probe"),
                            new Packet.Addresses(H2.addresses().get(0), PLACE.address()));
            long before = InputFaults.PROBE.count();
            try (ProbeThread probing =
                            ProbeThread.start(PLACE, Prefix.of(PLACE.address(), 24), Keyring.INSECURE, callbacks);
                    DatagramChannel sender = DatagramChannel.open().bind(new InetSocketAddress("10.42.2.0", 0))) {
                probing.peers(List.of(H2), 1480);
                await().atMost(SOON).until(probing::isUp);
                for (int i = 0; i < 2; i++) {
                    sender.send(ByteBuffer.wrap(probe), new InetSocketAddress("10.42.1.0", ProbeThread.PORT));
                }
                await().atMost(SOON).until(() -> InputFaults.PROBE.count() == before + 2);
                assertThat(probing.isUp()).isTrue();
            }
        });
    }

    @Test
    void emptyMeshHasNoPaths() throws Exception {
        Namespace.inside(() -> {
            ProbeThread.Callbacks callbacks =
                    new ProbeThread.Callbacks(() -> {}, Set::of, peer -> {}, nodeIp -> {}, () -> {});
            try (ProbeThread probing =
                    ProbeThread.start(PLACE, Prefix.of(PLACE.address(), 24), Keyring.INSECURE, callbacks)) {
                awaitText(probing, "^$");
            }
        });
    }
}
