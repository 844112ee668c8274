package io.onlink.feature.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.ProbeMac;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.InputFaults;
import io.onlink.base.thread.Uncaught;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.path.probe.Packet;
import io.onlink.feature.path.probe.Probes;
import io.onlink.feature.path.probe.Target;
import io.onlink.feature.path.probe.Targets;
import io.onlink.linux.Namespace;
import io.onlink.linux.TunnelSocket;
import io.onlink.linux.model.KernelException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A prober on a real socket. Its only peer, h2, never answers. */
@Tag("netns")
class PathThreadTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final TunnelSocket.Place PLACE =
            new TunnelSocket.Place(Namespace.TUNNEL, Ipv4.parse("10.42.1.0"), Probes.PORT);
    private static final Target H2 =
            Targets.of(new NodeName("h2"), List.of(Ipv4.parse("10.42.2.0")), true, true, Ipv4.parse("172.31.7.2"), 0);
    private static final String SILENT =
            "^h2 10\\.42\\.2\\.0 .*: the agents can talk, but no tunnel packet arrives.*\n$";
    private static final String CANNOT_PROBE =
            "^trouble cannot probe through the tunnel: .*\nh2 .*: not measured: cannot probe through the tunnel";

    private static PathThread start(PathIo agent, Target... peers) throws KernelException {
        PathThread probing = new PathThread(QuietAgent.settings(Namespace.TUNNEL), agent);
        probing.tell((paths, now) -> paths.of(Family.IPV4).peers(List.of(peers), 1480, now));
        probing.start(Keyring.INSECURE);
        return probing;
    }

    /** Why it cannot probe, if so, and a line for each path. */
    private static String text(PathThread probing) {
        String problem = probing.read(paths -> paths.of(Family.IPV4).trouble());
        return (problem.isEmpty() ? "" : "trouble " + problem + "\n")
                + probing.read(paths -> paths.of(Family.IPV4).paths(Optional.empty(), System.nanoTime())).stream()
                        .map(path -> path + "\n")
                        .collect(Collectors.joining());
    }

    private static void awaitText(PathThread probing, String pattern) {
        await().atMost(SOON).untilAsserted(() -> assertThat(text(probing)).containsPattern(pattern));
    }

    private static void addRoute() throws Exception {
        Namespace.run("ip route add 10.42.2.0/24 dev " + Namespace.TUNNEL);
    }

    @Test
    void probesContinueInRecreatedTunnel() throws Exception {
        Namespace.inside(() -> {
            addRoute();
            try (PathThread probing = start(new QuietAgent(), H2)) {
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
                    PathThread probing = start(new QuietAgent(), H2)) {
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
            PathIo agent = new QuietAgent() {
                @Override
                public void readDrops() {
                    throw new IllegalStateException("thrown by the test");
                }
            };
            try (Uncaught uncaught = new Uncaught();
                    PathThread probing = start(agent, H2)) {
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
            PathIo agent = new QuietAgent() {
                @Override
                public void authenticated(Ipv4 nodeIp) {
                    throw new IllegalStateException("thrown by the test");
                }
            };
            byte[] probe = new Packet(false, Packet.SMALL, 2, 0, 1)
                    .encode(
                            new ProbeMac(Keyring.INSECURE, "probe"),
                            new Packet.Addresses(H2.addresses().get(0), PLACE.address()));
            long before = InputFaults.PROBE.count();
            try (PathThread probing = start(agent, H2);
                    DatagramChannel sender = DatagramChannel.open().bind(new InetSocketAddress("10.42.2.0", 0))) {

                await().atMost(SOON).until(probing::isUp);
                for (int i = 0; i < 2; i++) {
                    sender.send(ByteBuffer.wrap(probe), new InetSocketAddress("10.42.1.0", Probes.PORT));
                }
                await().atMost(SOON).until(() -> InputFaults.PROBE.count() == before + 2);
                assertThat(probing.isUp()).isTrue();
            }
        });
    }

    @Test
    void emptyMeshHasNoPaths() throws Exception {
        Namespace.inside(() -> {
            try (PathThread probing = start(new QuietAgent())) {
                awaitText(probing, "^$");
            }
        });
    }
}
