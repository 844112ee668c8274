package io.onlink.core.mesh.member;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.member.ReservedSubnets.Reserved;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The four state files of the {@link HostRegister}. They list the hosts of the mesh ({@code nodes}), the former hosts,
 * the subnets that are kept for hosts without routes ({@code reserved}), and the hosts that seem dead.
 */
public record RegisterFiles(
        Stored<KnownNode> nodes, Stored<FormerHost> former, Stored<Reserved> reserved, Stored<DeadHost> dead) {
    /** A {@link HostRegister} that gets this value starts empty, and writes nothing to disk. */
    public static final RegisterFiles NONE =
            new RegisterFiles(Stored.nowhere(), Stored.nowhere(), Stored.nowhere(), Stored.nowhere());

    /**
     * Reads the state files {@code nodes}, {@code former}, {@code reserved} and {@code dead}, and merges their lines
     * into one record for each host. The files are written one by one, so they can disagree after a crash. A host
     * counts as part of the mesh only if {@code nodes} lists it and it does not match the predicate {@code removed}.
     */
    Map<NodeName, HostRecord> read(Predicate<KnownNode> removed) {
        Map<NodeName, HostRecord> records = new LinkedHashMap<>();
        // The files "former" and "reserved" list hosts in the order in which this host lost contact with them. Negative
        // numbers sort these hosts before all hosts with which contact is lost while this agent runs.
        long number = Long.MIN_VALUE;
        for (FormerHost line : former.last()) {
            HostRecord host = new HostRecord(line.node());
            host.lostAt = line.lostAt();
            host.lossNumber = number++;
            records.put(line.node().name(), host);
        }
        for (KnownNode line : nodes.last()) {
            HostRecord host = new HostRecord(line);
            host.expected = !removed.test(line);
            records.put(line.name(), host);
        }
        for (Reserved line : reserved.last()) {
            HostRecord host = records.get(line.owner());
            if (host != null && host.expected) {
                host.reserved = Stream.concat(host.reserved.stream(), Stream.of(line.subnet()))
                        .toList();
                host.lossNumber = number++;
            }
        }
        for (DeadHost line : dead.last()) {
            HostRecord host = records.get(line.name());
            if (host != null && host.expected) {
                host.death = line;
            }
        }
        return records;
    }
}
