package io.onlink.sim;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.message.Attempt;
import io.onlink.base.thread.Deadline;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.liveness.TunnelQuestions;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.status.Problem;
import io.onlink.feature.path.PathIo;
import io.onlink.feature.path.PathSettings;
import io.onlink.feature.path.Paths;
import io.onlink.feature.path.fallback.FallbackChannel;
import io.onlink.feature.path.fallback.Fallbacks;
import io.onlink.feature.path.fallback.PathMessage;
import io.onlink.feature.path.fallback.Relay;
import io.onlink.feature.path.fallback.RelayPolicy;
import io.onlink.feature.path.probe.Forwarding;
import io.onlink.feature.path.probe.Packet;
import io.onlink.feature.path.probe.ProbeIo;
import io.onlink.feature.path.probe.Probes;
import io.onlink.linux.model.Route;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Runs one agent's {@link Paths} in virtual time. Probes and trials travel as {@link Packets} says, with the loss and delay of the network. */
final class SimPaths implements ProbeIo, PathIo, TunnelQuestions {
    final Paths paths;
    private final World world;
    private final SimHost host;
    private final SimAgent agent;
    private final GossipDriver gossip;
    private final FallbackChannel channel;
    private final Prefix subnet;
    private final Deadline nextTick = new Deadline();
    private final Deadline nextExpiry = new Deadline();
    private PeerIndex peers = PeerIndex.NONE;

    SimPaths(World world, SimHost host, SimAgent agent, Advertisement self, GossipDriver gossip, Relay relay) {
        this.world = world;
        this.host = host;
        this.agent = agent;
        this.gossip = gossip;
        this.subnet = host.subnet();
        Optional<Ipv4> address = Optional.of(subnet.tunnelAddress().v4());
        Fallbacks.Self own = new Fallbacks.Self(
                host.name, host.nodeKey.wireGuard(), address, self.features(), false, RelayPolicy.always());
        this.paths = new Paths(
                new PathSettings(own, List.of(subnet), "tunl0", PathSettings.Ipsec.WORKS),
                this,
                this,
                world.random().split(),
                agent.now());
        this.channel = new FallbackChannel(
                host.nodeKey,
                self.boot(),
                address,
                relay,
                (to, payload, attempt) -> gossip.delivery().send(to, FrameType.FALLBACK, payload, attempt));
        paths.forwarding(Forwarding.ASSUMED);
    }

    void afterPass(PassReport report) {
        peers = report.peers();
        paths.afterPass(report.result(), peers, agent.now());
        wake();
        expireLeases();
    }

    /** Returns false for a type that no agent of the simulation sends. */
    boolean receive(long boot, FrameType type, byte[] payload) {
        if (type == FrameType.HEARD) {
            paths.heardThere(boot, agent.now());
        } else if (type == FrameType.UNANSWERED) {
            paths.failsThere(boot, agent.now());
        } else {
            channel.receive(boot, payload, peers, paths, agent.now())
                    .ifPresent(message -> paths.received(message, agent.now()));
            paths.offerSoon(agent.now());
            expireLeases();
        }
        wake();
        return type == FrameType.HEARD || type == FrameType.UNANSWERED || type == FrameType.FALLBACK;
    }

    private void wake() {
        schedule(nextTick, 0, this::tick);
    }

    private void tick() {
        schedule(nextTick, paths.tick(agent.now()), this::tick);
    }

    private void expireLeases() {
        if (channel.expireLeases(peers, agent.now())) {
            schedule(nextExpiry, Fallbacks.TICK.toNanos(), this::expireLeases);
        }
    }

    private void schedule(Deadline next, long nanos, Runnable task) {
        long delay = Math.max(100 * VirtualTime.MICRO, nanos);
        if (delay < next.until(agent.now())) {
            next.within(Duration.ofNanos(delay), agent.now());
            agent.runAfter(delay, () -> {
                if (next.take(agent.now())) {
                    task.run();
                }
            });
        }
    }

    /** A paused agent occupies its port. If no agent listens, the peer's kernel refuses the probe. */
    @Override
    public void sendProbe(Ip to, int port, Packet packet, int ecn) {
        carry(host, to, host.kernel::toTunnel, peer -> {
            SimPaths theirs = listener(peer);
            if (theirs != null && port == Probes.PORT) {
                theirs.input(now -> theirs.paths.probeReceived(subnet.tunnelAddress(), packet, now));
            } else {
                carry(
                        peer,
                        subnet.tunnelAddress(),
                        peer.kernel::toTunnel,
                        back -> input(now -> paths.of(Family.IPV4).refused(to, port, now)));
            }
        });
    }

    @Override
    public void sendTrial(String link, Ip from, Ip to, Packet packet) {
        carry(host, to, dst -> host.kernel.route(dst, link), peer -> {
            SimPaths theirs = listener(peer);
            if (theirs != null) {
                theirs.input(now -> theirs.paths.of(Family.IPV4).trialReceived(from, packet, now));
            }
        });
    }

    private void carry(SimHost from, Ip to, Function<Prefix, @Nullable Route> routes, Consumer<SimHost> arrival) {
        for (SimHost peer : world.hosts()) {
            if (!peer.subnets.isEmpty()
                    && !from.subnets.isEmpty()
                    && peer.subnet().tunnelAddress().equals(to)
                    && world.packets().send(from, routes.apply(peer.subnet()), peer)) {
                world.network().afterLossAndDelay(from, () -> arrival.accept(peer));
            }
        }
    }

    private static @Nullable SimPaths listener(SimHost host) {
        return host.agent == null ? null : host.agent.paths();
    }

    private void input(LongConsumer packet) {
        agent.fromKernel(() -> {
            packet.accept(agent.now());
            wake();
        });
    }

    @Override
    public CompletableFuture<Boolean> probe(Advertisement peer) {
        wake();
        return paths.askHost(peer, agent.now());
    }

    @Override
    public boolean isRelayed(Advertisement peer) {
        return peers.isRelayed(peer.name());
    }

    @Override
    public void passSoon() {
        agent.pathsChanged();
    }

    @Override
    public Membership gossip() {
        return gossip;
    }

    @Override
    public void send(Advertisement to, PathMessage message, Attempt attempt) {
        channel.send(to, message, attempt);
    }

    @Override
    public void tell(Advertisement peer, FrameType news) {
        gossip.delivery().sendDirectly(peer, news, new byte[0]);
    }

    /** The simulation has one mesh key. */
    @Override
    public void authenticated(Ipv4 nodeIp) {}

    /** The model of the guard does not record what it drops. */
    @Override
    public void readDrops() {}

    @Override
    public void works(NodeName peer) {
        world.log(() -> host + " reaches " + peer);
    }

    @Override
    public void report(List<Problem> problems) {
        problems.forEach(problem -> world.log(() -> host + " reports " + problem.text()));
    }
}
