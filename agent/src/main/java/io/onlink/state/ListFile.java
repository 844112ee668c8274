package io.onlink.state;

import io.onlink.inet.Prefix;
import io.onlink.mesh.DeadHost;
import io.onlink.mesh.Forgetting;
import io.onlink.mesh.FormerHost;
import io.onlink.mesh.KnownNode;
import io.onlink.mesh.Removal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A state file in {@link ChecksummedFormat} whose content is ASCII text, one value in each line. */
public final class ListFile<T> extends AsyncFile<T> {
    /** Longest file, in bytes: room for 200,000 IPv4 prefixes. */
    private static final int MAX_BYTES = 4 << 20;

    private volatile List<T> last;

    private ListFile(Path directory, String name, Function<String, T> parser, String consequence) {
        super(directory.resolve(name), RETRY, values -> encode(name, values), consequence);
        last = read(file, MAX_BYTES, bytes -> decode(name, bytes, parser), consequence);
    }

    /** Reads the file {@code subnets}: the subnets of present and lost peers. */
    public static ListFile<Prefix> subnets(Path directory) {
        return new ListFile<>(
                directory,
                "subnets",
                Prefix::parse,
                "after a reboot, the subnets of lost peers get no unreachable routes");
    }

    /** Reads the file {@code fingerprints}: the mesh keys that may have admitted the present peers. */
    public static ListFile<String> fingerprints(Path directory) {
        return new ListFile<>(
                directory,
                "fingerprints",
                line -> line,
                "a key that is deleted while the agent is stopped expels no host");
    }

    /** Reads the file {@code dead}: the hosts that have died lately. */
    public static ListFile<DeadHost> dead(Path directory) {
        return new ListFile<>(
                directory,
                "dead",
                DeadHost::parse,
                "after a restart, Prometheus no longer finds the hosts that have died");
    }

    /** Reads the file {@code nodes}: the lasting hosts that have not left. */
    public static ListFile<KnownNode> nodes(Path directory) {
        return new ListFile<>(
                directory,
                "nodes",
                KnownNode::parse,
                "after a restart, this host no longer knows the dead hosts and the ages of node keys");
    }

    /** Reads the file {@code removed}: the hosts that {@code onlink remove} has taken out. */
    public static ListFile<Removal> removed(Path directory) {
        return new ListFile<>(
                directory,
                "removed",
                Removal::parse,
                "after a restart, this host accepts removed hosts until a peer tells it of them");
    }

    /** Reads the file {@code former}: the hosts that the mesh does not wait for. */
    public static ListFile<FormerHost> former(Path directory) {
        return new ListFile<>(
                directory,
                "former",
                FormerHost::parse,
                "after a restart, 'onlink remove' does not know short-lived hosts that are gone");
    }

    /** Reads the file {@code forgotten}: the latest runs of {@code onlink forget}. */
    public static ListFile<Forgetting> forgotten(Path directory) {
        return new ListFile<>(
                directory,
                "forgotten",
                Forgetting::parse,
                "after a restart, this host cannot tell others which hosts were forgotten");
    }

    /** As {@link #keep}, but the writing begins at once. */
    public void keepNow(List<T> list) {
        keep(list);
        hurry();
    }

    /** The list that was read or kept last. Empty if there was no usable file. */
    public List<T> last() {
        return last;
    }

    @Override
    public void keep(List<T> list) {
        if (!list.equals(last)) {
            last = List.copyOf(list);
            super.keep(list);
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
