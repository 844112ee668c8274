package io.onlink.base.crypto;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one agent: opens them, and encrypts and decrypts packets in them.
 *
 * <pre>
 * A to B  HELLO      asks for a session
 * B to A  CHALLENGE  with a cookie; B keeps no state
 * A to B  CONFIRM    returns the cookie; now both have the session
 * A to B  MESSAGE    ...
 * </pre>
 *
 * <p>A replayed packet is never accepted. Within a session the replay window rejects it. Without a session, or after a
 * restart of the receiver, it fails to decrypt or is answered at most with a CHALLENGE, at a limited rate.
 *
 * <p>If the CONFIRM is lost, the next message is answered with a new CHALLENGE, once for each sequence number. A packet that is more
 * than {@link ReplayWindow#MAX_STEP} ahead of the window leads to a new session.
 */
public final class Sessions {
    /** Maximum number of sessions. A new one replaces the one that was used least recently. */
    public static final int MAX_SESSIONS = 16_384;

    /** Length of the text of a CONFIRM: cookie (8), port of the sender (2). */
    private static final int CONFIRM_LENGTH = 10;

    /**
     * This agent.
     *
     * @param boot its boot id, not 0
     * @param address the address and port that it advertises
     * @param anyAddress whether it also accepts packets to other addresses of this host
     */
    public record Self(long boot, InetSocketAddress address, boolean anyAddress) {}

    private final Self self;
    private final PacketSink sink;
    private final SealedPacket packets = new SealedPacket();
    private final HelloMessage.Receiver receiver;
    private final RateLimiter limiter;
    private final Handshakes handshakes = new Handshakes();

    /** By the peer's boot id. */
    private final Map<Long, Session> sessions = new LruMap<>(MAX_SESSIONS);

    /**
     * Highest sequence number that was answered with a CHALLENGE, by boot id of a sender without a session. Takes the
     * place of the replay window that such a sender does not have.
     */
    private final Map<Long, Long> answered = new LruMap<>(MAX_SESSIONS);

    /** Boot id of the latest session with each address. */
    private final Map<InetAddress, Long> addresses = new LruMap<>(MAX_SESSIONS);

    private Keyring keyring;
    private Cookies cookies;
    private boolean hidesSender;

    /** The boot ids of the sessions that may exist only because of that. */
    private final Set<Long> openedHidden = new HashSet<>();

    /** Sequence number of the last packet sent. Tests increase it to simulate months of traffic. */
    long sequence;

    public Sessions(Self self, Keyring keyring, PacketSink sink, SecureRandom random, long now) {
        this.self = self;
        this.keyring = keyring;
        this.sink = sink;
        this.cookies = new Cookies(random.nextLong(), random.nextLong());
        this.receiver = new HelloMessage.Receiver(self);
        this.limiter = new RateLimiter(random.nextInt(), now);
    }

    /** Replaces the mesh keys. Sessions stay open, because replay windows do not depend on the key. */
    public void keyring(Keyring replacement) {
        keyring = replacement;
        sessions.values().forEach(session -> session.retainKeys(replacement));
    }

    /** Whether a HELLO leaves out this agent's address. Only then is it answered through a NAT that this agent does not know of yet. */
    public void hideSender(boolean hide) {
        hidesSender = hide;
        if (hide) {
            openedHidden.clear();
        }
    }

    /** Closes the sessions that this agent opened while it last hid its address. */
    public void closeHidden() {
        openedHidden.forEach(sessions::remove);
    }

    /** Whether there has been a session with an agent at this address. Allocates nothing. */
    public boolean knows(InetAddress address) {
        return addresses.containsKey(address);
    }

    /**
     * Gets the session with a peer, and starts a handshake if there is none.
     *
     * @param boot the peer's boot id, or 0 for any agent at that address
     * @param callback called before this method returns, or when the handshake has ended
     */
    public void reach(InetSocketAddress address, long boot, long now, SessionCallback callback) {
        Session session = boot == 0 ? null : sessions.get(boot);
        if (session != null) {
            session.address = address;
            callback.ready(session);
            return;
        }
        Handshake.Target target = new Handshake.Target(address, boot);
        Handshake handshake = handshakes.get(target);
        if (handshake == null && !handshakes.isFull()) {
            handshake = handshakes.start(target, now);
            sendHello(handshake, now);
        }
        if (handshake == null || handshake.waiting.size() >= Handshake.MAX_WAITING) {
            callback.failed("too many messages already wait for a handshake");
        } else {
            handshake.waiting.add(callback);
        }
    }

    /** When {@link #tick} is due, by {@link System#nanoTime}. Must only be called if {@link #isWaiting}. */
    public long deadline() {
        return handshakes.deadline();
    }

    /** Whether a handshake is under way. */
    public boolean isWaiting() {
        return !handshakes.isEmpty();
    }

    /** Repeats the HELLOs that are due and ends the handshakes that have timed out. */
    public void tick(long now) {
        for (Handshake handshake : handshakes.all()) {
            if (now - handshake.startedAt >= Handshake.TIMEOUT_NANOS) {
                handshakes.remove(handshake).forEach(callback -> callback.failed("no agent answers at this address"));
            } else if (now - handshake.nextHelloAt >= 0) {
                sendHello(handshake, now);
            }
        }
    }

    /** Encrypts a text and sends it as a datagram. */
    public void send(Session session, byte[] text, long now) {
        byte[] packet = seal(session, text);
        if (!session.confirmed) {
            session.addUnconfirmed(new Session.Sent(sequence, text, now, session.address));
        }
        sink.datagram(session.address, packet);
    }

    /** Encrypts a text for a stream. */
    public byte[] seal(Session session, byte[] text) {
        return seal(session, SealedPacket.Type.MESSAGE, text);
    }

    /** The first packet of a stream: a CONFIRM, which opens the session if the peer does not have it. */
    public byte[] opener(Session session) {
        byte[] text = ByteBuffer.allocate(CONFIRM_LENGTH)
                .putLong(session.cookie)
                .putShort((short) self.address.getPort())
                .array();
        return seal(session, SealedPacket.Type.CONFIRM, text);
    }

    private byte[] seal(Session session, SealedPacket.Type type, byte[] text) {
        MeshKey key = keyring.sealing();
        return packets.seal(header(type, key, session.boot()), session.outboundKey(key, self.boot), text);
    }

    private SealedPacket.Header header(SealedPacket.Type type, MeshKey key, long to) {
        return new SealedPacket.Header(type, key, self.boot, to, ++sequence);
    }

    private void sendHello(Handshake handshake, long now) {
        InetSocketAddress to = handshake.target.address();
        MeshKey key = keyring.sealing();
        SealedPacket.Header header = header(SealedPacket.Type.HELLO, key, 0);
        Self sender = hidesSender ? new Self(self.boot, self.address, true) : self;
        sink.datagram(to, packets.seal(header, key.packetKey(self.boot, 0), HelloMessage.of(sender, to)));
        handshakes.helloSent(handshake, sequence, now);
    }

    /** Asks the sender of a packet to prove that it is there now. Keeps no state about it. */
    private void sendChallenge(InboundPacket packet, InetSocketAddress to) {
        long cookie = cookies.make(packet.from(), to.getAddress(), packet.now());
        MeshKey key = keyring.sealing();
        SealedPacket.Header header = header(SealedPacket.Type.CHALLENGE, key, packet.from());
        byte[] text = SealedPacket.challengeText(packet.sequence(), cookie);
        sink.datagram(to, packets.seal(header, key.packetKey(self.boot, packet.from()), text));
    }

    /**
     * Handles a received datagram. Overwrites part of {@code packet}. A datagram from outside the mesh is not answered,
     * and no memory is allocated for it.
     */
    public void datagram(byte[] packet, int length, InetSocketAddress source, long now) {
        MeshKey key = authenticate(packet, length, source);
        if (key != null) {
            Session unused = receive(new InboundPacket(packet, length, source, false, key, now));
        }
    }

    /** Handles a packet received on a stream. Returns the sender's session, or null if the stream must be closed. */
    public @Nullable Session frame(byte[] packet, InetSocketAddress source, long now) {
        MeshKey key = authenticate(packet, packet.length, source);
        return key == null ? null : receive(new InboundPacket(packet, packet.length, source, true, key, now));
    }

    /** The mesh key that the packet was made with, or null if it is rejected. */
    private @Nullable MeshKey authenticate(byte[] packet, int length, InetSocketAddress source) {
        if (length < SealedPacket.OVERHEAD) {
            sink.refused(RejectReason.SIZE, source, 0);
            return null;
        }
        SealedPacket.Type type = SealedPacket.type(packet);
        if (type == null) {
            sink.refused(RejectReason.TYPE, source, 0);
            return null;
        }
        long to = type == SealedPacket.Type.HELLO ? 0 : self.boot;
        MeshKey key = keyring.find(SealedPacket.keyId(packet));
        if (key == null) {
            sink.refused(RejectReason.UNKNOWN_KEY, source, SealedPacket.keyId(packet));
        } else if (!SealedPacket.hasValidMac(packet, length, key, to)) {
            sink.refused(RejectReason.MAC, source, 0);
            return null;
        }
        return key;
    }

    private @Nullable Session receive(InboundPacket packet) {
        Session existing = sessions.get(packet.from());
        if (existing != null && existing.isReverted(packet.sequence(), packet.now())) {
            sendLast(existing, packet);
        }
        boolean duplicate = existing != null && !existing.window.isNew(packet.sequence());
        if (duplicate || packet.sequence() <= 0 || packet.from() == self.boot) {
            return refuse(RejectReason.REPLAY, packet);
        }
        // A packet far ahead must not move the window, or one forged packet would lock its alleged sender out.
        // Treat the sender as one without a session: it has to prove in a handshake that it is there.
        Session session = existing != null && existing.window.isWithinStep(packet.sequence()) ? existing : null;
        SealedPacket.Type type = packet.type();
        RejectReason reason = checkHandshake(session, packet);
        if (reason != null) {
            return refuse(reason, packet);
        }
        boolean expensive = session == null || type == SealedPacket.Type.HELLO;
        if (expensive && !limiter.allow(packet.source().getAddress(), type, packet.now())) {
            return refuse(RejectReason.RATE, packet);
        }
        byte[] text = packets.open(packetKey(session, packet), packet.packet(), packet.length());
        if (text == null) {
            return refuse(RejectReason.NOT_FOR_US, packet);
        }
        if (session != null) {
            session.accept(packet.sequence(), packet.now());
        }
        return switch (type) {
            case HELLO -> onHello(packet);
            case CHALLENGE -> onChallenge(session, text, packet);
            case CONFIRM -> onConfirm(session, text, packet);
            case MESSAGE -> onMessage(session, text, packet);
            case LAST -> onLast(text, packet);
        };
    }

    /**
     * Rejects replayed handshake packets before they take a token of the rate limiter. Otherwise replays with the
     * forged address of a member could use up its tokens. Returns null if the packet passes.
     */
    private @Nullable RejectReason checkHandshake(@Nullable Session session, InboundPacket packet) {
        if (packet.type() == SealedPacket.Type.CHALLENGE) {
            boolean expected = !handshakes.isEmpty() || sessions.containsKey(packet.from());
            return expected ? null : RejectReason.STALE;
        }
        boolean duplicate = session == null && answered.getOrDefault(packet.from(), 0L) >= packet.sequence();
        if (packet.type() != SealedPacket.Type.HELLO) {
            return duplicate && packet.type() == SealedPacket.Type.MESSAGE && !packet.stream()
                    ? RejectReason.REPLAY
                    : null;
        }
        if (packet.stream() || !HelloMessage.isFor(receiver, packet.packet(), packet.length())) {
            return RejectReason.NOT_FOR_US;
        }
        return duplicate || !HelloMessage.isFrom(packet.source().getAddress(), packet.packet())
                ? RejectReason.REPLAY
                : null;
    }

    private SecretKeySpec packetKey(@Nullable Session session, InboundPacket packet) {
        if (packet.type() == SealedPacket.Type.HELLO) {
            return packet.key().packetKey(packet.from(), 0);
        }
        return session == null
                ? packet.key().packetKey(packet.from(), self.boot)
                : session.inboundKey(packet.key(), self.boot);
    }

    private @Nullable Session onHello(InboundPacket packet) {
        boolean repeated = answered.put(packet.from(), packet.sequence()) != null;
        sendChallenge(packet, packet.source());
        if (repeated) {
            sink.waiting(packet.source(), packet.from());
        }
        return null;
    }

    private @Nullable Session onChallenge(@Nullable Session existing, byte[] text, InboundPacket packet) {
        if (packet.stream() || text.length != 2 * Long.BYTES) {
            return refuse(RejectReason.CONTENT, packet);
        }
        long answeredSequence = ByteBuffer.wrap(text).getLong();
        Handshake handshake = handshakes.ofHello(answeredSequence);
        if (handshake == null && (existing == null || answeredSequence <= existing.handshakeSequence)) {
            return existing == null ? restartHandshake(answeredSequence, packet) : refuse(RejectReason.STALE, packet);
        }
        Session session = existing == null ? openSession(packet) : existing;
        if (existing == null && hidesSender && !self.anyAddress) {
            openedHidden.add(session.boot());
        }
        if (handshake != null) {
            session.address = handshake.target.address();
        }
        session.cookie = ByteBuffer.wrap(text).getLong(Long.BYTES);
        sink.datagram(session.address, opener(session));
        session.handshakeSequence = sequence;
        resend(session, existing == null ? 0 : answeredSequence, packet.now());
        if (handshake != null) {
            complete(handshake, session);
        }
        return session;
    }

    private void complete(Handshake handshake, Session session) {
        long boot = handshake.target.boot();
        for (SessionCallback callback : handshakes.remove(handshake)) {
            if (boot == 0 || boot == session.boot()) {
                callback.ready(session);
            } else {
                callback.failed("the agent at this address has restarted");
            }
        }
    }

    private void resend(Session session, long from, long now) {
        session.takeUnconfirmed(from, now).forEach(sent -> send(session, sent.text(), now));
    }

    /**
     * Handles a CHALLENGE that is far ahead of the replay window. This happens when two agents have sent many packets
     * to others but none to each other. The packet may be a replay, so it does not move the window. A new HELLO brings
     * a CHALLENGE that can be verified.
     */
    private @Nullable Session restartHandshake(long answeredSequence, InboundPacket packet) {
        Session session = sessions.get(packet.from());
        if (session == null || answeredSequence <= session.handshakeSequence || answeredSequence > sequence) {
            return refuse(RejectReason.STALE, packet);
        }
        Handshake.Target target = new Handshake.Target(session.address, session.boot());
        if (handshakes.get(target) == null && !handshakes.isFull()) {
            session.confirmed = false;
            sendHello(handshakes.start(target, packet.now()), packet.now());
            session.handshakeSequence = sequence;
        }
        return refuse(RejectReason.NO_SESSION, packet);
    }

    private @Nullable Session onConfirm(@Nullable Session existing, byte[] text, InboundPacket packet) {
        if (text.length != CONFIRM_LENGTH) {
            return refuse(RejectReason.CONTENT, packet);
        }
        if (existing != null) {
            existing.confirm();
            return existing;
        }
        ByteBuffer fields = ByteBuffer.wrap(text);
        long cookie = fields.getLong();
        int port = fields.getShort() & 0xffff;
        InetAddress source = packet.source().getAddress();
        if (!cookies.isValid(cookie, packet.from(), source, packet.now())) {
            Session outdated = sessions.get(packet.from());
            if (outdated != null && packet.stream()) {
                // Nothing is sent back on streams, so tell the peer by datagram that it needs a new handshake.
                sendChallenge(packet, outdated.address);
            }
            return refuse(RejectReason.STALE, packet);
        }
        Session session = openSession(packet);
        if (packet.stream()) {
            session.address = new InetSocketAddress(source, port);
        }
        resend(session, 0, packet.now());
        session.confirm();
        return session;
    }

    private @Nullable Session onMessage(@Nullable Session session, byte[] text, InboundPacket packet) {
        if (session == null) {
            if (!packet.stream()) {
                answered.put(packet.from(), packet.sequence());
                sendChallenge(packet, packet.source());
            }
            return refuse(RejectReason.NO_SESSION, packet);
        }
        if (!packet.stream()) {
            session.address = packet.source();
        }
        session.confirm();
        sink.message(session, text);
        return session;
    }

    /**
     * Reports the highest sequence number received. Goes to the peer's known address, not to the source of the packet.
     */
    private void sendLast(Session session, InboundPacket packet) {
        if (packets.open(packetKey(session, packet), packet.packet(), packet.length()) != null) {
            ByteBuffer text = ByteBuffer.allocate(Long.BYTES).putLong(session.window.highest());
            sink.datagram(session.address, seal(session, SealedPacket.Type.LAST, text.array()));
        }
    }

    /**
     * If a peer has received a higher sequence number than this agent has sent, this agent's virtual machine was
     * reverted to a snapshot. Sequence numbers and replay windows are out of date, so continue with higher numbers and
     * new sessions.
     */
    private @Nullable Session onLast(byte[] text, InboundPacket packet) {
        long highest = text.length == Long.BYTES ? ByteBuffer.wrap(text).getLong() : 0;
        if (highest > sequence && highest < SequenceReset.LIMIT) {
            SequenceReset reset = SequenceReset.after(highest);
            sequence = reset.sequence();
            cookies = reset.cookies();
            sessions.clear();
            handshakes.restartAll(packet.now());
            tick(packet.now());
        }
        return refuse(RejectReason.STALE, packet);
    }

    private Session openSession(InboundPacket packet) {
        Session session = new Session(packet.from(), packet.sequence(), packet.source(), packet.now());
        Session replaced = sessions.put(packet.from(), session);
        if (replaced != null) {
            session.unconfirmed.addAll(replaced.unconfirmed);
        }
        answered.remove(packet.from());
        addresses.put(packet.source().getAddress(), packet.from());
        sink.opened(session);
        return session;
    }

    private @Nullable Session refuse(RejectReason why, InboundPacket packet) {
        sink.refused(why, packet.source(), 0);
        return null;
    }
}
