package io.onlink.feature.nat;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.gossip.wire.FrameCodec;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.grant.GrantToken;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Asks members from which address this host's packets come, before this host has an agent. A member answers twice:
 * with a datagram, and by a new TCP connection, which passes a shared NAT only if the NAT forwards the port.
 *
 * <pre>
 * by TCP (1) | address (4) | port (2) | length of the name (1) | name of the member's private network | zeros
 * </pre>
 *
 * <p>The question is a frame of the type {@code WHERE}. {@code onlink join} may put its placeholder (4 bytes) into it.
 * The member then also answers with a {@link NatAdvice}.
 */
public final class NatProbe {
    static final int ROUNDS = 6;
    static final Duration ROUND = Duration.ofMillis(500);
    private static final int HEAD = 8;

    private NatProbe() {}

    /**
     * One member's answer to the question where it sees this host.
     *
     * @param member the address of the member that has answered
     * @param address the source of the question, as the member saw it
     * @param network the name of the member's private network
     */
    public record Sighting(Ipv4 member, Ipv4 address, int port, String network, boolean byTcp) {}

    /** Returns the two payloads that answer a question from this sender: one for UDP, and one for TCP. */
    public static List<byte[]> answers(Contact from, Site own) {
        byte[] name = own.network().getBytes(StandardCharsets.US_ASCII);
        byte[] datagram = ByteBuffer.allocate(HEAD + name.length)
                .put((byte) 0)
                .put(from.ip().bytes())
                .putShort((short) from.port())
                .put((byte) name.length)
                .put(name)
                .array();
        // The padding makes the second answer too long for a datagram, so it is sent by TCP.
        byte[] stream = Arrays.copyOf(datagram, FrameCodec.MAX_DATAGRAM);
        stream[0] = 1;
        return List.of(datagram, stream);
    }

    public static Optional<Sighting> decode(Ipv4 member, byte[] bytes) {
        if (bytes.length < HEAD || bytes[HEAD - 1] < 0 || bytes.length < HEAD + bytes[HEAD - 1]) {
            return Optional.empty();
        }
        try {
            Site site = new Site(new String(bytes, HEAD, bytes[HEAD - 1], StandardCharsets.US_ASCII), Optional.empty());
            int port = Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(5));
            return Optional.of(new Sighting(
                    member, Ip.of(Arrays.copyOfRange(bytes, 1, 5)).v4(), port, site.network(), bytes[0] == 1));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Asks the members where they see this host, and returns their answers. Takes up to 3 s; less if all answer.
     *
     * @param bind the address that this host's gossip will use, or 0.0.0.0 if the routes decide
     * @param port the gossip port of this host
     * @param members the agents to ask, which must have node keys
     * @throws MembershipException if that port is in use
     */
    public static List<Sighting> ask(Ipv4 bind, int port, Keyring keys, List<Contact> members)
            throws MembershipException, InterruptedException {
        GossipSockets sockets = sockets(bind, port, keys);
        Set<Sighting> seen = new CopyOnWriteArraySet<>();
        Semaphore connections = new Semaphore(0);
        sockets.handle(FrameType.SEEN, (from, boot, payload) -> {
            decode(from, payload).filter(seen::add).filter(Sighting::byTcp).ifPresent(any -> connections.release());
            return true;
        });
        sockets.open((from, message) -> {});
        try {
            boolean all = false;
            for (int round = 0; round < ROUNDS && !all; round++) {
                members.stream()
                        .filter(member -> seen.stream().noneMatch(one -> one.byTcp && one.member.equals(member.ip())))
                        .forEach(member -> sockets.send(member, FrameType.WHERE, new byte[0]));
                all = connections.tryAcquire(members.size(), ROUND.toMillis(), TimeUnit.MILLISECONDS);
            }
            return List.copyOf(seen);
        } finally {
            sockets.close();
            sockets.awaitClosed();
        }
    }

    /**
     * Asks for {@link NatAdvice}; the arguments are as in {@link #ask}. Each member that answers also sends test
     * packets of its carriers to this host's public address. Takes up to 3 s.
     *
     * @param enough says whether enough test packets have arrived, so that the question need not be repeated
     * @return the answers by member
     */
    public static Map<Ipv4, NatAdvice> advice(
            Ipv4 bind, int port, Keyring keys, List<Contact> members, Ipv4 placeholder, BooleanSupplier enough)
            throws MembershipException, InterruptedException {
        GossipSockets sockets = sockets(bind, port, keys);
        Map<Ipv4, NatAdvice> answers = new ConcurrentHashMap<>();
        Semaphore done = new Semaphore(0);
        sockets.handle(FrameType.ADVICE, (from, boot, payload) -> {
            NatAdvice.decode(payload).ifPresent(advice -> answers.put(from, advice));
            if (!answers.isEmpty() && enough.getAsBoolean()) {
                done.release();
            }
            return true;
        });
        sockets.open((from, message) -> {});
        try {
            int round = 0;
            do {
                members.forEach(member -> sockets.send(member, FrameType.WHERE, placeholder.bytes()));
            } while (!done.tryAcquire(ROUND.toMillis(), TimeUnit.MILLISECONDS) && ++round < ROUNDS);
            return Map.copyOf(answers);
        } finally {
            sockets.close();
            sockets.awaitClosed();
        }
    }

    private static GossipSockets sockets(Ipv4 bind, int port, Keyring keys) {
        Advertisement nobody = new Advertisement(
                new NodeName("join"),
                new Run(new SecureRandom().nextLong() | 1, 1, port, "", Optional.empty()),
                new Claim(Ipv4.ANY, List.of(), 0, GrantToken.NONE, false, Reservations.NONE),
                new Capabilities(Set.of(), Attachment.NONE));
        return new GossipSockets(new GossipSettings(bind, port, List.of(), nobody, keys, List.of(), Optional.empty()));
    }
}
