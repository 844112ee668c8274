package io.onlink.feature.fastpath;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OpenCgroupsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            the host's cgroups      | 0000008000001000 | /onlink.service | /           | procs      | true
            the host's root cgroup  | 0000008000001000 | /               | /           | procs      | true
            a hidden directory      | 0000008000001000 | /onlink.service | /           | none       | false
            a private namespace     | 0000008000001000 | /               | /           | procs type | false
            only the own cgroup     | 0000008000001000 | /pod/onlink     | /pod/onlink | procs type | false
            above the own namespace | 0000008000001000 | /               | /../..      | procs type | true
            no right to use eBPF    | 0000000000001000 | /onlink.service | /           | procs      | false
            root                    | 000001ffffffffff | /user.slice     | /           | procs      | false
            """)
    void noteNamesACgroupOfOtherProcesses(
            String name, String rights, String own, String top, String files, boolean noted) {
        List<String> mounts = List.of(
                "22 1 0:5 / /proc rw - proc proc rw", "30 22 0:26 " + top + " /mnt/groups ro - cgroup2 cgroup2 rw");

        var note = OpenCgroups.find(
                List.of("CapEff:\t" + rights),
                List.of("0::" + own),
                mounts,
                file -> files.contains(file.replace("/mnt/groups/cgroup.", "")));

        assertThat(note.isPresent()).isEqualTo(noted);
        note.ifPresent(problem -> assertThat(problem.encode()).contains("InaccessiblePaths=-/mnt/groups"));
    }

    /** The agent could open the cgroups through /proc/PID/root of any process that has its user. */
    @ParameterizedTest
    @ValueSource(strings = {"onlink", "onlink-bridge", "onlink-users"})
    void unitsWithTheAgentsUserHideTheCgroups(String unit) throws IOException {
        assertThat(Files.readAllLines(Path.of("..", "deploy", "systemd", unit + ".service")))
                .contains("InaccessiblePaths=-/sys/fs/cgroup -/sys/fs/bpf -/run/calico/cgroup -/run/cilium/cgroupv2");
    }
}
