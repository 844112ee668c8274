package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** This class records the route changes on hosts 1 to N with {@code ip monitor route}. */
final class RouteWatch implements AutoCloseable {
    private static final String MARK = "192.0.2.";

    private final Netns net;
    private final int hosts;
    private final List<Process> monitors = new ArrayList<>();
    private int marks;

    /** Starts a route monitor on each host, and returns when every monitor is ready. */
    RouteWatch(Netns net, int hosts) throws IOException {
        this.net = net;
        this.hosts = hosts;
        for (int host = 1; host <= hosts; host++) {
            Files.deleteIfExists(output(host));
            monitors.add(new ProcessBuilder("ip", "netns", "exec", net.ns(host), "ip", "-4", "-N", "monitor", "route")
                    // Errors are discarded, because "ip monitor" prints one when another test creates or deletes a
                    // network namespace.
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .redirectOutput(output(host).toFile())
                    .start());
        }
        mark();
    }

    private Path output(int host) {
        return net.dir(host).resolve("monitor");
    }

    /**
     * Adds and deletes a marker route on each host until the {@code ip monitor route} process of that host prints the
     * route. The process has then printed all earlier route changes too.
     */
    private void mark() {
        marks++;
        String mark = MARK + marks;
        for (int host = 1; host <= hosts; host++) {
            int each = host;
            await().atMost(Netns.SOON).untilAsserted(() -> {
                net.ip(each, "route add blackhole " + mark);
                net.ip(each, "route del blackhole " + mark);
                assertThat(Files.readString(output(each))).contains(mark);
            });
        }
    }

    /** Returns all route changes so far, each with its host, as in {@code h3: Deleted 10.42.1.0/24 via ...}. */
    List<String> changes() throws IOException {
        mark();
        List<String> changes = new ArrayList<>();
        for (int host = 1; host <= hosts; host++) {
            for (String line : Files.readAllLines(output(host))) {
                if (!line.contains(MARK)) {
                    changes.add("h" + host + ": " + line.strip());
                }
            }
        }
        return changes;
    }

    @Override
    public void close() {
        monitors.forEach(Process::destroyForcibly);
        monitors.forEach(monitor ->
                monitor.onExit().orTimeout(Patience.SECONDS, TimeUnit.SECONDS).join());
    }
}
