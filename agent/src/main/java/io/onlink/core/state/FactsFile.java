package io.onlink.core.state;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.Sha256;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The file {@code facts}: what this host has found out about itself. Each line has the name of a fact and one value.
 *
 * <p>The agent and {@code onlink join} both write it, so each write reads the file again and replaces one fact.
 */
public final class FactsFile {
    public static final Path MACHINE_ID = Path.of("/etc/machine-id");

    private static final StateFile FILE = StateFile.FACTS;

    private static final int MAX_BYTES = 64 * 1024;

    /** The kinds of fact. Their names are written to the file, so they must not change. */
    public enum Fact {
        /** A hash of machine id and node IP, as of the last claim to a subnet. */
        MACHINE,
        /** The names of the links that have had the node IP. */
        CARD,
        /** A node IP, and the public address that belongs to it. */
        PUBLIC_IP,
        /** The seeds from an invitation. They are kept until a member has answered. */
        SEED,
        /** Hashes of the seeds with each mesh key. They identify the mesh from a leave until the next start. */
        LEFT,
        /** The fingerprint of the mesh key that {@code onlink init} has made, until the first start. */
        NEW_KEY,
        /** A text for users that says why the last run reached no member. */
        ALONE,
        /** The tunnel of an IPIP mesh that this host takes over. It is kept until the packet guard is on. */
        TAKEOVER
    }

    private final StateDirectory state;

    private volatile List<String> lines;

    /** Reads the file. If this user may not read it, there are no facts. */
    public FactsFile(StateDirectory state) {
        this.state = state;
        this.lines = read();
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

    /** Returns the parsed values of the fact; none if the parser throws an {@link IllegalArgumentException}. */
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

    /** Replaces a fact in the file, and returns when it is on the disk. */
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
     * Returns the value of {@link Fact#MACHINE} for this machine, or none if it has no id. See machine-id(5). Images
     * have an empty file, or the word "uninitialized".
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
