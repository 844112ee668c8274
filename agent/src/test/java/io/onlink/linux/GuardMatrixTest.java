package io.onlink.linux;

import static io.onlink.feature.guard.rules.Tables.table;
import static io.onlink.linux.Packets.IPIP;
import static io.onlink.linux.Packets.UDP;
import static io.onlink.linux.Packets.packet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.rules.DroppedSource;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardDiff;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.GuardedHost;
import io.onlink.feature.guard.rules.InstalledGuard;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * These tests send twenty kinds of packets to the guard (Onlink's packet filter for tunnel traffic) on host A. Hosts A,
 * B and C form a mesh, and host X is outside the mesh.
 *
 * <p>Host A is 10.99.0.1, with the subnet 10.42.1.0/24 and the LAN 192.168.50.0/24. Host B is 10.99.0.2 with
 * 10.42.2.0/24, and host C is 10.99.0.3 with 10.42.3.0/24.
 *
 * <p>The real nf_tables of the running kernel filters the packets. A raw socket replaces the ipip module: the socket
 * receives the IPIP packets that the guard accepts, and the test sends their inner packets through a veth named tunl0.
 */
@Tag("netns")
class GuardMatrixTest {
    private static final String A = "10.99.0.1";
    private static final String B = "10.99.0.2";
    private static final String C = "10.99.0.3";
    private static final String X = "10.99.0.66";
    private static final String W = "10.42.1.5";
    private static final byte[] DATA = new byte[64];
    private static final GuardTable PEERS = table("10.42.1.0/24", B + " . 10.42.2.0/24", C + " . 10.42.3.0/24");

    private static void inside(Body body) throws Exception {
        Namespace.inside(() -> {
            if (Namespace.run("ip link show").contains(" tunl0@")) {
                // The ipip module puts its own tunl0 into every namespace, but the test needs that name for a veth.
                Namespace.run("ip link set tunl0 name real0");
            }
            Namespace.run("ip link add tunl0 type veth peer name wire");
            Namespace.run("ip address add 10.42.1.0/32 dev tunl0");
            Namespace.run("ip address add " + A + "/32 dev lo");
            Namespace.run("ip link set wire up");
            Namespace.run("ip link set tunl0 up");
            Namespace.run("ip route add 10.99.0.0/24 dev tunl1");
            // This nftables table counts the packets from tunl0 that Onlink's packet filter (the guard) has accepted.
            Namespace.feed("nft -f -", """
                    table ip behind {
                      counter in { }
                      chain c { type filter hook prerouting priority -290; iifname "tunl0" counter name in; }
                    }
                    """);
            try (NftGuard guard = NftGuard.open("tunl0");
                    Packets packets = new Packets("wire")) {
                guard.fitTo(host(true));
                guard.apply(new GuardChange.Rewrite(PEERS));
                body.run(guard, packets);
            }
        });
    }

    private static GuardedHost host(boolean standIn) {
        return new GuardedHost(Optional.of(Prefix.parse("10.42.1.0/24")), Optional.of("mybr0"), standIn);
    }

    private interface Body {
        void run(NftGuard guard, Packets packets) throws Exception;
    }

    private static byte[] tunnel(String outer, String from, String to) {
        return packet(outer, A, IPIP, packet(from, to, UDP, DATA));
    }

    private static long behind() throws Exception {
        return Long.parseLong(
                Namespace.run("nft list counter ip behind in").replaceAll("(?s).*packets ([0-9]+).*", "$1"));
    }

    private static long dropped(NftGuard guard) throws Exception {
        return guard.counts(false).dropped().values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /**
     * Returns whether an IPIP packet passes the tunnel packet filter {@code guard} both before and after decapsulation.
     * {@code pieces} holds the whole packet or its fragments.
     */
    private static boolean letIn(NftGuard guard, Packets packets, byte[]... pieces) throws Exception {
        long before = dropped(guard);
        Arrays.stream(pieces).forEach(packets::send);
        byte[] inner = received(guard, packets, before);
        if (inner == null) {
            return false;
        }
        long in = behind();
        packets.inject(inner);
        await().pollInterval(Duration.ofMillis(5)).until(() -> behind() > in || dropped(guard) > before);
        return behind() > in;
    }

    private static byte @Nullable [] received(NftGuard guard, Packets packets, long before) throws Exception {
        byte[][] inner = new byte[1][];
        await().pollInterval(Duration.ofMillis(2)).until(() -> {
            inner[0] = packets.received();
            return inner[0] != null || dropped(guard) > before;
        });
        return inner[0];
    }

    private static byte[][] inTwoFragments(byte[] inner) {
        byte[] first = Arrays.copyOfRange(inner, 0, 48);
        byte[] second = Arrays.copyOfRange(inner, 48, inner.length);
        return new byte[][] {
            packet(B, A, IPIP, first, new byte[0], 0x2000), packet(B, A, IPIP, second, new byte[0], 48 / 8)
        };
    }

    private static byte[] nested(int depth) {
        byte[] packet = packet("10.42.2.5", "10.42.1.0", UDP, DATA);
        for (int i = 1; i < depth; i++) {
            packet = packet("10.42.2.5", "10.42.1.0", IPIP, packet);
        }
        return packet(B, A, IPIP, packet);
    }

    private static Map<String, byte[][]> legitimate() {
        Map<String, byte[][]> cases = new LinkedHashMap<>();
        cases.put("B itself to A itself", one(tunnel(B, "10.42.2.0", "10.42.1.0")));
        cases.put("a workload of B to W", one(tunnel(B, "10.42.2.5", W)));
        cases.put("a workload of C to A itself", one(tunnel(C, "10.42.3.9", "10.42.1.0")));
        cases.put("of B in two fragments", inTwoFragments(packet("10.42.2.5", W, UDP, DATA)));
        return cases;
    }

    private static Map<String, byte[][]> hostile() {
        Map<String, byte[][]> cases = new LinkedHashMap<>();
        cases.put("stranger: X with its own address", one(tunnel(X, X, "10.42.1.0")));
        cases.put("stranger: X as a workload of B", one(tunnel(X, "10.42.2.5", W)));
        cases.put("stranger: X as a workload of A", one(tunnel(X, "10.42.1.9", "10.42.1.0")));
        cases.put("stranger: X as A itself", one(tunnel(X, A, A)));
        cases.put("stranger: X to loopback", one(tunnel(X, "10.42.2.5", "127.0.0.1")));
        cases.put("stranger: X from the internet", one(tunnel(X, "8.8.8.8", W)));
        cases.put("stranger: X to A's LAN", one(tunnel(X, X, "192.168.50.9")));
        cases.put("stranger: X to C by A", one(tunnel(X, X, "10.42.3.5")));
        cases.put("spoofed: B as a workload of C", one(tunnel(B, "10.42.3.9", W)));
        cases.put("spoofed: B from the internet", one(tunnel(B, "8.8.8.8", W)));
        cases.put("not_ours: B to A's LAN", one(tunnel(B, "10.42.2.5", "192.168.50.9")));
        cases.put("not_ours: B to C by A", one(tunnel(B, "10.42.2.5", "10.42.3.5")));
        cases.put("not_ours: B to A's node IP", one(tunnel(B, "10.42.2.5", A)));
        cases.put("nested: B in a packet of B", one(nested(2)));
        cases.put("malformed: B with outer options", one(withOptions()));
        cases.put("let in: X as B, with a workload of B", one(tunnel(B, "10.42.2.77", W)));
        return cases;
    }

    private static byte[] withOptions() {
        return packet(B, A, IPIP, packet("10.42.2.5", W, UDP, DATA), new byte[] {1, 1, 1, 1}, 0);
    }

    private static byte[][] one(byte[] packet) {
        return new byte[][] {packet};
    }

    @Test
    void onlyPacketsFromPeersPass() throws Exception {
        inside((guard, packets) -> {
            for (Map.Entry<String, byte[][]> one : legitimate().entrySet()) {
                assertThat(letIn(guard, packets, one.getValue()))
                        .as(one.getKey())
                        .isTrue();
            }
            assertThat(dropped(guard)).isZero();
            Map<DropReason, Long> expected = new EnumMap<>(DropReason.class);
            for (DropReason reason : DropReason.values()) {
                expected.put(reason, 0L);
            }
            for (Map.Entry<String, byte[][]> one : hostile().entrySet()) {
                String reason = one.getKey().split(":", 2)[0];
                boolean spoofedOuter = reason.equals("let in");
                assertThat(letIn(guard, packets, one.getValue()))
                        .as(one.getKey())
                        .isEqualTo(spoofedOuter);
                if (!spoofedOuter) {
                    expected.merge(DropReason.valueOf(reason.toUpperCase(java.util.Locale.ROOT)), 1L, Long::sum);
                }
                assertThat(guard.counts(false).dropped()).as(one.getKey()).isEqualTo(expected);
            }
        });
    }

    @Test
    void everythingPassesWithoutGuardRules() throws Exception {
        inside((guard, packets) -> {
            Namespace.run("nft flush chain ip onlink outer");
            Namespace.run("nft flush chain ip onlink inner");
            Map<String, byte[][]> all = new LinkedHashMap<>(legitimate());
            all.putAll(hostile());
            for (Map.Entry<String, byte[][]> one : all.entrySet()) {
                assertThat(letIn(guard, packets, one.getValue()))
                        .as(one.getKey())
                        .isTrue();
            }
        });
    }

    @Test
    void nestedPacketsAreDecapsulatedOnce() throws Exception {
        inside((guard, packets) -> {
            packets.send(nested(60));
            byte[] inner = received(guard, packets, 0);
            assertThat(inner).isNotNull();
            packets.inject(inner);
            await().until(() -> dropped(guard) == 1);
            assertThat(guard.counts(false).dropped()).containsEntry(DropReason.NESTED, 1L);
            assertThat(packets.received()).isNull();
            assertThat(behind()).isZero();
        });
    }

    @Test
    void renamedTunnelStaysGuarded() throws Exception {
        Namespace.inside(() -> {
            try (Tun tunnel = new Tun("tunl0");
                    NftGuard guard = NftGuard.open("tunl0")) {
                guard.fitTo(host(false));
                guard.apply(new GuardChange.Rewrite(PEERS));
                for (String name : List.of("tunl0", "old0")) {
                    // Before Linux 6.2 a link must be down to be renamed.
                    Namespace.run("ip link set tunl0 down");
                    Namespace.run("ip link set tunl0 name " + name);
                    Namespace.run("ip link set " + name + " up");
                    tunnel.inject(packet("10.42.2.5", W, IPIP, packet("10.42.2.5", W, UDP, DATA)));
                    tunnel.inject(packet("10.42.2.5", "192.168.50.9", UDP, DATA));
                    tunnel.inject(packet("10.42.2.5", W, UDP, DATA));
                    long times = name.equals("tunl0") ? 1 : 2;
                    await().until(() -> dropped(guard) == 2 * times);
                    assertThat(guard.counts(false).dropped())
                            .containsEntry(DropReason.NESTED, times)
                            .containsEntry(DropReason.NOT_OURS, times);
                }
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"10.42.1.5, 127.0.0.1, 0", "127.0.0.53, 10.42.1.1, 0", "10.42.1.5, 10.42.1.1, 1"})
    void workloadsCannotUseLoopbackAddresses(String from, String to, int packets) throws Exception {
        inside((guard, unused) -> {
            try (Tun bridge = new Tun("mybr0")) {
                Namespace.feed("nft -f -", "add rule ip behind c iifname mybr0 counter name in\n");
                bridge.inject(packet(from, to, UDP, DATA));
                assertThat(behind()).isEqualTo(packets);
            }
        });
    }

    @Test
    void packetsWithoutInnerIpv4AreDropped() throws Exception {
        inside((guard, packets) -> {
            byte[] six = new byte[60];
            six[0] = 0x60;
            assertThat(letIn(guard, packets, packet(B, A, IPIP, six))).isFalse();
            assertThat(letIn(guard, packets, packet(B, A, IPIP, new byte[4]))).isFalse();
            assertThat(letIn(guard, packets, packet(X, A, IPIP, new byte[0]))).isFalse();
            assertThat(guard.counts(false).dropped())
                    .containsEntry(DropReason.MALFORMED, 2L)
                    .containsEntry(DropReason.STRANGER, 1L);
        });
    }

    /**
     * The tunnel packet filter (the guard) has a rule that records the source addresses of dropped packets. Some
     * versions of nft add a byte order conversion to that rule when they load a saved ruleset. {@code droppedSources()}
     * must still return the correct addresses afterwards.
     */
    @Test
    void loadedGuardListsDroppedSources() throws Exception {
        inside((guard, packets) -> {
            Namespace.feed("nft -f -", "flush ruleset\n" + Namespace.run("nft list ruleset"));
            assertThat(letIn(guard, packets, tunnel(B, "10.42.2.5", W))).isTrue();
            assertThat(letIn(guard, packets, tunnel(B, "10.42.9.1", W))).isFalse();
            assertThat(guard.droppedSources())
                    .containsExactly(new DroppedSource(Ipv4.parse(B), Ipv4.parse("10.42.9.1")));
        });
    }

    @Test
    void droppedSourcesAreListed() throws Exception {
        inside((guard, packets) -> {
            packets.send(tunnel(B, "10.42.2.5", W));
            packets.send(tunnel(X, "10.42.2.0", "10.42.1.0"));
            packets.send(tunnel(X, "10.42.2.0", "10.42.1.0"));
            packets.send(tunnel(B, "10.42.9.1", "10.42.1.0"));
            assertThat(guard.droppedSources())
                    .containsExactlyInAnyOrder(
                            new DroppedSource(Ipv4.parse(X), Ipv4.parse("10.42.2.0")),
                            new DroppedSource(Ipv4.parse(B), Ipv4.parse("10.42.9.1")));
            for (int i = 0; i < 1500; i++) {
                packets.send(tunnel(X, "10." + i / 250 + "." + i % 250 + ".1", W));
            }
            assertThat(guard.droppedSources()).hasSize(1024);
            assertThat(dropped(guard)).isEqualTo(1503);
            try (NftGuard fresh = NftGuard.open("tunl0")) {
                fresh.fitTo(host(true));
                assertThat(fresh.read()).isEqualTo(InstalledGuard.intact(PEERS));
            }
        });
    }

    @Test
    void trafficIsCountedPerPeer() throws Exception {
        inside((guard, packets) -> {
            Random random = new Random(4);
            Map<String, GuardCounts.Traffic> expected = new LinkedHashMap<>();
            expected.put(B, GuardCounts.Traffic.NONE);
            expected.put(C, GuardCounts.Traffic.NONE);
            for (int i = 0; i < 300; i++) {
                String peer = random.nextBoolean() ? B : C;
                byte[] data = new byte[random.nextInt(1200)];
                String workload = peer.equals(B) ? "10.42.2.5" : "10.42.3.5";
                int bytes = 40 + data.length;
                boolean good = random.nextInt(4) > 0;
                if (random.nextBoolean()) {
                    packets.send(packet(peer, A, IPIP, packet(good ? workload : "8.8.8.8", W, UDP, data)));
                    expected.merge(
                            peer,
                            new GuardCounts.Traffic(good ? 1 : 0, good ? bytes : 0, 0, 0),
                            GuardCounts.Traffic::plus);
                } else {
                    packets.send(packet(A, peer, good ? IPIP : UDP, packet(W, workload, UDP, data)));
                    expected.merge(
                            peer,
                            new GuardCounts.Traffic(0, 0, good ? 1 : 0, good ? bytes : 0),
                            GuardCounts.Traffic::plus);
                }
            }
            Map<Ipv4, GuardCounts.Traffic> wanted =
                    Map.of(Ipv4.parse(B), expected.get(B), Ipv4.parse(C), expected.get(C));
            await().untilAsserted(() -> assertThat(guard.counts(true).peers()).isEqualTo(wanted));
            assertThat(List.copyOf(guard.counts(false).peers().keySet())).isEmpty();
        });
    }

    @Test
    void countersSurviveChangedSubnets() throws Exception {
        inside((guard, packets) -> {
            GuardTable two = table("10.42.1.0/24", B + " . 10.42.2.0/24", B + " . 10.42.9.0/24", C + " . 10.42.3.0/24");
            guard.apply(GuardDiff.narrow(PEERS, two));
            for (int i = 0; i < 9; i++) {
                packets.send(tunnel(B, "10.42.9.5", W));
            }
            packets.send(tunnel(B, "10.42.2.5", W));
            awaitReceived(guard, 10);
            guard.apply(GuardDiff.narrow(two, PEERS));
            awaitReceived(guard, 10);
            packets.send(tunnel(B, "10.42.2.5", W));
            packets.send(tunnel(B, "10.42.9.5", W));
            awaitReceived(guard, 11);
            GuardTable wider = table("10.42.1.0/24", B + " . 10.42.2.0/23", C + " . 10.42.3.0/24");
            guard.apply(GuardDiff.narrow(PEERS, wider));
            awaitReceived(guard, 11);
            assertThat(guard.counts(false).dropped()).containsEntry(DropReason.SPOOFED, 1L);
        });
    }

    /**
     * Waits until the tunnel packet filter {@code guard} has counted exactly this many packets received from host B.
     */
    private static void awaitReceived(NftGuard guard, long packets) {
        await().untilAsserted(() -> assertThat(guard.counts(true).peers())
                .extractingByKey(Ipv4.parse(B))
                .extracting(GuardCounts.Traffic::receivePackets)
                .isEqualTo(packets));
    }
}
