package io.onlink.feature.names.command;

import io.onlink.base.error.ExitException;
import io.onlink.command.system.HostFiles;
import io.onlink.feature.names.ResolverFiles;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Holds the DNS queries that arrive over UDP while dnsmasq restarts, so that no lookup fails.
 *
 * <p>With {@code SO_REUSEADDR}, Linux gives a datagram to the socket that was bound last. So the sockets of this class
 * take over from the old dnsmasq, and the new dnsmasq takes over from them. The kernel queues the queries in between.
 * {@link #answer} then passes each query on, and returns the answer. It does not parse either of them.
 */
final class HeldQueries {
    /** This file has our process ID, so that dnsmasq's unit does not take this command for another name server. */
    private static final Path HOLDER = ResolverFiles.DIRECTORY.resolve("holder");

    private static final int PORT = 53;
    private static final int MAX_BYTES = 4096;
    private static final int ANSWER_MILLIS = 200;
    private static final long LIMIT = TimeUnit.SECONDS.toNanos(2);

    private final List<DatagramChannel> sockets = new ArrayList<>();

    /** Begins to hold the queries to port 53 of these IPv4 addresses. It skips an address that it cannot bind. */
    HeldQueries(List<String> addresses) throws ExitException {
        HostFiles.writePublic(HOLDER, Long.toString(ProcessHandle.current().pid()));
        for (String address : addresses) {
            try {
                DatagramChannel socket = DatagramChannel.open(StandardProtocolFamily.INET);
                sockets.add(socket);
                socket.setOption(StandardSocketOptions.SO_REUSEADDR, true).configureBlocking(false);
                socket.bind(new InetSocketAddress(address, PORT));
            } catch (IOException e) {
                // This host does not have the address, so no query arrives there.
            }
        }
    }

    /** Lets the new dnsmasq answer the queries that have arrived, for at most two seconds, and closes the sockets. */
    void answer() throws ExitException {
        long start = System.nanoTime();
        for (DatagramChannel socket : sockets) {
            try (socket) {
                ByteBuffer query = ByteBuffer.allocate(MAX_BYTES);
                for (SocketAddress client = socket.receive(query);
                        client != null && System.nanoTime() - start < LIMIT;
                        client = socket.receive(query.clear())) {
                    passOn(socket, Arrays.copyOf(query.array(), query.position()), client);
                }
            } catch (IOException e) {
                // The clients repeat their queries.
            }
        }
        HostFiles.delete(HOLDER);
    }

    private static void passOn(DatagramChannel socket, byte[] query, SocketAddress client) {
        try (DatagramSocket server = new DatagramSocket()) {
            server.connect(socket.getLocalAddress());
            server.setSoTimeout(ANSWER_MILLIS);
            server.send(new DatagramPacket(query, query.length));
            DatagramPacket answer = new DatagramPacket(new byte[MAX_BYTES], MAX_BYTES);
            server.receive(answer);
            socket.send(ByteBuffer.wrap(answer.getData(), 0, answer.getLength()), client);
        } catch (IOException e) {
            // The answer is late, so the client repeats its query.
        }
    }
}
