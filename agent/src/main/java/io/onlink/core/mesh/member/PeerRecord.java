package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** One peer in the {@link MemberTable}. Times are nanoseconds of a monotonic clock. */
final class PeerRecord {
    Advertisement claim;

    /** A peer that the table has not known before starts here too. */
    PeerState state = PeerState.FORMER;

    // The fields below count while the peer is silent or absent.
    Silence silence = Silence.ASKED;

    long silentSince;

    /** When the peer's host was last known to answer. */
    long answeredAt;

    /** When {@code hold} began; empty while nothing limits the peer. */
    OptionalLong holdSince = OptionalLong.empty();

    /** When its host is asked next. */
    long askAt;

    /** When the open question to a silent peer's host was asked. */
    OptionalLong askedAt = OptionalLong.empty();

    /** The number of the last question to its host; 0 if the host goes before all others. */
    long turn;

    /** Whether its host has answered through the tunnel since the peer fell silent. */
    boolean reached;

    /** Whether the peer offers a LAN that a standby should take, because its host has not answered in time. */
    boolean yieldsLans;

    /** Whether the peer is known only from the previous run. */
    boolean cached;

    /** Whether the peer has been absent since gossip heard it. Another host may have taken its subnet meanwhile. */
    boolean wasAbsent;

    // The fields below count while the peer is absent.
    private @Nullable Absence absence;

    long absentUntil;

    /** Since when a machine answers at its node IP, but not through the tunnel. */
    OptionalLong onUnderlaySince = OptionalLong.empty();

    PeerRecord(Advertisement claim) {
        this.claim = claim;
    }

    NodeName name() {
        return claim.name();
    }

    void beginSilence(long now) {
        silentSince = now;
        answeredAt = now;
        holdSince = OptionalLong.empty();
        reached = false;
        yieldsLans = false;
        cached = false;
        wasAbsent = false;
        askFirst(now);
    }

    void beginAbsence(Absence how, long until, long now) {
        absence = how;
        absentUntil = until;
        onUnderlaySince = OptionalLong.empty();
        wasAbsent = true;
        askAt = now;
    }

    void askFirst(long now) {
        askedAt = OptionalLong.empty();
        askAt = now;
        turn = 0;
    }

    Absence absence() {
        return Objects.requireNonNull(absence);
    }

    /** Whether an absent peer has the route for a question through the tunnel. */
    boolean hasRouteForQuestion() {
        return reached || absence().keepsRoute() || onUnderlaySince.isPresent();
    }

    /** Of the hosts that are due, the host with the lowest rank is asked first. */
    long rank(long now) {
        return turn == 0 ? Long.MIN_VALUE : state == PeerState.ABSENT ? askAt - now : turn;
    }

    long nextQuestion() {
        return askedAt.isPresent() ? askedAt.getAsLong() + LivenessTiming.TIMEOUT.toNanos() : askAt;
    }

    /** Notes a question, and returns whom to ask. A claim without subnets is asked on the underlay only. */
    Advertisement ask(long nextTurn, long now) {
        turn = nextTurn;
        if (state == PeerState.ABSENT) {
            askAt = now + Absence.PERIOD.toNanos();
            return claim.claiming(hasRouteForQuestion() ? absence().peer().subnets() : List.of(), true);
        }
        askedAt = OptionalLong.of(now);
        askAt = now + LivenessTiming.PERIOD.toNanos();
        return claim;
    }

    boolean is(Silence known) {
        return state == PeerState.SILENT && silence == known;
    }

    /** Whether a live node can take over its subnets. */
    boolean ranksLast(Duration hold, long now) {
        return state == PeerState.SILENT && (wasAbsent || now - silentSince >= hold.toNanos());
    }

    Advertisement unranked() {
        return claim.ranked(claim.generation(), 0);
    }
}
