package io.onlink.feature.access;

import io.onlink.base.config.AccessRule.Ports;
import io.onlink.base.config.AccessRule.Protocol;
import io.onlink.base.inet.Ip;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The TCP connections that other machines have opened to this host, from {@code /proc/net/tcp} and {@code tcp6} (proc(5)). */
public final class OpenConnections {
    // include/net/tcp_states.h
    private static final String ESTABLISHED = "01";
    private static final String LISTEN = "0A";

    private OpenConnections() {}

    /** Reads them in the calling thread's network namespace. A connection counts if a socket listens at its local port. */
    public static List<Flow> read() throws IOException {
        Set<Flow> established = new HashSet<>();
        Set<Ports> listening = new HashSet<>();
        for (String name : List.of("tcp", "tcp6")) {
            Path file = Path.of("/proc/thread-self/net", name);
            try (Stream<String> lines = Files.exists(file) ? Files.lines(file) : Stream.empty()) {
                lines.skip(1).map(line -> line.strip().split("[ :]+", -1)).forEach(columns -> {
                    Ports port = Ports.of(Protocol.TCP, Integer.parseInt(columns[2], 16));
                    if (columns[5].equals(LISTEN)) {
                        listening.add(port);
                    } else if (columns[5].equals(ESTABLISHED)) {
                        established.add(new Flow(address(columns[3]), address(columns[1]), port));
                    }
                });
            }
        }
        // A connection within this host is listed with both of its ends.
        Set<Ip> own = established.stream().map(Flow::destination).collect(Collectors.toSet());
        return established.stream()
                .filter(flow -> listening.contains(flow.port()) && !own.contains(flow.source()))
                .toList();
    }

    /** The kernel prints words of 32 bits in host byte order. An IPv6 socket shows IPv4 as in RFC 4291 section 2.5.5.2. */
    private static Ip address(String digits) {
        ByteBuffer bytes = ByteBuffer.allocate(digits.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < digits.length(); at += 8) {
            bytes.putInt(HexFormat.fromHexDigits(digits, at, at + 8));
        }
        String text = HexFormat.of().formatHex(bytes.array());
        return Ip.of(HexFormat.of().parseHex(text.replaceFirst("^0{20}ffff", "")));
    }
}
