package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks that all tests and scenarios with real agents share. */
class LabChecksTest {
    @TempDir
    private Path work;

    private static String entry(String message) {
        StringWriter trace = new StringWriter();
        new NoClassDefFoundError(message).printStackTrace(new PrintWriter(trace));
        return "2026-01-01T00:00:00.000 ERROR a step failed\n" + trace;
    }

    @Test
    @Tag("netns")
    void onlyUnexpectedStackTracesFailTheTest() throws Exception {
        Netns net = new Netns(2, work);
        net.expectStackTrace(1, "planned");
        net.start(1, "echo", entry("planned on h1") + entry("surprise")).waitFor();
        net.start(2, "echo", entry("planned on h2")).waitFor();
        assertThatThrownBy(net::close)
                .hasMessageContainingAll("surprise", "planned on h2")
                .hasMessageNotContaining("planned on h1");
        assertThat(Path.of("/run/netns", net.ns(1))).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"hosts.sh", "mesh.sh"})
    void stackTraceFailsTheScenario(String library) {
        assertThat(scenario(library, "INFO  node a at 172.31.7.1 (seed)")).isEqualTo("0: ");
        assertThat(scenario(library, entry("surprise"))).startsWith("1: ").contains("surprise");
    }

    private String scenario(String library, String log) {
        String script = """
                set -euo pipefail
                LAB_RUN=$0/run RUN=$0/run LAB_PREFIX=none$$- PREFIX=none$$- HOSTS=1 LAB_OUT=
                source ../lab/lib/lib.sh
                source "../lab/lib/$1"
                trap remove_hosts EXIT
                mkdir -p "$RUN/1"
                echo "$2" >"$RUN/1/log"
                """;
        return Netns.ended("bash", "-c", script, work.toString(), library, log);
    }

    @Test
    void warningOfCommandIsNoOutput() {
        assertThat(Netns.run("sh", "-c", "echo route; echo warning >&2")).isEqualTo("route\n");
        assertThatThrownBy(() -> Netns.run("ls", work + "/missing")).hasMessageContaining("ls: ");
    }
}
