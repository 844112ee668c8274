package io.onlink.feature.path.probe;

import io.onlink.base.inet.Ip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The open probes of {@code onlink ping}. They change no verdict. Not thread-safe; times are nanoseconds of a monotonic clock. */
public final class Pings {
    /** How long a probe waits for its answer. */
    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** What has become of a probe. */
    public enum Kind {
        REPLY,
        /** The peer's kernel has sent an ICMP error, so no agent has got the probe. */
        REFUSED,
        LOST,
        /** The peer has no route, or the socket has failed. */
        NOT_SENT
    }

    /** {@code nanos} is the round trip of a reply, and otherwise 0. */
    public record Result(Kind kind, long nanos) {}

    private record Open(Ip to, long number, long sentAt, CompletableFuture<Result> result) {}

    /** The oldest first. */
    private final List<Open> open = new ArrayList<>();

    CompletableFuture<Result> sent(Ip to, Packet probe, long now) {
        Open ping = new Open(to, probe.number(), now, new CompletableFuture<>());
        open.add(ping);
        return ping.result;
    }

    void received(Ip from, Packet packet, long now) {
        open.removeIf(ping -> packet.reply()
                && ping.number == packet.number()
                && ping.to.equals(from)
                && ping.result.complete(new Result(Kind.REPLY, now - ping.sentAt)));
    }

    /** The error may be for another probe, so it measures no round trip. */
    void refused(Ip by) {
        open.removeIf(ping -> ping.to.equals(by) && ping.result.complete(new Result(Kind.REFUSED, 0)));
    }

    void expire(long now) {
        open.removeIf(ping -> now - ping.sentAt >= TIMEOUT.toNanos() && ping.result.complete(new Result(Kind.LOST, 0)));
    }

    /** The time until {@link #expire} has work. */
    long idle(long now) {
        return open.isEmpty() ? Long.MAX_VALUE : open.get(0).sentAt + TIMEOUT.toNanos() - now;
    }
}
