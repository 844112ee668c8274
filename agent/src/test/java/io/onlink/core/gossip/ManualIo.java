package io.onlink.core.gossip;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.FrameType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Records what gossip sends. Its clock moves and its timers run only when the test says so. */
public final class ManualIo implements GossipIo {
    final List<Sent> sent = new ArrayList<>();

    /** The destinations of all frames, those of other types too. */
    final List<String> destinations = new ArrayList<>();

    Receiver receiver;
    long backlog;
    long now;

    private final List<Runnable> timers = new ArrayList<>();

    record Sent(Contact to, Message message) {}

    void runTimers() {
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public void open(Receiver inbox) {
        receiver = inbox;
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public Timer schedule(Runnable task, long nanos) {
        timers.add(task);
        return () -> timers.remove(task);
    }

    @Override
    public int send(Contact to, Message message) {
        sent.add(new Sent(to, message));
        destinations.add(to.ip().toString());
        return 0;
    }

    @Override
    public void send(Contact to, FrameType type, byte[] payload) {
        destinations.add(to.ip().toString());
    }

    @Override
    public CompletableFuture<Answer> connect(Contact peer, LongConsumer took) {
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<Answer> connectFrom(Ipv4 source, Contact peer) {
        return new CompletableFuture<>();
    }

    @Override
    public long backlog() {
        return backlog;
    }

    @Override
    public void close() {}
}
