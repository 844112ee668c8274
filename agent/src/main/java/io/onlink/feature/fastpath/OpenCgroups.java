package io.onlink.feature.fastpath;

import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The right to load eBPF programs also lets a process attach them to each cgroup that it can open. Such programs act on
 * all processes in that cgroup. The unit and the pod hide the usual directories, and this class finds any other one.
 */
final class OpenCgroups {
    private static final int CAP_SYS_ADMIN = 21;
    private static final int CAP_BPF = 39;

    private OpenCgroups() {}

    /** Returns a note if this process has that right, and can open a cgroup of other processes. */
    static Optional<Problem> find() {
        try {
            return find(lines("status"), lines("cgroup"), lines("mountinfo"), file -> Files.exists(Path.of(file)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static List<String> lines(String name) throws IOException {
        return Files.readAllLines(Path.of("/proc/self", name), StandardCharsets.ISO_8859_1);
    }

    /**
     * The lists are the lines of the three files with these names in {@code /proc/self}; see proc(5).
     *
     * @param exists whether this process sees a file
     */
    static Optional<Problem> find(
            List<String> status, List<String> cgroup, List<String> mountinfo, Predicate<String> exists) {
        // An agent with all rights of root gains nothing from a cgroup.
        if (!has(status, CAP_BPF) || has(status, CAP_SYS_ADMIN)) {
            return Optional.empty();
        }
        for (String mount : mountinfo) {
            // The fourth field is the cgroup at the top of the mount, and the fifth is its directory.
            String[] fields = mount.split(" ", -1);
            if (!mount.contains(" - cgroup2 ") || !exists.test(fields[4] + "/cgroup.procs")) {
                continue;
            }
            // Only the host's root cgroup lacks the file cgroup.type.
            if (!cgroup.contains("0::" + fields[3]) || !exists.test(fields[4] + "/cgroup.type")) {
                return Optional.of(Code.FAST_PATH
                        .note("an attacker in the agent could attach eBPF programs to other processes, through "
                                + fields[4])
                        .advise("hide that directory: add 'InaccessiblePaths=-" + fields[4]
                                + "' to the section [Service] of the agent's unit, or give its container '--tmpfs "
                                + fields[4] + "'; then restart the agent"));
            }
        }
        return Optional.empty();
    }

    private static boolean has(List<String> status, int capability) {
        return status.stream()
                .anyMatch(line -> line.startsWith("CapEff:\t")
                        && (Long.parseUnsignedLong(line.substring(8), 16) & (1L << capability)) != 0);
    }
}
