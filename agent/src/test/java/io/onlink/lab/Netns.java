package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.Commands;
import io.onlink.Patience;
import io.onlink.base.crypto.MeshKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * This class creates test hosts on one bridge, and runs real agents on them. Host N is a network namespace whose eth0
 * has the address 172.31.7.N/24. Each host has a veth named tunl0, which accepts the same routes as an ipip tunnel.
 * {@link #close} fails if an agent has logged an unexpected stack trace.
 *
 * <p>The directory with the hosts' files is a tmpfs until {@link #close} is called. An agent does not wait for a slow
 * disk, so the tests would lose state files and log lines on a busy disk. {@code FaultsIT} tests full and hung disks.
 *
 * <p>An agent changes the kernel first, and its log, status and metrics later. So a test that has seen a change in one
 * of these four places must still wait for it to appear in the other three.
 */
public final class Netns implements AutoCloseable {
    public static final Duration SOON = Patience.LIMIT;

    public static final String LAUNCHER = Path.of(System.getProperty("onlink.home", "target/onlink"))
            .resolve("bin/onlink")
            .toAbsolutePath()
            .toString();

    private static final Duration COMMAND_LIMIT = SOON.multipliedBy(2);

    private final String tag;
    private final Path work;
    private final int hosts;
    private final List<Process> agents = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private final Map<Integer, List<String>> expectedTraces = new HashMap<>();

    /**
     * Creates test hosts whose namespace names derive from the process id. A process can therefore have only one such
     * set of hosts at a time.
     */
    Netns(int hosts, Path work) {
        this("ol" + ProcessHandle.current().pid() % 100_000, hosts, work);
    }

    public Netns(String tag, int hosts, Path work) {
        this.tag = tag;
        this.hosts = hosts;
        this.work = work;
        run("mount", "-t", "tmpfs", "-o", "mode=700", "tmpfs", work.toString());
        try {
            Files.writeString(
                    Files.createFile(
                            key(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))),
                    MeshKey.newText(new SecureRandom()) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> namespaces = new ArrayList<>(List.of("netns add " + tag + "-u"));
        List<String> underlay = new ArrayList<>(List.of("link add br0 type bridge", "link set br0 up"));
        for (int i = 1; i <= hosts; i++) {
            namespaces.add("netns add " + ns(i));
            underlay.add("link add p" + i + " type veth peer name eth0 netns " + ns(i));
            underlay.add("link set p" + i + " master br0 up");
        }
        batch(namespaces);
        batch(underlay, "-n", tag + "-u");
        boolean kernelHasIpip = ip(1, "link show").contains(" tunl0@");
        for (int i = 1; i <= hosts; i++) {
            if (kernelHasIpip) {
                // The ipip module puts its own tunl0 into every namespace, and that link cannot be deleted.
                ip(i, "link set tunl0 name real0");
            }
            batch(
                    List.of(
                            "link set lo up",
                            "addr add 172.31.7." + i + "/24 dev eth0",
                            "link set eth0 up",
                            "link add tunl0 type veth peer name tunl0-far",
                            "link set tunl0-far up"),
                    "-n",
                    ns(i));
        }
    }

    /** Runs several {@code ip} commands in one process. */
    private void batch(List<String> commands, String... options) {
        Path file = work.resolve("ip-batch");
        try {
            Files.write(file, commands);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(options));
        command.addAll(List.of("-batch", file.toString()));
        run(command.toArray(String[]::new));
    }

    /** Connects the tunl0 links of all hosts to a bridge, so that overlay packets pass between the hosts. */
    void joinTunnels() {
        String bridge = tag + "-u";
        run("ip", "-n", bridge, "link", "add", "br1", "type", "bridge");
        run("ip", "-n", bridge, "link", "set", "br1", "up");
        for (int i = 1; i <= hosts; i++) {
            ip(i, "link set tunl0-far netns " + bridge + " name t" + i);
            run("ip", "-n", bridge, "link", "set", "t" + i, "master", "br1", "up");
            ip(i, "link set tunl0 address 02:00:00:00:00:0" + i + " up");
            for (int peer = 1; peer <= hosts; peer++) {
                ip(i, "neigh add 172.31.7." + peer + " lladdr 02:00:00:00:00:0" + peer + " dev tunl0 nud permanent");
            }
        }
    }

    public String ns(int host) {
        return tag + "-h" + host;
    }

    /** Runs {@code ip} on a host and returns its output. */
    public String ip(int host, String arguments) {
        List<String> command = new ArrayList<>(List.of("ip", "-n", ns(host)));
        command.addAll(List.of(arguments.split(" ", -1)));
        return run(command.toArray(String[]::new));
    }

    /**
     * Returns Onlink's routes on a host as {@code ip route} prints them. The result omits the routes of type
     * "unreachable" for the subnets of peers.
     */
    public String routes(int host) {
        return ip(host, "-N route show proto 114")
                .replaceAll("(?m)^7 [0-9.]+/24 .*\n", "")
                .replaceAll(" nhid [0-9]+", "")
                .replaceAll(" +\n", "\n");
    }

    /** Returns the expected output of {@link #routes} for a host with routes to exactly the given hosts. */
    public String routesTo(int... others) {
        StringBuilder lines = new StringBuilder();
        for (int other : others) {
            lines.append("10.42.")
                    .append(other)
                    .append(".0/24 via 172.31.7.")
                    .append(other)
                    .append(" dev tunl0 onlink\n");
        }
        return lines.toString();
    }

    /** Returns the expected output of {@link #routes} for a host with routes to all given hosts except itself. */
    String routesToOthers(int host, int... hosts) {
        return routesTo(IntStream.of(hosts).filter(other -> other != host).toArray());
    }

    /** Starts an agent on the host. Every test host is one of its seeds, the peers that it contacts to join. */
    public Process agent(int host, String... more) throws IOException {
        return agentAs(host, "172.31.7." + host, "10.42." + host + ".0/24", more);
    }

    /**
     * Starts an agent on {@code host}, and configures it with the underlay address {@code nodeIp} and the overlay
     * subnet {@code subnet}. The agent joins the mesh through any of the test hosts.
     */
    public Process agentAs(int host, String nodeIp, String subnet, String... more) throws IOException {
        List<String> flags = new ArrayList<>(List.of("--node-ip", nodeIp, "--subnet", subnet));
        StringBuilder seeds = new StringBuilder("172.31.7.1:5114");
        for (int i = 2; i <= hosts; i++) {
            seeds.append(",172.31.7.").append(i).append(":5114");
        }
        flags.addAll(List.of("--seed", seeds.toString()));
        flags.addAll(List.of(more));
        return start(host, agentCommand(host, flags.toArray(String[]::new)));
    }

    /** Returns the command that starts a host's agent, with the host's name and its run and state directories. */
    public String[] agentCommand(int host, String... flags) {
        String dir = dir(host).toString();
        List<String> command = new ArrayList<>(List.of(LAUNCHER, "agent", "--node-name", "h" + host));
        command.addAll(List.of("--run-dir", dir, "--state-dir", dir));
        if (List.of(flags).stream().noneMatch(flag -> flag.matches("--key-file.*|--insecure"))) {
            command.addAll(List.of("--key-file", key().toString()));
        }
        command.addAll(List.of(flags));
        return command.toArray(String[]::new);
    }

    /** Starts a command on a host, and appends the command's output to the host's log. */
    public Process start(int host, String... command) throws IOException {
        Files.createDirectories(dir(host));
        ProcessBuilder builder = Commands.builder(on(host, command))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        dir(host).resolve("log").toFile()));
        builder.environment().putAll(environment);
        Process process = builder.start();
        agents.add(process);
        return process;
    }

    /** Returns the command that runs a class of the test sources in a new JVM. */
    public static String[] java(Class<?> main, String... arguments) {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-Xmx64m"));
        // These options make the JVM start faster, which matters in User-Mode Linux.
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djnr.ffi.asm.enabled=false"));
        command.addAll(List.of("-Djdk.lang.Process.launchMechanism=VFORK", "-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }

    /** Sets an environment variable for processes started later. */
    void environment(String name, String value) {
        environment.put(name, value);
    }

    private String[] on(int host, String... command) {
        List<String> whole = new ArrayList<>(List.of("ip", "netns", "exec", ns(host)));
        whole.addAll(List.of(command));
        return whole.toArray(String[]::new);
    }

    /**
     * Runs a command on a host, and returns {@code STATUS: OUTPUT}, where STATUS is the exit status. The output omits
     * the dates and levels of log lines, and the agent's warnings that are due to a busy machine.
     */
    public String ended(int host, String... command) throws IOException {
        Files.createDirectories(dir(host));
        String ended = ended(on(host, command));
        assertThat(unexpectedTraces(host, ended)).as("unexpected stack traces").isEmpty();
        return SlowMachine.withoutOwnDelays(ended).replaceAll("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+ (ERROR|WARN|INFO) +", "");
    }

    /** Waits until Onlink's routes on a host equal the expected text. A failure message includes the agent's log. */
    public void awaitRoutes(int host, String expected) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(routes(host))
                        .as(() -> "host " + host + ", log of its agent:\n" + log(host))
                        .isEqualTo(expected));
    }

    /** Waits until each given host has routes to exactly the other given hosts. */
    void awaitMesh(int... hosts) {
        for (int host : hosts) {
            awaitRoutes(host, routesToOthers(host, hosts));
        }
    }

    /** Starts agents on the given hosts, and waits until the hosts have routes to each other. */
    Process[] mesh(int... hosts) throws IOException {
        Process[] started = new Process[hosts.length];
        for (int i = 0; i < hosts.length; i++) {
            started[i] = agent(hosts[i]);
        }
        awaitMesh(hosts);
        return started;
    }

    /** Waits until the log of a host's agent contains the text. */
    public void awaitLog(int host, String text) {
        await().atMost(SOON).untilAsserted(() -> assertThat(log(host)).contains(text));
    }

    /** Waits until the log of a host's agent contains the text at least the given number of times. */
    void awaitLog(int host, String text, int times) {
        await().untilAsserted(
                        () -> assertThat(logged(host, text)).as(() -> log(host)).isGreaterThanOrEqualTo(times));
    }

    /** Waits until a host's agent answers with a status that contains all given texts. */
    void awaitStatus(int host, String... texts) {
        await().untilAsserted(() -> assertThat(onlink(host, "status")).contains(texts));
    }

    /** Waits until the metrics of a host's agent contain all given texts. */
    void awaitMetrics(int host, String... texts) {
        await().untilAsserted(() -> assertThat(metrics(host)).contains(texts));
    }

    /** Waits until an agent exits, and checks its exit status. */
    public static void awaitEnd(Process agent, int status) throws InterruptedException {
        assertThat(agent.waitFor(Patience.SECONDS, TimeUnit.SECONDS))
                .as("the agent has ended")
                .isTrue();
        assertThat(agent.exitValue()).as("exit status").isEqualTo(status);
    }

    /** Counts how often the log of a host's agent contains the text. */
    int logged(int host, String text) {
        return log(host).split(Pattern.quote(text), -1).length - 1;
    }

    /** Returns the HTTP response of a host's agent to {@code GET /metrics}. */
    public String metrics(int host) {
        return run(
                "nsenter",
                "--net=/run/netns/" + ns(host),
                "bash",
                "-c",
                "exec 3<>/dev/tcp/127.0.0.1/5115; printf 'GET /metrics HTTP/1.1\\r\\nHost: h\\r\\n"
                        + "Connection: close\\r\\n\\r\\n' >&3; cat <&3");
    }

    /**
     * Runs an {@code onlink} command for a host, and returns its output. For "status" and "paths", the method instead
     * queries the agent's Unix socket with curl, which avoids starting a JVM.
     */
    public String onlink(int host, String command) {
        if (command.equals("status") || command.equals("paths")) {
            String socket = dir(host).resolve("onlink.sock").toString();
            return run("curl", "-sSf", "-m", "60", "--unix-socket", socket, "http://agent/v1/" + command);
        }
        return run(
                "ip",
                "netns",
                "exec",
                ns(host),
                LAUNCHER,
                command,
                "--run-dir",
                dir(host).toString());
    }

    /** Runs an {@code onlink} command outside of all test hosts, and returns its output. */
    static String onlink(String... words) {
        List<String> command = new ArrayList<>(List.of(LAUNCHER));
        command.addAll(List.of(words));
        return run(command.toArray(String[]::new));
    }

    /**
     * Connects a host to the underlay bridge that all test hosts share, or disconnects it. The host's eth0 stays up.
     */
    void cable(int host, boolean plugged) {
        List<String> command = new ArrayList<>(List.of("ip", "-n", tag + "-u", "link", "set", "p" + host));
        command.addAll(plugged ? List.of("master", "br0") : List.of("nomaster"));
        run(command.toArray(String[]::new));
    }

    /** Returns the path of the mesh key file that all hosts share. */
    public Path key() {
        return work.resolve("key");
    }

    /** Replaces a key file atomically. */
    public static void replaceKeys(Path file, String keys, String mode) throws IOException {
        Path fresh = file.resolveSibling("key.new");
        Files.createDirectories(file.getParent());
        Files.writeString(fresh, keys);
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(mode));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    public Path dir(int host) {
        return work.resolve("h" + host);
    }

    public String log(int host) {
        try {
            return Files.readString(dir(host).resolve("log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command for at most two minutes, and returns its standard output. Fails if the command fails. */
    public static String run(String... command) {
        Commands.Result result = Commands.run(Commands.builder(command), "", COMMAND_LIMIT);
        assertThat(result.status()).as("%s: %s", List.of(command), result).isZero();
        return result.output();
    }

    /** Runs a command for at most two minutes, and returns {@code STATUS: OUTPUT}, including standard error. */
    static String ended(String... command) {
        Commands.Result result = Commands.run(Commands.builder(command).redirectErrorStream(true), "", COMMAND_LIMIT);
        return result.status() + ": " + result.output();
    }

    /**
     * Keeps the test from failing on a stack trace in a host's log if the trace, or the log message that it belongs to,
     * contains {@code text}.
     */
    public void expectStackTrace(int host, String text) {
        expectedTraces.computeIfAbsent(host, unused -> new ArrayList<>()).add(text);
    }

    private List<String> unexpectedTraces(int host, String log) {
        return StackTraces.unexpected(log, expectedTraces.getOrDefault(host, List.of()));
    }

    /**
     * Kills all started processes, and waits until they have exited. Fails if any process has logged an unexpected
     * stack trace.
     */
    void stopAgents() {
        agents.forEach(Process::destroyForcibly);
        agents.forEach(agent ->
                agent.onExit().orTimeout(Patience.SECONDS, TimeUnit.SECONDS).join());
        List<String> traces = new ArrayList<>();
        for (int host = 1; host <= hosts; host++) {
            if (Files.exists(dir(host).resolve("log"))) {
                for (String trace : unexpectedTraces(host, log(host))) {
                    traces.add("h" + host + ": " + trace);
                }
            }
        }
        assertThat(traces).as("unexpected stack traces").isEmpty();
    }

    @Override
    public void close() {
        try {
            stopAgents();
        } finally {
            removeHosts();
        }
    }

    private void removeHosts() {
        List<String> namespaces = new ArrayList<>(List.of("netns del " + tag + "-u"));
        for (int i = 1; i <= hosts; i++) {
            namespaces.add("netns del " + ns(i));
        }
        try {
            batch(namespaces);
        } finally {
            run("umount", "--lazy", work.toString());
        }
    }
}
