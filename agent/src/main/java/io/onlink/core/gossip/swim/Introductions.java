package io.onlink.core.gossip.swim;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets other members take over the newcomers of a slow seed. Such a seed answers a handshake only after the newcomer has given it
 * up. So the seed asks a member to contact the newcomer, which costs the seed one message and has no deadline.
 *
 * <p>The request is a {@link Message.PingRequest} with the number {@value #SEQ} for an unknown member. Agents up to 0.4.0 ignore it.
 */
final class Introductions {
    /** The numbers of probes begin at random, so they hardly ever have this value. */
    static final int SEQ = 0;

    /** Between two requests for one newcomer. A handshake of the member has ended by then. */
    private static final long PAUSE = TimeUnit.SECONDS.toNanos(5);

    /** The maximum number of newcomers in one {@link #PAUSE}, as a seed and as a member together. */
    private static final int MAX_NEWCOMERS = 256;

    private final MembershipRules membership;
    private final AntiEntropy antiEntropy;
    private final Outbox outbox;

    /** By boot id. */
    private final Map<Long, Long> introducedAt = new LinkedHashMap<>();

    /** The member that was heard last. It runs, and needs no handshake. */
    private @Nullable Contact latest;

    Introductions(MembershipRules membership, AntiEntropy antiEntropy, Outbox outbox) {
        this.membership = membership;
        this.antiEntropy = antiEntropy;
        this.outbox = outbox;
    }

    void heard(Contact member) {
        latest = member;
    }

    /** An agent has repeated its request for a session. */
    void waiting(long now, Contact newcomer) {
        if (latest != null && isDue(now, newcomer)) {
            outbox.send(latest, new Message.PingRequest(SEQ, newcomer));
        }
    }

    /** A seed asks this member to contact a newcomer. The newcomer answers the sync, and then asks for the list of members. */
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
