package io.onlink.feature.workload.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.command.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** These tests run the step of onlink-network.service on a host with Podman, with a stand-in for the command. */
class NetworkUnitTest {
    @TempDir
    Path directory;

    /** Returns how often the step has asked for the network, if that many attempts exit with the status. */
    private int attempts(int failures, int status) throws IOException {
        Path calls = directory.resolve("calls");
        Files.writeString(directory.resolve("subnet.env"), "MESH_BRIDGE=mybr0\nMESH_MASQUERADE=true\n");
        Path onlink = Files.writeString(
                directory.resolve("onlink"),
                "#!/bin/sh\n[ $1 = network ] || exec echo none\necho >>%s\n[ $(wc -l <%s) -gt %d ] || exit %d\n"
                        .formatted(calls, calls, failures, status));
        assertThat(onlink.toFile().setExecutable(true)).isTrue();
        String step = "sleep() { :; }; command() { [ $2 = podman ]; }; . src/main/launcher/onlink-units";

        var unused = Programs.shell("sh -c '" + step + "' " + onlink + " create-network " + directory);

        return Files.readAllLines(calls).size();
    }

    @Test
    void asksAgainUntilTheAgentAnswers() throws IOException {
        assertThat(attempts(2, 69)).isEqualTo(3);
    }

    @Test
    void givesUpIfTheFailureLasts() throws IOException {
        assertThat(attempts(100, 69)).isEqualTo(6);
    }

    @Test
    void doesNotRepeatARefusal() throws IOException {
        assertThat(attempts(100, 1)).isEqualTo(1);
    }
}
