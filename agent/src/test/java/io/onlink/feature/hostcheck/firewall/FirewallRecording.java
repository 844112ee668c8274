package io.onlink.feature.hostcheck.firewall;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Datagrams;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftUapi;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The kernel's messages about a firewall, recorded on a little-endian host. */
final class FirewallRecording {
    private FirewallRecording() {}

    /** Records the firewall of the current network namespace. The argument is the file in {@code resources/firewall}. */
    public static void main(String[] args) throws Exception {
        ByteArrayOutputStream recorded = new ByteArrayOutputStream();
        Firewall.read(into(recorded));
        try (var out = new GZIPOutputStream(Files.newOutputStream(Path.of(args[0])))) {
            recorded.writeTo(out);
        }
    }

    /** The kernel of the current network namespace. Its answers are copied to the stream. */
    static Datagrams.Source into(ByteArrayOutputStream recorded) {
        return () -> new Recorder(NetlinkConnection.connect(Uapi.NETLINK_NETFILTER), recorded);
    }

    /** Reads a recording from the resources. */
    static Firewall load(String name) throws Exception {
        FirewallRules rules = new FirewallRules();
        MessageReader message = message(name);
        while (message.next()) {
            boolean endsDump = message.type() >> 8 != NftUapi.NFNL_SUBSYS_NFTABLES;
            if (!endsDump) {
                rules.add(message);
            }
        }
        return new Firewall(rules, rules.unjudged());
    }

    private static MessageReader message(String name) throws IOException {
        InputStream file =
                Objects.requireNonNull(FirewallRecording.class.getResourceAsStream("/firewall/" + name), name);
        try (var in = new GZIPInputStream(file)) {
            byte[] bytes = in.readAllBytes();
            return new MessageReader(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN), bytes.length);
        }
    }

    private record Recorder(Datagrams kernel, ByteArrayOutputStream recorded) implements Datagrams {
        @Override
        public int port() {
            return kernel.port();
        }

        @Override
        public void send(LibC.Block message, int length) throws KernelException {
            kernel.send(message, length);
        }

        @Override
        public int receive(LibC.Block into, int flags) {
            int length = kernel.receive(into, flags);
            for (int i = 0; i < length; i++) {
                recorded.write(into.buffer.get(i));
            }
            return length;
        }

        @Override
        public void close() {
            kernel.close();
        }
    }
}
