package io.onlink.core.gossip.transport;

import io.netty.channel.Channel;
import io.onlink.base.crypto.Session;
import io.onlink.base.thread.EventLoops;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameCodec;
import io.onlink.core.gossip.wire.FrameType;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Sends frames that are too long for a datagram to hosts behind shared NAT, which cannot accept connections. A datagram
 * asks such a host to open the TCP connection itself. Only the gossip thread uses this class.
 */
final class CallBacks {
    /**
     * For how many ns a TCP connection that a host behind NAT has opened is used for new frames. Later frames need a
     * new connection, because the NAT may have changed the host's address.
     */
    static final long USE = TimeUnit.SECONDS.toNanos(2);

    /** How many times, 500 ms apart, a host behind NAT is asked to connect. Even a busy host reacts in those 5 s. */
    private static final int CALLS = 10;

    private static final long BETWEEN_CALLS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final byte[] CALL = FrameCodec.encode(Frame.oneWay(FrameType.CALL_BACK, new byte[0]));

    private record Accepted(Channel stream, long at) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Waiting(byte[] text, OutboundStreams.Callback callback) {}

    private final Transport transport;
    private final OutboundStreams writer;

    /**
     * The TCP connections that members have opened to this host, by boot id. They carry long frames back to members
     * behind NAT. {@link ConnectionLimits} limits their number, and {@link SendQueueLimits} the frames that await one.
     */
    private final Map<Long, Accepted> accepted = new HashMap<>();

    private final Map<Long, List<Waiting>> waiting = new HashMap<>();
    private LongPredicate behindNat = boot -> false;

    CallBacks(Transport transport, OutboundStreams writer) {
        this.transport = transport;
        this.writer = writer;
    }

    void expectFrom(LongPredicate boots) {
        behindNat = boots;
    }

    boolean isNeeded(Session to) {
        return behindNat.test(to.boot());
    }

    void send(Session to, byte[] text, OutboundStreams.Callback callback) {
        Accepted open = accepted.get(to.boot());
        if (open != null && System.nanoTime() - open.at < USE) {
            // The opener goes first, because the receiver accepts only a short packet as the first on a connection.
            writer.write(open.stream, () -> transport.sessions.opener(to), error -> {});
            writer.write(open.stream, () -> transport.sessions.seal(to, text), callback);
            return;
        }
        List<Waiting> frames = waiting.computeIfAbsent(to.boot(), boot -> new ArrayList<>());
        frames.add(new Waiting(text, callback));
        if (frames.size() == 1) {
            call(to, frames, CALLS);
        }
    }

    private void call(Session to, List<Waiting> frames, int left) {
        if (frames.isEmpty()) {
            return;
        }
        if (left == 0) {
            waiting.remove(to.boot());
            frames.forEach(frame -> frame.callback.done(new ConnectException("the host behind NAT does not connect")));
            return;
        }
        transport.sessions.send(to, CALL, System.nanoTime());
        var unused = EventLoops.schedule(transport.loop(), BETWEEN_CALLS, () -> call(to, frames, left - 1));
    }

    /** Remembers the TCP connection that a member has opened, and sends over it the frames queued for that member. */
    void accept(Session from, Channel stream) {
        Accepted open = new Accepted(stream, System.nanoTime());
        accepted.put(from.boot(), open);
        EventLoops.onDone(stream.closeFuture(), closed -> accepted.remove(from.boot(), open));
        List<Waiting> frames = waiting.remove(from.boot());
        if (frames != null) {
            frames.forEach(frame -> send(from, frame.text, frame.callback));
            frames.clear();
        }
    }
}
