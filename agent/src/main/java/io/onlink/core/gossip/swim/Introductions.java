package io.onlink.core.gossip.swim;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a slow seed hand its newcomers over to other members. A slow seed answers a handshake only after the newcomer
 * has stopped waiting. So the seed asks a member to contact the newcomer, which costs the seed one message and has no
 * deadline.
 *
 * <p>The request is a {@link Message.PingRequest} with the sequence number {@value #SEQ} and an unknown member as its
 * target. Agents up to 0.4.0 ignore it.
 */
final class Introductions {
    /** The sequence number that marks an introduction. Probes count from a random number, so they rarely use it. */
    static final int SEQ = 0;

    /** The minimum time between two introductions of one newcomer. The member's handshake has ended by then. */
    private static final long PAUSE = TimeUnit.SECONDS.toNanos(5);

    /** The limit of introductions per {@link #PAUSE}. Those that this node requests and performs count together. */
    private static final int MAX_NEWCOMERS = 256;

    private final MembershipRules membership;
    private final AntiEntropy antiEntropy;
    private final Outbox outbox;

    /** When each newcomer was last introduced, by its boot id. */
    private final Map<Long, Long> introducedAt = new LinkedHashMap<>();

    /** The member that was heard last. It gets the requests, because it is running and needs no handshake. */
    private @Nullable Contact latest;

    Introductions(MembershipRules membership, AntiEntropy antiEntropy, Outbox outbox) {
        this.membership = membership;
        this.antiEntropy = antiEntropy;
        this.outbox = outbox;
    }

    void heard(Contact member) {
        latest = member;
    }

    /** Asks a member to contact a newcomer that has repeated its handshake because this seed was too slow. */
    void waiting(long now, Contact newcomer) {
        if (latest != null && isDue(now, newcomer)) {
            outbox.send(latest, new Message.PingRequest(SEQ, newcomer));
        }
    }

    /** Starts a sync with a newcomer at a seed's request. The newcomer answers, and then asks for the member list. */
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
