package io.onlink.linux.netlink;

import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends netlink requests and matches the answers by sequence number and port ID (netlink(7)). Not thread-safe. */
public final class NetlinkConnection implements AutoCloseable {
    /** Timeout for one datagram. The kernel answers while it handles the request, so a timeout means that it hangs. */
    static final int TIMEOUT_SECONDS = 5;

    /** The maximum number of messages sent at once. Larger batches are not faster, and all their errors must fit the socket's buffer. */
    public static final int BATCH = 64;

    /** Attempts for a dump that changes in the kernel's tables interrupt (NLM_F_DUMP_INTR). */
    private static final int DUMP_ATTEMPTS = 5;

    /** The kernel fills at most 32 KiB per datagram of a dump. */
    private static final int RECEIVE_BYTES = 64 * 1024;

    /** Room for a batch. The longest route message has less than 80 bytes. */
    private static final int SEND_BYTES = (BATCH + 2) * 128;

    private static final int SOCKET_BUFFER_BYTES = 1024 * 1024;

    private final LibC.Block receiveBuffer = new LibC.Block(RECEIVE_BYTES);
    private LibC.Block sendBuffer = new LibC.Block(SEND_BYTES);
    private final MessageWriter writer = new MessageWriter(sendBuffer.buffer);
    private final NetlinkCounts counts = new NetlinkCounts();
    private final Datagrams.Source source;
    private Datagrams socket;
    private volatile int port;
    private boolean closed;

    public NetlinkConnection(Datagrams.Source source) throws KernelException {
        this.source = source;
        this.socket = source.open();
        this.port = socket.port();
    }

    public static NetlinkConnection open() throws KernelException {
        return new NetlinkConnection(NetlinkConnection::connect);
    }

    /** Opens an rtnetlink socket that accepts messages only from the kernel. */
    public static Datagrams connect() throws KernelException {
        return connect(Uapi.NETLINK_ROUTE);
    }

    /** Opens a socket of a netlink family, such as NETLINK_ROUTE, that accepts messages only from the kernel. */
    public static NetlinkSocket connect(int family) throws KernelException {
        NetlinkSocket socket = NetlinkSocket.open(family, SOCKET_BUFFER_BYTES);
        try {
            socket.connectToKernel();
            socket.timeout(TIMEOUT_SECONDS);
        } catch (KernelException e) {
            socket.close();
            throw e;
        }
        // Optional: since Linux 4.20, 4.12 and 4.2. Without them dumps are larger and errors have no explanation.
        socket.option(Uapi.SOL_NETLINK, Uapi.NETLINK_GET_STRICT_CHK, 1);
        socket.option(Uapi.SOL_NETLINK, Uapi.NETLINK_EXT_ACK, 1);
        socket.option(Uapi.SOL_NETLINK, Uapi.NETLINK_CAP_ACK, 1);
        return socket;
    }

    /**
     * The port ID in notifications about our own changes. It changes when the connection is opened again after an
     * error. Can be called from any thread.
     */
    public int port() {
        return port;
    }

    /** Counters of this connection. Can be read from any thread. */
    public NetlinkCounts counts() {
        return counts;
    }

    /** An empty buffer for the next request or batch. */
    public MessageWriter request() {
        writer.clear();
        return writer;
    }

    /** An empty buffer for a batch of up to {@code bytes} bytes that is sent as one datagram. */
    public MessageWriter request(int bytes) {
        if (bytes > sendBuffer.buffer.capacity()) {
            // Release the old block first: memory outside the heap may not suffice for two large ones.
            resize(SEND_BYTES);
            resize(bytes);
        }
        return request();
    }

    private void resize(int bytes) {
        sendBuffer = new LibC.Block(bytes);
        writer.moveTo(sendBuffer.buffer);
    }

    /** Converts one message of an answer. */
    public interface Decoder<T> {
        /** Returns the value, or null to ignore the message. */
        @Nullable
        T decode(MessageReader message) throws NetlinkException;
    }

    /**
     * The result of a dump or of a single request.
     *
     * @param values one per message that the decoder did not ignore; empty after an error
     * @param error why the kernel rejected the request, or null
     * @param interrupted whether the kernel's tables changed during the dump, so that entries may be missing or
     *     duplicated
     */
    public record Answer<T>(List<T> values, @Nullable NetlinkError error, boolean interrupted) {
        /**
         * The values. An error is thrown as "cannot {@code what}", unless its number is one of {@code harmless}.
         */
        public List<T> orThrow(String what, int... harmless) throws KernelException {
            if (error == null) {
                return values;
            }
            for (int errno : harmless) {
                if (errno == error.errno()) {
                    return values;
                }
            }
            throw error.toException(what);
        }
    }

    /** Sends the single request that was written, and reads its answer. */
    public <T> Answer<T> ask(Decoder<T> decoder) throws KernelException {
        return ask(decoder, error -> false);
    }

    /** Like {@link #ask(Decoder)}, but an expected error only gives no values, and is not counted in {@link #counts()}. */
    public <T> Answer<T> ask(Decoder<T> decoder, Predicate<NetlinkError> expected) throws KernelException {
        List<T> values = new ArrayList<>();
        writer.acknowledge();
        Decoder<Boolean> collect = message -> {
            T value = decoder.decode(message);
            return value != null && values.add(value);
        };
        NetlinkError error = execute(writer.sequence(), collect, expected).get(0);
        return new Answer<>(values, error == null || expected.test(error) ? null : error, false);
    }

    /**
     * Sends the dump request that was written and reads the complete answer. Repeats an interrupted dump.
     *
     * @param type message type of the answer, such as RTM_NEWROUTE
     * @throws KernelException if the answer is incomplete, or every attempt was interrupted
     */
    public <T> Answer<T> dump(int type, Decoder<T> decoder) throws KernelException {
        for (int attempt = 0; attempt < DUMP_ATTEMPTS; attempt++) {
            Answer<T> answer = dumpOnce(type, decoder);
            if (!answer.interrupted) {
                return answer;
            }
        }
        throw new KernelException(
                "the kernel's tables changed during each of " + DUMP_ATTEMPTS + " dumps; the next pass tries again",
                "EINTR");
    }

    /** Like {@link #dump}, but returns an interrupted dump instead of repeating it. */
    public <T> Answer<T> dumpOnce(int type, Decoder<T> decoder) throws KernelException {
        return dumpUntil(type, decoder, () -> false);
    }

    /** Like {@link #dumpOnce}, but ends after the datagram that makes {@code enough} true. */
    public <T> Answer<T> dumpUntil(int type, Decoder<T> decoder, BooleanSupplier enough) throws KernelException {
        List<T> values = new ArrayList<>();
        boolean interrupted = false;
        boolean done = false;
        NetlinkError error = null;
        try {
            send();
            while (!done) {
                MessageReader message = receive();
                while (!done && message.next()) {
                    if (isStale(message, writer.sequence())) {
                        continue;
                    }
                    interrupted |= (message.flags() & Uapi.NLM_F_DUMP_INTR) != 0;
                    if (message.type() == Uapi.NLMSG_ERROR || message.type() == Uapi.NLMSG_DONE) {
                        error = message.type() == Uapi.NLMSG_ERROR ? message.error() : doneError(message);
                        done = true;
                    } else {
                        T value = decode(message, type, decoder);
                        if (value != null) {
                            values.add(value);
                        }
                    }
                }
                if (!done && enough.getAsBoolean()) {
                    // The kernel ends a dump early only if its socket is closed.
                    replaceSocket();
                    done = true;
                }
            }
        } catch (NetlinkException e) {
            throw reconnect(new KernelException("cannot decode a netlink dump: " + e.getMessage(), ""));
        } catch (KernelException e) {
            throw reconnect(e);
        }
        if (error != null) {
            counts.failed(Errno.name(error.errno()));
            return new Answer<>(List.of(), error, false);
        }
        if (interrupted) {
            counts.interrupted();
        }
        return new Answer<>(values, null, interrupted);
    }

    private static <T> @Nullable T decode(MessageReader message, int type, Decoder<T> decoder) throws NetlinkException {
        if (message.type() == Uapi.NLMSG_NOOP) {
            return null;
        }
        if (message.type() != type) {
            throw new NetlinkException("message type " + message.type() + " instead of " + type);
        }
        return decoder.decode(message);
    }

    /** The error of a dump that failed after it had started: NLMSG_DONE contains it. */
    private static @Nullable NetlinkError doneError(MessageReader message) throws NetlinkException {
        message.requirePayload(Integer.BYTES);
        int code = message.u32(0);
        return code < 0 ? new NetlinkError(-code, "") : null;
    }

    /**
     * Sends the written requests as one batch. Waits for the acknowledgement of the last one: the kernel handles
     * requests in order.
     *
     * @return the errors by the position of their request in the batch, from 0
     */
    public Map<Integer, NetlinkError> execute(Decoder<?> answers) throws KernelException {
        writer.acknowledge();
        return execute(writer.sequence(), answers);
    }

    /**
     * Sends the written requests as one batch, of which the request with sequence number {@code fence} asks for the
     * acknowledgement. An error of the first request also ends the wait: nfnetlink then rejects the whole batch.
     */
    public Map<Integer, NetlinkError> execute(int fence, Decoder<?> answers) throws KernelException {
        return execute(fence, answers, error -> false);
    }

    private Map<Integer, NetlinkError> execute(int fence, Decoder<?> answers, Predicate<NetlinkError> expected)
            throws KernelException {
        int last = writer.sequence();
        int first = last - writer.count() + 1;
        Map<Integer, NetlinkError> errors = new TreeMap<>();
        try {
            send();
            boolean done = false;
            while (!done) {
                MessageReader message = receive();
                while (message.next()) {
                    if (message.port() != port || message.sequence() - first < 0 || message.sequence() - last > 0) {
                        continue;
                    }
                    if (message.type() != Uapi.NLMSG_ERROR) {
                        answers.decode(message);
                        continue;
                    }
                    NetlinkError error = message.error();
                    if (error != null) {
                        if (!expected.test(error)) {
                            counts.failed(Errno.name(error.errno()));
                        }
                        errors.put(message.sequence() - first, error);
                    }
                    done |= message.sequence() == fence || (fence != last && message.sequence() == first);
                }
            }
            return errors;
        } catch (NetlinkException e) {
            throw reconnect(new KernelException("cannot decode the kernel's answer: " + e.getMessage(), ""));
        } catch (KernelException e) {
            throw reconnect(e);
        }
    }

    /** Whether a message answers an earlier request or belongs to another socket. */
    private boolean isStale(MessageReader message, int sequence) {
        return message.port() != port || message.sequence() != sequence;
    }

    /** Rejected after close(): the file descriptor may already belong to another file. */
    private void send() throws KernelException {
        if (closed) {
            throw new KernelException("the netlink connection is closed", "");
        }
        counts.sent(sendBuffer.buffer, writer.length());
        socket.send(sendBuffer, writer.length());
    }

    private MessageReader receive() throws KernelException {
        int length = socket.receive(receiveBuffer, 0);
        if (length < 0) {
            throw NetlinkSocket.exception("read the kernel's answer", length);
        }
        if (length > RECEIVE_BYTES) {
            throw new KernelException("the kernel's answer of " + length + " bytes was truncated", "EMSGSIZE");
        }
        return new MessageReader(receiveBuffer.buffer, length);
    }

    /** Opens a new socket after an error, so that late answers cannot be mistaken for answers to the next request. */
    private KernelException reconnect(KernelException cause) {
        counts.failed(cause.errno());
        if (closed) {
            return cause;
        }
        try {
            replaceSocket();
        } catch (KernelException e) {
            cause.addSuppressed(e);
        }
        return cause;
    }

    private void replaceSocket() throws KernelException {
        Datagrams replacement = source.open();
        socket.close();
        socket = replacement;
        port = replacement.port();
    }

    @Override
    public void close() {
        closed = true;
        socket.close();
    }
}
