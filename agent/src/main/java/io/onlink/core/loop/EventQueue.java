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
    /** Limits the queued results of liveness probes. Fewer members than this can be probed at a time. */
    private static final int MAX_ANSWERS = 20_000;

    /** Holds all events since the previous batch. {@code gossip} is null if no list of members has arrived. */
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
     * Says how old the oldest gossip of a batch is, in nanoseconds of one monotonic clock. Both are empty without
     * gossip.
     *
     * @param gossipAt when that gossip arrived at this host
     * @param queuedAt when that gossip entered this queue
     */
    record Times(OptionalLong gossipAt, OptionalLong queuedAt) {
        static final Times NONE = new Times(OptionalLong.empty(), OptionalLong.empty());
    }

    /** The result of a liveness probe to the host of the peer {@code name}, whose run has the id {@code boot}. */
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

    /** Queues a list of members. Its news reached this host at {@code eventAt}, in monotonic nanoseconds. */
    public void gossip(MembershipSnapshot snapshot, long eventAt, long now) {
        add(() -> {
            gossip = snapshot;
            times = new Times(first(times.gossipAt(), eventAt), first(times.queuedAt(), now));
        });
    }

    private static OptionalLong first(OptionalLong known, long time) {
        return known.isPresent() ? known : OptionalLong.of(time);
    }

    /** Queues the result of a liveness probe to a peer's host. */
    public void answered(NodeName name, long boot, Reachability reachability) {
        add(() -> {
            if (answers.size() < MAX_ANSWERS) {
                answers.add(new Answer(name, boot, reachability));
            }
        });
    }

    /** Reports that the machine of this silent peer was deleted, for example as a Node of a cluster. */
    public void deleted(Advertisement advert) {
        add(() -> deleted.add(advert));
    }

    /** Reports that the agent at the advertised address has confirmed {@code advert} as its own. */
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

    /** Reports that the kernel has dropped notifications, so anything may have changed. */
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

    /** Blocks for {@code nanos}, so that events collect in one batch. Only a stop or a leave ends the wait early. */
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
