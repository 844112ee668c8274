package io.onlink.feature.encryption.ipsec;

import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.Purpose;
import io.onlink.core.mesh.Advertisement;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The only message of the key exchange. It has the sender's whole state for this pair, so only the newest one matters.
 *
 * <pre>
 * sequence (8) | acknowledged (8) | epoch (8) | public key (32) | active (4) | candidate (4) | flags (1)
 * </pre>
 *
 * <p>The message is repeated until the peer acknowledges it. An idle pair sends nothing.
 *
 * @param sequence grows with each message of a run, from 1
 * @param acknowledged the newest sequence number of the receiver that the sender has acted on, or 0
 * @param wantsReply whether the sender waits for an acknowledgement
 */
public record EspMessage(long sequence, long acknowledged, boolean wantsReply, Side side) {
    /** In place of a public key. */
    static final String NO_KEY = "00".repeat(EphemeralKey.BYTES);

    private static final int BYTES = 65;
    private static final int WANTS_REPLY = 1;
    private static final int WILLING = 2;
    private static final int TUNNEL = 4;
    private static final int TESTED = 8;
    private static final int COMMITTED = 16;
    private static final int ENFORCING = 32;

    /**
     * One node's state. Its kernel is already as described.
     *
     * @param epoch number of the exchange that the public key belongs to
     * @param active SPI that its traffic uses, or 0
     * @param candidate SPI of its sending key from this epoch, or 0
     * @param willing whether it wants to encrypt
     * @param tunnel whether this epoch's keys are for tunnel mode
     * @param tested whether it has decrypted a packet with its receiving key from this epoch
     * @param committed whether it encrypts all traffic and intends to continue
     * @param enforcing whether it drops unencrypted packets
     */
    public record Side(
            long epoch,
            String publicKey,
            int active,
            int candidate,
            boolean willing,
            boolean tunnel,
            boolean tested,
            boolean committed,
            boolean enforcing) {}

    /** The wire format, in network byte order. */
    public byte[] encode() {
        int flags = (wantsReply ? WANTS_REPLY : 0)
                | (side.willing ? WILLING : 0)
                | (side.tunnel ? TUNNEL : 0)
                | (side.tested ? TESTED : 0)
                | (side.committed ? COMMITTED : 0)
                | (side.enforcing ? ENFORCING : 0);
        return ByteBuffer.allocate(BYTES)
                .putLong(sequence)
                .putLong(acknowledged)
                .putLong(side.epoch)
                .put(HexFormat.of().parseHex(side.publicKey))
                .putInt(side.active)
                .putInt(side.candidate)
                .put((byte) flags)
                .array();
    }

    /** The wire format with a signature at its end, which also covers the boot ids of both runs. */
    public byte[] signed(NodeKeyPair keys, long from, long to) {
        byte[] bytes = encode();
        return ByteBuffer.allocate(BYTES + NodeKey.SIGNATURE)
                .put(bytes)
                .put(keys.sign(Purpose.ESP, Purpose.between(from, to, bytes)))
                .array();
    }

    /** Whether this run has signed these bytes for the run {@code to} with its node key, at their end. */
    public static boolean isFrom(Advertisement sender, long to, byte[] bytes) {
        int end = Math.max(BYTES, bytes.length - NodeKey.SIGNATURE);
        return bytes.length >= end
                && sender.key()
                        .map(key -> key.hasSigned(
                                Purpose.ESP,
                                Purpose.between(sender.boot(), to, Arrays.copyOf(bytes, end)),
                                Arrays.copyOfRange(bytes, end, bytes.length)))
                        .orElse(false);
    }

    /** Empty if the message is too short or a number is out of range. Further bytes and flags are ignored. */
    public static Optional<EspMessage> decode(byte[] bytes) {
        if (bytes.length < BYTES) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long sequence = in.getLong();
        long acknowledged = in.getLong();
        long epoch = in.getLong();
        byte[] key = new byte[EphemeralKey.BYTES];
        in.get(key);
        int active = in.getInt();
        int candidate = in.getInt();
        int flags = in.get();
        if (sequence < 1 || acknowledged < 0 || epoch < 0 || epoch > Long.MAX_VALUE / 2) {
            return Optional.empty();
        }
        Side side = new Side(
                epoch,
                HexFormat.of().formatHex(key),
                active,
                candidate,
                (flags & WILLING) != 0,
                (flags & TUNNEL) != 0,
                (flags & TESTED) != 0,
                (flags & COMMITTED) != 0,
                (flags & ENFORCING) != 0);
        return Optional.of(new EspMessage(sequence, acknowledged, (flags & WANTS_REPLY) != 0, side));
    }
}
