package io.onlink.base.crypto;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.crypto.spec.SecretKeySpec;

/** The state that this agent keeps about one run of a peer after a handshake. */
public final class Session {
    /** Maximum number of messages kept for resending until the peer has confirmed the session. */
    static final int MAX_UNCONFIRMED = 32;

    /** How long they are kept. */
    static final long UNCONFIRMED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A packet with an old sequence number is normal reordering if a newer one came less than this long ago. Otherwise
     * the peer may have been reverted to a snapshot. Also the minimum interval of reports to the peer.
     */
    static final long REORDERING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A message that was sent before the peer had confirmed the session. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Sent(long sequence, byte[] text, long at, InetSocketAddress to) {}

    private final long boot;
    final ReplayWindow window;

    InetSocketAddress address;

    /** Whether the peer has sent a packet in this session, which shows that it has the session too. */
    boolean confirmed;

    /** The peer's latest cookie. */
    long cookie;

    /** Sequence number of the latest CONFIRM or HELLO to the peer. A CHALLENGE to an older packet is out of date. */
    long handshakeSequence;

    /**
     * Messages to send again if the peer turns out not to have the session. This and the maps below start small,
     * because there may be {@value Sessions#MAX_SESSIONS} sessions.
     */
    final ArrayDeque<Sent> unconfirmed = new ArrayDeque<>(1);

    private final Map<MeshKey, SecretKeySpec> inboundKeys = new HashMap<>(2);
    private final Map<MeshKey, SecretKeySpec> outboundKeys = new HashMap<>(2);

    /** When the window last advanced, or when the peer was last told that it does not. */
    private long advancedAt;

    Session(long boot, long sequence, InetSocketAddress address, long now) {
        this.boot = boot;
        this.window = new ReplayWindow(sequence);
        this.address = address;
        this.advancedAt = now;
    }

    /** Marks a sequence number as received. */
    void accept(long sequence, long now) {
        advancedAt = sequence > window.highest() ? now : advancedAt;
        window.accept(sequence);
    }

    /** Whether this sequence number suggests that the peer was reverted to a snapshot, and a report to it is due. */
    boolean isReverted(long sequence, long now) {
        if (sequence > window.highest() || now - advancedAt < REORDERING_NANOS) {
            return false;
        }
        advancedAt = now;
        return true;
    }

    /** The peer's boot id. */
    public long boot() {
        return boot;
    }

    /**
     * Where to send packets: the source of the peer's last datagram, or the address last given to {@link
     * Sessions#reach}.
     */
    public InetSocketAddress address() {
        return address;
    }

    SecretKeySpec inboundKey(MeshKey key, long self) {
        return inboundKeys.computeIfAbsent(key, k -> k.packetKey(boot, self));
    }

    SecretKeySpec outboundKey(MeshKey key, long self) {
        return outboundKeys.computeIfAbsent(key, k -> k.packetKey(self, boot));
    }

    /** Removes the packet keys of mesh keys that are not in this keyring. */
    void retainKeys(Keyring keyring) {
        inboundKeys.keySet().retainAll(keyring.keys());
        outboundKeys.keySet().retainAll(keyring.keys());
    }

    void confirm() {
        confirmed = true;
        unconfirmed.clear();
    }

    /** Removes all unconfirmed messages. Returns the recent ones from this sequence number on, to be sent again. */
    List<Sent> takeUnconfirmed(long from, long now) {
        List<Sent> resend = unconfirmed.stream()
                .filter(sent -> sent.sequence >= from && sent.to.equals(address) && now - sent.at <= UNCONFIRMED_NANOS)
                .toList();
        unconfirmed.clear();
        return resend;
    }

    void addUnconfirmed(Sent sent) {
        unconfirmed.removeIf(old -> sent.at - old.at > UNCONFIRMED_NANOS);
        if (unconfirmed.size() == MAX_UNCONFIRMED) {
            unconfirmed.remove();
        }
        unconfirmed.add(sent);
    }
}
