package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Family;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.LinkCounters;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.NetlinkError;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads and writes files in /proc (proc(5)). They show the calling thread's network namespace. */
public final class ProcFiles {
    /** In a container /proc/sys is read-only, but the host's /proc/sys/net can be mounted below /host. */
    private static final Path IPV4 = Optional.of(Path.of("/host/proc/sys/net/ipv4"))
            .filter(ipv4 -> Files.isWritable(ipv4.resolve("ip_forward")))
            .orElse(Path.of("/proc/sys/net/ipv4"));

    private static final Path FORWARD = IPV4.resolve("ip_forward");
    private static final Path DEV = Path.of("/proc/thread-self/net/dev");
    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path NAMESPACE = Path.of("/proc/thread-self/ns/net");
    private static final Path LEGACY_TABLES = Path.of("/proc/thread-self/net/ip_tables_names");

    /** Relative to {@link #IPV4}. */
    private static final String CONNTRACK = "../netfilter/nf_conntrack_";

    /** Start of the name of a sysctl below {@code net.ipv6}. */
    static final String IPV6 = "../ipv6/";

    /** Longest sysctl value that is read, in bytes. */
    private static final int MAX_VALUE_BYTES = 64;

    private static final Pattern VERSION = Pattern.compile("([0-9]{1,4})\\.([0-9]{1,4})");

    private ProcFiles() {}

    /**
     * Reads a sysctl below {@code net.ipv4}.
     *
     * @param name its path, such as {@code conf/tunl0/rp_filter}
     * @return empty if it does not exist, cannot be read or is no number
     */
    public static OptionalInt read(String name) {
        try (var in = Files.newInputStream(IPV4.resolve(name))) {
            String value = new String(in.readNBytes(MAX_VALUE_BYTES), StandardCharsets.US_ASCII);
            return OptionalInt.of(Integer.parseInt(value.strip()));
        } catch (IOException | NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    /** Writes a sysctl below {@code net.ipv4}. {@code name} is its path, as for {@link #read}. */
    public static void write(String name, int value) throws IOException {
        Files.writeString(IPV4.resolve(name), value + "\n", StandardOpenOption.WRITE);
    }

    /** The name of a link's {@code accept_ra}, as for {@link #read}. */
    public static String acceptRa(String link) {
        return IPV6 + "conf/" + link + "/accept_ra";
    }

    /** Whether this process may switch forwarding. */
    public static boolean isWritable() {
        return Files.isWritable(FORWARD);
    }

    /** The name for sysctl(8). A dot in a link's name becomes a slash: {@code net.ipv4.conf.eth0/7.rp_filter}. */
    public static String sysctl(String name) {
        String path = name.startsWith(IPV6) ? "ipv6/" + name.substring(IPV6.length()) : "ipv4/" + name;
        return "net." + path.replace('/', '\0').replace('.', '/').replace('\0', '.');
    }

    /** The links that have IPv4 sysctls, also {@code all} and {@code default}. */
    public static List<String> links() throws IOException {
        try (Stream<Path> links = Files.list(IPV4.resolve("conf"))) {
            return links.map(link -> link.getFileName().toString()).sorted().toList();
        }
    }

    /** Used entries of the connection tracking table, in percent. Empty if connection tracking is off. */
    public static OptionalInt trackedPercent() {
        OptionalInt count = read(CONNTRACK + "count");
        OptionalInt max = read(CONNTRACK + "max");
        return count.isPresent() && max.isPresent() && max.getAsInt() > 0
                ? OptionalInt.of((int) (100L * count.getAsInt() / max.getAsInt()))
                : OptionalInt.empty();
    }

    /** The random ID of this boot; see random(4). */
    public static String bootId() throws IOException {
        return Files.readString(BOOT).strip();
    }

    /** Identifies this boot and network namespace. Interface indexes, for example, are valid only within them. */
    public static String here() throws IOException {
        return bootId() + " " + Files.readSymbolicLink(NAMESPACE);
    }

    /** Whether iptables-legacy has a filter table. No file in /proc shows its rules. */
    public static boolean hasLegacyFilter() {
        try {
            return Files.readAllLines(LEGACY_TABLES).contains("filter");
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether a kernel release, such as 6.1.0-13-amd64, is at least that version. False if it cannot be parsed. */
    public static boolean isSince(String release, int major, int minor) {
        Matcher version = VERSION.matcher(release);
        if (!version.lookingAt()) {
            return false;
        }
        int first = Integer.parseInt(version.group(1));
        return first > major || (first == major && Integer.parseInt(version.group(2)) >= minor);
    }

    /** The counters of all links since they were created, by name. */
    public static Map<String, LinkCounters> counters() throws KernelException {
        return counters(linkLines());
    }

    /** How many packets these links have sent together. It is called often, so it skips the lines of other links. */
    public static long sentPackets(Set<String> links) throws KernelException {
        long sum = 0;
        for (String line : linkLines()) {
            int colon = line.indexOf(':');
            if (colon > 0 && links.contains(line.substring(0, colon).strip())) {
                sum += counters(columns(line, colon)).transmitPackets();
            }
        }
        return sum;
    }

    private static String[] columns(String line, int colon) {
        StringTokenizer words = new StringTokenizer(line.substring(colon + 1));
        String[] columns = new String[words.countTokens()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = words.nextToken();
        }
        return columns;
    }

    private static List<String> linkLines() throws KernelException {
        // A link's name need not be UTF-8. The readers of java.nio cost an idle agent several times as much.
        try (FileInputStream in = new FileInputStream(DEV.toString())) {
            return Arrays.asList(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).split("\n", -1));
        } catch (IOException e) {
            throw new KernelException("cannot read " + DEV + ": " + e.getMessage() + "; is /proc mounted?", "EIO");
        }
    }

    static Map<String, LinkCounters> counters(List<String> lines) {
        Map<String, LinkCounters> links = new HashMap<>();
        for (String line : lines) {
            int colon = line.lastIndexOf(':');
            if (colon > 0) {
                links.put(line.substring(0, colon).strip(), counters(columns(line, colon)));
            }
        }
        return links;
    }

    /**
     * Columns ({@code net/core/net-procfs.c}): received bytes, packets, errs, drop, fifo, frame, compressed, multicast; sent
     * bytes, packets, errs, drop, fifo, colls, carrier, compressed.
     */
    private static LinkCounters counters(String[] columns) {
        if (columns.length < 16) {
            return LinkCounters.ZERO;
        }
        long[] n = new long[16];
        for (int i = 0; i < n.length; i++) {
            n[i] = Long.parseUnsignedLong(columns[i]);
        }
        return new LinkCounters(n[1], n[0], n[2], n[3], n[9], n[8], n[10], n[11], n[14], n[13]);
    }

    static boolean forwarding() throws KernelException {
        try {
            return !Files.readString(FORWARD).strip().equals("0");
        } catch (IOException e) {
            throw new KernelException("cannot read " + FORWARD + ": " + e.getMessage() + "; is /proc mounted?", "EIO");
        }
    }

    /** Turns IPv4 forwarding on. Returns the error if that fails. */
    static Optional<Failure> enableForwarding(Change.EnableForwarding change) {
        try {
            List<String> routers = change.link().isEmpty()
                    ? links().stream()
                            .filter(link -> ForwardingSwitch.isSetFor(link, Family.IPV4))
                            .toList()
                    : List.of();
            write(change.path(), change.value());
            // The switch for all links has overwritten what other programs had set for single ones.
            for (String link : routers) {
                write(new Change.EnableForwarding(link).path(), 1);
            }
            return Optional.empty();
        } catch (IOException e) {
            boolean readOnly = String.valueOf(e.getMessage()).contains("Read-only");
            int errno = e instanceof AccessDeniedException ? Errno.EACCES : readOnly ? Errno.EROFS : Errno.EIO;
            return Optional.of(
                    new NetlinkError(errno, "cannot write " + IPV4.resolve(change.path())).toFailure(change));
        }
    }
}
