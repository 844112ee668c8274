package io.onlink.base.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.base.thread.InputFaults;
import io.onlink.base.thread.Uncaught;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(300)
class HttpServerTest {
    private final CompletableFuture<Response> leave = new CompletableFuture<>();
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Patience.LIMIT)
            .build();
    private final HttpServer server = new HttpServer(List.of(
            new Endpoint("GET", "/healthz", true, () -> Response.text(200, "alive")),
            Endpoint.negotiated("/metrics", true, accept -> Response.text(200, "accept=" + accept)),
            new Endpoint("GET", "/broken", true, () -> {
                throw new IllegalStateException("a page that throws");
            }),
            new Endpoint("GET", "/v1/status", false, () -> Response.text(200, "all is well")),
            new Endpoint("GET", "/v1/error", false, () -> {
                throw new NoClassDefFoundError("thrown by the test");
            }),
            new Endpoint("GET", "/v1/unsendable", false, () -> new Response(200, "no\nheader", "")),
            new Endpoint("GET", "/v1/long", false, () -> Response.text(200, "x".repeat(Limits.UNREAD))),
            Endpoint.below("/v1/explain/", rest -> Response.text(200, "rest=" + rest)),
            Endpoint.later("POST", "/v1/leave", () -> leave)));

    @TempDir
    private Path dir;

    private InetSocketAddress tcp;
    private Path unix;

    @BeforeEach
    void start() throws IOException {
        tcp = server.bindTcp("127.0.0.1", 0);
        unix = dir.resolve("onlink.sock");
        server.bindUnix(unix);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void pagesAreServedOverTcp() throws Exception {
        HttpResponse<String> page = client.send(request("/healthz?verbose=1").build(), BodyHandlers.ofString());
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.headers().firstValue("content-type")).contains("text/plain; charset=utf-8");
        assertThat(page.body()).isEqualTo("alive\n");
    }

    @Test
    void pageGetsTheAcceptHeader() throws Exception {
        HttpRequest request = request("/metrics").header("Accept", "text/plain").build();
        assertThat(client.send(request, BodyHandlers.ofString()).body()).isEqualTo("accept=text/plain\n");
        assertThat(client.send(request("/metrics").build(), BodyHandlers.ofString())
                        .body())
                .isEqualTo("accept=\n");
    }

    @Test
    void headReturnsOnlyTheHeaders() throws Exception {
        HttpRequest head = request("/healthz")
                .method("HEAD", HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> page = client.send(head, BodyHandlers.ofString());
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.headers().firstValue("content-length")).contains("6");
        assertThat(page.body()).isEmpty();
    }

    @Test
    void unreadLongResponseHoldsBackOnlyOtherLongOnes() throws IOException {
        try (RawClient slow = RawClient.unix(unix).send(last("GET /v1/long"));
                RawClient second = RawClient.unix(unix);
                RawClient third = RawClient.unix(unix)) {
            String start = slow.readUntil("x");

            assertThat(second.send(last("GET /v1/long")).readToEnd()).startsWith("HTTP/1.1 503");
            assertThat(third.send(last("GET /v1/status")).readToEnd()).endsWith("all is well\n");
            assertThat((start + slow.readToEnd()).split("\r\n\r\n", -1)[1].length())
                    .isEqualTo(Limits.UNREAD + 1);
        }
        try (RawClient later = RawClient.unix(unix).send(last("GET /v1/long"))) {
            assertThat(later.readUntil("x")).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void unknownPageListsTheOthers() throws IOException {
        assertThat(overTcp(last("GET /nothing")))
                .startsWith("HTTP/1.1 404 Not Found\r\n")
                .endsWith("There is no such page. Available: GET /healthz, GET /metrics, GET /broken.\n");
    }

    @Test
    void wrongMethodListsTheOthers() throws IOException {
        assertThat(overTcp("POST /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 2\r\n\r\nhi"))
                .startsWith("HTTP/1.1 405 Method Not Allowed\r\n")
                .contains("allow: GET, HEAD\r\n")
                .endsWith("This page does not support this method. Available: GET, HEAD.\n");
    }

    @Test
    void tcpClientsCannotControlTheAgent() throws IOException {
        assertThat(overTcp(last("GET /v1/status"))).startsWith("HTTP/1.1 404 ");
        assertThat(overTcp(last("POST /v1/leave"))).startsWith("HTTP/1.1 404 ").doesNotContain("leave");
        assertThat(overUnix(last("GET /v1/status"))).endsWith("all is well\n");
    }

    @Test
    void pageGetsTheRestOfItsPath() throws IOException {
        assertThat(overUnix(last("GET /v1/explain/10.42.2.7?x=y"))).endsWith("rest=10.42.2.7\n");
        assertThat(overUnix(last("GET /v1/explain"))).startsWith("HTTP/1.1 404 ");
        assertThat(overTcp(last("GET /v1/explain/10.42.2.7"))).startsWith("HTTP/1.1 404 ");
    }

    @Test
    void slowPageDoesNotBlockOthers() throws Exception {
        try (RawClient leaving = RawClient.unix(unix)) {
            leaving.send("POST /v1/leave HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n");
            assertThat(client.send(request("/healthz").build(), BodyHandlers.ofString())
                            .body())
                    .isEqualTo("alive\n");
            leave.complete(Response.text(200, "4 routes withdrawn"));
            assertThat(leaving.readUntil("withdrawn\n")).startsWith("HTTP/1.1 200 OK\r\n");
        }
    }

    @Test
    void lastAnswerIsSentBeforeClosing() throws IOException {
        try (RawClient leaving = RawClient.unix(unix)) {
            leaving.send(more("GET /v1/status") + more("POST /v1/leave"));
            leaving.readUntil("all is well\n");
            // Once the following request on a second connection is answered, the server has also read "POST /v1/leave"
            // from the first connection.
            overUnix(last("GET /v1/status"));
            leave.complete(Response.text(200, "4 routes withdrawn"));
            server.close();
            assertThat(leaving.readToEnd()).endsWith("4 routes withdrawn\n");
        }
    }

    @Test
    void faultEndsOnlyThatRequest() throws IOException {
        long before = InputFaults.HTTP.count();
        try (Uncaught uncaught = new Uncaught()) {
            assertThat(overUnix(last("GET /v1/error"))).startsWith("HTTP/1.1 500 ");
            assertThat(overUnix(last("GET /v1/unsendable"))).isEmpty();
            assertThat(overUnix(last("GET /healthz"))).endsWith("alive\n");
            assertThat(InputFaults.HTTP.count()).isEqualTo(before + 2);
            assertThat(uncaught.agentEnded()).isFalse();
        }
    }

    @Test
    void failingPageReturns500() throws IOException {
        String both = overTcp(more("GET /broken") + last("GET /healthz"));
        assertThat(both)
                .startsWith("HTTP/1.1 500 ")
                .contains("The page failed; see the agent's log.\n")
                .doesNotContain("a page that throws")
                .endsWith("alive\n");
    }

    @Test
    void failingSlowPageReturns500() throws IOException {
        leave.completeExceptionally(new IOException("gossip is gone"));
        assertThat(overUnix(last("POST /v1/leave"))).startsWith("HTTP/1.1 500 ");
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws IOException {
        List<String> requests = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            requests.add(more(i % 2 == 0 ? "GET /healthz" : "GET /nothing"));
        }
        try (RawClient raw = RawClient.tcp(tcp)) {
            raw.send(String.join("", requests)).send(last("GET /healthz"));
            List<String> statuses = raw.readToEnd()
                    .lines()
                    .filter(line -> line.startsWith("HTTP/1.1 "))
                    .map(line -> line.substring(9, 12))
                    .toList();
            assertThat(statuses)
                    .hasSize(501)
                    .startsWith("200", "404", "200", "404")
                    .endsWith("200");
        }
    }

    @Test
    void invalidRequestClosesTheConnection() throws IOException {
        assertThat(overTcp("GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n\u0016\u0003\u0001 what is this\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK\r\n")
                .contains("alive\n")
                .contains("HTTP/1.1 400 Bad Request\r\n")
                .endsWith("This is not an HTTP/1.1 request.\n");
    }

    @Test
    void headersCanArriveInPieces() throws IOException {
        try (RawClient raw = RawClient.tcp(tcp)) {
            raw.send("GET /metrics HTTP/1.1\r\nHost: a\r\nCookie: " + "a".repeat(5000) + "\r\nAccept: x");
            // Once the following request on a second connection is answered, the server has also read the incomplete
            // request from the first connection.
            overTcp(last("GET /healthz"));
            raw.send("y\r\nConnection: cl");
            overTcp(last("GET /healthz"));
            assertThat(raw.send("ose\r\n\r\n").readToEnd()).endsWith("accept=xy\n");
        }
    }

    @Test
    void longRequestLineIsRefused() throws IOException {
        assertThat(overTcp("GET /" + "a".repeat(Limits.REQUEST_LINE) + " HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 414 ")
                .endsWith("The request line is longer than 2048 bytes.\n");
    }

    @Test
    void longHeadersAreRefused() throws IOException {
        assertThat(overTcp("GET /healthz HTTP/1.1\r\nHost: a\r\nCookie: " + "a".repeat(64 * 1024) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431 ")
                .endsWith("The headers are longer than 6144 bytes.\n");
    }

    @Test
    void largeBodyIsRefused() throws IOException {
        assertThat(overTcp("POST /healthz HTTP/1.1\r\nHost: a\r\nContent-Length: 1025\r\n\r\n"))
                .startsWith("HTTP/1.1 413 ")
                .endsWith("The body is longer than 1024 bytes; no page needs one.\n");
        assertThat(overTcp("POST /healthz HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n401\r\n"
                        + "a".repeat(1025) + "\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 413 ");
    }

    @Test
    void incompleteRequestTimesOut() throws IOException {
        long start = System.nanoTime();
        assertThat(overTcp("GET /healthz HTTP/1.1\r\nHost: a\r\nX-Slow: "))
                .startsWith("HTTP/1.1 408 ")
                .endsWith("The request did not end within 5 s.\n");
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isBetween(Limits.REQUEST.minusMillis(100), Limits.REQUEST.plusSeconds(10));
    }

    @Test
    void idleClientIsDisconnected() throws IOException {
        assertThat(overTcp("")).isEmpty();
    }

    @Test
    void connectionsAreLimited() throws IOException {
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < Limits.CONNECTIONS; i++) {
                clients.add(RawClient.tcp(tcp).send(more("GET /healthz")));
                clients.get(i).readUntil("alive\n");
            }
            assertThat(overTcp(""))
                    .startsWith("HTTP/1.1 503 ")
                    .endsWith("64 connections are open, which is the limit; try again later.\n");
            assertThat(overUnix(last("GET /v1/status"))).endsWith("all is well\n");
            clients.get(0).send(last("GET /healthz"));
            clients.remove(0).readToEnd();
            await().untilAsserted(
                            () -> assertThat(overTcp(last("GET /healthz"))).endsWith("alive\n"));
        } finally {
            for (RawClient each : clients) {
                each.close();
            }
        }
    }

    @Test
    void foreignAddressIsReported() {
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> server.bindTcp("192.0.2.9", 5121))
                .withMessageEndingWith(
                        "; this host has no address 192.0.2.9: add it, or choose another --http, or off");
    }

    @Test
    void portInUseIsReported() {
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> server.bindTcp("127.0.0.1", tcp.getPort()))
                .withMessage("cannot listen on TCP 127.0.0.1:" + tcp.getPort()
                        + ": Address already in use; stop the other program (ss -antp 'sport = :" + tcp.getPort()
                        + "'), or choose another --http, or off");
    }

    @Test
    void invalidEndpointsAreRefused() {
        Endpoint page = new Endpoint("GET", "/a", true, () -> Response.text(200, "a"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new HttpServer(List.of(page, page)))
                .withMessage("there are two endpoints GET /a");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Endpoint("POST", "/a", true, () -> Response.text(200, "a")))
                .withMessage("POST /a over TCP: only GET is served there");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Endpoint("GET", "a", true, () -> Response.text(200, "a")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Endpoint("PUT", "/a", false, () -> Response.text(200, "")));
        assertThatIllegalArgumentException().isThrownBy(() -> Response.text(99, "a"));
    }

    /** Returns an HTTP request that keeps the connection open. */
    private static String more(String line) {
        return line + " HTTP/1.1\r\nHost: a\r\n\r\n";
    }

    /** Returns an HTTP request that asks the server to close the connection. */
    private static String last(String line) {
        return line + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + tcp.getPort() + path))
                .timeout(Patience.LIMIT);
    }

    private String overTcp(String text) throws IOException {
        try (RawClient raw = RawClient.tcp(tcp)) {
            return raw.send(text).readToEnd();
        }
    }

    private String overUnix(String text) throws IOException {
        try (RawClient raw = RawClient.unix(unix)) {
            return raw.send(text).readToEnd();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gzip               | true
            br, GZIP;q=0.5     | true
            gzip;q=0.0, br     | false
            identity           | false
            """)
    void longPageIsCompressedOnRequest(String codings, boolean compressed) throws Exception {
        String filler = "text/plain,".repeat(150) + "*/*";
        HttpResponse<InputStream> response = client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + tcp.getPort() + "/metrics"))
                        .header("Accept", filler)
                        .header("Accept-Encoding", codings)
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());

        assertThat(response.headers().firstValue("Content-Encoding").isPresent())
                .isEqualTo(compressed);
        assertThat(compressed ? new GZIPInputStream(response.body()) : response.body())
                .hasContent("accept=" + filler);
    }
}
