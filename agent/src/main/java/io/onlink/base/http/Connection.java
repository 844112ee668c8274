package io.onlink.base.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flow.FlowControlHandler;
import io.onlink.base.thread.EventLoops;
import io.onlink.base.thread.FatalErrors;
import io.onlink.base.thread.InputFaults;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client. Each request is read completely and answered before the next one is read. One deadline
 * runs at any time.
 */
// The result of a close or half-close arrives as channelInactive, so their futures are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class Connection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    private final Router router;
    private final Unread unread;
    private final Throttle throttle;
    private Phase phase = Phase.IDLE;
    private @Nullable HttpRequest request;
    private int bodyBytes;
    private @Nullable Future<?> deadline;

    private Connection(Router router, Unread unread, Throttle throttle) {
        this.throttle = throttle;
        this.unread = unread;
        this.router = router;
    }

    private enum Phase {
        /** Between two requests. */
        IDLE,
        /** Part of a request has arrived. */
        READING,
        /** An endpoint works on the request, or its response is being written. */
        ANSWERING,
        /** The last response is being written, or the client is gone. */
        CLOSING
    }

    /** Fills the pipeline of an accepted channel. */
    static void open(ChannelPipeline pipeline, Router router, Unread unread, Throttle throttle) {
        Connection connection = new Connection(router, unread, throttle);
        pipeline.addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object bytes) {
                throttle.await();
                connection.requestStarted(pipeline.context(connection));
                ctx.fireChannelRead(bytes);
            }
        });
        pipeline.addLast(new HttpServerCodec(new HttpDecoderConfig()
                .setMaxInitialLineLength(router.maxRequestLine())
                .setMaxHeaderSize(Limits.HEADERS)
                .setMaxChunkSize(Limits.READ)));
        // Holds back pipelined requests until the previous one is current.
        pipeline.addLast(new FlowControlHandler());
        pipeline.addLast(connection);
    }

    /** The first request must arrive within the time for one: idle clients would use up the connections. */
    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        await(ctx, Limits.REQUEST, ctx::close);
    }

    private void requestStarted(ChannelHandlerContext ctx) {
        if (phase == Phase.IDLE) {
            phase = Phase.READING;
            await(ctx, Limits.REQUEST, () -> refuse(ctx, 408, "The request did not end within 5 s."));
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
        if (phase == Phase.CLOSING) {
            return;
        }
        requestStarted(ctx);
        if (message.decoderResult().isFailure()) {
            refuse(ctx, message.decoderResult().cause());
            return;
        }
        if (message instanceof HttpRequest head) {
            request = head;
            bodyBytes = 0;
        }
        if (message instanceof HttpContent body) {
            bodyBytes += body.content().readableBytes();
        }
        if (bodyBytes > Limits.BODY || declaredLength(message) > Limits.BODY) {
            refuse(ctx, 413, "The body is longer than " + Limits.BODY + " bytes; no page needs one.");
        } else if (message instanceof LastHttpContent) {
            answer(ctx);
        }
    }

    private static long declaredLength(HttpObject message) {
        return message instanceof HttpRequest head ? HttpUtil.getContentLength(head, 0L) : 0;
    }

    private void answer(ChannelHandlerContext ctx) {
        HttpRequest current = request;
        if (current == null) {
            return;
        }
        phase = Phase.ANSWERING;
        ctx.channel().config().setAutoRead(false);
        await(ctx, Limits.ANSWER, () -> refuse(ctx, 503, "No answer within 30 s; the agent's log may say why."));
        String accept = String.join(",", current.headers().getAll(HttpHeaderNames.ACCEPT));
        throttle.await();
        long began = System.nanoTime();
        CompletionStage<Response> answer = router.answer(current.method().name(), current.uri(), accept);
        throttle.worked(System.nanoTime() - began);
        FatalErrors.onResult(
                answer,
                response -> later(ctx.channel(), () -> {
                    // After the deadline, or if the client is gone, the response is dropped.
                    if (phase == Phase.ANSWERING && request == current) {
                        send(ctx, response, HttpUtil.isKeepAlive(current));
                    }
                }));
    }

    private void refuse(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            refuse(ctx, 414, "The request line is longer than " + router.maxRequestLine() + " bytes.");
        } else if (cause instanceof TooLongHttpHeaderException) {
            refuse(ctx, 431, "The headers are longer than " + Limits.HEADERS + " bytes.");
        } else {
            refuse(ctx, 400, "This is not an HTTP/1.1 request.");
        }
    }

    private void refuse(ChannelHandlerContext ctx, int status, String reason) {
        send(ctx, Response.text(status, reason), false);
    }

    private void send(ChannelHandlerContext ctx, Response response, boolean keepAlive) {
        FullHttpResponse message = encode(response);
        if (request != null) {
            message = Gzip.ifAccepted(request, message);
        }
        int length = message.content().readableBytes();
        if (!unread.add(length)) {
            refuse(ctx, 503, "Other clients have not read their long responses yet; try again.");
            return;
        }
        if (response.status() == 405 && request != null) {
            message.headers().set(HttpHeaderNames.ALLOW, router.allowed(request.uri()));
        }
        HttpVersion version = request == null ? HttpVersion.HTTP_1_1 : request.protocolVersion();
        HttpUtil.setKeepAlive(message.headers(), version, keepAlive);
        phase = keepAlive ? Phase.ANSWERING : Phase.CLOSING;
        request = null;
        await(ctx, Limits.REQUEST, ctx::close);
        EventLoops.onDone(write(ctx, message), written -> {
            unread.remove(length);
            if (!written.isSuccess()) {
                ctx.close();
            } else if (keepAlive) {
                // Not called directly: many pipelined requests would overflow the stack.
                later(ctx.channel(), () -> next(ctx));
            } else {
                contain(ctx.channel(), () -> finish(ctx));
            }
        });
    }

    private static ChannelFuture write(ChannelHandlerContext ctx, FullHttpResponse message) {
        ByteBuf body = message.content();
        ctx.write(new DefaultHttpResponse(message.protocolVersion(), message.status(), message.headers()));
        while (body.readableBytes() > Limits.WRITE) {
            ctx.write(new DefaultHttpContent(body.readRetainedSlice(Limits.WRITE)));
        }
        return ctx.writeAndFlush(new DefaultLastHttpContent(body));
    }

    static FullHttpResponse encode(Response response) {
        ByteBuf body = Unpooled.wrappedBuffer(response.body().getBytes(StandardCharsets.UTF_8));
        FullHttpResponse message =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()), body);
        message.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, response.contentType())
                .set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes())
                .set("x-content-type-options", "nosniff");
        return message;
    }

    private void next(ChannelHandlerContext ctx) {
        phase = Phase.IDLE;
        await(ctx, Limits.IDLE, ctx::close);
        ctx.channel().config().setAutoRead(true);
    }

    /** Ends the output, then reads until the client closes: closing with unread bytes would reset the connection. */
    private void finish(ChannelHandlerContext ctx) {
        await(ctx, Limits.LINGER, ctx::close);
        ((DuplexChannel) ctx.channel()).shutdownOutput();
        ctx.channel().config().setAutoRead(true);
    }

    private void await(ChannelHandlerContext ctx, Duration time, Runnable onTimeout) {
        cancel();
        deadline = EventLoops.schedule(ctx.executor(), time.toNanos(), () -> contain(ctx.channel(), onTimeout));
    }

    private void cancel() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        phase = Phase.CLOSING;
        cancel();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        failed(ctx.channel(), cause);
    }

    /** Runs a step of a request on the event loop. */
    static void later(Channel client, Runnable step) {
        EventLoops.execute(client.eventLoop(), () -> contain(client, step));
    }

    /** A fault in a step of a request ends only that connection. */
    private static void contain(Channel client, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error fault) {
            failed(client, fault);
        }
    }

    /** Closes the connection. A client that goes away is no fault of the agent. */
    static void failed(Channel client, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("connection to an HTTP client failed: {}", cause.toString());
        } else {
            InputFaults.HTTP.dropped("a connection from " + client.remoteAddress(), cause);
        }
        client.close();
    }
}
