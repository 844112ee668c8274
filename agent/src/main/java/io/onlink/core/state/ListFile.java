package io.onlink.core.state;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.FormerHost;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.RegisterFiles;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.mesh.member.ReservedSubnets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A state file that holds a list: ASCII text with one value in each line, in {@link ChecksummedFormat}. */
public final class ListFile<T> {
    /** A file has at most this many bytes, which is room for 200,000 IPv4 prefixes. */
    private static final int MAX_BYTES = 4 << 20;

    private final StateDirectory state;
    private final StateFile file;
    private volatile List<T> last;

    private ListFile(StateDirectory state, StateFile file, Function<String, T> parser) {
        this.state = state;
        this.file = file;
        last = file.readOrIgnore(
                        state.path(), MAX_BYTES, bytes -> decode(file.fileName(), bytes, parser), file.consequence())
                .orElse(List.of());
    }

    /** Reads the file {@code subnets}: the peers' subnets for which this host installs "unreachable" routes. */
    public static ListFile<Prefix> subnets(StateDirectory state) {
        return new ListFile<>(state, StateFile.SUBNETS, Prefix::parse);
    }

    /**
     * Reads the file {@code fingerprints}: the fingerprints of the mesh keys that current peers may have joined with.
     * They let the agent notice a key that was deleted while it was stopped.
     */
    public static ListFile<String> fingerprints(StateDirectory state) {
        return new ListFile<>(state, StateFile.FINGERPRINTS, line -> line);
    }

    /** Reads the file {@code dead}: the hosts that have stopped answering within the last hour. */
    public static ListFile<DeadHost> dead(StateDirectory state) {
        return new ListFile<>(state, StateFile.DEAD, DeadHost::parse);
    }

    /** Reads the file {@code nodes}: the other lasting hosts of the mesh, including those without routes. */
    public static ListFile<KnownNode> nodes(StateDirectory state) {
        return new ListFile<>(state, StateFile.NODES, KnownNode::parse);
    }

    /** Reads the file {@code reserved}: the subnets that are kept free for hosts that are expected back. */
    public static ListFile<ReservedSubnets.Reserved> reserved(StateDirectory state) {
        return new ListFile<>(state, StateFile.RESERVED, ReservedSubnets.Reserved::parse);
    }

    /** Reads the register's files: {@code nodes}, {@code former}, {@code reserved} and {@code dead}. */
    public static RegisterFiles hosts(StateDirectory state) {
        ListFile<KnownNode> nodes = nodes(state);
        return new RegisterFiles(
                new Stored<>(nodes.last, nodes::keepDeletionsNow),
                former(state).stored(),
                reserved(state).stored(),
                dead(state).stored());
    }

    /** Reads the file {@code removed}: the hosts that {@code onlink remove} has banned from the mesh. */
    public static ListFile<Removal> removed(StateDirectory state) {
        return new ListFile<>(state, StateFile.REMOVED, Removal::parse);
    }

    /** Reads the file {@code former}: the hosts that are short-lived, have left or were forgotten. */
    public static ListFile<FormerHost> former(StateDirectory state) {
        return new ListFile<>(state, StateFile.FORMER, FormerHost::parse);
    }

    /** Reads the file {@code forgotten}: the latest {@code onlink forget} commands, each with the hosts it named. */
    public static ListFile<Forgetting> forgotten(StateDirectory state) {
        return new ListFile<>(state, StateFile.FORGOTTEN, Forgetting::parse);
    }

    /**
     * Reads the file {@code access}: the settings that this host's access rules need, as command-line flags. With this
     * copy, the rules can be restored at boot even if the configuration has a mistake.
     */
    public static ListFile<String> access(StateDirectory state) {
        return new ListFile<>(state, StateFile.ACCESS, line -> line);
    }

    /**
     * Reads the file {@code workloads}: the settings from which the gateway and NAT for local containers and VMs are
     * set up at boot, before the agent runs.
     */
    public static ListFile<String> workloads(StateDirectory state) {
        return new ListFile<>(state, StateFile.WORKLOADS, line -> line);
    }

    /**
     * Reads the file {@code history}: the events that {@code onlink history} shows. {@code parser} must throw
     * {@link IllegalArgumentException} for a damaged line.
     */
    public static <T> ListFile<T> history(StateDirectory state, Function<String, T> parser) {
        return new ListFile<>(state, StateFile.HISTORY, parser);
    }

    /** Reads the file {@code tokens}: the join tokens that this host accepts. Only commands write this file. */
    public static <T> ListFile<T> tokens(StateDirectory state, Function<String, T> parser) {
        return new ListFile<>(state, StateFile.TOKENS, parser);
    }

    /** Reads the file {@code settings}: what {@code onlink set --all} has issued. */
    public static ListFile<String> settings(StateDirectory state) {
        return new ListFile<>(state, StateFile.SETTINGS, line -> line);
    }

    /** Reads the file {@code drained}: the services that {@code onlink drain} has withdrawn on this host. */
    public static ListFile<String> drained(StateDirectory state) {
        return new ListFile<>(state, StateFile.DRAINED, line -> line);
    }

    /** Reads the file {@code reached}: the peers that have answered without a relay. */
    public static ListFile<String> reached(StateDirectory state) {
        return new ListFile<>(state, StateFile.REACHED, line -> line);
    }

    /** Reads the file {@code ports}: the links that were last seen as ports of the workloads' bridge. */
    public static ListFile<String> ports(StateDirectory state) {
        return new ListFile<>(state, StateFile.PORTS, line -> line);
    }

    /** Returns the current list and a callback that saves a new one, for code that does no file I/O itself. */
    public Stored<T> stored() {
        return new Stored<>(last, this::keep);
    }

    /** Begins at once to write this list to the state file, unless it is unchanged. Does not wait for the disk. */
    public void keepNow(List<T> list) {
        keep(list);
        state.hurry(file);
    }

    /** Returns whether the newest list is on the disk. It waits for one second at most. */
    public boolean flush() {
        return state.flush(file);
    }

    /**
     * Writes this list at once if an entry is deleted or changed, and otherwise soon. {@code onlink invite} reads the
     * file {@code nodes}, and must not refuse the address of a host that has just left.
     */
    private void keepDeletionsNow(List<T> list) {
        boolean onlyGrows =
                list.size() >= last.size() && list.subList(0, last.size()).equals(last);
        keep(list);
        if (!onlyGrows) {
            state.hurry(file);
        }
    }

    /** Returns the newest list: the last one saved, or else the one read at the start; empty if there is neither. */
    public List<T> last() {
        return last;
    }

    /** Writes this list to the state file within five seconds, unless it is unchanged. Does not wait for the disk. */
    public void keep(List<T> list) {
        if (!list.equals(last)) {
            last = List.copyOf(list);
            state.soon(file, directory -> file.write(directory, encode(file.fileName(), last)));
        }
    }

    private static String format(String name) {
        return "onlink " + name + " 1";
    }

    static byte[] encode(String name, List<?> values) {
        byte[] text = values.stream()
                .map(value -> value + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.US_ASCII);
        return ChecksummedFormat.encode(format(name), text.length, buffer -> buffer.put(text));
    }

    static <T> List<T> decode(String name, byte[] bytes, Function<String, T> parser) {
        return StandardCharsets.US_ASCII
                .decode(ChecksummedFormat.decode(format(name), bytes))
                .toString()
                .lines()
                .map(parser)
                .toList();
    }
}
