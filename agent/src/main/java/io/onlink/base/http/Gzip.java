package io.onlink.base.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** This class compresses long responses for clients that ask for it, as Prometheus does (RFC 9110 section 12.5.3). */
final class Gzip {
    /** A shorter body fits into one packet anyway. */
    private static final int MIN_BYTES = 1024;

    /** The weight 0 refuses a coding. */
    private static final Pattern ACCEPTED = Pattern.compile("(?i)gzip\\s*(;\\s*q=(?!0(\\.0*)?$).*)?");

    private Gzip() {}

    /** Returns the response with a compressed body, or unchanged. */
    static FullHttpResponse ifAccepted(HttpRequest request, FullHttpResponse response) {
        int length = response.content().readableBytes();
        if (length < MIN_BYTES || !isAccepted(request)) {
            return response;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(length / 4);
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            response.content().readBytes(out, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        FullHttpResponse compressed = response.replace(Unpooled.wrappedBuffer(bytes.toByteArray()));
        compressed
                .headers()
                .set(HttpHeaderNames.CONTENT_ENCODING, "gzip")
                .set(HttpHeaderNames.VARY, "accept-encoding")
                .set(HttpHeaderNames.CONTENT_LENGTH, bytes.size());
        return compressed;
    }

    private static boolean isAccepted(HttpRequest request) {
        return request.headers().getAll(HttpHeaderNames.ACCEPT_ENCODING).stream()
                .flatMap(header -> Stream.of(header.split(",")))
                .map(String::strip)
                .anyMatch(ACCEPTED.asMatchPredicate());
    }
}
