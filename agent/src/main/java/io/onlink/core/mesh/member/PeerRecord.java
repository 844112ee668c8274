package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * A record describes one peer in the {@link MemberTable}. Its subclass says whether the peer's agent answers in gossip
 * ({@link Alive}) and, if not, whether this host still routes to the peer ({@link Silent}) or has removed those routes
 * but still probes the peer ({@link Absent}). Times are nanoseconds of a monotonic clock.
 */
abstract sealed class PeerRecord {
    final Advertisement advert;
    final PeerState state;

    private PeerRecord(Advertisement advert, PeerState state) {
        this.advert = advert;
        this.state = state;
    }

    NodeName name() {
        return advert.name();
    }

    /** This record describes a peer whose agent gossip reports as alive. It needs only the peer's advertisement. */
    static final class Alive extends PeerRecord {
        Alive(Advertisement advert) {
            super(advert, PeerState.ALIVE);
        }
    }

    /**
     * This record describes a peer whose agent no longer answers in gossip. This agent probes the peer's kernel to find
     * out whether the host is still up.
     */
    abstract static sealed class Unheard extends PeerRecord {
        /** Gossip stopped hearing the peer's agent at this time. */
        final long silentSince;

        /**
         * The setting {@code hold}, which limits how long a peer keeps its routes while its agent does not answer,
         * counts from this time. The value is empty while that limit does not apply.
         */
        OptionalLong holdSince = OptionalLong.empty();

        /** The peer's host has answered a probe through the tunnel since gossip stopped hearing its agent. */
        boolean reached;

        /** The peer's host is probed again at this time. */
        long askAt;

        private Unheard(Advertisement advert, PeerState state, long silentSince, long askAt) {
            super(advert, state);
            this.silentSince = silentSince;
            this.askAt = askAt;
        }

        /** Returns when the next liveness probe of the peer's host is due. */
        long nextQuestion() {
            return askAt;
        }

        /** Returns the host's rank among the hosts whose liveness probes are due. The lowest rank is probed first. */
        abstract long rank(long now);

        /**
         * Records that a liveness probe is sent now, and returns the advertisement of the host to probe. If that
         * advertisement has no subnets, the host is probed only on the underlay, not through the tunnel.
         */
        abstract Advertisement ask(long turn, long now);
    }

    /** Gossip no longer hears the agent of a silent peer, but this host still routes to that peer. */
    static final class Silent extends Unheard {
        /**
         * This host keeps its routes to the peer for this reason, although the peer's agent does not answer in gossip.
         * The reason follows from the result of the last liveness probe.
         */
        Silence silence = Silence.ASKED;

        /**
         * The peer's host last answered a tunnel or underlay probe at this time; initially, this record's creation
         * time.
         */
        long answeredAt;

        /** The pending liveness probe was sent at this time. It is empty if no probe awaits a result. */
        OptionalLong askedAt = OptionalLong.empty();

        /**
         * This is true if the peer is a LAN's gateway and has not answered a probe in time, so that a standby gateway
         * should take over.
         */
        boolean yields;

        /** This agent knows the peer only from its state directory, and has had no answer from it yet. */
        boolean cached;

        /** This is true if the routes to the peer were removed for a while, so another host may have its subnet now. */
        private boolean wasAbsent;

        /**
         * This is the serial number of the last liveness probe of this peer, or 0 before the first probe. When probes
         * of several peers are due, the peer with the lowest number is probed first.
         */
        private long turn;

        Silent(Advertisement advert, long now) {
            super(advert, PeerState.SILENT, now, now);
            answeredAt = now;
        }

        /** Creates the record of a peer that gets its routes back, because it has answered through the tunnel. */
        Silent(Absent before, long now) {
            super(before.advert, PeerState.SILENT, before.silentSince, now);
            silence = Silence.REACHABLE;
            holdSince = before.holdSince;
            wasAbsent = true;
        }

        @Override
        long nextQuestion() {
            return askedAt.isPresent() ? askedAt.getAsLong() + LivenessTiming.TIMEOUT.toNanos() : askAt;
        }

        @Override
        long rank(long now) {
            return turn;
        }

        @Override
        Advertisement ask(long nextTurn, long now) {
            turn = nextTurn;
            askedAt = OptionalLong.of(now);
            askAt = now + LivenessTiming.PERIOD.toNanos();
            return advert;
        }

        /**
         * Returns whether this peer loses to a live host that claims the same subnets. That is so if the peer's routes
         * were removed and then restored since gossip last heard its agent, or if gossip has not heard that agent for
         * the time {@code hold}.
         */
        boolean ranksLast(Duration hold, long now) {
            return wasAbsent || now - silentSince >= hold.toNanos();
        }
    }

    /**
     * This record describes a peer that answered neither gossip nor liveness probes, so this host has removed its
     * routes to that peer. The routes are restored if a later probe through the tunnel succeeds.
     */
    static final class Absent extends Unheard {
        final Absence absence;

        /** This agent stops probing the unreachable peer at this time. */
        final long until;

        /** A machine has answered at the peer's node IP since this time, but not through the tunnel. */
        OptionalLong onUnderlaySince = OptionalLong.empty();

        private boolean urgent;

        Absent(Silent before, Absence absence, long until, long now) {
            super(before.advert, PeerState.ABSENT, before.silentSince, now);
            this.absence = absence;
            this.until = until;
            holdSince = before.holdSince;
            reached = before.reached;
        }

        void askFirst(long now) {
            askAt = now;
            urgent = true;
        }

        /** Returns whether this host needs a route to the peer's tunnel address, to probe it through the tunnel. */
        boolean hasRouteForQuestion() {
            return reached || absence.keepsRoute() || onUnderlaySince.isPresent();
        }

        @Override
        long rank(long now) {
            return urgent ? Long.MIN_VALUE : askAt - now;
        }

        @Override
        Advertisement ask(long turn, long now) {
            urgent = false;
            askAt = now + Absence.PERIOD.toNanos();
            return advert.claiming(hasRouteForQuestion() ? absence.peer().subnets() : List.of(), true);
        }
    }
}
