package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipIo.Answer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Models a host probe of {@code HostReachability}: several TCP connection attempts. Any answer of the peer's kernel
 * counts.
 */
final class HostProbe {
    private static final int QUICK_ATTEMPTS = 5;
    private static final int ATTEMPTS = 9;
    private static final long QUICK_INTERVAL = 250 * VirtualTime.MILLI;
    private static final long INTERVAL = 1250 * VirtualTime.MILLI;

    /** Delays after which the kernel repeats a lost SYN. */
    private static final List<Long> SYN_RETRIES = List.of(VirtualTime.SECOND, 2 * VirtualTime.SECOND);

    private final World world;
    private final SimHost from;
    private final SimAgent agent;
    private final Ipv4 address;
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private boolean answered;
    private int lost;

    HostProbe(World world, SimHost from, SimAgent agent, Ipv4 address) {
        this.world = world;
        this.from = from;
        this.agent = agent;
        this.address = address;
    }

    CompletableFuture<Answer> start(LongConsumer roundTrip) {
        attempt(1, roundTrip);
        return answer;
    }

    private void attempt(int number, LongConsumer roundTrip) {
        if (answer.isDone()) {
            return;
        }
        long sentAt = world.time().now();
        world.time().in(0, () -> syn(sentAt, 0, roundTrip));
        if (number < ATTEMPTS) {
            agent.runAfter(number < QUICK_ATTEMPTS ? QUICK_INTERVAL : INTERVAL, () -> attempt(number + 1, roundTrip));
        }
    }

    /** Sends a SYN, and repeats it later if there is no answer by then. */
    private void syn(long sentAt, int repeated, LongConsumer roundTrip) {
        if (answer.isDone()) {
            return;
        }
        if (repeated < SYN_RETRIES.size()) {
            world.time().in(SYN_RETRIES.get(repeated), () -> syn(sentAt, repeated + 1, roundTrip));
        }
        Answer result = world.network().syn(from, address).orElse(null);
        if (result == Answer.ACCEPTED_OR_REFUSED) {
            answered = true;
            world.time()
                    .in(
                            world.network().roundTrip(from, address),
                            () -> agent.fromKernel(() -> {
                                if (!answer.isDone()) {
                                    roundTrip.accept((world.time().now() - sentAt) / VirtualTime.MILLI);
                                    answer.complete(result);
                                }
                            }));
        } else if (result != null) {
            agent.fromKernel(() -> answer.complete(result));
        } else if (!answered && ++lost >= 2 * QUICK_ATTEMPTS) {
            agent.probeLost(address);
        }
    }
}
