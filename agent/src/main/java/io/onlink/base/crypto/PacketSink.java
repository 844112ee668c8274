package io.onlink.base.crypto;

import java.net.InetSocketAddress;

/** Receives what {@link Sessions} produces. Called on the thread that called {@code Sessions}. */
public interface PacketSink {
    /** Sends a packet as a datagram. */
    void datagram(InetSocketAddress to, byte[] packet);

    /**
     * Handles the decrypted text of a member's packet.
     *
     * <p>{@link Session#boot} tells which member sent it. Only members can forge this, because all packet keys are
     * derived from the shared mesh key.
     */
    void message(Session from, byte[] text);

    /**
     * Counts a rejected packet. Must not allocate memory.
     *
     * @param keyId id of the key that the packet names, for {@link RejectReason#UNKNOWN_KEY}; else 0
     */
    void refused(RejectReason why, InetSocketAddress source, int keyId);

    /** An agent has repeated its HELLO, so the answer to the last one was lost or late. */
    default void waiting(InetSocketAddress source, long boot) {}

    /** Counts a new session. */
    void opened(Session session);
}
