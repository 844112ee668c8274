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

/** These tests cover the checks that all tests with real agents share, such as the one for logged stack traces. */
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

    @Test
    void trueClaimsPassTheScenario() {
        assertThat(scenario("claim it true", "INFO  node a at 172.31.7.1 (seed)"))
                .startsWith("0: ")
                .contains("All 1 claims are true");
    }

    @Test
    void expectedExitStatusesPassTheScenario() {
        String commands = """
                sh -c 'exit 69' & AGENT_PID[a]=$!
                claim it agent_ends_with a 69
                for end in stop_agent kill_agent; do
                  sleep 600 & AGENT_PID[a]=$!
                  soon grep -qx sleep /proc/$!/comm
                  $end a
                done
                """;
        assertThat(scenario(commands, "")).startsWith("0: ").contains("All 1 claims are true");
    }

    @Test
    void stackTraceFailsTheScenario() {
        assertThat(scenario("claim it true", entry("surprise")))
                .startsWith("1: ")
                .contains("surprise");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true",
                "claim it false; claim it true",
                "claim it true; false",
                "must it false; exit 0",
                "claim it lacks text false",
                "claim it ends_with 1 text record false",
                "claim it stays 1 false",
                "slow() { pause 1.1; ((++tries < 2)); }; tries=0; claim it stays 1 slow",
                "claim it not no-such-command",
                "claim it not sh -c 'exit 70'",
                "claim it not sh -c 'kill -9 $$'",
                "LAB_IDLE=1 claim it promptly 0 pause 0.01",
                "claim it eventually 0 false",
                "PATIENCE=0 await it false; claim it true",
                "sh -c 'exit 70' & AGENT_PID[a]=$!; claim it agent_ends_with a 0",
                "sleep 600 & AGENT_PID[a]=$!; claim it agent_ends_with a 143 0; kill $!",
                "sh -c 'exit 70' & AGENT_PID[a]=$!; soon ended $!; stop_agent a; claim it true",
                "true & AGENT_PID[a]=$!; soon ended $!; kill_agent a; claim it true",
                "part_one() { claim it true; }; run_parts one two"
            })
    void everyKindOfFailureFailsTheScenario(String commands) {
        assertThat(scenario(commands, "")).startsWith("1: ").contains("failed: ");
    }

    private String scenario(String commands, String log) {
        String script = """
                LAB_RUN=$0/run LAB_OUT=
                source ../lab/lib/scenario.sh
                trap end_scenario EXIT
                mkdir -p "$LAB_RUN/a"
                echo "$2" >"$LAB_RUN/a/log"
                eval "$1"
                """;
        return Netns.ended("bash", "-c", script, work.toString(), commands, log);
    }

    @Test
    void warningOfCommandIsNoOutput() {
        assertThat(Netns.run("sh", "-c", "echo route; echo warning >&2")).isEqualTo("route\n");
        assertThatThrownBy(() -> Netns.run("ls", work + "/missing")).hasMessageContaining("ls: ");
    }
}
