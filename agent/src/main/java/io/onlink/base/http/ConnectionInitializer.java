package io.onlink.base.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http.HttpServerCodec;
import io.onlink.base.thread.EventLoops;
import java.util.function.Function;

/** Accepts a listener's clients up to the limit. Runs on the event loop thread. */
final class ConnectionInitializer extends ChannelInitializer<Channel> {
    private final Function<Channel, Router> router;
    private final ChannelGroup clients;
    private final Unread unread = new Unread();
    private final Throttle throttle;
    private int open;

    ConnectionInitializer(Function<Channel, Router> router, ChannelGroup clients, Throttle throttle) {
        this.throttle = throttle;
        this.router = router;
        this.clients = clients;
    }

    @Override
    protected void initChannel(Channel channel) {
        clients.add(channel);
        throttle.await();
        if (open == Limits.CONNECTIONS) {
            String reason = open + " connections are open, which is the limit; try again later.";
            channel.pipeline().addLast(new HttpServerCodec());
            // The channel can be written to only after this method returns.
            Connection.later(
                    channel,
                    () -> EventLoops.onDone(
                            channel.writeAndFlush(Connection.encode(Response.text(503, reason))), written -> {
                                var unused = channel.close();
                            }));
            return;
        }
        open++;
        EventLoops.onDone(channel.closeFuture(), closed -> open--);
        Connection.open(channel.pipeline(), router.apply(channel), unread, throttle);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Connection.failed(context.channel(), cause);
    }
}
