package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An agent that cannot start must report the reason with one log line and an exit status. */
class StartIT extends OnHosts {
    private static final String[] GOOD = {"--node-ip", "172.31.7.1", "--subnet", "10.42.1.0/24"};
    private static final String LIMITED = "setpriv --bounding-set -net_admin --inh-caps -net_admin ";
    private static final String DENIED =
            "EPERM, this process lacks CAP_NET_ADMIN; grant that capability, in a container with --cap-add NET_ADMIN\n";
    private static final String NO_GUARD = "77: cannot test the packet guard in nf_tables: " + DENIED;

    StartIT() {
        super(1);
    }

    /**
     * Runs an agent that exits by itself, with {@code prefix} before its command line. Returns its exit status and
     * output, without the routine start-up lines.
     */
    private String ended(String prefix, String... flags) throws Exception {
        return endedCommand(prefix + String.join(" ", net.agentCommand(1, flags)));
    }

    private String endedCommand(String command) throws Exception {
        return net.ended(1, command.split(" ", -1))
                .replaceAll(
                        "(ip|sysctl) [^\n]* \\(at the start\\)\n"
                                + "|(gossip is encrypted|INSECURE:|tunl0 is of kind|the packet guard (is|uses))"
                                + " [^\n]*\n",
                        "");
    }

    @Test
    void agentWithoutRootChangesNothing() throws Exception {
        assertThat(ended(LIMITED, GOOD)).isEqualTo(NO_GUARD);
        net.ip(1, "link del tunl0");
        assertThat(ended(LIMITED, GOOD)).isEqualTo(NO_GUARD);
    }

    @Test
    void agentWithoutRootRejectsAPreparedTunnel() throws Exception {
        net.ip(1, "link set tunl0 mtu 1480 up");
        net.ip(1, "addr add 10.42.1.0/32 dev tunl0");
        net.ended(1, "sysctl", "-w", "net.ipv4.ip_forward=1");
        assertThat(ended(LIMITED, GOOD)).isEqualTo(NO_GUARD);
        assertThat(ended(LIMITED, withoutGuard())).isEqualTo("77: cannot write routes: " + DENIED);
    }

    @Test
    void otherUserCannotUseTheRunDirectory(@TempDir Path installed) throws Exception {
        // The test copies the installation, because the checkout may be in a directory that only root can enter.
        Netns.run("cp", "-aT", System.getProperty("onlink.home"), installed.toString());
        Netns.run("chmod", "-R", "a+rX", installed.toString());
        Files.createDirectories(net.dir(1));
        String agent = String.join(" ", net.agentCommand(1, insecure()))
                .replace(Netns.LAUNCHER, installed.resolve("bin/onlink").toString());
        assertThat(endedCommand("setpriv --reuid 65534 --regid 65534 --clear-groups " + agent))
                .startsWith("77: ")
                .contains(net.dir(1) + ": permission denied; run this command as root")
                .as("one error, not two")
                .hasLineCount(1);
    }

    @Test
    void missingIpipModuleIsReported() throws Exception {
        net.ip(1, "link del tunl0");
        if (net.ip(1, "link show").contains(" real0@")) {
            // This kernel has the ipip module, which creates a tunl0 in every network namespace. The test setup has
            // renamed that device to real0, but it still prevents the creation of a new ipip link.
            assertThat(ended("", GOOD)).startsWith("69: cannot create the tunnel: ip link add tunl0 type ipip: EEXIST");
            return;
        }
        assertThat(ended("", GOOD))
                .isEqualTo("69: cannot create the tunnel: ip link add tunl0 type ipip: EOPNOTSUPP, this kernel has"
                        + " no ipip module; run 'modprobe ipip' or install the kernel's extra modules\n");
    }

    @Test
    void gossipPortInUseIsReported() throws Exception {
        Process tcp = net.start(1, Taker.command("tcp", "172.31.7.1", "5114"));
        awaitListening("5114");
        assertThat(ended("", GOOD))
                .isEqualTo("69: gossip cannot start: TCP port 5114 of 172.31.7.1 is in use or not allowed: stop the"
                        + " other program (ss -lntup 'sport = :5114') or choose another --gossip-port (Address already"
                        + " in use)\n");
        tcp.destroyForcibly().waitFor();
        net.start(1, Taker.command("udp", "172.31.7.1", "5114"));
        awaitListening("5114");
        assertThat(ended("", GOOD)).startsWith("69: gossip cannot start: UDP port 5114 of 172.31.7.1 is in use");
        assertThat(net.ip(1, "link show tunl0")).as("nothing was set up").doesNotContain("UP");
    }

    @Test
    void metricsPortInUseCostsNoRoute() throws Exception {
        Process other = net.start(1, Taker.command("tcp", "127.0.0.1", "5115"));
        awaitListening("5115");
        net.agent(1);
        net.awaitLog(1, "connected to the mesh");
        String trouble = "cannot listen on TCP 127.0.0.1:5115: Address already in use; stop the other program"
                + " (ss -antp 'sport = :5115'), or choose another --http, or off";
        net.awaitLog(1, "WARN  " + trouble);
        net.awaitStatus(1, "tunnel    up", "http      " + trouble);
        other.destroyForcibly().waitFor();
        net.awaitLog(1, "resolved: " + trouble);
        net.awaitMetrics(1, "onlink_tunnel_up 1");
        await().untilAsserted(() -> assertThat(net.onlink(1, "status")).doesNotContain("http      "));
        assertThat(net.logged(1, "WARN  " + trouble)).as("logged once").isOne();
    }

    /**
     * A running agent must recreate its runtime directory (--run-dir), because {@code systemctl stop onlink} deletes
     * that directory even if the agent was started by hand.
     */
    @Test
    void deletedRunDirectoryIsRestored() throws Exception {
        Path run = work.resolve("run");
        String own = "--run-dir " + net.dir(1);
        String command = String.join(" ", net.agentCommand(1, GOOD)).replace(own, "--run-dir " + run);
        Process agent = net.start(1, command.split(" ", -1));
        net.awaitLog(1, "connected to the mesh");
        Files.move(run, work.resolve("deleted"));
        await().atMost(Netns.SOON).until(() -> Files.exists(run.resolve("onlink.sock")));
        assertThat(net.ended(1, Netns.LAUNCHER, "leave", "--run-dir", run.toString()))
                .startsWith("0: ");
        Netns.awaitEnd(agent, 0);
    }

    private void awaitListening(String port) {
        await().atMost(Netns.SOON)
                .until(() -> net.ended(1, "ss", "-Hlntu", "sport = :" + port).length() > 4);
    }

    @Test
    void nodeIpMustBelongToTheHost() throws Exception {
        assertThat(ended("", "--node-ip", "172.31.7.9", "--subnet", "10.42.1.0/24"))
                .isEqualTo(
                        "69: node-ip: 172.31.7.9 is not an address of this host now; it has 127.0.0.1 on lo, 172.31.7.1 on"
                                + " eth0\n");
        assertThat(ended("", "--subnet", "10.42.1.0/24"))
                .isEqualTo("78: node-ip: cannot be detected without a seed or a default route; set --node-ip\n");
        assertThat(ended("", "--subnet", "10.42.1.0/24", "--seed", "9.9.9.9"))
                .isEqualTo(
                        "69: node-ip: cannot be detected: the route to the seed 9.9.9.9:5114 has no source address; set"
                                + " --node-ip\n");
        assertThat(ended("", "--subnet", "10.42.1.0/24", "--seed", "no.invalid,127.0.1.1"))
                .isEqualTo(
                        "69: node-ip: cannot be detected: none of the seeds [no.invalid:5114, 127.0.1.1:5114] resolves to an"
                                + " IPv4 address of another host; set --node-ip\n");
    }

    @Test
    void subnetMustNotOverlapTheUnderlay() throws Exception {
        assertThat(ended("", "--node-ip", "172.31.7.1", "--subnet", "172.31.7.128/25"))
                .isEqualTo(
                        "78: subnet: 172.31.7.128/25 overlaps the underlay network 172.31.7.0/24 on eth0; choose a subnet"
                                + " outside it, and offer that network with the setting lan\n");
    }

    /** Returns valid flags for an agent whose packet filter for tunnel traffic is turned off. */
    private static String[] withoutGuard() {
        return Stream.concat(Stream.of(GOOD), Stream.of("--guard", "off")).toArray(String[]::new);
    }

    /** Returns valid flags for an agent that runs without a key file. */
    private static String[] insecure() {
        return Stream.concat(Stream.of(GOOD), Stream.of("--insecure")).toArray(String[]::new);
    }

    @Test
    void impossibleRunDirectoryIsReported() throws Exception {
        String[] command = {
            Netns.LAUNCHER,
            "agent",
            "--node-ip",
            "172.31.7.1",
            "--subnet",
            "10.42.1.0/24",
            "--insecure",
            "--run-dir",
            "/proc/none"
        };
        assertThat(net.ended(1, command).replaceAll("INSECURE: [^\n]*\n", ""))
                .startsWith("69: run-dir: cannot create /proc/none: ")
                .endsWith("; choose another --run-dir\n");
    }

    @Test
    void agentAccepts250Seeds() throws Exception {
        String seeds =
                IntStream.rangeClosed(2, 250).mapToObj(i -> "192.0.2." + i).collect(Collectors.joining(","));
        net.agentAs(1, "172.31.7.1", "10.42.1.0/24", "--seed", seeds);
        net.awaitLog(1, "250 seeds");
    }

    @Test
    void secondAgentOnTheHostDoesNotStart() throws Exception {
        net.agent(1);
        net.awaitLog(1, "connected to the mesh");
        String refused = "an agent is already running on this host; see 'onlink status'\n";
        assertThat(ended("", GOOD)).isEqualTo("69: " + refused);
        String other = work.resolve("other").toString();
        assertThat(net.ended(
                        1,
                        (Netns.LAUNCHER
                                        + " agent --node-name b --node-ip 172.31.7.1 --subnet 10.42.9.0/24 --gossip-port"
                                        + " 5124 --http off --tunnel tunl1 --run-dir " + other + " --state-dir "
                                        + other)
                                .split(" ", -1)))
                .isEqualTo("69: " + refused);
        assertThat(net.ended(1, Netns.LAUNCHER, "cleanup")).startsWith("69: ").endsWith("onlink: " + refused);
        assertThat(net.onlink(1, "status")).contains("tunnel    up").contains("view      complete");
    }

    @Test
    void runDirectoryIsForOneAgent() throws Exception {
        net.agent(1);
        net.awaitLog(1, "connected to the mesh");
        String namespace = net.ns(1) + "b";
        Netns.run("ip", "netns", "add", namespace);
        try {
            Netns.run("ip", "-n", namespace, "link", "set", "lo", "up");
            Netns.run("ip", "-n", namespace, "addr", "add", "172.31.7.1/24", "dev", "lo");
            String[] inside =
                    ("ip netns exec " + namespace + " " + String.join(" ", net.agentCommand(1, GOOD))).split(" ", -1);
            assertThat(Netns.ended(inside))
                    .startsWith("69: ")
                    .endsWith("another agent uses this run directory: it answers on " + net.dir(1)
                            + "/onlink.sock; stop it, or choose another --run-dir\n");
        } finally {
            Netns.run("ip", "netns", "del", namespace);
        }
    }

    @Test
    void unresolvableSeedsAreLoggedOnce() throws Exception {
        net.agentAs(1, "172.31.7.1", "10.42.1.0/24", "--seed", "no.invalid,localhost", "--log-level", "debug");
        net.awaitLog(1, "seed no.invalid:5114 does not resolve to an IPv4 address; trying again until it does");
        net.awaitLog(1, "seed no.invalid:5114: no.invalid");
        await().atMost(Netns.SOON).until(() -> net.logged(1, "DEBUG seed no.invalid:5114: ") >= 2);
        assertThat(net.logged(1, "does not resolve to an IPv4 address")).isOne();
        net.awaitStatus(1, "tunnel    up", "waiting for a seed");
    }

    @Test
    void readOnlyFileSystemIsNamed() throws Exception {
        String script = "mount --bind -o ro $1 $1 && $0 set --config $1/onlink.yaml names=true";
        assertThat(net.ended(1, "sh", "-c", script, Netns.LAUNCHER, work.toString()))
                .isEqualTo("77: onlink: cannot write to " + work + ": Read-only file system\n");
    }

    @Test
    void endedReaderIsNoError() throws Exception {
        assertThat(net.ended(1, "sh", "-c", "$0 keygen | true", Netns.LAUNCHER)).isEqualTo("0: ");
    }

    @ParameterizedTest
    @CsvSource({"text, <3> ERROR node-ip:", "json, <3>{"})
    void journalGetsThePriorityOfEachLine(String format, String start) throws Exception {
        String agent = String.join(
                " ", net.agentCommand(1, "--node-ip=172.31.7.99", "--subnet=10.42.1.0/24", "--log-format=" + format));
        assertThat(net.ended(1, "sh", "-c", "JOURNAL_STREAM=$(stat -Lc %d:%i /proc/self/fd/2) " + agent))
                .startsWith("69: <6>")
                .contains("\n" + start);
        assertThat(net.ended(1, "sh", "-c", "JOURNAL_STREAM=1:1 " + agent))
                .startsWith("69: ")
                .doesNotContain("<3>");
    }
}
