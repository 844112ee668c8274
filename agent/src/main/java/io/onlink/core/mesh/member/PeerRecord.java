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
        /** When gossip stopped hearing the peer's agent, in monotonic nanoseconds. */
        final long silentSince;

        /** When the peer's hold began, in nanoseconds; empty while its routes stay without a time limit. */
        OptionalLong holdSince = OptionalLong.empty();

        /** True if the peer's host has answered through the tunnel since gossip stopped hearing its agent. */
        boolean reached;

        /** When the next liveness probe of the peer's host is due, in monotonic nanoseconds. */
        long askAt;

        private Unheard(Advertisement advert, PeerState state, long silentSince, long askAt) {
            super(advert, state);
            this.silentSince = silentSince;
            this.askAt = askAt;
        }

        /** Returns when the next liveness probe of the peer's host is due, in monotonic nanoseconds. */
        long nextQuestion() {
            return askAt;
        }

        /** Returns a sort key for the peers whose liveness probes are due. The lowest key is probed first. */
        abstract long rank(long now);

        /**
         * Records that a liveness probe with the serial number {@code turn} is sent now, and returns the advertisement
         * of the host to probe. If that has no subnets, the host is probed only on the underlay.
         */
        abstract Advertisement ask(long turn, long now);
    }

    /** A silent peer: gossip does not hear its agent, but this host still routes to it. */
    static final class Silent extends Unheard {
        /** Why this host keeps its routes to the silent peer, according to the last liveness probe. */
        Silence silence = Silence.ASKED;

        /** When the peer's host last answered a liveness probe, in nanoseconds; at first, when it fell silent. */
        long answeredAt;

        /** When the liveness probe that awaits its result was sent, in nanoseconds; empty if there is none. */
        OptionalLong askedAt = OptionalLong.empty();

        /** True if the peer is a LAN gateway that answers a liveness probe late or never, so a standby takes over. */
        boolean lateGateway;

        /** True if the peer was loaded from disk at the agent's start, and has answered no liveness probe since. */
        boolean cached;

        /** True if the peer was absent before it became silent again. Another host may have taken its subnet. */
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

        /** Makes an absent peer silent again, with routes, because its host has answered through the tunnel. */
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
         * Returns whether a live host that claims this silent peer's subnets may take them. It may if the peer was
         * absent before it became silent again, or if gossip has not heard its agent for the time {@code hold}.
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

        /** When this agent stops probing the absent peer and counts it as gone, in monotonic nanoseconds. */
        final long until;

        /** Since when liveness probes are answered only on the underlay, in nanoseconds; empty if they are not. */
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
