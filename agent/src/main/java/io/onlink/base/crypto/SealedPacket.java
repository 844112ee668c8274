package io.onlink.base.crypto;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The packet format, the same for UDP datagrams and for frames on a TCP stream. Numbers are big endian, lengths in
 * bytes:
 *
 * <pre>
 * version and type (1) | key id (4) | sender's boot id (8) | sequence (8) | mac (8) | ciphertext | tag (16)
 * </pre>
 *
 * <p>Ciphertext and tag are ChaCha20-Poly1305 (RFC 8439 section 2.8). The nonce is the sequence number. The fields
 * before {@code mac} are additional authenticated data.
 *
 * <p>{@code mac} is a cheap first check, so that foreign packets cost little: SipHash-2-4 over the packet, with the
 * receiver's boot id (0 in a HELLO) in place of the field itself. Security rests on the tag alone.
 *
 * <p>The text of a HELLO is authenticated but not encrypted; see {@link HelloMessage}.
 *
 * <p>ChaCha20 was chosen over AES-GCM because a JVM without its optimising compiler encrypts five times as fast with
 * it.
 *
 * <p>The key id is the first four bytes of the mesh key's SHA-256. It lets hosts change keys one after another without losing
 * sessions.
 */
public final class SealedPacket {
    /** Length of a packet without its text. */
    public static final int OVERHEAD = 45;

    /** Length of the fields before {@code mac}. */
    static final int AUTHENTICATED = 21;

    /** Offset of the text. */
    static final int TEXT = 29;

    private static final int VERSION = 1;
    private static final int MAC = 21;
    private static final int TAG_LENGTH = OVERHEAD - TEXT;
    private static final int NONCE_LENGTH = 12;
    private static final Type[] TYPES = Type.values();

    /** The codes are part of the wire format and must not change. */
    enum Type {
        /** Asks the agent at an address to open a session. */
        HELLO(0),
        /** Answers a HELLO, with a cookie. */
        CHALLENGE(1),
        /** Returns the cookie, which opens the session. */
        CONFIRM(2),
        /** A message within a session. */
        MESSAGE(3),
        /** Tells a peer that seems to have been reverted to a snapshot the highest sequence number received from it. */
        LAST(4);

        final int code;

        Type(int code) {
            this.code = code;
        }
    }

    /**
     * The header of a packet to be sent.
     *
     * @param key the mesh key
     * @param from the sender's boot id
     * @param to the receiver's boot id, or 0 in a HELLO
     */
    record Header(Type type, MeshKey key, long from, long to, long sequence) {}

    private final Cipher encryptor = cipher();
    private Cipher decryptor = cipher();

    /**
     * The type, or null if this is not a packet of this version. Like all checks before decryption, it allocates
     * nothing.
     */
    static @Nullable Type type(byte[] packet) {
        int type = packet[0] & 0x0f;
        return packet[0] >>> 4 == VERSION && type < TYPES.length ? TYPES[type] : null;
    }

    static int keyId(byte[] packet) {
        return (int) read(packet, 1, 4);
    }

    static long from(byte[] packet) {
        return read(packet, 5, 8);
    }

    static long sequence(byte[] packet) {
        return read(packet, 13, 8);
    }

    /** Whether {@code mac} is right for this key and this receiver's boot id. Overwrites the field. */
    static boolean hasValidMac(byte[] packet, int length, MeshKey key, long to) {
        long mac = read(packet, MAC, 8);
        write(packet, MAC, 8, to);
        return SipHash.hash(key.mac, packet, length) == mac;
    }

    /** Creates a packet with this text. */
    byte[] seal(Header header, SecretKeySpec packetKey, byte[] text) {
        byte[] packet = new byte[text.length + OVERHEAD];
        packet[0] = (byte) (VERSION << 4 | header.type.code);
        write(packet, 1, 4, header.key.id());
        write(packet, 5, 8, header.from);
        write(packet, 13, 8, header.sequence);
        try {
            encryptor.init(Cipher.ENCRYPT_MODE, packetKey, nonce(header.sequence));
            encryptor.updateAAD(packet, 0, AUTHENTICATED);
            int plain = header.type == Type.HELLO ? text.length : 0;
            System.arraycopy(text, 0, packet, TEXT, plain);
            encryptor.updateAAD(packet, TEXT, plain);
            int unused = encryptor.doFinal(text, plain, text.length - plain, packet, TEXT + plain);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt a packet", e);
        }
        write(packet, MAC, 8, header.to);
        write(packet, MAC, 8, SipHash.hash(header.key.mac, packet, packet.length));
        return packet;
    }

    /** The text, or null if the tag is wrong: the packet was changed or made with another packet key. */
    byte @Nullable [] open(SecretKeySpec packetKey, byte[] packet, int length) {
        try {
            initDecryptor(packetKey, nonce(sequence(packet)));
            decryptor.updateAAD(packet, 0, AUTHENTICATED);
            if (type(packet) != Type.HELLO) {
                return decryptor.doFinal(packet, TEXT, length - TEXT);
            }
            decryptor.updateAAD(packet, TEXT, length - OVERHEAD);
            byte[] unused = decryptor.doFinal(packet, length - TAG_LENGTH, TAG_LENGTH);
            return Arrays.copyOfRange(packet, TEXT, length - TAG_LENGTH);
        } catch (AEADBadTagException forged) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot decrypt a packet", e);
        }
    }

    /**
     * The JDK's cipher rejects the key and nonce of its previous call, which a replayed packet repeats. A new cipher
     * accepts them.
     */
    private void initDecryptor(SecretKeySpec packetKey, IvParameterSpec nonce) throws GeneralSecurityException {
        try {
            decryptor.init(Cipher.DECRYPT_MODE, packetKey, nonce);
        } catch (InvalidKeyException repeated) {
            decryptor = cipher();
            decryptor.init(Cipher.DECRYPT_MODE, packetKey, nonce);
        }
    }

    private static IvParameterSpec nonce(long sequence) {
        byte[] nonce = new byte[NONCE_LENGTH];
        write(nonce, NONCE_LENGTH - 8, 8, sequence);
        return new IvParameterSpec(nonce);
    }

    private static Cipher cipher() {
        try {
            return Cipher.getInstance("ChaCha20-Poly1305");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no ChaCha20-Poly1305, which Java 11 and later have", e);
        }
    }

    private static long read(byte[] in, int offset, int count) {
        long number = 0;
        for (int i = offset; i < offset + count; i++) {
            number = number << 8 | (in[i] & 0xff);
        }
        return number;
    }

    private static void write(byte[] out, int offset, int count, long number) {
        for (int i = offset + count - 1; i >= offset; i--) {
            out[i] = (byte) number;
            number >>>= 8;
        }
    }

    /** The text of a CHALLENGE: the sequence number of the packet that it answers, and a cookie. */
    static byte[] challengeText(long sequence, long cookie) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(sequence)
                .putLong(cookie)
                .array();
    }
}
