package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardDiff;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.feature.guard.tc.TcGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * This program tests the guard (the packet filter for tunnel traffic) on a kernel with the ipip module.
 * {@link TunnelGuardIT} runs the program inside such a kernel, with the argument "tc" or "nftables". The program prints
 * one line for each test case, and exits with status 0 if all cases passed.
 */
final class GuardOnIpip {
    private static final Prefix OWN = Prefix.parse("10.42.1.0/24");

    /**
     * A deeply nested IPIP test packet has this many outer IP headers. Without a filter, the kernel strips them all.
     */
    private static final int HEADERS = 60;

    /** Each entry lists the VLAN tags of one test packet, with the outermost tag first. */
    private static final List<String> TAGS =
            List.of("802.1q", "802.1ad", "802.1q 802.1q", "802.1ad 802.1q", "802.1q 802.1ad 802.1q");

    private static final byte[] TAGGED =
            Packets.in("10.99.0.66", "10.99.0.1", Packets.udp("10.42.2.9", "10.42.1.2", "tagged"));

    private final MatrixHosts hosts = new MatrixHosts("onlink-guard-");
    private final List<String> failed = new ArrayList<>();
    private int cases;

    private GuardOnIpip() {}

    public static void main(String[] args) throws Exception {
        GuardOnIpip scenario = new GuardOnIpip();
        scenario.hosts.make();
        // The packet filter under test acts in the network namespace of the thread that opens it, so enter host "a".
        Wire.enter(scenario.hosts.of("a"));
        scenario.run(args[0].equals("nftables"));
        System.out.printf("%d passed, %d failed%n", scenario.cases - scenario.failed.size(), scenario.failed.size());
        System.exit(scenario.failed.isEmpty() ? 0 : 1);
    }

    /** An implementation runs one test case, and returns a result that is printed with the name of the case. */
    interface Body {
        Object run() throws Exception;
    }

    private void check(String what, Body body) {
        cases++;
        long start = System.nanoTime();
        try {
            Object seen = body.run();
            System.out.printf("ok      %s: %s (%d ms)%n", what, seen, (System.nanoTime() - start) / 1_000_000);
        } catch (Exception | AssertionError e) {
            failed.add(what);
            System.out.printf("FAILED  %s: %s%n", what, e);
        }
    }

    static GuardTable table(int more) {
        TreeSet<AllowedSource> pairs =
                new TreeSet<>(Set.of(pair("10.99.0.2", "10.42.2.0/24"), pair("10.99.0.3", "10.42.3.0/24")));
        for (int i = 0; i < more; i++) {
            pairs.add(
                    pair("10.99." + (1 + i / 250) + "." + (1 + i % 250), "10.43." + (i % 250) + "." + i / 250 + "/32"));
        }
        return GuardTable.of(pairs, Set.of(OWN));
    }

    private static AllowedSource pair(String outer, String inner) {
        return new AllowedSource(Ipv4.parse(outer), Prefix.parse(inner));
    }

    private void run(boolean nftables) throws Exception {
        for (String host : List.of("a", "b", "c")) {
            hosts.tunnel(host);
        }
        // These tc filters and nftables tables simulate those of other programs. Removing Onlink's packet filter must
        // leave them unchanged.
        hosts.on("a", "tc qdisc add dev eth1 clsact");
        hosts.on("a", "tc filter add dev eth1 ingress protocol ip pref 10 u32 match ip dport 9 0xffff action drop");
        hosts.on("a", "tc filter add dev eth1 egress protocol ip pref 5 u32 match ip dport 9 0xffff action ok");
        if (nftables) {
            hosts.on("a", "nft add table ip firewall");
        }
        hosts.on("a", "ip link add idle0 type veth peer name idle1");
        String before = filters();
        if (nftables) {
            try (NftGuard guard = NftGuard.open("tunl0")) {
                guarded(guard, before, () -> {});
            }
            return;
        }

        check("without a guard 14 of 16 hostile packets are let in, and 4 of 4 others", this::unguarded);
        check("without a guard 60 headers cost 60 decapsulations", () -> bomb(HEADERS, HEADERS));
        String tags = TAGS.get(TAGS.size() - 1);
        check("without a guard a stranger's packet with the priority tags " + tags + " is let in", () -> {
            hosts.forget();
            tag(tags);
            Wire.send(hosts.of("x"), "10.99.0.1", List.of(TAGGED));
            await().atMost(Patience.LIMIT).until(() -> hosts.received().contains("tagged"));
            return "let in";
        });
        untag();
        try (TcGuard guard = TcGuard.open("tunl0")) {
            guarded(guard, before, () -> {
                fragments(guard);
                repairs(guard);
                new DeviceChanges(hosts, this::check).run(guard);
                modules(guard);
                many(guard);
            });
        }
    }

    /**
     * Runs the test cases that apply to both the tc and the nftables packet filter. {@code before} is the output of
     * {@link #filters} without the packet filter {@code guard}. {@code more} runs further cases while {@code guard} is
     * installed.
     */
    private void guarded(Guard guard, String before, Runnable more) {
        String backend = guard.backend();
        check(backend + ": the trial of the kernel leaves nothing and drops nothing", () -> {
            Process ping = hosts.start("a", "ping -q -i 0.002 -c 200 127.0.0.1");
            int trials = 0;
            while (ping.isAlive()) {
                guard.probe();
                trials++;
            }
            assertThat(new String(ping.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains(" 0% packet loss");
            assertThat(filters()).isEqualTo(before);
            return trials + " trials";
        });
        check(backend + ": a guard is written and reads back", () -> {
            assertThat(guard.read()).isEqualTo(InstalledGuard.ABSENT);
            guard.apply(new GuardChange.Rewrite(table(0)));
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(table(0)));
            return "intact";
        });
        check(
                backend + ": 1 of 16 hostile packets is let in, and 4 of 4 others; each drop is counted by reason",
                () -> matrix(guard));
        check(backend + ": 60 headers cost one decapsulation at most", () -> bomb(HEADERS, 1));
        more.run();
        check(backend + ": removal restores what was there before", () -> {
            guard.remove();
            assertThat(filters()).isEqualTo(before);
            assertThat(guard.read()).isEqualTo(InstalledGuard.ABSENT);
            guard.remove();
            return before.lines().count() + " lines of tc and nft";
        });
    }

    /** Returns the tc and nftables configuration of host "a", without counters. */
    private String filters() {
        StringBuilder commands = new StringBuilder("qdisc show\nactions list action gact\n");
        for (String device : List.of("eth0", "eth1", "mybr0", "port-w", "lo", "tunl0")) {
            commands.append("filter show dev " + device + " ingress\nfilter show dev " + device + " egress\n");
        }
        // One tc process runs all commands, because starting a process is slow in User-Mode Linux.
        return hosts.on("a", "nft list ruleset") + hosts.on("a", "tc -batch " + temporaryFile(commands.toString()));
    }

    private static Path temporaryFile(String text) {
        try {
            return Files.writeString(Files.createTempFile("onlink", ".tc"), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String unguarded() throws Exception {
        hosts.forget();
        Matrix.send(hosts, Matrix.cases());
        await().atMost(Patience.LIMIT).until(() -> hosts.received().containsAll(Matrix.letIn(false)));
        fence();
        assertThat(new TreeSet<>(hosts.received())).isEqualTo(Matrix.letIn(false));
        return "let in " + (hosts.received().size() - 4) + " of 16";
    }

    private String matrix(Guard guard) throws Exception {
        hosts.forget();
        Map<DropReason, Long> start = guard.counts(false).dropped();
        Matrix.send(hosts, Matrix.cases());
        await().atMost(Patience.LIMIT).until(() -> hosts.received().containsAll(Matrix.letIn(true)));
        fence();
        assertThat(new TreeSet<>(hosts.received())).isEqualTo(Matrix.letIn(true));
        Map<DropReason, Long> counted = new EnumMap<>(DropReason.class);
        Map<DropReason, Long> expected = new EnumMap<>(DropReason.class);
        for (DropReason reason : DropReason.values()) {
            counted.put(reason, guard.counts(false).dropped().get(reason) - start.getOrDefault(reason, 0L));
            expected.put(reason, Matrix.dropped(reason));
        }
        assertThat(counted).isEqualTo(expected);
        return "let in the outer spoof alone; dropped " + counted;
    }

    /**
     * Waits until host "a" has handled all packets sent to it so far. To find out, the method sends two more IPIP
     * packets as markers, which queue behind the earlier packets, and waits until both have arrived.
     */
    private void fence() throws Exception {
        for (String to : List.of("10.42.1.1", "10.42.1.2")) {
            byte[] packet = Packets.in("10.99.0.2", "10.99.0.1", Packets.udp("10.42.2.9", to, "fence " + to));
            Wire.send(hosts.of("b"), "10.99.0.1", List.of(packet));
            await().atMost(Patience.LIMIT).until(() -> hosts.received().contains("fence " + to));
        }
        Set<String> texts = new TreeSet<>(hosts.received());
        texts.removeIf(name -> name.startsWith("fence"));
        hosts.forget();
        hosts.remember(texts);
    }

    /**
     * Sends host "a" a packet with {@code headers} nested IPIP headers, and checks that the host decapsulates it at
     * most {@code most} times. Returns the count as text.
     */
    private String bomb(int headers, int most) throws Exception {
        fence();
        long start = hosts.decapsulated("a");
        byte[] inner = Packets.udp("10.42.3.9", "10.42.1.2", "bomb");
        byte[] middle = Packets.nested(headers - 1, "10.42.3.9", "10.99.0.1", inner);
        Wire.send(hosts.of("c"), "10.99.0.1", List.of(Packets.in("10.99.0.3", "10.99.0.1", middle)));
        fence();
        // Subtract the decapsulations of the two IPIP marker packets that the previous line sent.
        long cost = hosts.decapsulated("a") - start - 2;
        assertThat(cost).isBetween(most == headers ? headers : 0L, (long) most);
        return cost + " decapsulations";
    }

    private void fragments(TcGuard guard) {
        byte[] ours = Packets.udp("10.42.3.9", "10.42.1.2", "fragments: the name of this text is long enough");
        check(
                "a first fragment too short to tell who sent it is dropped",
                () -> dropped(
                        guard,
                        DropReason.MALFORMED,
                        "c",
                        Packets.inFragments("10.99.0.3", "10.99.0.1", 8, ours).subList(0, 1)));
        check(
                "a later fragment of a stranger is dropped",
                () -> dropped(
                        guard,
                        DropReason.STRANGER,
                        "x",
                        List.of(Packets.laterFragment("10.99.0.66", "10.99.0.1", 32, ours))));
        check(
                "a first fragment with another's inner source is dropped",
                () -> dropped(
                        guard,
                        DropReason.SPOOFED,
                        "c",
                        Packets.inFragments(
                                "10.99.0.3",
                                "10.99.0.1",
                                32,
                                Packets.udp("10.42.2.9", "10.42.1.2", "spoofed fragments"))));
        for (String tags : TAGS) {
            check("a stranger's packet with the priority tags " + tags + " is dropped", () -> {
                tag(tags);
                DropReason reason = tags.contains(" ") ? DropReason.MALFORMED : DropReason.STRANGER;
                return dropped(guard, reason, "x", List.of(TAGGED));
            });
            untag();
        }
        check("a tagged packet that is no IPv4 is let in, whatever its tenth octet", () -> {
            tag("802.1q");
            hosts.on("a", "ip addr add 2a04::1/64 dev eth0 nodad");
            hosts.on("x", "ip addr add 2a04::66/64 dev tag0 nodad");
            hosts.on("x", "ip neigh add 2a04::1 lladdr " + address("a") + " dev tag0");
            hosts.on("a", "ip neigh add 2a04::66 lladdr " + address("x") + " dev eth0");
            return hosts.on("x", "ping -6 -q -c 3 -i 0.1 -W 2 2a04::1")
                    .lines()
                    .filter(line -> line.contains("loss"))
                    .findFirst()
                    .orElseThrow();
        });
        untag();
    }

    /**
     * Makes host "x", which is outside the mesh, add VLAN tags with ID 0 to its packets for host "a". The kernel of
     * host "a" removes such tags on arrival. {@code tags} lists the protocol of each tag, such as "802.1ad 802.1q".
     */
    private void tag(String tags) {
        String address = address("a");
        String below = "eth0";
        int tag = 0;
        for (String protocol : tags.split(" ", -1)) {
            String name = "tag" + tag++;
            hosts.on("x", "ip link add link " + below + " name " + name + " type vlan proto " + protocol + " id 0");
            hosts.on("x", "ip link set " + name + " up");
            below = name;
        }
        hosts.on("x", "ip neigh add 10.99.0.1 lladdr " + address + " dev " + below);
        hosts.on("x", "ip route add 10.99.0.1/32 dev " + below + " src 10.99.0.66");
    }

    private String address(String host) {
        return hosts.on(host, "ip -br link show eth0").split(" +", 4)[2];
    }

    /** Deletes the VLAN links of host "x", so that the host sends untagged packets again. */
    private void untag() {
        hosts.on("x", "ip link del tag0");
    }

    /**
     * Sends the packets from host {@code from}, and checks that the tc filter {@code guard} drops them and counts a
     * drop under {@code reason}.
     */
    private String dropped(TcGuard guard, DropReason reason, String from, List<byte[]> packets) throws Exception {
        hosts.forget();
        long start = guard.counts(false).dropped().get(reason);
        Wire.send(hosts.of(from), "10.99.0.1", packets);
        await().atMost(Patience.LIMIT).until(() -> guard.counts(false).dropped().get(reason) > start);
        fence();
        assertThat(hosts.received()).isEmpty();
        return reason.label();
    }

    private void repairs(TcGuard guard) {
        String pref4 = "tc filter add dev eth0 ingress protocol ip pref 4 u32 match ip protocol 4 0xff action ok";
        for (String command : List.of(
                "tc filter del dev eth0 ingress",
                "tc qdisc del dev eth0 clsact",
                "tc filter del dev tunl0 ingress",
                "tc qdisc del dev tunl0 clsact",
                "tc filter del dev eth0 ingress pref 4",
                "tc filter del dev eth1 ingress pref 7 protocol ip",
                pref4,
                "ip link add new0 type veth peer name new1",
                "ip link set new0 up",
                "ip link del new0")) {
            check("repaired after: " + command, () -> {
                hosts.on("a", command);
                InstalledGuard reading = guard.read();
                long start = System.nanoTime();
                guard.apply(GuardDiff.widen(reading, table(0)));
                long took = (System.nanoTime() - start) / 1_000_000;
                assertThat(guard.read()).isEqualTo(InstalledGuard.intact(table(0)));
                boolean fresh = command.startsWith("ip link");
                assertThat(reading.standing())
                        .isEqualTo(fresh ? InstalledGuard.Standing.INTACT : InstalledGuard.Standing.ALTERED);
                return reading.standing() + ", repaired in " + took + " ms";
            });
        }
        for (String command : List.of("tc filter del dev eth0 ingress", "tc qdisc del dev tunl0 clsact")) {
            check("notified and repaired after: " + command, () -> {
                CountDownLatch told = new CountDownLatch(1);
                try (Guard.Watch watch = guard.watch(told::countDown)) {
                    long start = System.nanoTime();
                    hosts.on("a", command);
                    assertThat(told.await(30, TimeUnit.SECONDS))
                            .as("notification by %s", watch)
                            .isTrue();
                    guard.apply(GuardDiff.widen(guard.read(), table(0)));
                    long took = (System.nanoTime() - start) / 1_000_000;
                    assertThat(guard.read()).isEqualTo(InstalledGuard.intact(table(0)));
                    return "repaired " + took + " ms after the command";
                }
            });
        }
        check("the repaired guard drops the same packets", () -> matrix(guard));
        check("a filter of another program in the guard's place is reported and kept", () -> {
            hosts.on("a", "ip link add other0 type veth peer name other1");
            hosts.on("a", "tc qdisc add dev other0 clsact");
            hosts.on("a", "tc filter add dev other0 ingress protocol ip pref 4 flower action ok");
            hosts.on("a", "ip link set other0 up");
            try {
                guard.apply(new GuardChange.Rewrite(table(0)));
                throw new AssertionError("applied");
            } catch (io.onlink.linux.model.KernelException e) {
                return e.text();
            } finally {
                hosts.on("a", "ip link del other0");
            }
        });
    }

    private void modules(TcGuard guard) {
        if (!Files.exists(Path.of("/sys/module/ipip/initstate"))) {
            // This kernel has ipip built in, so there is no module to unload.
            return;
        }
        check("repaired after the ipip module was unloaded and loaded again", () -> {
            hosts.on("a", "modprobe -d /run/modules -r ipip");
            InstalledGuard gone = guard.read();
            guard.apply(GuardDiff.widen(gone, table(0)));
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(table(0)));
            hosts.on("a", "modprobe -d /run/modules ipip");
            InstalledGuard fresh = guard.read();
            guard.apply(GuardDiff.widen(fresh, table(0)));
            for (String host : List.of("a", "b", "c")) {
                hosts.tunnel(host);
            }
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(table(0)));
            return matrix(guard) + "; " + gone.standing() + " without tunl0, " + fresh.standing() + " when it was back";
        });
    }

    private void many(TcGuard guard) {
        check("300 peers come and go", () -> {
            long start = System.nanoTime();
            guard.apply(GuardDiff.widen(guard.read(), table(300)));
            long added = System.nanoTime();
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(table(300)));
            long read = System.nanoTime();
            String seen = matrix(guard);
            guard.apply(GuardDiff.narrow(guard.read().table(), table(0)));
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(table(0)));
            return "added in " + (added - start) / 1_000_000 + " ms, read in " + (read - added) / 1_000_000 + " ms, "
                    + seen;
        });
    }
}
