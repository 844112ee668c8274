package io.onlink.feature.path.probe;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The probes to one peer and what follows from them.
 *
 * <p>A full-size probe has the size of the path MTU, and tests both reachability and MTU. After a loss small probes follow. If they are lost too, the peer is silent. If they are answered while large ones are lost, a
 * search finds the size that passes.
 */
final class PathState {
    /** Probes in quick succession are more often lost together, so a failure needs this many more of them. */
    private static final int QUICK_EXTRA = 2;

    /** Between small probes during an outage, unless they {@link #followsUpQuickly follow quickly}. */
    private static final long SMALL_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    /** Between probes of one size during an MTU search. */
    private static final long SEARCH_INTERVAL = TimeUnit.MILLISECONDS.toNanos(100);

    /** No probe until the last one is answered or lost. */
    private static final long WAIT_FOR_RESULT = TimeUnit.DAYS.toNanos(1);

    /** What the next probe has to find out. */
    private enum Phase {
        /** Nothing is wrong. */
        WORKING,
        /** The last probe was lost, or no agent answers. Small probes ask whether anything passes. */
        UNANSWERED,
        /** Small probes pass, and a full-size probe was lost. More full-size probes show whether that was chance. */
        LARGE_LOST,
        /** Probes of several sizes look for the path MTU. */
        SEARCHING,
        /** The search has a result. A small probe shows that its losses were no outage. */
        CONFIRMING
    }

    /** Where the path MTU comes from. Only a measured one can mean a black hole. */
    private enum MtuSource {
        ASSUMED,
        MEASURED,
        ICMP_ERROR,
        PREVIOUS_RUN
    }

    /** Who has answered last. The peer's kernel answers if the probe port is closed. */
    private enum Responder {
        NOBODY,
        AGENT,
        KERNEL
    }

    private final PendingProbes pending = new PendingProbes();
    private final MtuRaiseTimer raiseTimer = new MtuRaiseTimer();
    private final LastHeard lastHeard = new LastHeard();
    private final LossWindow losses = new LossWindow();
    private final Outage outage = new Outage();
    private final RoundTrip roundTrip = new RoundTrip();

    /** Whether it gets full-size probes without waiting until its MTU is known. */
    private final boolean eager;

    /** Whether the peer drops the probes that arrive in fragments. Other packets may pass, so that is no black hole. */
    private final boolean marked;

    /** Whether it waits for a full-size probe because of its traffic. */
    private boolean requested;

    /** When the latest probe with a reply was sent. */
    private long passedAt;

    private long fullSizeAt;
    private Target target;
    private int addressIndex;

    private int tunnelMtu;

    /** The path MTU in bytes. */
    private int mtu;

    private MtuSource mtuSource = MtuSource.ASSUMED;

    /** For IPv6, the MTU that the IPv4 path to the same host last suggested. */
    private int mtuLikeIpv4 = Integer.MAX_VALUE;

    private long dueAt;

    /** Whether the next probe to an unresponsive peer is early, because a probe from the peer arrived. */
    private boolean early;

    private int largeLosses;

    private Responder responder = Responder.NOBODY;

    private @Nullable MtuSearch search;

    private PathVerdict lastVerdict = PathVerdict.NOT_PROBED;
    private int lastBlackHole;
    private boolean lastFailed;
    private int lastRouteMtu = -1;

    PathState(Target target, int tunnelMtu, boolean eager, boolean marked, long firstAt) {
        this.marked = marked;
        this.eager = eager;
        this.fullSizeAt = firstAt - WAIT_FOR_RESULT;
        this.passedAt = fullSizeAt;
        this.target = target;
        this.tunnelMtu = tunnelMtu;
        this.mtu = tunnelMtu;
        this.dueAt = firstAt;
        if (target.hop().peer().mtu() >= MtuSearch.FLOOR && target.hop().peer().mtu() < tunnelMtu) {
            mtu = target.hop().peer().mtu();
            mtuSource = MtuSource.PREVIOUS_RUN;
            raiseTimer.expireAt(firstAt);
        }
    }

    private boolean isMtuKnown() {
        return mtuSource != MtuSource.ASSUMED;
    }

    boolean isMarked() {
        return marked;
    }

    Target target() {
        return target;
    }

    /** Updates what is known of the peer. Its addresses must be the same. */
    void target(Target updated, long now) {
        if (updated.routed() && !target.routed()) {
            dueAt = now;
        }
        if (target.lacksKeys() && !updated.lacksKeys()) {
            // The probes that were lost so far say nothing about the path.
            forgetWaiting(now);
            outage.end();
            losses.clear();
            largeLosses = 0;
        }
        target = updated;
    }

    Ip address() {
        return target.addresses().get(addressIndex);
    }

    /** A packet arrived from one of the peer's addresses: that is the address of its tunnel. */
    void heardFrom(Ip from) {
        addressIndex = Math.max(0, target.addresses().indexOf(from));
    }

    /** Sets the largest packet that the carrier takes. */
    void tunnelMtu(int bytes) {
        if (bytes == tunnelMtu) {
            return;
        }
        if (mtu == tunnelMtu || mtu > bytes) {
            mtu = bytes;
            mtuSource = MtuSource.ASSUMED;
            search = null;
            largeLosses = 0;
        }
        tunnelMtu = bytes;
    }

    /** Whether the peer needs probes out of turn, or a probe to it waits for a reply. */
    boolean isBusy() {
        return target.routed()
                && (phase() != Phase.WORKING
                        || requested
                        || (eager && responder == Responder.NOBODY && pending.isEmpty())
                        || pending.isWaiting());
    }

    /** Asks for one full-size probe out of turn. The path must not be busy. */
    void request(long now) {
        requested = true;
        dueAt = now;
    }

    /** When the last full-size probe was sent; long ago if there was none. */
    long fullSizeAt() {
        return fullSizeAt;
    }

    boolean isSilent() {
        return outage.isConfirmed();
    }

    /** Whether the peer is known not to answer: it is silent, or no agent there answers probes. It is probed rarely. */
    boolean isUnresponsive() {
        return isSilent() || (responder == Responder.KERNEL && !outage.isSuspected());
    }

    /** Whether its probe goes first when the probe rate is at its limit. Such probes are few. */
    boolean isUrgent() {
        return isUnresponsive() ? !early : responder == Responder.NOBODY || outage.isSuspected();
    }

    /** Whether large probes were lost although small ones pass. Large packets of workloads are then lost too, until the MTU is known. */
    boolean losesLargePackets() {
        return largeLosses > (outage.isSuspected() ? 1 : 0);
    }

    /** When the next probe is due. */
    long dueAt() {
        return dueAt;
    }

    /** When the oldest probe without a reply counts as lost; {@link Long#MAX_VALUE} if there is none. */
    long timeoutAt() {
        long oldest = pending.oldestWaiting();
        return oldest == Long.MAX_VALUE ? oldest : oldest + roundTrip.timeout();
    }

    /**
     * The next probe. An unresponsive peer is probed again after {@code interval}.
     *
     * @param idle whether a small probe is enough if nothing is wrong
     */
    ProbeRequest probe(long number, boolean idle, long now, long interval) {
        outage.probeInterval(interval);
        if (phase() == Phase.WORKING && mayHaveGrown(now)) {
            search = new MtuSearch(mtu, mtu, tunnelMtu);
        }
        Phase phase = phase();
        boolean searching = phase == Phase.SEARCHING;
        int size = switch (phase) {
            case WORKING, LARGE_LOST -> mtu;
            case SEARCHING -> Objects.requireNonNull(search).size();
            case UNANSWERED, CONFIRMING -> Packet.SMALL;
        };
        dueAt = now + pause(size, searching, interval);
        if (idle && phase == Phase.WORKING && (isMtuKnown() || !eager)) {
            size = Packet.SMALL;
        }
        fullSizeAt = size == Packet.SMALL ? fullSizeAt : now;
        pending.add(new PendingProbes.Probe(number, size, now, searching));
        requested = false;
        early = false;
        return new ProbeRequest(address(), size, number, heardField(now));
    }

    private Phase phase() {
        if (outage.isSuspected() || responder == Responder.KERNEL) {
            return Phase.UNANSWERED;
        } else if (search != null) {
            return search.isDone() ? Phase.CONFIRMING : Phase.SEARCHING;
        }
        return largeLosses > 0 ? Phase.LARGE_LOST : Phase.WORKING;
    }

    /** Whether it is time to try larger packets on a path with a reduced MTU (RFC 8899 section 5.2). */
    private boolean mayHaveGrown(long now) {
        return responder == Responder.AGENT && isMtuKnown() && mtu < tunnelMtu && raiseTimer.isDue(now);
    }

    /**
     * Raises the MTU of this IPv6 path when that of the IPv4 path to the same host has risen. A search cannot find
     * that out, because a GRE tunnel without Don't Fragment refuses IPv6 packets above the MTU of their route
     * ({@code tnl_update_pmtu} in {@code net/ipv4/ip_tunnel.c}).
     * If the MTU of IPv4 has fallen, a full-size probe follows at once.
     */
    void follow(PathState ipv4, long now) {
        if (isBusy() || !isMtuKnown() || !ipv4.isSettled() || !target.sharesUnderlay(ipv4.target)) {
            return;
        }
        int headers = ipv4.target.hop().ethernetMtu() - target.hop().ethernetMtu();
        int carried = Math.min(tunnelMtu, ipv4.mtu - headers);
        if (carried > mtu && carried > mtuLikeIpv4) {
            limitMtu(carried, ipv4.mtuSource, now);
        } else if (carried < mtu && carried < mtuLikeIpv4) {
            request(now);
        }
        mtuLikeIpv4 = carried;
    }

    private boolean isSettled() {
        return isMtuKnown() && phase() == Phase.WORKING;
    }

    /** When this host last heard the peer, as {@link Packet#heard} tells it. */
    int heardField(long now) {
        return outage.heardField(lastHeard, now);
    }

    /** Time until the next probe, unless a reply or a loss comes first. */
    private long pause(int size, boolean searching, long interval) {
        if (isUnresponsive()) {
            return interval;
        }
        if (searching) {
            boolean more = pending.waiting(size) < losses.maxProbes();
            return more ? SEARCH_INTERVAL : WAIT_FOR_RESULT;
        }
        if (outage.isSuspected() && followsUpQuickly() && pending.waiting(size) + 1 < outage.missingLosses()) {
            return roundTrip.pace();
        }
        return size == Packet.SMALL ? SMALL_INTERVAL : WAIT_FOR_RESULT;
    }

    /** Whether the peer's agent should answer within a known time. A new peer may still lack its routes or keys. */
    private boolean followsUpQuickly() {
        return responder == Responder.AGENT && target.alive() && !target.lacksKeys();
    }

    /** See {@link RoundTrip#pace}. Empty if the peer's agent need not answer that fast. */
    OptionalLong pace() {
        return followsUpQuickly() ? OptionalLong.of(roundTrip.pace()) : OptionalLong.empty();
    }

    /** The peer reports by gossip that its probes get no replies. */
    void failsThere(long now) {
        outage.failsThere();
        if (!isBusy()) {
            request(now);
        }
    }

    /** Whether the network drops the packets of this carrier, so that another kind of packet may pass. */
    boolean isBlocked(long now) {
        PathVerdict verdict = verdict(now);
        return verdict == PathVerdict.PROTOCOL_4_DROPPED
                || verdict == PathVerdict.ONE_WAY
                || (!isSilent() && target.routed() && followsUpQuickly() && outage.isMutual());
    }

    /** Whether the path has failed or recovered since the last call. */
    boolean failureChanged() {
        boolean before = lastFailed;
        lastFailed = outage.hasFailed();
        return lastFailed != before;
    }

    /**
     * Records a probe from the peer.
     *
     * @param heard its field {@code heard}
     * @param round nanoseconds in which a node of this mesh probes all its peers
     * @return the field {@code heard} of the reply
     */
    int probedByPeer(int heard, long now, long round) {
        int ago = lastHeard.tenthsAgo(now);
        lastHeard.heard(now);
        lastHeard.probedByPeer(heard, now, round);
        if (isUnresponsive() && dueAt - now > 0) {
            early = true;
            dueAt = now;
        }
        return ago;
    }

    /** Whether the peer's probes arrive here but the replies do not arrive there. */
    boolean peerMissesReplies() {
        return lastHeard.peerMissesReplies();
    }

    /** The peer reports by gossip that our probes reach it. */
    void heardThere(long now) {
        lastHeard.peerHeard(now);
    }

    /** Whether the latest probe was lost. */
    boolean isSuspected() {
        return outage.isSuspected();
    }

    /** Why this host's packet guard drops the peer's packets; empty if it does not. */
    void guardReason(String reason) {
        outage.guardReason(reason);
    }

    /** Counts probes without a reply as lost once they are older than the timeout. */
    void expire(long now) {
        pending.expire(now, roundTrip.timeout()).forEach(probe -> lost(probe, now));
    }

    private void lost(PendingProbes.Probe probe, long now) {
        if (probe.searching) {
            if (search != null) {
                search.lost(probe.size, losses.maxProbes());
                // The number of losses that a size needs can rise while its last probes wait for a reply.
                boolean hasMore = pending.waiting(probe.size) > 0;
                dueAt = search.isDone() || search.size() != probe.size || !hasMore ? now : dueAt;
            }
            return;
        }
        if (probe.size == Packet.SMALL && probe.sentAt - passedAt < 0) {
            // A later probe has passed, so this loss begins no outage.
            losses.lost(probe.size);
            return;
        }
        outage.lost(probe.sentAt, losses.silentAfter(), followsUpQuickly() ? QUICK_EXTRA : 0);
        losses.lost(probe.size);
        if (probe.size != Packet.SMALL) {
            largeLosses++;
        }
        if (responder == Responder.NOBODY && !lastHeard.ever()) {
            addressIndex = (addressIndex + 1) % target.addresses().size();
        }
        if (outage.losses() == 1) {
            dueAt = now;
        }
        if (isSilent()) {
            search = null;
            largeLosses = 0;
        }
    }

    /** Records a reply; false if it answers no probe. */
    boolean answered(long number, int size, long now) {
        PendingProbes.Probe probe = pending.take(number, size);
        if (probe == null) {
            return false;
        }
        roundTrip.measured(now - probe.sentAt);
        passedAt = probe.sentAt;
        boolean wasUnresponsive = isUnresponsive();
        // Probes before the first reply were lost because the peer had no route to this host yet.
        if (outage.hasFailed() || responder == Responder.NOBODY) {
            losses.clear();
        }
        if (!probe.searching) {
            losses.answered(probe);
        }
        lastHeard.heard(now);
        responder = Responder.AGENT;
        outage.end();
        passed(probe.size, now);
        if (isBusy() || wasUnresponsive) {
            dueAt = now;
        }
        return true;
    }

    private void passed(int size, long now) {
        if (search != null) {
            search.passed(size);
            if (search.isDone() && (size == Packet.SMALL || search.largestPassed() >= tunnelMtu)) {
                endSearch(search, now);
            }
            return;
        }
        if (size >= mtu) {
            largeLosses = 0;
            mtuSource = isMtuKnown() ? mtuSource : MtuSource.MEASURED;
        } else if (largeLosses >= losses.maxProbes()) {
            search = new MtuSearch(Packet.SMALL, target.hop().ethernetMtu(), mtu);
        }
    }

    private void endSearch(MtuSearch ended, long now) {
        int found = ended.largestPassed();
        search = null;
        largeLosses = 0;

        if (found >= tunnelMtu) {
            mtu = tunnelMtu;
            mtuSource = MtuSource.MEASURED;
            raiseTimer.reset();
            return;
        }
        boolean reported = ended.foundReportedMtu() || (mtuSource == MtuSource.ICMP_ERROR && found == mtu);
        limitMtu(found, reported ? MtuSource.ICMP_ERROR : MtuSource.MEASURED, now);
    }

    private void limitMtu(int bytes, MtuSource source, long now) {
        if (bytes < mtu) {
            losses.mtuHasFallen();
        }
        mtu = bytes;
        mtuSource = source;
        raiseTimer.start(now);
    }

    /**
     * An ICMP error reports that a probe was too large, and the MTU that passes. That saves a search. An MTU below
     * {@link MtuSearch#FLOOR} is ignored, and the probe counts as lost.
     */
    void tooBig(int bytes, long now) {
        if (bytes < MtuSearch.FLOOR || !pending.removeLarger(bytes)) {
            return;
        }
        if (search != null) {
            search.tooBig(bytes);
            if (search.isDone()) {
                endSearch(search, now);
            }
        } else if (bytes < mtu && !isRefusedByOwnRoute(bytes)) {
            largeLosses = 0;
            limitMtu(bytes, MtuSource.ICMP_ERROR, now);
        }
        if (isBusy()) {
            dueAt = now;
        }
    }

    /** After a raise, the route keeps its former MTU until the next pass. See {@link #follow}. */
    private boolean isRefusedByOwnRoute(int reported) {
        return isMtuKnown() && reported == target.hop().peer().mtu();
    }

    /** The peer's host reports that the probe port is closed: packets pass, but no agent answers probes. */
    void portClosed(long now) {
        if (pending.isEmpty()) {
            return;
        }
        pending.clear();
        lastHeard.heard(now);
        dueAt = responder == Responder.KERNEL
                ? dueAt
                : now; // without this, WAIT_FOR_RESULT would delay the next probe by a day
        responder = Responder.KERNEL;
        outage.end();
        largeLosses = 0;
        search = null;
    }

    /** Forgets the probes that wait for a reply. After a pause of this process their replies may be lost. */
    void forgetWaiting(long now) {
        pending.removeWaiting();
        dueAt = now;
    }

    /** Whether {@link #routeMtu} is known and has changed since the last call. */
    boolean routeMtuChanged() {
        int now = routeMtu();
        boolean changed = now >= 0 && now != lastRouteMtu;
        lastRouteMtu = now >= 0 ? now : lastRouteMtu;
        return changed;
    }

    /** The MTU for the peer's routes in bytes: 0 for the tunnel's own, negative before the first measurement. */
    int routeMtu() {
        if (!isMtuKnown()) {
            return -1;
        }
        return mtu < tunnelMtu ? Math.max(MtuSearch.FLOOR, mtu) : 0;
    }

    /** Whether the verdict, or the size of a black hole, has changed since the last call. */
    boolean verdictChanged(long now) {
        PathVerdict verdict = verdict(now);
        int blackHole = verdict == PathVerdict.BLACK_HOLE ? mtu : 0;
        boolean changed = verdict != lastVerdict || blackHole != lastBlackHole;
        lastVerdict = verdict;
        lastBlackHole = blackHole;
        return changed;
    }

    /** Whether small packets are answered. */
    Trial result() {
        return !target.routed() || outage.hasFailed()
                ? Trial.FAILS
                : responder != Responder.NOBODY ? Trial.PASSES : Trial.UNKNOWN;
    }

    PathStatus path(long now) {
        PathVerdict verdict = verdict(now);
        return new PathStatus(
                target.name(),
                address(),
                verdict,
                text(verdict, now),
                target.routed() && !isSilent() && responder != Responder.NOBODY,
                roundTrip.nanos(),
                losses.share(),
                isMtuKnown() ? mtu : 0,
                target.hop().carrier());
    }

    PathVerdict verdict(long now) {
        if (!target.routed()) {
            return PathVerdict.ROUTE_MISSING;
        }
        if (isSilent()) {
            return target.alive() && target.lacksKeys()
                    ? PathVerdict.NO_KEYS
                    : outage.verdict(target.alive(), lastHeard, now);
        }
        if (responder != Responder.AGENT) {
            return PathVerdict.NOT_PROBED;
        }
        if (mtuSource == MtuSource.MEASURED && mtu < tunnelMtu && !(marked && mtu >= Family.IPV6.minMtu())) {
            return PathVerdict.BLACK_HOLE;
        }
        // Losses in a row may be the start of an outage, which has another verdict.
        return losses.isLossy() && (!outage.isSuspected() || lastVerdict == PathVerdict.LOSSY)
                ? PathVerdict.LOSSY
                : PathVerdict.OK;
    }

    private String text(PathVerdict verdict, long now) {
        return switch (verdict) {
            case OK -> "ok";
            case LOSSY -> "lossy: " + losses + " probes lost";
            case BLACK_HOLE -> "black hole above " + mtu + " bytes";
            case ONE_WAY, GUARD_DROPS -> outage.text(verdict, lastHeard, now);
            case PROTOCOL_4_DROPPED, INDIRECT_ONLY ->
                "the agents can talk, but no tunnel packet arrives; the tunnel needs "
                        + target.hop().needs();
            case NO_KEYS -> "waiting for keys: encryption is required, and does not work yet";
            case AGENT_SILENT -> "agent silent: it answers neither gossip nor probes";
            case ROUTE_MISSING -> "route missing";
            case NOT_PROBED ->
                responder == Responder.KERNEL
                        ? "not measured: packets pass, but no agent there answers probes"
                        : "not measured yet";
        };
    }
}
