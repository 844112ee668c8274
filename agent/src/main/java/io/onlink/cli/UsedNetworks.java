package io.onlink.cli;

import io.onlink.host.NameServers;
import io.onlink.inet.Ip;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The networks that a host uses: those of its addresses and routes, also of Docker and VPNs, its name servers, and the
 * hosts that it has TCP connections with.
 */
record UsedNetworks(List<Prefix> networks) {
    /** Shorter prefixes are default routes. Some VPNs divide theirs in two. */
    private static final int MIN_LENGTH = 8;

    /** From {@code include/uapi/linux/route.h}. */
    private static final int RTF_REJECT = 0x200;

    /**
     * Private networks of 65,536 addresses, in the order in which they are chosen. The first ones are not what k3s (10.42,
     * 10.43), Podman (10.88), Kubernetes (10.96 to 10.111, 10.244) and Docker (172.17 and higher) use by default.
     */
    private static final List<Prefix> CANDIDATES = Stream.of(
                    IntStream.range(50, 88).mapToObj(n -> "10." + n),
                    IntStream.range(112, 128).mapToObj(n -> "10." + n),
                    IntStream.range(16, 32).mapToObj(n -> "172." + n),
                    Stream.of("192.168"))
            .flatMap(start -> start)
            .map(start -> Prefix.parse(start + ".0.0/16"))
            .toList();

    UsedNetworks {
        networks = networks.stream()
                .filter(network -> network.length() >= MIN_LENGTH)
                .toList();
    }

    /** Reads the files of the host whose root directory this is. A file that cannot be read counts as empty. */
    static UsedNetworks of(Path root) {
        List<Prefix> found = new ArrayList<>();
        addRoutes(lines(root.resolve("proc/net/fib_trie")), found);
        lines(root.resolve("proc/net/ipv6_route")).stream()
                .filter(line -> !rejects(line))
                .forEach(line -> found.add(ipv6Destination(line)));
        NameServers.of(root)
                .forEach(address ->
                        found.add(new Prefix(address, address.family().bits())));
        lines(root.resolve("proc/net/tcp")).stream()
                .skip(1)
                .map(UsedNetworks::remoteAddress)
                .forEach(address -> found.add(new Prefix(address, 32)));
        return new UsedNetworks(found);
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            return List.of();
        }
    }

    /**
     * Adds the routes of all tables. {@code fib_trie} (net/ipv4/fib_trie.c) has a line {@code |-- 10.42.1.0}, and below it
     * a line {@code /24 link UNICAST} for each route to that address.
     */
    private static void addRoutes(List<String> lines, List<Prefix> found) {
        Ipv4 address = Ipv4.ANY;
        for (String line : lines) {
            String[] words = line.strip().split(" ", -1);
            if (words[0].equals("|--")) {
                address = Ipv4.parse(words[1]);
            } else if (words[0].startsWith("/") && (line.contains("UNICAST") || line.contains("LOCAL"))) {
                found.add(Prefix.of(address, Integer.parseInt(words[0].substring(1))));
            }
        }
    }

    /** The first two columns of {@code /proc/net/ipv6_route}: address and length, in hexadecimal (net/ipv6/route.c). */
    private static Prefix ipv6Destination(String line) {
        String[] columns = line.split(" ", 3);
        return Prefix.of(Ip.of(HexFormat.of().parseHex(columns[0])), Integer.parseInt(columns[1], 16));
    }

    /** Whether the flags, in the ninth column, are those of a route such as {@code unreachable}. */
    private static boolean rejects(String line) {
        return (Long.parseLong(line.split(" +", -1)[8], 16) & RTF_REJECT) != 0;
    }

    /** The third column of {@code /proc/net/tcp}, such as {@code 0100007F:0016} for 127.0.0.1 (proc(5)). */
    private static Ipv4 remoteAddress(String line) {
        int bits = Integer.parseUnsignedInt(line.strip().split("\\s+", -1)[2].substring(0, 8), 16);
        return new Ipv4(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? Integer.reverseBytes(bits) : bits);
    }

    /** The first private /16 that overlaps none of these networks; empty if there is none. */
    Optional<Prefix> freePrefix() {
        return CANDIDATES.stream()
                .filter(candidate -> networks.stream().noneMatch(candidate::overlaps))
                .findFirst();
    }

    /** A network that lies within the prefix; empty if there is none. */
    Optional<Prefix> within(Prefix prefix) {
        return networks.stream().filter(prefix::contains).findFirst();
    }
}
