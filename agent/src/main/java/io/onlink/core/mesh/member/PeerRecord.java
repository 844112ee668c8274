package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * The state of one peer in the {@link MemberTable}. There is a subclass for each {@link PeerState} that the table
 * tracks: {@link Alive}, {@link Silent} and {@link Absent}. Times are nanoseconds of a monotonic clock.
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

    /** A peer whose agent gossip hears. */
    static final class Alive extends PeerRecord {
        Alive(Advertisement advert) {
            super(advert, PeerState.ALIVE);
        }
    }

    /** A silent or absent peer. Gossip does not hear its agent, so its kernel gets liveness probes. */
    abstract static sealed class Unheard extends PeerRecord {
        /** Gossip stopped hearing the peer's agent at this time. */
        final long silentSince;

        /**
         * The setting {@code hold}, the time limit for the peer's routes, counts from here. Empty if no limit applies.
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
        /** Why this host keeps its routes to the silent peer, according to the last liveness probe. */
        Silence silence = Silence.ASKED;

        /** When the peer's host last answered through the tunnel or on the underlay; at first, when it fell silent. */
        long answeredAt;

        /** The pending liveness probe was sent at this time. It is empty if no probe awaits a result. */
        OptionalLong askedAt = OptionalLong.empty();

        /** True if the peer is a LAN's gateway and has not answered in time, so that a standby should take over. */
        boolean yields;

        /** This agent knows the peer only from its state directory, and has had no answer from it yet. */
        boolean cached;

        /** True if the peer has been absent, so that another host may have taken its subnet meanwhile. */
        private boolean wasAbsent;

        /**
         * The serial number of the last liveness probe of this peer, or 0 before the first probe. When probes of
         * several peers are due, the peer with the lowest number is probed first.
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
         * Returns whether this peer loses to a live host that claims the same subnets. That is so if the peer has been
         * absent since gossip last heard its agent, or has been silent for the time {@code hold}.
         */
        boolean ranksLast(Duration hold, long now) {
            return wasAbsent || now - silentSince >= hold.toNanos();
        }
    }

    /**
     * A peer that has lost its routes, because it answered neither gossip nor liveness probes. The routes return if a
     * later probe through the tunnel succeeds.
     */
    static final class Absent extends Unheard {
        final Absence absence;

        /** This agent stops probing the absent peer at this time. */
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
