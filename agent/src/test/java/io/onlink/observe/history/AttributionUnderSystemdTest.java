package io.onlink.observe.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The user of {@code deploy/systemd/onlink.service} can read the names of root's processes. */
@Tag("netns")
class AttributionUnderSystemdTest {
    private static final Path UNIT = Path.of("..", "deploy", "systemd", "onlink.service");

    /** ProtectProc= of the unit as a mount option of /proc (man 5 systemd.exec, man 5 proc). */
    private static final Map<String, String> HIDEPID =
            Map.of("default", "0", "noaccess", "1", "invisible", "2", "ptraceable", "4");

    /** As an ordinary user, with the one capability of the unit and its own /proc. */
    private static final String AS_THE_UNIT = "mount -t proc -o hidepid=$1 proc /proc && exec setpriv --reuid 61184"
            + " --regid 61184 --clear-groups --inh-caps=-all,+net_admin --ambient-caps=-all,+net_admin"
            + " --bounding-set=-all,+net_admin --no-new-privs cat /proc/$2/comm";

    private static String nameOfThisProcess(String protectProc) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        AS_THE_UNIT,
                        "sh",
                        HIDEPID.getOrDefault(protectProc, protectProc),
                        Long.toString(ProcessHandle.current().pid()))
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return printed.strip();
    }

    @Test
    void theServiceUserCanReadProcessNames() throws IOException, InterruptedException {
        List<String> unit = Files.readAllLines(UNIT);
        assertThat(unit).contains("User=onlink", "AmbientCapabilities=CAP_NET_ADMIN", "ProcSubset=all");
        String protectProc = unit.stream()
                .filter(line -> line.startsWith("ProtectProc="))
                .map(line -> line.substring("ProtectProc=".length()))
                .findFirst()
                .orElse("default");
        assertThat(nameOfThisProcess(protectProc)).isEqualTo("java");
    }

    /** Shows that the test above would fail if processes were hidden. */
    @Test
    void hiddenProcessesHaveNoName() throws IOException, InterruptedException {
        assertThat(nameOfThisProcess("invisible")).contains("No such file or directory");
        assertThat(nameOfThisProcess("noaccess")).contains("Operation not permitted");
    }
}
