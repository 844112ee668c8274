package io.onlink.cli.setup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A fake agent that answers one request on {@code onlink.sock} with each of the given texts. It hangs up on further
 * requests, so that a command does not wait for its timeout.
 */
public final class OneAnswer implements AutoCloseable {
    private final ServerSocketChannel server;
    private final List<CompletableFuture<String>> requests;

    public OneAnswer(Path directory, String... answers) throws IOException {
        requests = Stream.of(answers)
                .map(answer -> new CompletableFuture<String>())
                .toList();
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(directory.resolve("onlink.sock")));
        Thread thread = new Thread(() -> serveAll(answers), "one-answer");
        thread.setDaemon(true);
        thread.start();
    }

    private void serveAll(String[] answers) {
        for (int i = 0; i < answers.length; i++) {
            serve(answers[i], requests.get(i));
        }
        while (server.isOpen()) {
            serve("", new CompletableFuture<>());
        }
    }

    private void serve(String answer, CompletableFuture<String> request) {
        try (SocketChannel client = server.accept()) {
            InputStream in = Channels.newInputStream(client);
            StringBuilder received = new StringBuilder();
            while (received.indexOf("\r\n\r\n") < 0) {
                int next = in.read();
                if (next < 0) {
                    throw new EOFException("the request is incomplete: " + received);
                }
                received.append((char) next);
            }
            request.complete(received.toString());
            ByteBuffer bytes = ByteBuffer.wrap(answer.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                client.write(bytes);
            }
        } catch (IOException e) {
            // The client may close early, for example if the answer is too long.
            request.completeExceptionally(e);
        }
    }

    /** The request line and headers. */
    public String request() {
        return requests.get(0).join();
    }

    /** The pages that were requested so far. */
    public List<String> pages() {
        return requests.stream()
                .filter(CompletableFuture::isDone)
                .map(request -> request.join().split(" ", 3)[1])
                .toList();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
