package io.onlink.base.crypto;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The text of a HELLO: the address it is for and the address it comes from.
 *
 * <p>The sender does not know the receiver's boot id yet, so a receiver that has restarted cannot recognise a replayed
 * HELLO by its key. It therefore answers only if the packet's source is the address in the text. The text is
 * authenticated but not encrypted, so that a HELLO for another host is rejected without decrypting it.
 *
 * <pre>
 * receiver's port (2) | receiver's address (4) | sender's address (4), or zeros if it has several | zeros (6)
 * </pre>
 */
final class HelloMessage {
    /** Padded, so that a CHALLENGE is never longer than the HELLO: no amplification. */
    private static final int LENGTH = 16;

    private static final int ADDRESS_LENGTH = 4;
    private static final int TO = SealedPacket.TEXT;
    private static final int FROM = TO + Short.BYTES + ADDRESS_LENGTH;
    private static final byte[] ANY_ADDRESS = new byte[ADDRESS_LENGTH];

    private HelloMessage() {}

    static byte[] of(Sessions.Self from, InetSocketAddress to) {
        ByteBuffer text = ByteBuffer.allocate(LENGTH)
                .putShort((short) to.getPort())
                .put(to.getAddress().getAddress());
        return from.anyAddress()
                ? text.array()
                : text.put(from.address().getAddress().getAddress()).array();
    }

    /** Whether the HELLO in this packet is for this receiver. Allocates nothing, because it may be a replay. */
    static boolean isFor(Receiver receiver, byte[] packet, int length) {
        return length == LENGTH + SealedPacket.OVERHEAD
                && ((packet[TO] & 0xff) << 8 | (packet[TO + 1] & 0xff)) == receiver.port
                && (receiver.anyAddress
                        || Arrays.equals(packet, TO + 2, TO + 2 + ADDRESS_LENGTH, receiver.octets, 0, ADDRESS_LENGTH));
    }

    /** Whether the HELLO in this packet names this source address, or none. Call {@link #isFor} first. */
    static boolean isFrom(InetAddress source, byte[] packet) {
        return Arrays.equals(packet, FROM, FROM + ADDRESS_LENGTH, ANY_ADDRESS, 0, ADDRESS_LENGTH)
                || Arrays.equals(packet, FROM, FROM + ADDRESS_LENGTH, source.getAddress(), 0, ADDRESS_LENGTH);
    }

    /** This agent's address in a form that can be compared without allocating. */
    static final class Receiver {
        private final int port;
        private final byte[] octets;
        private final boolean anyAddress;

        Receiver(Sessions.Self self) {
            port = self.address().getPort();
            octets = self.address().getAddress().getAddress();
            anyAddress = self.anyAddress();
        }
    }
}
