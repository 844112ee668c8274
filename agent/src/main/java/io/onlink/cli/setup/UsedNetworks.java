package io.onlink.cli.setup;

import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.unreachable.NameServers;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The networks that a host uses: those of its addresses and routes, also of Docker and VPNs, its name servers, and the hosts that it has TCP connections with.
 *
 * @param networks all of them that a mesh could use too; the public routes of a router are left out
 * @param routed the same without the hosts of connections
 * @param partners the hosts of established connections to which only a default route leads
 */
record UsedNetworks(List<Prefix> networks, List<Prefix> routed, List<Prefix> partners) {
    /** Shorter prefixes are default routes. Some VPNs divide theirs in two. */
    private static final int MIN_LENGTH = 8;

    /** Beyond this number of networks, only private ones are kept. */
    private static final int MAX_PUBLIC = 10_000;
    /** Beyond this number, a network counts as its whole /16, or /64 of IPv6. */
    private static final int MAX_EXACT = 50_000;

    private static final List<Prefix> PRIVATE = Stream.of(
                    Setting.OVERLAY_CIDR.defaultText().split(",", -1))
            .map(Prefix::parse)
            .toList();
    /** TCP_ESTABLISHED, as {@code /proc/net/tcp} shows it. */
    private static final String ESTABLISHED = "01";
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

    /** Reads the files of the host whose root directory this is. A file or a line that cannot be read is skipped. */
    static UsedNetworks of(Path root) {
        Set<Prefix> found = new LinkedHashSet<>();
        Consumer<Prefix> add = network -> {
            if (found.size() < MAX_PUBLIC || isPrivate(network)) {
                found.add(
                        found.size() < MAX_EXACT
                                ? network
                                : Prefix.of(
                                        network.base(),
                                        Math.min(
                                                network.length(),
                                                network.family().bits() / 2)));
            }
        };
        addRoutes(root.resolve("proc/net/fib_trie"), add);
        eachLine(root.resolve("proc/net/ipv6_route"), line -> {
            if (!rejects(line)) {
                add.accept(ipv6Destination(line));
            }
        });
        List<Prefix> routes =
                found.stream().filter(route -> route.length() >= MIN_LENGTH).toList();
        List<Prefix> servers = NameServers.of(root).stream()
                .map(address -> new Prefix(address, address.family().bits()))
                .toList();
        found.addAll(servers);
        Set<Prefix> partners = new LinkedHashSet<>();
        eachLine(root.resolve("proc/net/tcp"), line -> {
            String[] columns = line.strip().split("\\s+", -1);
            Prefix partner = new Prefix(address(columns[2]), 32);
            add.accept(partner);
            if (columns[3].equals(ESTABLISHED)
                    && partners.size() < MAX_PUBLIC
                    && isPrivate(partner)
                    && !servers.contains(partner)) {
                partners.add(partner);
            }
        });
        return new UsedNetworks(
                List.copyOf(found),
                Stream.concat(routes.stream(), servers.stream()).toList(),
                partners.stream()
                        .filter(partner -> routes.stream().noneMatch(route -> route.contains(partner)))
                        .toList());
    }

    private static boolean isPrivate(Prefix network) {
        return PRIVATE.stream().anyMatch(network::overlaps);
    }

    /** Keeps no line: a router has a million routes. */
    private static void eachLine(Path file, Consumer<String> action) {
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                try {
                    action.accept(line);
                } catch (IllegalArgumentException | IndexOutOfBoundsException e) { // Such as the heading.
                }
            }
        } catch (IOException e) { // The kernel may have no IPv6.
        }
    }

    /**
     * Adds the routes of all tables. {@code fib_trie} (net/ipv4/fib_trie.c) has a line {@code |-- 10.42.1.0}, and below it
     * a line {@code /24 link UNICAST} for each route to that address.
     */
    private static void addRoutes(Path file, Consumer<Prefix> add) {
        AtomicReference<Ipv4> address = new AtomicReference<>(Ipv4.ANY);
        eachLine(file, line -> {
            String[] words = line.strip().split(" ", -1);
            if (words[0].equals("|--")) {
                address.set(Ipv4.parse(words[1]));
            } else if (words[0].startsWith("/") && (line.contains("UNICAST") || line.contains("LOCAL"))) {
                add.accept(Prefix.of(Objects.requireNonNull(address.get()), Integer.parseInt(words[0].substring(1))));
            }
        });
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

    /** An address in {@code /proc/net/tcp}, such as {@code 0100007F:0016} for 127.0.0.1 (proc(5)). */
    private static Ipv4 address(String column) {
        int bits = Integer.parseUnsignedInt(column.substring(0, 8), 16);
        return new Ipv4(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? Integer.reverseBytes(bits) : bits);
    }

    /** The first private /16 that overlaps none of these networks; empty if there is none. */
    Optional<Prefix> freePrefix() {
        return CANDIDATES.stream()
                .filter(candidate -> networks.stream().noneMatch(candidate::overlaps))
                .findFirst();
    }

    /** One of the {@link #partners} in the prefix; empty if there is none. */
    Optional<Prefix> partnerWithin(Prefix prefix) {
        return partners.stream().filter(prefix::contains).findFirst();
    }

    /** A network within the prefix that lies in none of the exceptions; empty if there is none. */
    Optional<Prefix> within(Prefix prefix, Set<Prefix> exceptions) {
        return networks.stream()
                .filter(network -> prefix.contains(network) && !network.isWithin(exceptions))
                .findFirst();
    }

    /** A route, an address or a name server within the prefix that lies in none of the exceptions; empty if there is none. */
    Optional<Prefix> routedWithin(Prefix prefix, Set<Prefix> exceptions) {
        return routed.stream()
                .filter(network -> prefix.contains(network) && !network.isWithin(exceptions))
                .findFirst();
    }
}
