package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipIo.Answer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;

/**
 * Models a host probe of {@code HostReachability}: several TCP connection attempts. Any answer of the peer's kernel
 * counts.
 */
final class HostProbe {
    private static final int ATTEMPTS = 5;
    private static final long INTERVAL = 250 * VirtualTime.MILLI;
    private static final long MAX_WAIT = 5000 * VirtualTime.MILLI;
    private static final long STEP = 100 * VirtualTime.MILLI;

    /** If the process wakes later than this, it was paused, and missing answers say nothing about the peer. */
    private static final long PAUSED = 300 * VirtualTime.MILLI;

    /** Delays after which the kernel repeats a lost SYN. */
    private static final List<Long> SYN_RETRIES = List.of(VirtualTime.SECOND, 2 * VirtualTime.SECOND);

    private final World world;
    private final SimHost from;
    private final SimAgent agent;
    private final Ipv4 address;
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final long startedAt;
    private boolean notSent;
    private boolean answered;
    private int lost;

    HostProbe(World world, SimHost from, SimAgent agent, Ipv4 address) {
        this.world = world;
        this.from = from;
        this.agent = agent;
        this.address = address;
        this.startedAt = world.time().now();
    }

    CompletableFuture<Answer> start(IntSupplier patience, LongConsumer roundTrip) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            agent.runAfter(attempt * INTERVAL, () -> attempt(roundTrip));
        }
        agent.runAfter(ATTEMPTS * INTERVAL, () -> awaitAnswer(patience, ATTEMPTS * INTERVAL));
        return answer;
    }

    private void attempt(LongConsumer roundTrip) {
        long sentAt = world.time().now();
        world.time().in(0, () -> syn(sentAt, 0, roundTrip));
    }

    /** Sends a SYN, and repeats it later if there is no answer by then. */
    private void syn(long sentAt, int repeated, LongConsumer roundTrip) {
        if (answer.isDone()) {
            return;
        }
        if (repeated < SYN_RETRIES.size()) {
            world.time().in(SYN_RETRIES.get(repeated), () -> syn(sentAt, repeated + 1, roundTrip));
        }
        switch (world.network().syn(from, address)) {
            case ACCEPTED_OR_REFUSED -> {
                answered = true;
                world.time()
                        .in(
                                world.network().roundTrip(),
                                () -> agent.fromKernel(() -> {
                                    roundTrip.accept((world.time().now() - sentAt) / VirtualTime.MILLI);
                                    answer.complete(Answer.ACCEPTED_OR_REFUSED);
                                }));
            }
            case NOT_SENT -> notSent = true;
            default -> lost += answered ? 0 : 1;
        }
    }

    private void awaitAnswer(IntSupplier patience, long waited) {
        long left = Math.min(MAX_WAIT, patience.getAsInt() * VirtualTime.MILLI) - waited;
        if (answer.isDone()) {
            return;
        }
        if (left > 0) {
            long step = Math.min(left, STEP);
            agent.runAfter(step, () -> awaitAnswer(patience, waited + step));
        } else if (notSent || world.time().now() - startedAt > waited + PAUSED) {
            answer.complete(Answer.NOT_SENT);
        } else {
            if (lost >= ATTEMPTS) {
                agent.probeLost(address);
            }
            answer.complete(Answer.SILENT);
        }
    }
}
