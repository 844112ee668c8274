package io.onlink.host.preflight;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.unreachable.NameServers;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads which networks a host uses: those of its routes and addresses, also of Docker and VPNs, and of its sockets. */
public final class UsedNetworks {
    /** Shorter prefixes are default routes. Some VPNs divide theirs in two. */
    private static final int MIN_LENGTH = 8;

    /** Beyond this number, a network counts as its whole /16, or /64 of IPv6. */
    private static final int MAX_EXACT = 50_000;

    private static final int MAX_CONNECTIONS = 10_000;

    /** TCP_ESTABLISHED, as {@code /proc/net/tcp} shows it. */
    private static final String ESTABLISHED = "01";

    /** A socket of IPv6 shows an IPv4 address with this prefix (RFC 4291 section 2.5.5.2). */
    private static final byte[] MAPPED = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};

    /**
     * Private networks of 65,536 addresses, in the order in which they are chosen. The first ones are not what k3s
     * (10.42, 10.43), Podman (10.88), Kubernetes (10.96 to 10.111, 10.244) and Docker (172.17 and higher) use by
     * default.
     */
    private static final List<Prefix> CANDIDATES = Stream.of(
                    IntStream.range(50, 88).mapToObj(n -> "10." + n),
                    IntStream.range(112, 128).mapToObj(n -> "10." + n),
                    IntStream.range(16, 32).mapToObj(n -> "172." + n),
                    Stream.of("192.168"))
            .flatMap(start -> start)
            .map(start -> Prefix.parse(start + ".0.0/16"))
            .toList();

    private UsedNetworks() {}

    /** A TCP connection without its ports. If it is not established, it is being opened or has just ended. */
    record Connection(Ip local, Ip remote, boolean established) {}

    /** Returns the first private /16 that the host with this root directory does not use; empty if there is none. */
    public static Optional<Prefix> freePrefix(LinuxKernel kernel, Path root) throws KernelException {
        Set<Prefix> used = routes(kernel, dst -> CANDIDATES.stream().anyMatch(dst::overlaps));
        NameServers.of(root).forEach(server -> used.add(single(server)));
        connections(root, Set.copyOf(CANDIDATES)).forEach(one -> used.add(single(one.remote)));
        return CANDIDATES.stream()
                .filter(candidate -> used.stream().noneMatch(candidate::overlaps))
                .findFirst();
    }

    static Prefix single(Ip address) {
        return new Prefix(address, address.family().bits());
    }

    /** Returns the wanted ones among this host's addresses and the destinations of other programs' routes. */
    static Set<Prefix> routes(LinuxKernel kernel, Predicate<Prefix> wanted) throws KernelException {
        Set<Prefix> found = new HashSet<>();
        kernel.eachForeignDestination(dst -> {
            if (dst.length() >= MIN_LENGTH && wanted.test(dst)) {
                int coarse = Math.min(dst.length(), dst.family().bits() / 2);
                found.add(found.size() < MAX_EXACT ? dst : Prefix.of(dst.base(), coarse));
            }
        });
        return found;
    }

    /** Returns the connections with addresses in these ranges. A file or a line that cannot be read is skipped. */
    static Set<Connection> connections(Path root, Set<Prefix> ranges) {
        Set<Connection> found = new HashSet<>();
        for (String name : List.of("tcp", "tcp6")) {
            Path file = root.resolve("proc/thread-self/net/" + name);
            try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
                for (String line = lines.readLine();
                        line != null && found.size() < MAX_CONNECTIONS;
                        line = lines.readLine()) {
                    connection(line)
                            .filter(one -> single(one.remote).isWithin(ranges))
                            .ifPresent(found::add);
                }
            } catch (IOException e) { // The kernel may have no IPv6.
            }
        }
        return found;
    }

    private static Optional<Connection> connection(String line) {
        String[] columns = line.strip().split(" ", 5);
        try {
            return Optional.of(
                    new Connection(address(columns[1]), address(columns[2]), columns[3].equals(ESTABLISHED)));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) { // Such as the heading.
            return Optional.empty();
        }
    }

    /** An address in {@code /proc/net/tcp} or {@code tcp6}, such as {@code 0100007F:0016} for 127.0.0.1 (proc(5)). */
    private static Ip address(String column) {
        ByteBuffer words = ByteBuffer.allocate(column.indexOf(':') / 8 * 4).order(ByteOrder.nativeOrder());
        for (int at = 0; words.hasRemaining(); at += 8) {
            words.putInt(Integer.parseUnsignedInt(column, at, at + 8, 16));
        }
        byte[] bytes = words.array();
        boolean mapped = Arrays.mismatch(bytes, MAPPED) == MAPPED.length;
        return Ip.of(mapped ? Arrays.copyOfRange(bytes, MAPPED.length, bytes.length) : bytes);
    }
}
