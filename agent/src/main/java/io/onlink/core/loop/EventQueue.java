package io.onlink.core.loop;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Reachability;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Other threads reach the loop only through this queue.
 *
 * <p>Events that arrive together are taken as one batch, so a burst leads to one pass. Of several gossip snapshots only
 * the latest counts.
 */
public final class EventQueue {
    /** The queue drops results of liveness probes beyond this number, which is more than a mesh has members. */
    private static final int MAX_ANSWERS = 20_000;

    /**
     * All events that one call of {@code take} hands to the loop. Each flag says whether its event has occurred.
     *
     * @param gossip the newest list of members; null if none has arrived
     * @param answers the results of liveness probes
     * @param deleted silent peers whose machines were deleted
     * @param confirmed advertisements whose agents have confirmed that they are not forged
     * @param pathsChanged whether a path's MTU or another input of a pass has changed
     * @param overrun whether the kernel has dropped netlink notifications
     */
    public record Batch(
            @Nullable MembershipSnapshot gossip,
            List<Answer> answers,
            List<Advertisement> deleted,
            List<Advertisement> confirmed,
            boolean pathsChanged,
            boolean kernelChanged,
            boolean overrun,
            boolean stop,
            boolean leave,
            Times times) {
        boolean fromKernel() {
            return kernelChanged || overrun;
        }
    }

    /**
     * The arrival times of the oldest gossip in a batch of events, for measuring how fast the loop reacts. Both are
     * nanoseconds of one monotonic clock, and empty if the batch has no gossip.
     *
     * @param gossipAt when that gossip arrived at this host
     * @param queuedAt when that gossip entered the loop's queue
     */
    record Times(OptionalLong gossipAt, OptionalLong queuedAt) {
        static final Times NONE = new Times(OptionalLong.empty(), OptionalLong.empty());
    }

    /** The result of a liveness probe to the host of the peer {@code name}, whose boot id is {@code boot}. */
    record Answer(NodeName name, long boot, Reachability reachability) {}

    private @Nullable MembershipSnapshot gossip;
    private List<Answer> answers = new ArrayList<>();
    private final List<Advertisement> deleted = new ArrayList<>();
    private final List<Advertisement> confirmed = new ArrayList<>();
    private boolean pathsChanged;
    private boolean kernelChanged;
    private boolean overrun;
    private boolean stop;
    private boolean leave;
    private Times times = Times.NONE;

    public void gossip(MembershipSnapshot snapshot) {
        add(() -> gossip = snapshot);
    }

    /** Queues a member list whose news reached this host at {@code eventAt}. Both times are monotonic nanoseconds. */
    public void gossip(MembershipSnapshot snapshot, long eventAt, long now) {
        add(() -> {
            gossip = snapshot;
            times = new Times(first(times.gossipAt(), eventAt), first(times.queuedAt(), now));
        });
    }

    private static OptionalLong first(OptionalLong known, long time) {
        return known.isPresent() ? known : OptionalLong.of(time);
    }

    /** Queues for the loop the result of a liveness probe to the peer with this name and boot id. */
    public void answered(NodeName name, long boot, Reachability reachability) {
        add(() -> {
            if (answers.size() < MAX_ANSWERS) {
                answers.add(new Answer(name, boot, reachability));
            }
        });
    }

    /** Tells the loop that the machine of a silent peer was deleted, for example from its Kubernetes cluster. */
    public void deleted(Advertisement advert) {
        add(() -> deleted.add(advert));
    }

    /** Tells the loop that {@code advert} is not forged: the agent at its address was asked, and confirmed it. */
    public void confirmed(Advertisement advert) {
        add(() -> confirmed.add(advert));
    }

    /** Reports that links, addresses, routes or the packet guard have changed in the kernel. */
    public void kernelChanged() {
        add(() -> kernelChanged = true);
    }

    /** Asks for a pass, because a path's MTU or another input that each pass reads has changed. */
    public void pathsChanged() {
        add(() -> pathsChanged = true);
    }

    /** Tells the loop that the kernel has dropped netlink notifications, so any link or route may have changed. */
    public void overrun() {
        add(() -> overrun = true);
    }

    /** Drops the queued list of members and results of liveness probes, for example when a run of gossip ends. */
    public void forgetGossip() {
        add(() -> {
            gossip = null;
            times = Times.NONE;
            answers = new ArrayList<>();
        });
    }

    public void stop() {
        add(() -> stop = true);
    }

    public void leave() {
        add(() -> leave = true);
    }

    private synchronized void add(Runnable change) {
        change.run();
        notifyAll();
    }

    /** Blocks the loop for {@code nanos}, so that events share a pass. Only a request to stop or leave wakes it. */
    synchronized void rest(long nanos) throws InterruptedException {
        long start = System.nanoTime();
        for (long left = nanos; left > 0 && !stop && !leave; left = nanos - (System.nanoTime() - start)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** Waits at most {@code waitNanos} for an event, and returns all queued events. */
    public Batch take(long waitNanos) throws InterruptedException {
        return take(waitNanos, 0);
    }

    /**
     * Waits at most {@code waitNanos} for an event, and returns all queued events. Kernel notifications alone do not
     * end the wait before {@code kernelPauseNanos} have passed.
     */
    synchronized Batch take(long waitNanos, long kernelPauseNanos) throws InterruptedException {
        long start = System.nanoTime();
        while (!urgent()) {
            long limit = kernelChanged || overrun ? Math.min(waitNanos, kernelPauseNanos) : waitNanos;
            long waited = System.nanoTime() - start;
            if (waited >= limit) {
                break;
            }
            TimeUnit.NANOSECONDS.timedWait(this, limit - waited);
        }
        Batch batch = new Batch(
                gossip,
                answers,
                List.copyOf(deleted),
                List.copyOf(confirmed),
                pathsChanged,
                kernelChanged,
                overrun,
                stop,
                leave,
                times);
        // Stop and leave stay set: they end the loop.
        forgetGossip();
        deleted.clear();
        confirmed.clear();
        pathsChanged = false;
        kernelChanged = false;
        overrun = false;
        return batch;
    }

    private boolean urgent() {
        return gossip != null
                || !answers.isEmpty()
                || !deleted.isEmpty()
                || !confirmed.isEmpty()
                || pathsChanged
                || stop
                || leave;
    }
}
