package io.onlink.command.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Sends HTTP/1.1 requests (RFC 9112) to the agent's control socket, one per connection. Commands use it through {@link
 * AgentClient}. It exists because Java's HTTP client has no unix sockets, and Netty takes too long to load.
 *
 * <p>The agent owns the socket and writes the answers. So this class limits their size and time, and replaces the
 * characters that could control the user's terminal.
 */
public final class ControlClient {
    /** The limit for a complete answer. It must cover {@code leave}, which notifies the peers before it answers. */
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final byte[] END_OF_HEAD = {'\r', '\n', '\r', '\n'};

    /** All control characters, except line feeds, tabs and the start of a colour (ECMA-48 section 8.3.117). */
    private static final Pattern CONTROL = Pattern.compile("(?![\n\t]|\u001b\\[[0-9;]*m)\\p{Cc}");

    private final Path socket;
    private final Duration timeout;

    /**
     * The answer of the agent.
     *
     * @param status HTTP status code, 100 to 599
     * @param body UTF-8 text of at most {@link #MAX_BODY} bytes
     */
    public record Reply(int status, String body) {}

    /** The largest body, in bytes: enough for the status of 10,000 peers that all have problems. */
    static final int MAX_BODY = 16 * 1024 * 1024;

    /** The largest status line and headers together, in bytes. */
    static final int MAX_HEAD = 8 * 1024;

    public ControlClient(Path socket) {
        this(socket, TIMEOUT);
    }

    ControlClient(Path socket, Duration timeout) {
        this.socket = socket;
        this.timeout = timeout;
    }

    /**
     * Sends a request without a body and waits for the answer.
     *
     * @throws ConnectException if no agent listens
     * @throws IOException if there is no answer in time, or if it is not HTTP or too long
     */
    public Reply request(String method, String path) throws IOException {
        if (Files.isSymbolicLink(socket)) {
            throw new IOException(socket + " is a symbolic link");
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        String head =
                method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                Selector selector = Selector.open()) {
            channel.configureBlocking(false);
            SelectionKey key = channel.register(selector, 0);
            if (!channel.connect(UnixDomainSocketAddress.of(socket))) {
                await(key, SelectionKey.OP_CONNECT, deadline);
                channel.finishConnect();
            }
            ByteBuffer request = ByteBuffer.wrap(head.getBytes(StandardCharsets.US_ASCII));
            while (request.hasRemaining()) {
                await(key, SelectionKey.OP_WRITE, deadline);
                channel.write(request);
            }
            return receive(channel, key, deadline);
        }
    }

    private void await(SelectionKey key, int operation, long deadline) throws IOException {
        key.interestOps(operation);
        long left = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
        if (left <= 0 || key.selector().select(left) == 0) {
            throw new IOException("no answer within " + timeout.toMillis() + " ms");
        }
        key.selector().selectedKeys().clear();
    }

    private Reply receive(SocketChannel channel, SelectionKey key, long deadline) throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        ByteBuffer buffer = ByteBuffer.allocate(16 * 1024);
        int length = Integer.MAX_VALUE;
        while (received.size() < length) {
            await(key, SelectionKey.OP_READ, deadline);
            if (channel.read(buffer.clear()) < 0) {
                break;
            }
            received.write(buffer.array(), 0, buffer.position());
            if (length == Integer.MAX_VALUE && received.size() <= MAX_HEAD + buffer.capacity()) {
                length = answerLength(received.toByteArray());
            }
            if (received.size() > MAX_HEAD + MAX_BODY) {
                throw new IOException("the answer is longer than " + MAX_BODY + " bytes");
            }
        }
        return reply(received.toByteArray(), length);
    }

    /** Returns the answer's length in bytes, with headers. If unknown, returns MAX_VALUE: read until the end. */
    private static int answerLength(byte[] received) throws IOException {
        int head = headLength(received);
        if (head < 0) {
            return Integer.MAX_VALUE;
        }
        for (String line : text(received, 0, head).split("\r\n", -1)) {
            int colon = line.indexOf(':');
            String name = colon < 0 ? "" : line.substring(0, colon);
            String value = line.substring(colon + 1).strip();
            if (name.equalsIgnoreCase("transfer-encoding")) {
                throw new IOException(
                        "the answer has transfer encoding " + printable(value) + ", which is not supported");
            }
            if (name.equalsIgnoreCase("content-length")) {
                if (!value.matches("[0-9]{1,8}") || Integer.parseInt(value) > MAX_BODY) {
                    throw new IOException("the answer is longer than " + MAX_BODY + " bytes");
                }
                return head + Integer.parseInt(value);
            }
        }
        return Integer.MAX_VALUE;
    }

    private static Reply reply(byte[] received, int length) throws IOException {
        int head = headLength(received);
        String line = text(received, 0, Math.min(received.length, 12));
        if (head < 0 || !line.matches("HTTP/1\\.[01] [1-5][0-9][0-9]")) {
            throw new IOException("the answer is not HTTP: '" + printable(line) + "'");
        }
        if (length != Integer.MAX_VALUE && received.length < length) {
            throw new IOException("the answer ends after " + received.length + " of " + length + " bytes");
        }
        int end = Math.min(received.length, length);
        return new Reply(
                Integer.parseInt(line.substring(9)),
                CONTROL.matcher(text(received, head, end - head)).replaceAll("?"));
    }

    /** The length of status line, headers and the empty line after them; -1 if they are incomplete. */
    private static int headLength(byte[] received) throws IOException {
        for (int i = 0; i + END_OF_HEAD.length <= Math.min(received.length, MAX_HEAD); i++) {
            if (received[i] == '\r' && received[i + 1] == '\n' && received[i + 2] == '\r' && received[i + 3] == '\n') {
                return i + END_OF_HEAD.length;
            }
        }
        if (received.length > MAX_HEAD) {
            throw new IOException("the headers of the answer are longer than " + MAX_HEAD + " bytes");
        }
        return -1;
    }

    private static String text(byte[] bytes, int from, int length) {
        return new String(bytes, from, length, StandardCharsets.UTF_8);
    }

    private static String printable(String text) {
        return text.replaceAll("[^\\x20-\\x7e]", "?");
    }
}
