package io.onlink.core.loop;

import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.swim.Lag;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.Lan;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.route.ReconcileResult;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent is one loop: it waits for events, and then runs a pass. A pass is one reconciliation of the kernel's links
 * and routes with the list of peers.
 *
 * <p>An event only says that something may have changed, not what to do. Each pass compares all peers with the whole
 * state of the kernel again, so the same code handles a start, a join, a leave, a repair and a retry. Many events can
 * share one pass, and a lost event only delays a change until the next pass. {@link Passes} has the steps of a pass,
 * and this class decides only when one runs.
 *
 * <p>The loop runs on the thread {@code main}, and owns the peers and the routes. Other threads reach it through the
 * {@link EventQueue}, and read the immutable {@link PassReport}. Observers of that report run on the loop's thread, so
 * slow work in them, such as a DNS lookup or a write to the disk, delays every route. Such work needs its own thread.
 */
public final class Agent {
    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

    /** If the loop wakes up more than this late, it assumes that the process was paused and has missed gossip. */
    private static final Duration PAUSED = Duration.ofSeconds(1);

    /** After a pause of the process, gossip needs this time to hear the members again, so route expiry waits. */
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    /**
     * With more than this many peers, gossip that changes no advertisement does not cause a pass at once. Only the
     * output of {@code onlink status} lags as a result.
     */
    static final int LARGE_MESH = 1000;

    private final NodeSettings settings;
    private final AgentContext context;
    private final MemberTable members;
    private final Passes passes;
    private final PassSchedule schedule;
    private final RepairBackoff backoff = new RepairBackoff();
    private final Lag lag = new Lag();

    /** Whether a change still waits for its pass. {@code gossipAt} is when the gossip of the oldest one arrived. */
    private boolean changeWaits;

    private OptionalLong gossipAt = OptionalLong.empty();

    /** The loop wakes up for one of these reasons, which decides how soon it runs a pass. */
    private enum Wake {
        /** A peer or the path to a peer has changed, so a pass runs as soon as the pace allows. */
        CHANGE,
        /** Gossip in a large mesh has changed no advertisement, so the pass can wait. */
        MINOR_NEWS,
        /** The kernel has reported a network change, so the agent may have to repair its links or routes. */
        KERNEL,
        /**
         * The loop woke up for a liveness probe or to recheck the members, and no peer has changed. A pass runs only if
         * one is due anyway.
         */
        NO_NEWS,
        TIMER
    }

    /**
     * Creates the agent for this host, whose own advertisement is {@code self}. Tests pass a {@code random} with a
     * fixed seed to be repeatable.
     */
    public Agent(NodeSettings settings, Advertisement self, AgentContext context, RandomGenerator random) {
        this.settings = settings;
        this.context = context;
        long now = context.clock().getAsLong();
        context.memory().register().startAs(self);
        PeerEvidence evidence = new PeerEvidence(context);
        MemberTable.Policy policy = new MemberTable.Policy(
                settings.hold(), settings.holdLimitsTunnel(), settings.keepWhenIsolated(), this::isCredible);
        this.members = new MemberTable(
                policy, context.memory().keyProofs(), context.memory().register(), evidence);
        this.passes = new Passes(settings, self, context, members, evidence);
        this.schedule = new PassSchedule(settings.resync(), random, now);
        List<Advertisement> cached = context.memory().cachedPeers().stream()
                .filter(advert -> !advert.name().equals(self.name())
                        && isCredible(advert)
                        && !context.memory().exclusions().isRemoved(advert))
                .toList();
        members.restore(cached, settings.cachedPeersMaxAge(), now);
        if (members.cached() > 0) {
            LOG.info(
                    "routing to the peers of the previous run until another host answers; peers: {}", members.cached());
        }
    }

    private boolean isCredible(Advertisement advert) {
        return !advert.nodeIp().equals(settings.links().nodeIp())
                && settings.rules().refuse(advert).isEmpty();
    }

    /** Runs the loop until a stop or leave event. Returns true if this host is to leave the mesh. */
    public boolean run() throws InterruptedException {
        pass(Trigger.STARTUP, false, OptionalLong.empty());
        while (true) {
            long now = context.clock().getAsLong();
            long due = now + Math.max(idle(now), schedule.rest(now));
            context.events().rest(schedule.rest(now));
            now = context.clock().getAsLong();
            EventQueue.Batch batch = context.events().take(due - now, pause(now));
            if (batch.leave() || batch.stop()) {
                context.memory().register().storeChanges();
                return batch.leave();
            }
            measureLag(batch, due);
            resumed(due);
            handle(batch);
        }
    }

    /**
     * Sends this host's last advertisement before the whole host shuts down. It has the present instances of services,
     * and lacks each LAN that has another working gateway. Call this method after {@link #run} has returned.
     *
     * @return whether the advertisement has changed
     */
    public boolean handOverLansAndServices() {
        Attachment before = passes.advertiser.claim.now().attachment();
        Set<NodeName> unfit = new HashSet<>(members.lateLanGateways());
        unfit.add(passes.advertiser.claim.now().name());
        List<Prefix> moved = passes.view().lans().stream()
                .filter(lan -> lan.use() != Lan.Use.INVALID && !unfit.containsAll(lan.gateways()))
                .map(Lan::prefix)
                .filter(before.lans()::contains)
                .toList();
        if (!moved.isEmpty()) {
            LOG.info("this host shuts down, and leaves {} to the other gateways", Prefix.joined(moved));
        }
        Attachment after = context.additions().offers().apply(before).without(moved);
        passes.advertiser.attach(after);
        return !after.equals(before);
    }

    /**
     * Records how long the loop took to react to a queued event, or to a timer that expired at {@code due}. The waiting
     * time of kernel notifications does not count, because the loop may delay them on purpose.
     */
    private void measureLag(EventQueue.Batch batch, long due) {
        long now = context.clock().getAsLong();
        long since = batch.times().queuedAt().orElse(batch.fromKernel() ? now : due);
        lag.late(now, Math.min(now - since, -schedule.rest(now)));
    }

    /**
     * Postpones the timeouts that remove routes, if the process was paused. A lost peer may have returned during the
     * pause, and the routes to it must not expire before this agent has read the peer's gossip.
     *
     * @param due when the loop should have woken up at the latest
     */
    void resumed(long due) {
        long now = context.clock().getAsLong();
        if (now - due > PAUSED.toNanos()) {
            if (now - due > CATCH_UP.toNanos()) {
                members.interrupted(now);
            }
            passes.adoption.extend(CATCH_UP, now);
        }
    }

    /** Returns the recent delays with which the loop has reacted to events. Any thread may read them. */
    public Lag lag() {
        return lag;
    }

    /** Applies a batch of events to the list of peers, and runs a pass if one is needed. */
    void handle(EventQueue.Batch batch) {
        long now = context.clock().getAsLong();
        Wake wake = takeIn(batch, now);
        if (wake == Wake.CHANGE && !changeWaits) {
            changeWaits = true;
            gossipAt = batch.times().gossipAt();
        }
        switch (wake) {
            case CHANGE, TIMER -> schedule.passAfter(0, now);
            case MINOR_NEWS -> schedule.passLater(now);
            case KERNEL, NO_NEWS -> {}
        }
        // Repairs, new paths and access rules do not wait for the pace: traffic is lost or unguarded until then.
        if (batch.fromKernel() || batch.pathsChanged() || untilPass(now) <= 0) {
            Trigger trigger = changeWaits || wake == Wake.MINOR_NEWS
                    ? Trigger.EVENT
                    : wake == Wake.KERNEL ? Trigger.NETLINK : Trigger.TIMER;
            pass(
                    trigger,
                    batch.overrun(),
                    changeWaits ? gossipAt : batch.times().gossipAt());
        } else {
            // Liveness probes go every two seconds to the hosts of silent agents, also between passes.
            members.due(now).forEach(context.askHost());
            if (!changeWaits) {
                members.dueAbsent(now).forEach(context.askHost());
            }
            schedule.skipped(passes.view().peers().size(), now);
            if (batch.gossip() != null) {
                schedule.allowAfterRest();
            }
        }
        // The table forgets a timeout once it is over, so the schedule must keep one that the pace may postpone.
        members.untilChange(now).stream()
                .filter(nanos -> nanos > 0 && nanos < schedule.untilAllowed(now))
                .forEach(nanos -> schedule.passAfter(nanos, now));
    }

    private Wake takeIn(EventQueue.Batch batch, long now) {
        boolean judged = passes.admission.isDue(batch, now);
        boolean news = judged && takeGossip(batch, now);
        news |= takeAnswers(batch, now);
        if (batch.pathsChanged()) {
            return Wake.CHANGE;
        }
        if (batch.fromKernel()) {
            return news ? Wake.CHANGE : Wake.KERNEL;
        }
        if (news) {
            boolean minor = passes.view().peers().size() > LARGE_MESH && passes.hasSameClaims(now);
            return minor ? Wake.MINOR_NEWS : Wake.CHANGE;
        }
        boolean asking = !batch.answers().isEmpty() || untilQuestion(now) == 0;
        return judged || asking ? Wake.NO_NEWS : Wake.TIMER;
    }

    /** Applies the newest list of members from gossip. Returns whether anything about the members may have changed. */
    private boolean takeGossip(EventQueue.Batch batch, long now) {
        boolean wasComplete = passes.admission.isComplete();
        boolean news = passes.admission.judge(batch, now);
        if (passes.admission.isComplete() && !wasComplete) {
            passes.adoption.endAfter(settings.hold(), now);
        }
        return news;
    }

    /**
     * Updates the list of peers with the results of liveness probes, and with the news that a peer's machine
     * was deleted. Returns whether a peer has changed.
     */
    private boolean takeAnswers(EventQueue.Batch batch, long now) {
        boolean changed = false;
        for (EventQueue.Answer answer : batch.answers()) {
            changed |= members.answered(answer.name(), answer.boot(), answer.reachability(), now);
        }
        for (Advertisement advert : batch.deleted()) {
            changed |= members.deleted(advert, now);
        }
        return changed;
    }

    private void pass(Trigger trigger, boolean overrun, OptionalLong since) {
        changeWaits = false;
        PassReport report = passes.run(trigger, overrun, since, schedule);
        long end = context.clock().getAsLong();
        ReconcileResult result = report.result();
        schedule.passed(
                result, context.reconciler().dueAt(), passes.view().peers().size(), end);
        if (trigger == Trigger.EVENT) {
            schedule.paced(passes.view().peers().size(), end);
        }
        boolean changed = result != null
                && (!result.applied().isEmpty() || context.reconciler().filterRepaired());
        if (backoff.after(trigger == Trigger.NETLINK && changed, report.nanos(), end)) {
            LOG.warn("another program keeps changing Onlink's routes; limiting repairs to one per second"
                    + " ('ip -ts monitor all' shows which program)");
        }
        passes.publish(report, end);
    }

    /**
     * Returns the nanoseconds that the loop may sleep until a pass, a liveness probe or a recheck of the members is
     * due. {@code now} comes from a monotonic clock and may be negative.
     */
    long idle(long now) {
        return Math.min(Math.min(untilPass(now), passes.admission.untilDue(now)), untilQuestion(now));
    }

    /** The probe of an absent peer may need a route that the waiting pass installs. */
    private long untilQuestion(long now) {
        return (changeWaits ? members.untilSilentDue(now) : members.untilDue(now)).orElse(Long.MAX_VALUE);
    }

    /** Returns the nanoseconds until the next pass is due, even if no event arrives. */
    private long untilPass(long now) {
        long wanted = Math.min(
                Math.min(schedule.untilPass(now), passes.adoption.untilEnd(now)),
                members.untilChange(now).orElse(Long.MAX_VALUE));
        return Math.max(wanted, schedule.untilAllowed(now));
    }

    /**
     * Returns the nanoseconds by which to delay a pass that only kernel notifications have triggered. The delay limits
     * the repairs while another program keeps changing the routes.
     */
    long pause(long now) {
        return backoff.pause(now);
    }
}
