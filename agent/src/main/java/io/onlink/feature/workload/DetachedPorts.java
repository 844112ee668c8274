package io.onlink.feature.workload;

import io.onlink.core.state.ListFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.BridgePort;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the links that have lost their bridge because another program deleted it. The kernel keeps no trace of a former
 * master, so the ports are stored. Any thread may call it.
 */
final class DetachedPorts {
    private final String bridge;
    private final ListFile<String> file;
    private volatile Optional<Problem> problem = Optional.empty();

    DetachedPorts(String bridge, ListFile<String> file) {
        this.bridge = bridge;
        this.file = file;
    }

    /** Returns the result of the last {@link #update}. */
    Optional<Problem> problem() {
        return problem;
    }

    /** Reads the links of the calling thread's network namespace, and stores the present and the detached ports. */
    synchronized void update() {
        try {
            follow(BridgePort.masters(), ProcFiles.here());
        } catch (KernelException | IOException e) {
            problem = Optional.of(Code.WORKLOAD.note("the ports of " + bridge + " are unknown: " + e.getMessage()));
        }
    }

    /** An interface index is valid only {@code here}, which names the boot and the network namespace. */
    private void follow(List<BridgePort.Attached> links, String here) {
        int present = links.stream()
                .filter(link -> link.name().equals(bridge))
                .mapToInt(BridgePort.Attached::index)
                .findFirst()
                .orElse(Integer.MIN_VALUE);
        Map<String, String> stored = new HashMap<>();
        file.last().stream()
                .filter(line -> line.endsWith(" " + here))
                .forEach(line -> stored.put(line.substring(0, line.indexOf(' ')), line));
        List<String> lines = new ArrayList<>();
        List<String> detached = new ArrayList<>();
        for (BridgePort.Attached link : links) {
            String asPort = link.index() + " " + present + " " + here;
            // A link that was taken out of a bridge that still exists has the line of a port, and is forgotten.
            String before = stored.getOrDefault(Integer.toString(link.index()), asPort);
            if (link.master() == present) {
                lines.add(asPort);
            } else if (link.master() <= 0 && !before.equals(asPort)) {
                lines.add(before);
                detached.add(Problem.word(link.name()));
            }
        }
        file.keep(lines);
        problem = detached.isEmpty() ? Optional.empty() : Optional.of(error(detached));
    }

    private Problem error(List<String> ports) {
        return Code.WORKLOAD
                .error("another program has deleted " + bridge + ", and the new bridge lacks its ports "
                        + Problem.some(ports))
                .run(
                        "to attach them again",
                        "for port in " + String.join(" ", ports) + "; do ip link set $port master "
                                + Problem.word(bridge) + "; done");
    }
}
