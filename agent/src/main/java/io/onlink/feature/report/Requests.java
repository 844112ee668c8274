package io.onlink.feature.report;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.onlink.base.crypto.TokenBucket;
import io.onlink.base.message.Attempt;
import io.onlink.base.message.Round;
import io.onlink.base.thread.InputFaults;
import io.onlink.base.thread.Worker;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.status.Report;
import io.onlink.proto.v1.Reply;
import io.onlink.proto.v1.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Asks other agents for a {@link Page} and answers their requests, in the sealed sessions of gossip ({@code
 * onlink/v1/report.proto}). Any thread may ask. Pages are rendered on a thread of their own.
 *
 * <p>Atomix's {@code ClusterCommunicationService} leaves the matching of replies and timeouts to the transport, so it
 * would only add an adapter to this class.
 */
public final class Requests implements AutoCloseable {
    /** A call ends after this time, however slow this host is. A command waits 15 s for its agent. */
    private static final Duration LIMIT = Duration.ofSeconds(12);

    /** Longest page, in bytes. */
    public static final int MAX_BYTES = 512 * 1024;

    /** This agent answers this many requests a second, in bursts of {@link #BURST}. One member gets half of each. */
    static final int RATE = 10;

    static final int BURST = 30;

    /** The maximum number of calls of {@link #ask} at a time. */
    static final int MAX_ROUNDS = 4;

    /** The most bytes that all answers to one {@link #ask} may have. Further answers count as too large. */
    static final int MAX_ROUND_BYTES = 6 << 20;

    private static final int MAX_FIELDS = 16;
    private static final int MAX_ASKERS = 64;

    /** Sends 7,500 requests a second, so that replies fit the socket's buffer. Each peer has 1.9 s for its answer. */
    private static final Round.Pace PACE = new Round.Pace(150, Duration.ofMillis(475), 4);

    private final Sender sender;
    private final Duration limit;
    private final Function<Question, byte[]> pages;
    private final Worker worker = new Worker("onlink-requests");
    private final Worker renderer = new Worker("onlink-replies");
    private final Semaphore waiting = new Semaphore(BURST);
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();

    /** The rate limit of each asking run, by boot id. Only the gossip thread uses it and the two buckets below. */
    private final Map<Long, TokenBucket> askers = new HashMap<>();

    private final TokenBucket answers = new TokenBucket(RATE, BURST, System.nanoTime());

    private final TokenBucket refusals = new TokenBucket(10 * RATE, 10 * BURST, System.nanoTime());

    /** Runs a task after the messages that were given to the sender before. */
    private volatile Executor afterSending = Runnable::run;

    /** The pages that one agent can request from another. The codes are part of the wire format. */
    public enum Page {
        /** A {@link io.onlink.core.status.Report}, see {@link ReportCodec}. */
        REPORT(0),
        STATUS(1),
        STATUS_TABLE(2),
        STATUS_JSON(3),
        VERDICT(4),
        /** The boot ids of the runs that have left in the last hour, 8 bytes each. */
        LEFT(5),
        /** The peers whose agents are silent, a line each. */
        SILENT(6),
        /** The reserved subnets, a line each, as in the state file {@code reserved}. */
        RESERVED(7),
        /** The fingerprints of the retired mesh keys, a line each. */
        RETIRED(8);

        final int code;

        Page(int code) {
            this.code = code;
        }
    }

    /** A request for one page. {@code maxPaths} limits the number of paths that a report lists. */
    public record Question(Page page, int maxPaths) {}

    /** What came of a request. The codes are part of the wire format. */
    public enum Outcome {
        OK(0),
        BUSY(1),
        TOO_LARGE(2),
        UNKNOWN(3),
        /** This host was too slow to give the peer its time for an answer. No reply has this outcome. */
        NOT_ASKED(-1);

        final int code;

        Outcome(int code) {
            this.code = code;
        }

        /** Returns whether another try may get the page. */
        public boolean isTemporary() {
            return this == BUSY || this == NOT_ASKED;
        }
    }

    /** A reply. The body is untrusted, and empty unless the outcome is {@link Outcome#OK}. */
    @SuppressWarnings("ArrayRecordComponent") // neither compared nor changed
    public record Answer(Outcome outcome, byte[] body) {}

    /** Sends a message to the run with this boot id, as {@link Messenger#send} does. */
    public interface Sender {
        void send(long boot, FrameType type, byte[] payload, Attempt attempt);
    }

    /** {@code pages} renders the pages of this agent. */
    public Requests(Sender sender, Function<Question, byte[]> pages) {
        this(sender, pages, LIMIT);
    }

    Requests(Sender sender, Function<Question, byte[]> pages, Duration limit) {
        this.limit = limit;
        this.sender = sender;
        this.pages = pages;
    }

    /** Registers this object for the requests and replies that arrive at the messenger. */
    public void listen(Messenger messenger) {
        sendsThrough(messenger::afterSending);
        messenger.listen(FrameType.REQUEST, (from, boot, payload) -> request(boot, payload));
        messenger.listen(FrameType.REPLY, (from, boot, payload) -> reply(boot, payload));
    }

    void sendsThrough(Executor queue) {
        afterSending = queue;
    }

    /**
     * Sends the question to the runs with these boot ids.
     *
     * @return the answers by boot id, when each peer has answered or has had its time; empty if too many calls are
     *     under way
     */
    public synchronized Optional<CompletionStage<Map<Long, Answer>>> ask(Collection<Long> boots, Question question) {
        if (calls.size() >= MAX_ROUNDS) {
            return Optional.empty();
        }
        Call call = new Call(lastId.incrementAndGet(), boots, question);
        calls.put(call.id, call);
        worker.execute(call::step);
        return Optional.of(call.result);
    }

    /** Handles a request from the run with this boot id. Returns false if the message is malformed. */
    public boolean request(long boot, byte[] payload) {
        Request request;
        try {
            request = Request.parseFrom(checked(payload));
        } catch (IOException e) {
            return false;
        }
        long now = System.nanoTime();
        if (askers.size() >= MAX_ASKERS && !askers.containsKey(boot)) {
            askers.clear();
        }
        TokenBucket own = askers.computeIfAbsent(boot, any -> new TokenBucket(RATE / 2, BURST / 2, now));
        if (own.take(now) && answers.take(now) && waiting.tryAcquire()) {
            long id = request.getId();
            int page = request.getPage();
            int maxPaths = (int) Math.min(Integer.toUnsignedLong(request.getMaxPaths()), Report.MAX_PATHS);
            renderer.execute(() -> {
                waiting.release();
                answer(boot, id, page, maxPaths);
            });
        } else if (refusals.take(now)) {
            send(boot, request.getId(), Outcome.BUSY, ByteString.EMPTY);
        }
        return true;
    }

    /**
     * Returns the payload, or throws if it has too many fields. Protobuf makes an object of each unknown field, so a
     * frame full of them would exhaust the heap.
     */
    public static byte[] checked(byte[] payload) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(payload);
        for (int fields = 1, tag = in.readTag(); tag != 0; fields++, tag = in.readTag()) {
            if (fields > MAX_FIELDS || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
                throw new IOException("too many fields");
            }
            in.skipField(tag);
        }
        return payload;
    }

    private void answer(long boot, long id, int number, int maxPaths) {
        Optional<Page> known =
                Stream.of(Page.values()).filter(page -> page.code == number).findFirst();
        if (known.isEmpty()) {
            send(boot, id, Outcome.UNKNOWN, ByteString.EMPTY);
            return;
        }
        try {
            byte[] page = pages.apply(new Question(known.get(), maxPaths));
            boolean fits = page.length <= MAX_BYTES;
            send(boot, id, fits ? Outcome.OK : Outcome.TOO_LARGE, fits ? ByteString.copyFrom(page) : ByteString.EMPTY);
        } catch (RuntimeException fault) {
            InputFaults.GOSSIP.dropped("a request for a page", fault);
        }
    }

    private void send(long boot, long id, Outcome outcome, ByteString body) {
        Reply reply = Reply.newBuilder()
                .setId(id)
                .setOutcome(outcome.code)
                .setBody(body)
                .build();
        sender.send(boot, FrameType.REPLY, reply.toByteArray(), Attempt.REPLY);
    }

    /** Handles a reply from the run with this boot id. Returns false if it is malformed, but not if it is late. */
    public boolean reply(long boot, byte[] payload) {
        Reply reply;
        try {
            reply = Reply.parseFrom(checked(payload));
        } catch (IOException e) {
            return false;
        }
        Call call = calls.get(reply.getId());
        return call == null || call.take(boot, reply);
    }

    @Override
    public void close() {
        worker.close();
        renderer.close();
    }

    /** One call of {@link #ask}. */
    private final class Call {
        final long id;
        final CompletableFuture<Map<Long, Answer>> result = new CompletableFuture<>();

        private final long start = System.nanoTime();

        private final int maxBytes;
        private final Map<Long, Answer> answered = new ConcurrentHashMap<>();
        private final Round<Long> round;

        /** The total size of the answers so far. Only the gossip thread uses it. */
        private int bytes;

        /**
         * The round's clock, in nanoseconds. It advances by one tick at a time, and only after the last tick's requests
         * have left. So a delay on this host does not count against the peers.
         */
        private long elapsed;

        private volatile boolean sent = true;

        Call(long id, Collection<Long> boots, Question question) {
            this.id = id;
            byte[] request = Request.newBuilder()
                    .setId(id)
                    .setPage(question.page.code)
                    .setMaxPaths(question.maxPaths)
                    .build()
                    .toByteArray();
            this.maxBytes = question.page == Page.REPORT ? ReportCodec.maxBytes(question.maxPaths) : MAX_BYTES;
            this.round =
                    new Round<>(boots, PACE, (boot, attempt) -> sender.send(boot, FrameType.REQUEST, request, attempt));
        }

        boolean take(long boot, Reply reply) {
            if (reply.getBody().size() > maxBytes) {
                return false;
            }
            Outcome outcome = Stream.of(Outcome.values())
                    .filter(known -> known != Outcome.NOT_ASKED && known.code == reply.getOutcome())
                    .findFirst()
                    .orElse(Outcome.UNKNOWN);
            if (round.awaits(boot)) {
                ByteString body = outcome == Outcome.OK ? reply.getBody() : ByteString.EMPTY;
                boolean fits = bytes + body.size() <= MAX_ROUND_BYTES;
                bytes += fits ? body.size() : 0;
                answered.put(
                        boot,
                        fits ? new Answer(outcome, body.toByteArray()) : new Answer(Outcome.TOO_LARGE, new byte[0]));
                if (outcome != Outcome.BUSY) {
                    round.answered(boot);
                }
            }
            return true;
        }

        void step() {
            boolean running = true;
            if (sent) {
                sent = false;
                running = round.tick(elapsed);
                elapsed += Round.TICK.toNanos();
                afterSending.execute(() -> sent = true);
            }
            if (running && System.nanoTime() - start < limit.toNanos()) {
                worker.after(Round.TICK, this::step);
            } else {
                calls.remove(id);
                round.unfinished()
                        .forEach(boot -> answered.putIfAbsent(boot, new Answer(Outcome.NOT_ASKED, new byte[0])));
                result.complete(Map.copyOf(answered));
            }
        }
    }
}
