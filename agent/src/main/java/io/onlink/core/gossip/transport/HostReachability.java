package io.onlink.core.gossip.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.util.concurrent.Future;
import io.onlink.base.thread.EventLoops;
import io.onlink.base.thread.FatalErrors;
import io.onlink.core.gossip.GossipIo.Answer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * Sends a liveness probe: TCP connection attempts to a host's kernel. A refusal proves as much as an accepted attempt.
 *
 * <p>The first attempts begin {@value #APART_MILLIS} ms apart, because the kernel repeats a lost SYN only after a
 * second. The later ones find a host whose network returns meanwhile. Each attempt schedules the next one, so a delayed
 * gossip thread sends no burst.
 *
 * <p>An attempt is reset before the handshake ends, so it never waits in the accept queue of a stopped agent, whose
 * kernel would stop answering once that queue is full.
 *
 * <p>An ICMP error from a router is not an answer. An attempt that fails on this host (no route, no address, no
 * permission, no file descriptor) ends the whole liveness probe with {@link Answer#NOT_SENT}.
 */
final class HostReachability {
    static final int QUICK_ATTEMPTS = 5;

    /** The number of connection attempts in one liveness probe. The last attempt begins after six seconds. */
    private static final int ATTEMPTS = 9;

    static final int APART_MILLIS = 250;
    private static final int LATER_APART_MILLIS = 1250;

    /** Turned off, this delays the handshake's last ACK by 200 ms, so this host can reset the connection first. */
    private static final ChannelOption<Boolean> QUICKACK = NioChannelOption.of(ExtendedSocketOptions.TCP_QUICKACK);

    private final EventLoop loop;
    private final Supplier<Bootstrap> sockets;
    private final InetSocketAddress host;
    private final LongConsumer took;
    private final int maxAttempts;
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final List<ChannelFuture> attempts = new ArrayList<>();

    private HostReachability(
            EventLoop loop, Supplier<Bootstrap> sockets, InetSocketAddress host, LongConsumer took, int maxAttempts) {
        this.maxAttempts = maxAttempts;
        this.loop = loop;
        this.sockets = sockets;
        this.host = host;
        this.took = took;
    }

    /**
     * Starts a liveness probe of {@code host}, with a socket from {@code sockets} for each attempt. The future stays
     * open while that host is silent; cancel it to stop the attempts. A local failure gives {@link Answer#NOT_SENT}.
     * {@code took} gets the answer time in milliseconds.
     */
    static CompletableFuture<Answer> ask(
            EventLoop loop, Supplier<Bootstrap> sockets, InetSocketAddress host, LongConsumer took) {
        return ask(loop, sockets, host, took, ATTEMPTS);
    }

    static CompletableFuture<Answer> ask(
            EventLoop loop, Supplier<Bootstrap> sockets, InetSocketAddress host, LongConsumer took, int attempts) {
        HostReachability question = new HostReachability(loop, sockets, host, took, attempts);
        FatalErrors.onDone(question.answer, (answer, failure) -> question.then(0, question::close));
        question.then(0, question::attempt);
        return question.answer;
    }

    private void then(int millis, Runnable step) {
        Future<?> timer = EventLoops.schedule(loop, TimeUnit.MILLISECONDS.toNanos(millis), step);
        if (timer.cause() != null) {
            answer.complete(Answer.NOT_SENT);
        }
    }

    private void attempt() {
        if (answer.isDone() || attempts.size() == maxAttempts) {
            return;
        }
        long asked = System.nanoTime();
        try {
            Bootstrap socket = sockets.get()
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                    .option(QUICKACK, false)
                    .option(ChannelOption.SO_LINGER, 0)
                    .handler(new ChannelInboundHandlerAdapter());
            ChannelFuture attempt = socket.connect(host);
            attempts.add(attempt);
            EventLoops.onDone(attempt, done -> {
                if (done.isSuccess()) {
                    answered(millisSince(asked));
                    var unusedClose = attempt.channel().close();
                } else {
                    failed(done.cause(), millisSince(asked), socket.config().localAddress());
                }
            });
        } catch (RejectedExecutionException closing) {
            answer.complete(Answer.NOT_SENT);
        }
        then(attempts.size() < QUICK_ATTEMPTS ? APART_MILLIS : LATER_APART_MILLIS, this::attempt);
    }

    private void failed(@Nullable Throwable cause, long tookMillis, @Nullable SocketAddress from) {
        boolean router =
                cause instanceof NoRouteToHostException || (says(cause, "Network is unreachable") && hasRoute(from));
        if (router || says(cause, "timed out")) {
            return;
        }
        if (cause instanceof ConnectException) {
            answered(tookMillis);
        } else {
            // If no socket could be created, Netty calls this on another thread, so switch to the gossip thread.
            then(0, () -> answer.complete(Answer.NOT_SENT));
        }
    }

    /**
     * Returns whether the message of {@code cause} contains {@code error}. Java has no exception class for ENETUNREACH
     * or for ETIMEDOUT, which occurs if tcp_syn_retries is 1. The launcher sets the language of such messages.
     */
    private static boolean says(@Nullable Throwable cause, String error) {
        String text = cause == null ? null : cause.getMessage();
        return text != null && text.contains(error);
    }

    /** Returns whether a route leads from the local address {@code from} to the probed host. Sends no packet. */
    private boolean hasRoute(@Nullable SocketAddress from) {
        try (DatagramChannel lookUp = DatagramChannel.open(StandardProtocolFamily.INET)) {
            lookUp.bind(from).connect(host);
            return true;
        } catch (IOException none) {
            return false;
        }
    }

    private void answered(long tookMillis) {
        took.accept(tookMillis);
        answer.complete(Answer.ACCEPTED_OR_REFUSED);
    }

    private void close() {
        attempts.forEach(attempt -> {
            // An attempt that got no socket is not registered with Netty, and cannot be closed.
            if (attempt.channel().isRegistered()) {
                var unused = attempt.channel().close();
            }
        });
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
