package io.onlink.feature.rotation;

import io.onlink.base.key.NodeKey;
import io.onlink.base.message.Attempt;
import io.onlink.base.thread.Worker;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.feature.Subsystem;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.feature.rotation.protocol.Forgettings;
import io.onlink.feature.rotation.protocol.Hosts;
import io.onlink.feature.rotation.protocol.KeyStore;
import io.onlink.feature.rotation.protocol.Orders;
import io.onlink.feature.rotation.protocol.Recipient;
import io.onlink.feature.rotation.protocol.RotationIo;
import io.onlink.feature.rotation.protocol.Self;
import io.onlink.feature.rotation.protocol.Stored;
import io.onlink.feature.rotation.protocol.Transcript;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Connects the rotation of the mesh key and the removal of hosts to the agent. They have a thread of their own. */
public final class Rotations implements Subsystem, RotationIo, Recipient.Listener {
    private static final Set<Departure.Cause> FOR_GOOD = EnumSet.of(
            Departure.Cause.LEFT, Departure.Cause.DELETED, Departure.Cause.REMOVED, Departure.Cause.FORGOTTEN);

    /** For display only. */
    private static final InstantSource CLOCK = InstantSource.system();

    private final Worker thread = new Worker("onlink-orders");

    private final Self self;
    private final KeyStore store;
    private final Exclusions exclusions;
    private final StateDirectory directory;
    private final Loop loop;
    private final History history;
    private volatile @Nullable Messenger gossip;
    private final List<ListFile<?>> files = new CopyOnWriteArrayList<>();
    private volatile List<NodeName> gone = List.of();
    private volatile boolean complete;

    // Used only by the thread of the orders.
    private Coordinator.@Nullable Parts parts;
    private @Nullable Coordinator coordinator;

    /**
     * The rest of the agent.
     *
     * @param passSoon asks for a pass
     * @param leave makes this host leave the mesh
     * @param leftUnseen whether other agents say that the run with this boot id left while this agent was stopped
     * @param notesGone whether the status names the hosts that are gone. In Kubernetes, the Nodes say which hosts should exist
     */
    public record Loop(
            Runnable passSoon, Runnable leave, LongPredicate leftUnseen, ReservedSubnets reserved, boolean notesGone) {}

    /** Reads the state directory later, on its thread. */
    public Rotations(
            Self self, KeyStore store, Exclusions exclusions, StateDirectory directory, Loop loop, History history) {
        this.self = self;
        this.store = store;
        this.exclusions = exclusions;
        this.directory = directory;
        this.loop = loop;
        this.history = history;
    }

    private Coordinator.Parts parts() {
        if (parts == null) {
            Hosts hosts = new Hosts(
                    self.host().name(),
                    open(ListFile.nodes(directory)),
                    open(ListFile.former(directory)),
                    new Forgettings(open(ListFile.forgotten(directory))),
                    exclusions,
                    this::keyChanged);
            Recipient own = new Recipient(self, store, hosts, this, this);
            Orders orders = new Orders(self, hosts, own, this, new SecureRandom());
            parts = new Coordinator.Parts(
                    self, store, hosts, own, orders, () -> CLOCK.instant().getEpochSecond());
        }
        return parts;
    }

    private <T> Stored<T> open(ListFile<T> file) {
        files.add(file);
        return new Stored<>(file.last(), file::keep);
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
        Set<NodeName> silent = report.status().silent().keySet();
        boolean whole = report.status().viewComplete();
        thread.execute(() -> {
            Hosts hosts = parts().hosts();
            hosts.drop(news.departed().entrySet().stream()
                    .filter(one -> FOR_GOOD.contains(one.getValue().cause()) || hasLeftUnseen(one.getKey()))
                    .map(Map.Entry::getKey)
                    .toList());
            hosts.lose(news.departed().entrySet().stream()
                    .filter(one -> one.getValue().cause() == Departure.Cause.REPLACED)
                    .map(Map.Entry::getKey)
                    .toList());
            coordinator()
                    .spread(
                            hosts.update(
                                    news.known(),
                                    silent,
                                    news.alive(),
                                    parts().seconds().getAsLong()),
                            news.known().size());
            loop.reserved.free(name -> !hosts.expects(name));
            gone = hosts.gone().stream().map(KnownNode::name).sorted().toList();
            wakeLoop();
            complete = whole;
        });
    }

    /** With an authority, the word of other members is not enough to forget a host. */
    private boolean hasLeftUnseen(NodeName name) {
        return !hasAuthority()
                && parts().hosts()
                        .run(name)
                        .filter(run -> loop.leftUnseen.test(run.boot()))
                        .isPresent();
    }

    private void wakeLoop() {
        if (exclusions.hasNews()) {
            loop.passSoon.run();
        }
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        List<NodeName> names = gone;
        if (complete && loop.notesGone && !names.isEmpty()) {
            Problem note = Code.HOSTS_GONE.note(
                    Problem.some(names) + (names.size() == 1 ? " is" : " are") + " gone without leaving the mesh");
            String purpose = names.size() == 1 ? "if it is gone for good" : "if they are gone for good";
            to.problem(
                    hasAuthority()
                            ? note.advise(purpose + ", run 'onlink forget --authority DIR'")
                            : note.run(purpose, "onlink forget"));
        }
    }

    /** The lasting hosts that have lost their routes without a leave. Any thread. */
    public List<NodeName> gone() {
        return loop.notesGone ? gone : List.of();
    }

    /** Whether this host knows the whole mesh, as the commands need it. Any thread. */
    public boolean isComplete() {
        return complete;
    }

    /** Whether the commands need the authority's signature. Any thread. */
    public boolean hasAuthority() {
        return self.authority().isPresent();
    }

    /** Starts a command. Any thread. */
    public Transcript run(BiConsumer<Coordinator, Transcript> command) {
        Transcript out = new Transcript();
        thread.execute(() -> {
            command.accept(coordinator(), out);
            wakeLoop();
        });
        return out;
    }

    private void keyChanged(KnownNode before, KnownNode now) {
        String from = before.key().map(NodeKey::fingerprint).orElse("none");
        String to = now.key().map(NodeKey::fingerprint).orElse("none");
        history.addAndLog(
                HistoryEvent.What.NODE_KEY,
                now.name().text(),
                "peer " + now.name() + " has the node key " + to + "; it had " + from,
                Map.of("from", from, "to", to));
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
        history.addAndLog(
                HistoryEvent.What.REMOVED,
                name,
                (own ? "this host" : name) + " is removed from the mesh, says " + by,
                Map.of("by", by.text()));
        (own ? loop.leave : loop.passSoon).run();
    }

    @Override
    public void send(long boot, FrameType type, byte[] payload, Attempt attempt) {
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

    /** The next run may join another mesh. */
    @Override
    public void leave(boolean clean) {
        stop();
        files.forEach(file -> file.keep(List.of()));
    }

    private void stop() {
        thread.close();
        boolean unused = thread.await(Duration.ofSeconds(2));
    }

    @Override
    public void close() {
        stop();
    }
}
