package io.onlink.base.thread;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** The handler of a listening socket. If the kernel cannot accept a connection, it logs one line and pauses for a second. */
public final class AcceptErrors extends ChannelInboundHandlerAdapter {
    private final InputFaults faults;

    /** Other errors than those of the kernel count as these faults. */
    public AcceptErrors(InputFaults faults) {
        this.faults = faults;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Channel listener = context.channel();
        listener.config().setAutoRead(false);
        var unused = EventLoops.schedule(
                context.executor(),
                TimeUnit.SECONDS.toNanos(1),
                () -> listener.config().setAutoRead(true));
        if (cause instanceof IOException) {
            LoggerFactory.getLogger(AcceptErrors.class)
                    .warn(
                            "cannot accept a connection on {}: {}; trying again in a second",
                            listener.localAddress(),
                            cause.getMessage());
        } else {
            faults.dropped("a new connection", cause);
        }
    }
}
