package io.onlink.core.gossip.transport;

import io.onlink.Patience;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.Sockets;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** This test checks how soon a node repeats an unanswered HELLO, the first packet of the handshake. */
@Timeout(300)
class HandshakeRetryTest {
    /** A node sends an unanswered HELLO (the first handshake packet) this many times quickly, then once a second. */
    private static final int FAST_HELLOS = 5;

    private final int port = Node.freePort();

    private Contact at(int n) {
        return new Contact(Node.claim(n, 1, 1, port).nodeIp(), port, 0);
    }

    private DatagramSocket openSilent(int n) throws IOException {
        DatagramSocket socket = new DatagramSocket(Sockets.address(at(n)));
        socket.setSoTimeout(Patience.MILLIS);
        return socket;
    }

    private static void await(DatagramSocket silent, int hellos) throws IOException {
        for (int i = 0; i < hellos; i++) {
            silent.receive(new DatagramPacket(new byte[1400], 1400));
        }
    }

    /**
     * Returns the milliseconds between the first and the third handshake packet (HELLO) to a peer that never answers.
     * Meanwhile, an older unanswered handshake with another peer has slowed to one HELLO per second.
     */
    private long measure() throws Exception {
        Transport one = new Transport(Node.settings(Node.claim(1, 101, 1, port)), new GossipStats(), frame -> {});
        try (DatagramSocket slow = openSilent(9);
                DatagramSocket fast = openSilent(7)) {
            one.open();
            one.send(at(9), Frame.oneWay(FrameType.MEMBERSHIP, new byte[1]), error -> {});
            await(slow, FAST_HELLOS);
            one.send(at(7), Frame.oneWay(FrameType.MEMBERSHIP, new byte[1]), error -> {});
            await(fast, 1);
            long first = System.nanoTime();
            await(fast, 2);
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - first);
        } finally {
            one.close();
        }
    }

    /**
     * A slow handshake with one peer must not delay the retries of a handshake with another. The test repeats its
     * measurement until two retries take less than 900 ms, because a busy machine may delay one run.
     */
    @Test
    void slowHandshakeDoesNotDelayAnother() throws Exception {
        Awaitility.await().pollInSameThread().until(this::measure, millis -> millis < 900);
    }
}
