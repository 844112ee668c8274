package io.onlink.daemon;

import io.onlink.agent.Agent;
import io.onlink.agent.AgentContext;
import io.onlink.agent.AgentSettings;
import io.onlink.agent.EventQueue;
import io.onlink.config.Seed;
import io.onlink.crypto.Keyring;
import io.onlink.gossip.GossipDriver;
import io.onlink.gossip.GossipIo;
import io.onlink.gossip.GossipSettings;
import io.onlink.gossip.Membership;
import io.onlink.gossip.RejoinStore;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.PathMtuDiscovery;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.ClaimPolicy;
import io.onlink.mesh.Feature;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Reservations;
import io.onlink.mesh.grant.GrantToken;
import io.onlink.route.Carriers;
import io.onlink.route.Kernel;
import io.onlink.route.Protection;
import io.onlink.route.Reconciler;
import io.onlink.route.TunnelSettings;
import io.onlink.state.NodeStateFile;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One node of the mesh: connects its state files, gossip, the loop and the kernel.
 *
 * <p>The daemon and the simulation create it in the same way. They pass different sockets, kernels, disks and clocks.
 */
public final class Node {
    /**
     * What the node is and how it behaves.
     *
     * @param bind address for the gossip sockets
     * @param links the node IP, the tunnel and the bridge
     * @param holdLimitsTunnel whether {@code hold} also limits hosts that answer through the tunnel
     * @param keepWhenIsolated whether all routes stay while no other node is heard
     * @param cachedPeersMaxAge how long peers of the previous run stay without news; zero to ignore them
     * @param version shown to other nodes
     * @param features advertised to other nodes, besides those of the carriers
     */
    public record Settings(
            NodeName name,
            Ipv4 bind,
            int gossipPort,
            List<Seed> seeds,
            Keyring keyring,
            TunnelSettings links,
            List<Prefix> subnets,
            GrantToken grant,
            ClaimPolicy rules,
            Duration hold,
            boolean holdLimitsTunnel,
            boolean keepWhenIsolated,
            Duration resync,
            Duration cachedPeersMaxAge,
            boolean nexthops,
            String version,
            Set<Feature> features) {}

    private final Settings settings;
    private final NodeStateFile state;
    private final List<Advertisement> cachedPeers;
    private final RandomGenerator random;
    private final Advertisement self;
    private final Reconciler reconciler;

    /**
     * A node that has not joined yet. Counts this run in the state file.
     *
     * @param protections IPsec and the packet guard, in this order, if this node has them
     * @param cachedPeers the peers of the previous run
     * @param random unpredictable in production, seeded in the simulation
     */
    public Node(
            Settings settings,
            Kernel kernel,
            Carriers carriers,
            List<Protection> protections,
            NodeStateFile state,
            List<Advertisement> cachedPeers,
            RandomGenerator random) {
        this.settings = settings;
        this.state = state;
        this.cachedPeers = settings.cachedPeersMaxAge().isZero() ? List.of() : cachedPeers;
        this.random = random;
        this.reconciler = new Reconciler(
                        kernel,
                        settings.links(),
                        settings.nexthops() ? Reconciler.MAX_PLAIN_PEERS : Integer.MAX_VALUE,
                        protections)
                .with(carriers);
        List<Prefix> subnets = settings.subnets().stream().sorted().toList();
        long generation = state.nextGeneration();
        long seniority = state.seniority(subnets);
        state.keep(generation, seniority, subnets);
        this.self = new Advertisement(
                settings.name(),
                random.nextLong() | 1,
                generation,
                settings.links().nodeIp(),
                settings.gossipPort(),
                subnets,
                seniority,
                settings.version(),
                settings.grant(),
                false,
                Reservations.NONE,
                Stream.concat(settings.features().stream(), carriers.features().stream())
                        .collect(Collectors.toSet()));
    }

    /** The first advertisement of this run. */
    public Advertisement self() {
        return self;
    }

    public Reconciler reconciler() {
        return reconciler;
    }

    /** Settings for the gossip sockets. */
    public GossipSettings gossipSettings() {
        return new GossipSettings(
                settings.bind(),
                settings.gossipPort(),
                settings.seeds(),
                self,
                settings.keyring(),
                cachedPeers,
                PathMtuDiscovery::allowFragmentation);
    }

    /** Gossip on these sockets. It joins when it is started. */
    public GossipDriver gossip(GossipIo io, RejoinStore rejoinStore, Membership.Listener listener) {
        return new GossipDriver(gossipSettings(), io, rejoinStore, listener, random);
    }

    /** What the loop is connected to. The caller adds the parts that observe it. */
    public AgentContext context(Membership membership, EventQueue events, LongSupplier clock) {
        return new AgentContext(reconciler, membership, events, clock)
                .cachedPeers(cachedPeers, settings.cachedPeersMaxAge())
                .storeClaim(claim -> state.keep(claim.generation(), claim.seniority(), claim.subnets()));
    }

    /** The loop. */
    public Agent agent(AgentContext context) {
        Set<Ipv4> seeds = settings.seeds().stream()
                .map(Seed::address)
                .flatMap(Optional::stream)
                .collect(Collectors.toSet());
        AgentSettings loop = new AgentSettings(
                self,
                settings.links(),
                settings.rules(),
                seeds,
                settings.hold(),
                settings.holdLimitsTunnel(),
                settings.keepWhenIsolated(),
                settings.resync());
        return new Agent(loop, context, random);
    }
}
