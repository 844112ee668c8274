package io.onlink.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.lab.Netns;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * This black-box test checks that a real agent still has the HTTP endpoints, metrics and exit statuses of earlier
 * releases.
 */
@Tag("netns")
class ReleasedAgentIT {
    @TempDir
    private Path directory;

    @Test
    void pagesMetricsAndExitStatuses() throws Exception {
        try (Netns net = new Netns("rel" + ProcessHandle.current().pid() % 100_000, 2, directory)) {
            for (String line : Released.names("exit-statuses.txt")) {
                String[] statusAndCommand = line.split(" ", 2);
                assertThat(net.ended(1, "sh", "-c", withPath(statusAndCommand[1])))
                        .as(line)
                        .startsWith(statusAndCommand[0] + ": ");
            }
            assertJsonOfCommands(net);
            connectTunnels(net);
            net.agent(2, "--service=db");
            Process agent = started(net, "--access=enforce", "--allow=h2:tcp/5432");
            assertJsonFields(net);
            assertVerdict(net, 5432, "allowed");
            assertVerdict(net, 22, "denied");
            await().atMost(Netns.SOON).untilAsserted(() -> assertStatusLines(net));
            await().atMost(Netns.SOON)
                    .untilAsserted(() -> assertThat(net.dir(1).resolve("subnet.env"))
                            .content()
                            .contains(Released.names("subnet-env.txt").stream()
                                    .map(name -> name + "=")
                                    .toList()));
            await().atMost(Netns.SOON)
                    .untilAsserted(() ->
                            assertThat(net.dir(1).resolve("hosts")).content().contains("10.42.2.0 h2.onlink\n"));
            for (String page : Released.names("pages.txt")) {
                String[] words = page.split(" ", -1);
                assertThat(fetch(net, page)).as(page).endsWith("\n" + (words.length > 3 ? words[3] : "200"));
            }
            assertThat(agent.waitFor(Netns.SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(agent.exitValue()).as("after leave").isZero();

            // The test restarts the agent to check DNS. The first agent ran without DNS, because an agent with DNS
            // enabled soon reports a problem if dnsmasq is not running.
            agent = started(net, "--dns=true", "--access=count");
            assertVerdict(net, 22, "counted");
            await().atMost(Netns.SOON)
                    .untilAsserted(() -> assertThat(fetch(net, "socket GET /v1/dns"))
                            .contains("169.254.114.53")
                            .endsWith("\n200"));
            assertThat(fetch(net, "tcp GET /metrics").lines())
                    .containsAll(Released.names("runtime-metrics.txt").stream()
                            .map(metric -> "# TYPE " + metric)
                            .toList());
            agent.destroy();
            assertThat(agent.waitFor()).as("after SIGTERM").isEqualTo(143);

            started(net);
            assertThat(fetch(net, "socket POST /v1/restart")).endsWith("\n200");
        }
    }

    /**
     * Replaces tunl0 on both test hosts by the two ends of a veth pair, so that the agents' probes reach each other.
     */
    private static void connectTunnels(Netns net) {
        net.ip(1, "link del tunl0");
        net.ip(2, "link del tunl0");
        net.ip(
                1,
                "link add tunl0 up address 02:00:00:00:00:01 type veth peer name tunl0 address 02:00:00:00:00:02 netns "
                        + net.ns(2));
        net.ip(2, "link set tunl0 up");
        net.ip(1, "neigh add 172.31.7.2 lladdr 02:00:00:00:00:02 dev tunl0");
        net.ip(2, "neigh add 172.31.7.1 lladdr 02:00:00:00:00:01 dev tunl0");
    }

    private static void assertJsonFields(Netns net) throws Exception {
        await().atMost(Netns.SOON).until(() -> net.onlink(1, "paths").endsWith(": ok\n"));
        net.ip(1, "route del 10.42.2.0/24"); // The agent restores this route, which adds an event to its history.
        assertThat(net.ended(1, "nft", "delete table inet onlink-access")).startsWith("0: ");
        for (String line : Released.names("json.txt")) {
            List<String> words = List.of(line.split(" ", -1));
            await().atMost(Netns.SOON)
                    .untilAsserted(() -> assertThat(fields("", json(net, words.get(0))))
                            .as(words.get(0))
                            .containsAll(words.subList(1, words.size())));
        }
    }

    /**
     * Checks that each command in {@code json-commands.txt} prints the JSON fields that are listed on its line. The
     * commands in {@code exit-statuses.txt} must run before this method, because one of those commands creates
     * {@code set.yaml}, a settings file that this check needs.
     */
    private void assertJsonOfCommands(Netns net) throws Exception {
        for (String line : Released.names("json-commands.txt")) {
            String[] fieldsAndCommand = line.split(": ", 2);
            String output = net.ended(1, "sh", "-c", withPath(fieldsAndCommand[1] + " 2>/dev/null"));
            assertThat(fields("", parsed(output))).as(line).contains(fieldsAndCommand[0].split(" ", -1));
        }
    }

    private static void assertVerdict(Netns net, int port, String verdict) throws Exception {
        assertThat(fetch(net, "socket GET /v1/access.json/h1:" + port + "+10.42.2.7"))
                .contains("\"verdict\":\"" + verdict + "\"");
    }

    /**
     * Checks that {@code onlink status} still prints the lines of earlier releases. Scripts read these lines from its
     * output or from the JSON field {@code lines}.
     */
    private static void assertStatusLines(Netns net) throws Exception {
        String text = net.onlink(1, "status");
        String json = fetch(net, "socket GET /v1/status.json");
        for (String line : Released.names("status.txt")) {
            String[] labelAndText = line.split(" +", 2);
            assertThat(text).containsPattern("(?m)^" + line + "$");
            assertThat(json)
                    .containsPattern("\\{\"label\":\"" + labelAndText[0] + "\",\"text\":\"" + labelAndText[1] + "\"}");
        }
        assertThat(json)
                .contains("{\"ready\":true,")
                .contains("{\"name\":\"h2\",\"node_ip\":\"172.31.7.2\",\"subnets\":[\"10.42.2.0/24\"],\"silent\":false,"
                        + "\"encryption\":\"off\"");
    }

    private static Object json(Netns net, String source) throws Exception {
        String dir = net.dir(1).toString();
        // The test passes a --node-ip that host 1 does not have, so that "onlink doctor" has a problem to report.
        String output = source.equals("doctor")
                ? net.ended(
                        1,
                        Netns.LAUNCHER,
                        "doctor",
                        "-o",
                        "json",
                        "--node-ip",
                        "172.31.7.99",
                        "--run-dir",
                        dir,
                        "--state-dir",
                        dir)
                : fetch(net, "socket GET " + source);
        return parsed(output);
    }

    private static Object parsed(String output) {
        return new Load(LoadSettings.builder().build()).loadFromString(output.replaceAll("^\\d+: |\n200$", ""));
    }

    /** Returns the dotted paths of all values in the JSON document, such as {@code peers.name}. */
    private static Stream<String> fields(String path, Object json) {
        if (json instanceof Map<?, ?> object) {
            return object.entrySet().stream()
                    .flatMap(field -> fields((path.isEmpty() ? "" : path + ".") + field.getKey(), field.getValue()));
        }
        return json instanceof List<?> list ? list.stream().flatMap(item -> fields(path, item)) : Stream.of(path);
    }

    private String withPath(String command) {
        return "PATH=" + Path.of(Netns.LAUNCHER).getParent() + ":$PATH; cd " + directory + "; " + command;
    }

    private static Process started(Netns net, String... more) throws Exception {
        Stream<String> flags = Stream.of("--bridge", "mybr0", "--masquerade=true", "--overlay-cidr", "10.42.0.0/16");
        Process agent = net.agent(1, Stream.concat(flags, Stream.of(more)).toArray(String[]::new));
        await().atMost(Netns.SOON).until(() -> fetch(net, "socket GET /readyz").endsWith("\n200"));
        return agent;
    }

    /**
     * Sends an HTTP request to the agent. {@code page} has the form "LISTENER METHOD PATH", where LISTENER is "tcp"
     * (port 5115), or "socket" or "users" (the Unix sockets onlink.sock and users.sock). Returns curl's exit status,
     * the response body and, on a line of its own, the HTTP status.
     */
    private static String fetch(Netns net, String page) throws Exception {
        String[] words = page.split(" ", -1);
        String socket = words[0].equals("users") ? "users.sock" : "onlink.sock";
        String address = words[0].equals("tcp")
                ? "http://127.0.0.1:5115"
                : "--unix-socket " + net.dir(1).resolve(socket) + " http://agent";
        return net.ended(1, "sh", "-c", "curl -s -m 20 -w '\\n%{http_code}' -X " + words[1] + " " + address + words[2]);
    }
}
