package io.onlink.feature.rotation;

import io.onlink.base.message.Attempt;
import io.onlink.base.thread.Worker;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.extension.Subsystem;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.feature.rotation.protocol.Forgettings;
import io.onlink.feature.rotation.protocol.Hosts;
import io.onlink.feature.rotation.protocol.KeyStore;
import io.onlink.feature.rotation.protocol.Orders;
import io.onlink.feature.rotation.protocol.Passenger;
import io.onlink.feature.rotation.protocol.Recipient;
import io.onlink.feature.rotation.protocol.RotationIo;
import io.onlink.feature.rotation.protocol.Self;
import io.onlink.feature.rotation.protocol.Transcript;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * This subsystem runs the commands that change the mesh key (a secret that members share) or remove hosts, and carries
 * out such requests from other members. It does both on a thread of its own.
 */
public final class Rotations implements Subsystem, RotationIo, Recipient.Listener {
    /** The wall clock is used only for the times that commands such as {@code onlink key list} display. */
    private static final InstantSource CLOCK = InstantSource.system();

    /** A rotation or removal sends or receives an order more often than this. */
    private static final Duration IDLE = Duration.ofMinutes(1);

    private final Worker thread = new Worker("onlink-orders");

    private final Self self;
    private final KeyStore store;
    private final ListFile<Forgetting> forgotten;
    private final Loop loop;
    private final Passenger passenger;
    private final History history;
    private volatile @Nullable Messenger gossip;
    private volatile boolean complete;
    private volatile long busyUntil = System.nanoTime();

    // Only this subsystem's worker thread uses the next two fields. It fills them on first use, so that they do not
    // delay the agent's startup.
    private Coordinator.@Nullable Parts parts;
    private @Nullable Coordinator coordinator;

    /**
     * Key rotations and host removals act on the agent through these callbacks and objects.
     *
     * @param passSoon asks the agent to reconcile the routes soon
     * @param leave makes this host leave the mesh
     */
    public record Loop(Runnable passSoon, Runnable leave, HostRegister register, Exclusions exclusions) {}

    public Rotations(
            Self self, KeyStore store, StateDirectory directory, Loop loop, Passenger passenger, History history) {
        this.passenger = passenger;
        this.self = self;
        this.store = store;
        this.forgotten = ListFile.forgotten(directory);
        this.loop = loop;
        this.history = history;
    }

    private Coordinator.Parts parts() {
        if (parts == null) {
            Hosts hosts =
                    new Hosts(self.host().name(), loop.register, new Forgettings(forgotten.stored()), loop.exclusions);
            Recipient own = new Recipient(self, store, hosts, this, this, passenger);
            Orders orders = new Orders(self, hosts, own, this, new SecureRandom());
            parts = new Coordinator.Parts(
                    self, store, hosts, own, orders, () -> CLOCK.instant().getEpochSecond());
        }
        return parts;
    }

    private Coordinator coordinator() {
        coordinator = coordinator == null ? new Coordinator(parts(), new SecureRandom()) : coordinator;
        return coordinator;
    }

    @Override
    public void start(Messenger messenger, Membership membership) {
        gossip = messenger;
        messenger.listen(FrameType.ORDER, thread::execute, (from, boot, frame) -> {
            parts().own().handle(frame).ifPresent(receipt -> send(boot, FrameType.RECEIPT, receipt, Attempt.REPLY));
            wakeLoop();
            return true;
        });
        messenger.listen(FrameType.RECEIPT, thread::execute, (from, boot, frame) -> {
            parts().orders().receive(frame);
            wakeLoop();
            return true;
        });
    }

    @Override
    public void afterPass(PassReport report) {
        PassReport.News news = report.news();
        boolean whole = report.status().viewComplete();
        thread.execute(() -> {
            coordinator().spread(news.alive());
            complete = whole;
        });
    }

    private void wakeLoop() {
        if (loop.exclusions.hasNews() || loop.register.hasEnded()) {
            loop.passSoon.run();
        }
    }

    /**
     * Returns whether this host has learned all members of the mesh, which the commands for key rotation and host
     * removal require. Any thread may call it.
     */
    public boolean isComplete() {
        return complete;
    }

    /** Returns whether this host has taken no part in a rotation or removal for a minute. Any thread may call it. */
    public boolean isIdle() {
        return now() - busyUntil >= 0;
    }

    /**
     * Returns whether the mesh has an authority, a key that must sign each key rotation and host removal. Any thread
     * may call it.
     */
    public boolean hasAuthority() {
        return self.authority().isPresent();
    }

    /**
     * Starts a user's command, such as {@code onlink key rotate} or {@code onlink remove}, on this object's worker
     * thread. Returns the object to which the command writes its output while it runs. Any thread may call this method.
     */
    public Transcript run(BiConsumer<Coordinator, Transcript> command) {
        busyUntil = now() + IDLE.toNanos();
        Transcript out = new Transcript();
        thread.execute(() -> {
            command.accept(coordinator(), out);
            wakeLoop();
        });
        return out;
    }

    @Override
    public void keysChanged(String what, NodeName by) {
        history.addAndLog(HistoryEvent.What.MESH_KEY, by.text(), what + ", by order of " + by, Map.of());
        loop.passSoon.run();
    }

    @Override
    public void removed(Removal removal, NodeName by) {
        boolean own = removal.covers(self.host().node());
        String name = removal.node().name().text();
        // A replacement has the name of the removed host, and hears of the removal when it joins.
        String other = removal.node().name().equals(self.host().name()) ? "an earlier host called " + name : name;
        history.addAndLog(
                HistoryEvent.What.REMOVED,
                name,
                (own ? "this host" : other) + " is removed from the mesh, says " + by,
                Map.of("by", by.text()));
        (own ? loop.leave : loop.passSoon).run();
    }

    @Override
    public void forgot() {
        loop.passSoon.run();
    }

    @Override
    public void send(long boot, FrameType type, byte[] payload, Attempt attempt) {
        busyUntil = now() + IDLE.toNanos();
        Messenger messenger = gossip;
        if (messenger != null) {
            messenger.send(boot, type, payload, attempt);
        }
    }

    @Override
    public void after(Duration delay, Runnable task) {
        thread.after(delay, task);
    }

    @Override
    public long now() {
        return System.nanoTime();
    }

    /**
     * Stops the worker thread and clears the stored list of hosts that {@code onlink forget} has declared permanently
     * gone. Called when this host leaves the mesh, because it may join another mesh next.
     */
    @Override
    public void leave(boolean clean) {
        stop();
        forgotten.keep(List.of());
    }

    private void stop() {
        thread.close();
        boolean unused = thread.await(Duration.ofSeconds(2));
    }

    @Override
    public void close() {
        stop();
    }

    @Override
    public boolean isBusy() {
        return !isIdle();
    }
}
