package io.onlink.cli.query;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.cli.system.HostFiles;
import io.onlink.cli.system.Programs;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.workload.Network;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The lookups of {@code onlink doctor}. dnsmasq can run with the right files and still give no answer, and the host may not ask it. */
final class Lookups {
    private static final int NO_ANSWER = -1;

    // RFC 1035 section 4.1.1.
    private static final int NO_ERROR = 0;
    private static final int NAME_ERROR = 3;

    /** dnsmasq takes a query for a retry only after two seconds, and then asks its next server. */
    private static final int WAIT_MILLIS = 3000;

    private Lookups() {}

    /** The first lookup that fails. Call it only while dnsmasq runs. */
    static Optional<Problem> problem(Config config) throws ExitException {
        String name = config.nodeName().toLowerCase(Locale.ROOT) + NodeName.DOMAIN;
        String resolver = Network.RESOLVER.toString();
        int own = ask(resolver, name, 2);
        Path file = Path.of("/etc/resolv.conf");
        List<String> servers = (Files.exists(file) ? HostFiles.read(file) : "")
                .lines()
                .filter(line -> line.matches("nameserver\\s+[0-9a-fA-F.:]+\\s*"))
                .map(line -> line.split("\\s+", -1)[1])
                .toList();
        if (!isAnswer(own)
                || (servers.stream().anyMatch(server -> isAnswer(ask(server, "", 1)))
                        && !isAnswer(ask(resolver, "", servers.size() + 1)))) {
            return Optional.of(Code.DNS
                    .error("the name server " + resolver + " does not resolve "
                            + (isAnswer(own) ? "names outside the mesh, although this host does" : name))
                    .run("see 'journalctl -u onlink-dns', and try", "systemctl restart onlink-dns"));
        }
        if (own == NO_ERROR
                && Programs.run("systemctl", "-q", "is-active", "systemd-resolved")
                        .succeeded()
                && !Programs.run("getent", "hosts", name).succeeded()) {
            return Optional.of(Code.DNS
                    .note("programs on this host do not resolve " + name + ", although systemd-resolved runs")
                    .run(
                            "they need its stub, as 'nameserver 127.0.0.53' in " + file
                                    + ". For the names of hosts alone, run",
                            "onlink set names=true"));
        }
        return Optional.empty();
    }

    private static boolean isAnswer(int code) {
        return code == NO_ERROR || code == NAME_ERROR;
    }

    /** The response code for the IPv4 address of a name; the empty name is the root. Java's own lookups cannot choose their server. */
    private static int ask(String server, String name, int tries) {
        ByteBuffer query = ByteBuffer.allocate(512).put(HexFormat.of().parseHex("511401000001000000000000"));
        for (String label : name.isEmpty() ? new String[0] : name.split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        query.put(HexFormat.of().parseHex("0000010001"));
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.getByName(server), 53);
            socket.setSoTimeout(WAIT_MILLIS);
            socket.send(new DatagramPacket(query.array(), query.position()));
            socket.receive(new DatagramPacket(query.array(), query.capacity()));
            return query.get(3) & 0xf;
        } catch (IOException | UncheckedIOException e) {
            return tries > 1 ? ask(server, name, tries - 1) : NO_ANSWER;
        }
    }
}
