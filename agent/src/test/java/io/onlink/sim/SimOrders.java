package io.onlink.sim;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.StoredKeys;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.feature.rotation.protocol.Forgettings;
import io.onlink.feature.rotation.protocol.Hosts;
import io.onlink.feature.rotation.protocol.KeyStore;
import io.onlink.feature.rotation.protocol.NoPassenger;
import io.onlink.feature.rotation.protocol.Orders;
import io.onlink.feature.rotation.protocol.Recipient;
import io.onlink.feature.rotation.protocol.RotationIo;
import io.onlink.feature.rotation.protocol.Self;
import io.onlink.feature.rotation.protocol.Transcript;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * This class lets a simulated agent send and handle the messages of the commands {@code onlink forget} and
 * {@code onlink remove}, with the same code as a real agent.
 */
final class SimOrders implements RotationIo, KeyStore, Recipient.Listener {
    private final World world;
    private final SimHost host;
    private final SimAgent agent;
    private final GossipDriver gossip;
    private final HostRegister register;
    private final Exclusions bans;
    private final Coordinator.Parts parts;
    private final Coordinator coordinator;
    private Set<Long> seenLeaves = Set.of();
    private boolean joined;

    SimOrders(World world, SimHost host, SimAgent agent, Advertisement run, GossipDriver gossip, Exclusions bans) {
        this.world = world;
        this.host = host;
        this.agent = agent;
        this.gossip = gossip;
        this.bans = bans;
        this.register = agent.register();
        HostEntry own = new HostEntry(KnownNode.of(run, 0), HostEntry.State.ALIVE, run.boot());
        Self self = new Self(own, host.nodeKey, false, Optional.empty());
        Hosts hosts = new Hosts(host.name, register, new Forgettings(host.files.forgotten()), bans);
        Recipient recipient = new Recipient(self, this, hosts, this, this, new NoPassenger());
        Orders orders = new Orders(self, hosts, recipient, this, world.random().split());
        this.parts = new Coordinator.Parts(self, this, hosts, recipient, orders, () -> 0);
        this.coordinator = new Coordinator(parts, world.random().split());
    }

    void afterPass(PassReport report) {
        seenLeaves = report.news().left();
        coordinator.spread(report.news().alive());
        if (!joined && report.status().viewComplete()) {
            joined = true;
            agent.runAfter(10 * VirtualTime.MILLI, this::askWhoHasLeft);
        }
    }

    /**
     * Makes this simulated agent ask the reachable members for the boot ids (one per agent process) of the processes
     * that announced leaving the mesh. A real agent asks this once after it has joined.
     */
    private void askWhoHasLeft() {
        Set<Long> boots = new HashSet<>();
        for (SimHost other : world.hosts()) {
            if (other.running() && !other.agent.paused() && world.network().answers(host, other)) {
                boots.addAll(other.agent.orders().seenLeaves);
            }
        }
        register.saidToHaveLeft(boots, true);
    }

    private void wakeLoop() {
        if (bans.hasNews() || register.hasEnded()) {
            agent.pathsChanged();
        }
    }

    void receive(long from, FrameType type, byte[] frame) {
        if (type == FrameType.ORDER) {
            parts.own().handle(frame).ifPresent(receipt -> send(from, FrameType.RECEIPT, receipt, Attempt.REPLY));
        } else {
            parts.orders().receive(frame);
        }
        wakeLoop();
    }

    /** Simulates {@code onlink forget --yes}, which makes all members stop waiting for dead hosts to return. */
    void forget() {
        Transcript listed = new Transcript();
        coordinator.listGone(listed);
        confirm(listed);
    }

    private void confirm(Transcript listed) {
        if (listed.from(0).ended()) {
            world.log(() -> host + " lists " + listed.from(0).lines());
            coordinator.forget(listed, KnownNode.NONE, new Transcript());
            wakeLoop();
        } else {
            after(Duration.ofMillis(100), () -> confirm(listed));
        }
    }

    /** Simulates {@code onlink remove NAME --keep-key}, which expels the named host without changing the mesh key. */
    void remove(NodeName name) {
        coordinator.remove(name, KnownNode.NONE, Coordinator.Then.KEEP, new Transcript());
        wakeLoop();
    }

    @Override
    public void removed(Removal removal, NodeName by) {
        if (removal.node().key().equals(Optional.of(host.nodeKey.key()))) {
            after(Duration.ZERO, host::leave);
        }
    }

    @Override
    public void forgot() {
        agent.pathsChanged();
    }

    @Override
    public void send(long boot, FrameType type, byte[] payload, Attempt attempt) {
        gossip.delivery().send(boot, type, payload, attempt);
    }

    @Override
    public void after(Duration delay, Runnable task) {
        agent.runAfter(delay.toNanos(), task);
    }

    @Override
    public long now() {
        return agent.now();
    }

    @Override
    public Keyring fileKeys() {
        return Keyring.INSECURE;
    }

    @Override
    public StoredKeys stored() {
        return StoredKeys.NONE;
    }

    @Override
    public void store(StoredKeys keys) {
        world.invariants().violated(host + " stores a mesh key without a rotation");
    }

    @Override
    public void keysChanged(String what, NodeName by) {
        world.invariants().violated(host + " has " + what + " without a rotation");
    }
}
