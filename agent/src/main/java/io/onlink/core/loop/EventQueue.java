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
 * The only way other threads reach the agent's thread.
 *
 * <p>Events that arrive together are taken as one batch, so a burst leads to one pass. Of several gossip snapshots only
 * the latest counts.
 */
public final class EventQueue {
    /** More answers than members can be probed at a time. */
    private static final int MAX_ANSWERS = 20_000;

    /** All events since the last batch. Null if there was no gossip. */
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
     * Times of the oldest gossip in a batch, in nanoseconds of one monotonic clock; empty if there is none.
     *
     * @param gossipAt when it arrived at this host
     * @param queuedAt when it was queued here
     */
    record Times(OptionalLong gossipAt, OptionalLong queuedAt) {
        static final Times NONE = new Times(OptionalLong.empty(), OptionalLong.empty());
    }

    /** Result of probing a peer's host. */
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

    /** The same, with the time the news arrived and the time now. */
    public void gossip(MembershipSnapshot snapshot, long eventAt, long now) {
        add(() -> {
            gossip = snapshot;
            times = new Times(first(times.gossipAt(), eventAt), first(times.queuedAt(), now));
        });
    }

    private static OptionalLong first(OptionalLong known, long time) {
        return known.isPresent() ? known : OptionalLong.of(time);
    }

    /** A peer's host was probed. */
    public void answered(NodeName name, long boot, Reachability reachability) {
        add(() -> {
            if (answers.size() < MAX_ANSWERS) {
                answers.add(new Answer(name, boot, reachability));
            }
        });
    }

    /** The Kubernetes Node of this silent peer no longer exists. */
    public void deleted(Advertisement advert) {
        add(() -> deleted.add(advert));
    }

    /** The agent at the claim's address has confirmed it. */
    public void confirmed(Advertisement advert) {
        add(() -> confirmed.add(advert));
    }

    /** Links, addresses, routes or the packet guard changed. */
    public void kernelChanged() {
        add(() -> kernelChanged = true);
    }

    /** The MTU of a path changed, or something else that the next pass reads itself. */
    public void pathsChanged() {
        add(() -> pathsChanged = true);
    }

    /** The kernel dropped notifications, so anything may have changed. */
    public void overrun() {
        add(() -> overrun = true);
    }

    /** Drops what gossip has reported, because that run of it has ended. */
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

    /** Lets events pile up for this time. Only a stop or a leave ends it earlier. */
    synchronized void rest(long nanos) throws InterruptedException {
        long start = System.nanoTime();
        for (long left = nanos; left > 0 && !stop && !leave; left = nanos - (System.nanoTime() - start)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** Waits for an event until the time is up, and takes all there are. */
    public Batch take(long waitNanos) throws InterruptedException {
        return take(waitNanos, 0);
    }

    /** The same, but kernel notifications alone do not end the wait before the pause is over. */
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
