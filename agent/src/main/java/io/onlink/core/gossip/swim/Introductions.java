package io.onlink.core.gossip.swim;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets an overloaded seed hand joining nodes over to other members. Such a seed answers a handshake only after the
 * joining node has stopped waiting. So the seed asks a member to contact that node. This <em>introduction</em> costs
 * the seed one message and has no deadline.
 *
 * <p>The request is a {@link Message.PingRequest} with the sequence number {@value #SEQ} and an unknown member as its
 * target.
 */
final class Introductions {
    /**
     * A ping request with this sequence number asks the receiver to contact a joining node for a slow seed. Probes
     * count from a random number, so they rarely use this one.
     */
    static final int SEQ = 0;

    /** The least time between two introductions of the same joining node. It is longer than a handshake takes. */
    private static final long PAUSE = TimeUnit.SECONDS.toNanos(5);

    /** The most introductions of joining nodes in 5 s, counting both those this node requests and those it serves. */
    private static final int MAX_NEWCOMERS = 256;

    private final MembershipRules membership;
    private final AntiEntropy antiEntropy;
    private final Outbox outbox;

    /** When this node requested or served the introduction of each joining node, by boot id, to avoid repeating it. */
    private final Map<Long, Long> introducedAt = new LinkedHashMap<>();

    /** The member that this node heard last, and asks to contact joining nodes. A session with it already exists. */
    private @Nullable Contact latest;

    Introductions(MembershipRules membership, AntiEntropy antiEntropy, Outbox outbox) {
        this.membership = membership;
        this.antiEntropy = antiEntropy;
        this.outbox = outbox;
    }

    void heard(Contact member) {
        latest = member;
    }

    /** Asks another member to contact a joining node that is still waiting for this node to answer its handshake. */
    void waiting(long now, Contact newcomer) {
        if (latest != null && isDue(now, newcomer)) {
            outbox.send(latest, new Message.PingRequest(SEQ, newcomer));
        }
    }

    /** Contacts a joining node at the request of a slow seed, so that the node gets the member list from here. */
    void requested(long now, Contact newcomer) {
        if (isDue(now, newcomer)) {
            antiEntropy.sendDigest(newcomer);
        }
    }

    private boolean isDue(long now, Contact newcomer) {
        introducedAt.values().removeIf(at -> now - at >= PAUSE);
        return membership.members.get(newcomer.boot()) == null
                && introducedAt.size() < MAX_NEWCOMERS
                && introducedAt.putIfAbsent(newcomer.boot(), now) == null;
    }
}
