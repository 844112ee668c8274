package io.onlink.core.state;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.Sha256;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The state file {@code facts}: small things that this host remembers about itself for its next start, such as its
 * public address. Each line has the name of a {@link Fact} and one value.
 *
 * <p>The agent and {@code onlink join} both write it, so each write reads the file again and replaces one fact.
 */
public final class FactsFile {
    public static final Path MACHINE_ID = Path.of("/etc/machine-id");

    private static final StateFile FILE = StateFile.FACTS;

    private static final int MAX_BYTES = 64 * 1024;

    /** What a host can remember in the file {@code facts}. The names are stored, so they must not change. */
    public enum Fact {
        /** A hash of machine id and node IP at the last start. It shows whether the state is from another host. */
        MACHINE,
        /** The node IP at the last start. It shows a copy of the state also on a host without a machine id. */
        NODE_IP,
        /** The network interfaces that have had the node IP. Behind shared NAT, a start seeks it on them first. */
        CARD,
        /** Two values: a node IP, and the public address that was found for this host while it had that IP. */
        PUBLIC_IP,
        /** The seeds that {@code onlink join} has taken from an invitation, kept until a member has answered. */
        SEED,
        /**
         * Identifies the mesh that this host has left. Each value is a hash of one mesh key and the seeds. If no value
         * matches at the next start, the host is joining another mesh, so the agent deletes the old rejoin targets.
         */
        LEFT,
        /** The fingerprint of the key from {@code onlink init}. It tells the first start that the mesh is new. */
        NEW_KEY,
        /** The fingerprints of retired mesh keys that other members have named. They only serve reports. */
        RETIRED_KEYS,
        /** Why the agent's last run reached no member, as a text that commands show while the agent is stopped. */
        ALONE,
        /**
         * The tunnel's name, set while this host takes over another program's IPIP mesh with the packet guard off. It
         * lets the agent remind the user, also after a restart, to turn the guard on.
         */
        TAKEOVER,
        /**
         * What {@code encrypt: auto} means for public pairs: {@code prefer} from an upgrade until all of them have been
         * encrypted, and then {@code require}. The hosts that were off at that time follow, as
         * NAME@ADDRESS@FINGERPRINT. It is missing until version 0.9.0 has run on this host.
         */
        PUBLIC_PAIRS,
        /**
         * Set once this host has had a public pair that should encrypt, so that later runs keep the unreachable
         * routes for its subnets before they hear the peer. A cleanup after a leave clears it.
         */
        HAD_PUBLIC_PAIR
    }

    private final StateDirectory state;

    private final Set<Fact> retried = EnumSet.noneOf(Fact.class);
    private volatile List<String> lines;

    /** Reads the state file {@code facts}. If the current user may not read it, every fact has no values. */
    public FactsFile(StateDirectory state) {
        this.state = state;
        this.lines = read();
    }

    public StateDirectory directory() {
        return state;
    }

    private List<String> read() {
        return !Files.isReadable(FILE.in(state.path()))
                ? List.of()
                : FILE.readOrIgnore(
                                state.path(),
                                MAX_BYTES,
                                bytes -> ListFile.decode(FILE.fileName(), bytes, line -> line),
                                FILE.consequence())
                        .orElse(List.of());
    }

    /** Returns the stored values of the fact. Any thread may call this method. */
    public List<String> get(Fact fact) {
        return get(fact, text -> text);
    }

    /** Returns the stored values of the fact, parsed; none if the parser rejects any of them as illegal. */
    public <T> List<T> get(Fact fact, Function<String, T> parser) {
        String start = fact + " ";
        try {
            return lines.stream()
                    .filter(line -> line.startsWith(start))
                    .map(line ->
                            parser.apply(URLDecoder.decode(line.substring(start.length()), StandardCharsets.UTF_8)))
                    .toList();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    /** Replaces the fact's values in memory and in the file, if they have changed. Any thread may call this method. */
    public synchronized void keep(Fact fact, List<?> values) {
        if (get(fact).equals(values.stream().map(Object::toString).toList())) {
            return;
        }
        lines = with(lines, fact, values);
        state.now(FILE, directory -> write(fact, values));
    }

    /** Like {@link #keep}, but does not wait for the disk, and repeats a failed write. */
    public synchronized void keepAndRetry(Fact fact, List<String> values) {
        if (!get(fact).equals(values)) {
            lines = with(lines, fact, values);
            retried.add(fact);
            // A delayed write replaces the one before it, so each one has all of these facts.
            List<Fact> all = List.copyOf(retried);
            state.soon(FILE, directory -> {
                for (Fact one : all) {
                    write(one, get(one));
                }
            });
            state.hurry(FILE);
        }
    }

    /**
     * Stores the fact's values for the agent's next start, and waits for the disk. {@link #get} does not see the new
     * values; use {@link #keep} for that.
     */
    public void write(Fact fact, List<?> values) throws IOException {
        FILE.write(state.path(), ListFile.encode(FILE.fileName(), with(read(), fact, values)));
    }

    private static List<String> with(List<String> lines, Fact fact, List<?> values) {
        return Stream.concat(
                        lines.stream().filter(line -> !line.startsWith(fact + " ")),
                        values.stream()
                                .map(value -> fact + " " + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8)))
                .toList();
    }

    /** Returns the public address stored for this node IP. A cloned host has another node IP, and so gets none. */
    public Optional<Ipv4> publicIp(Ipv4 nodeIp) {
        List<Ipv4> pair = get(Fact.PUBLIC_IP, Ipv4::parse);
        return pair.size() == 2 && pair.get(0).equals(nodeIp)
                ? Optional.of(pair.get(1)).filter(Ipv4::isUnicast)
                : Optional.empty();
    }

    /**
     * Returns the value for {@link Fact#MACHINE}: one hash of the node IP and the id in the file {@code machineId} (see
     * machine-id(5)). The list is empty without an id: a disk image has an empty file, or the word "uninitialized".
     */
    public static List<String> machine(Path machineId, Ipv4 nodeIp) {
        try {
            String id = Files.readString(machineId).strip();
            return id.matches("[0-9a-f]{32}") ? List.of(hash(id + " " + nodeIp)) : List.of();
        } catch (IOException none) {
            return List.of();
        }
    }

    /** Returns a hash of 32 hexadecimal digits, for a fact that is only compared and never read back. */
    public static String hash(String text) {
        return HexFormat.of().formatHex(Sha256.of(("onlink fact\n" + text).getBytes(StandardCharsets.UTF_8)), 0, 16);
    }
}
