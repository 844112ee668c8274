package io.onlink.feature.path.fallback;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.message.Attempt;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.Fallback;
import io.onlink.core.route.plan.Fallback.Need;
import io.onlink.linux.model.UdpEndpoint;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The offers of this node and one peer. An offer holds until the next one, also while its agent is stopped. So a node keeps a carrier until
 * the peer has said that it no longer sends by it.
 *
 * <p>A node sends an offer when it begins or ceases to need WireGuard or a relay. Both nodes set up what either node needs.
 */
final class Pairing {

    final RelaySearch search = new RelaySearch();

    /** Whether only this node can begin the handshake of WireGuard. */
    boolean behindNat;

    /** Without this, the peer's wish for a relay counts as one for WireGuard. */
    boolean mayRelay;

    private long firstAnswerAt;
    private Need need = Need.NONE;
    private long neededAt;
    private long activeAt;

    private @Nullable Offer ours;
    private long sequence;
    private boolean acknowledged;
    private boolean offeredInDoubt;
    private boolean owesReply;
    private long retryAt;
    private int retries;

    /** The last message to the peer, and when it was first sent. */
    private PathMessage.@Nullable Tell sent;

    private long firstSentAt;

    /** The peer's latest run. */
    private @Nullable Advertisement advert;

    private @Nullable Offer theirs;
    private long theirSequence;

    Pairing(long now) {
        neededAt = now;
        activeAt = now;
    }

    /** A new run of the peer gets this node's offer again. That of its last run holds until then, unless the node key is another one. */
    void heard(Advertisement agent, long now) {
        if (advert == null || advert.boot() != agent.boot()) {
            theirs = advert != null && advert.key().equals(agent.key()) ? theirs : null;
            theirSequence = 0;
            repeat(now);
        }
        advert = agent;
    }

    private void repeat(long now) {
        acknowledged = false;
        sent = null;
        retries = 0;
        retryAt = now;
    }

    /** Takes what this node needs now, and returns what it offers. */
    Need need(Need wanted, long now) {
        // No carrier has changed before the peer has answered. Its agent may only have been stopped.
        if (wanted.includes(need) || theirs == null || now - neededAt >= FallbackTiming.LINGER) {
            need = wanted;
            neededAt = now;
        }
        activeAt = both() == Need.NONE ? activeAt : now;
        return need;
    }

    /** The larger one of the two needs. */
    Need both() {
        Need both = theirs == null ? need : need.or(theirs.need());
        return both == Need.RELAY && !mayRelay ? Need.WIREGUARD : both;
    }

    /**
     * Sets this node's offer. The same offer gets a new number when the relay is in doubt: the acknowledgement shows that the peer's agent runs.
     *
     * @param numbers grows during the whole run
     */
    void offer(Offer offer, LongSupplier numbers, long now) {
        if (!offer.equals(ours) || (search.isInDoubt() && !offeredInDoubt)) {
            ours = offer;
            sequence = numbers.getAsLong();
            repeat(now);
        }
        offeredInDoubt = search.isInDoubt();
    }

    /** A third node has agreed to relay at this port. */
    void relayAnswered(NodeName by, UdpEndpoint port, long now) {
        search.answered(by, port, acknowledged, now);
    }

    void receive(PathMessage.Tell tell, long now) {
        if (tell.sequence() >= theirSequence) {
            theirSequence = tell.sequence();
            firstAnswerAt = theirs == null ? now : firstAnswerAt;
            theirs = tell.offer();
            acknowledged |= ours != null && tell.acknowledged() == sequence;
            owesReply |= tell.wantsReply();
            activeAt = now;
        }
    }

    /**
     * Whether the message that {@link #due} has just returned is a repeat. That includes a repeated acknowledgement, because the peer
     * has not received the first one. Copies of one question that arrive together cause no repeat.
     */
    Attempt attempt(long now) {
        // A path that needs a relay may not carry gossip either, so the first message takes a detour too.
        return need == Need.RELAY || now - firstSentAt >= Attempt.PATIENCE.toNanos() ? Attempt.REPEAT : Attempt.FIRST;
    }

    /** The message to send now. A repeat waits {@code delay} longer. */
    Optional<PathMessage> due(long delay, long now) {
        boolean retry = !acknowledged && now - retryAt >= (retries == 0 ? 0 : delay);
        if (ours == null || !(retry || owesReply)) {
            return Optional.empty();
        }
        owesReply = false;
        retryAt = now + FallbackTiming.OFFERS.nanosAfter(retries++);
        PathMessage.Tell tell = new PathMessage.Tell(sequence, theirSequence, !acknowledged, ours);
        firstSentAt = tell.equals(sent) ? firstSentAt : now;
        sent = tell;
        return Optional.of(tell);
    }

    /** The peer's IPv4 tunnel address, once it has told it. */
    Optional<Ipv4> address() {
        return theirs == null ? Optional.empty() : theirs.address();
    }

    /** Whether a handshake would probably arrive before the peer's kernel has this node's key. WireGuard repeats it only after 5 s. */
    boolean awaitsPeersKernel(long now) {
        return behindNat && now - firstAnswerAt < FallbackTiming.HEAD_START;
    }

    /** Empty until the peer has answered. */
    Optional<Fallback> agreed() {
        return ours == null || theirs == null
                ? Optional.empty()
                : Optional.of(new Fallback(
                        both(),
                        ours.first() || theirs.first(),
                        theirs.key(),
                        ours.relay().or(theirs::relay).filter(any -> mayRelay)));
    }

    /** Whether neither node needs anything, and the peer knows. One that has never answered repeats its own offer if it has one. */
    boolean isOver(long now) {
        return now - activeAt >= FallbackTiming.LINGER && (acknowledged || theirs == null);
    }
}
