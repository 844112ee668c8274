package io.onlink.daemon;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.RejoinStore;
import io.onlink.core.gossip.RunKeys;
import io.onlink.core.liveness.SignOfLife;
import io.onlink.core.liveness.TunnelQuestions;
import io.onlink.core.loop.Agent;
import io.onlink.core.loop.AgentContext;
import io.onlink.core.loop.NodeSettings;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.route.Protection;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.state.NodeStateFile;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Kernel;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Connects the state files, gossip, the loop and the kernel of one node of the mesh.
 *
 * <p>The daemon and the simulation create it in the same way. They pass different sockets, kernels, disks and clocks.
 *
 * <p>The simulation also runs {@code Paths}, {@code SignOfLife} and the key exchange. It has models in place of their
 * threads and sockets.
 */
public final class Node {

    private final NodeSettings settings;
    private final NodeStateFile state;
    private final List<Advertisement> cachedPeers;
    private final RandomGenerator random;
    private final RunKeys keys;
    private Advertisement self;
    private final Reconciler reconciler;

    /**
     * Creates a node that has not joined yet, and counts this run in the state file.
     *
     * @param protections what must cover a peer before its route exists, in the order in which a pass widens them
     * @param cachedPeers the peers of the previous run
     * @param random unpredictable in production, seeded in the simulation
     */
    public Node(
            NodeSettings settings,
            Kernel kernel,
            Carriers carriers,
            List<Protection> protections,
            NodeStateFile state,
            List<Advertisement> cachedPeers,
            RandomGenerator random) {
        this.settings = settings;
        this.state = state;
        this.cachedPeers = settings.cachedPeersMaxAge().isZero()
                ? List.of()
                : cachedPeers.stream().map(settings.site()::localize).toList();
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
        this.keys = RunKeys.of(settings.nodeKey(), random);
        Set<Feature> features = new HashSet<>(settings.features());
        features.addAll(carriers.features());
        features.add(Feature.BASELINE);
        Advertisement first = new Advertisement(
                        settings.name(),
                        new Run(keys.boot(), generation, settings.gossipPort(), settings.version(), Optional.empty()),
                        new Claim(
                                settings.links().nodeIp(),
                                subnets,
                                seniority,
                                settings.grant(),
                                false,
                                Reservations.NONE),
                        new Capabilities(features, Attachment.NONE))
                .attached(new Attachment(List.of(), 0, 0, 0, settings.site()));
        this.self = first.identified(new Identity(keys.node().key(), 0, Ipv4.ANY));
    }

    /** Adds this host's links and offers to the first advertisement, so that a restart does not withdraw them. */
    void observe(Dump dump, UnaryOperator<Attachment> offers) {
        Attachment ofLinks = settings.attachment(dump);
        self = self.offering(ofLinks, offers.apply(ofLinks));
    }

    /** Adds the feature bits that depend on stored state, so that the first advertisement has them already. */
    void advertise(UnaryOperator<Set<Feature>> features) {
        self = self.featuring(features.apply(self.features()));
    }

    /** Returns the first advertisement of this run. */
    public Advertisement self() {
        return self;
    }

    public Reconciler reconciler() {
        return reconciler;
    }

    public GossipSettings gossipSettings() {
        return new GossipSettings(
                settings.bind(),
                settings.gossipPort(),
                settings.seeds(),
                self,
                settings.keyring(),
                cachedPeers,
                Optional.of(keys));
    }

    /** Creates this node's gossip on the sockets {@code io}. The node joins the mesh when the driver is started. */
    public GossipDriver gossip(GossipIo io, RejoinStore rejoinStore, Membership.Listener listener) {
        return new GossipDriver(gossipSettings(), io, rejoinStore, listener, random);
    }

    /** Creates the sender of liveness probes, and lets gossip tell it of suspects. Call it before gossip starts. */
    public static SignOfLife signOfLife(GossipIo io, GossipDriver gossip, TunnelQuestions tunnel) {
        SignOfLife hosts = new SignOfLife(io, gossip.hearing(), tunnel);
        gossip.onSuspects(hosts);
        return hosts;
    }

    /** Returns what the loop remembers of earlier runs, and where it stores that for the next one. */
    public AgentContext.Memory memory(
            HostRegister register, Exclusions exclusions, KeyProofs proofs, Consumer<List<Advertisement>> peerStore) {
        return new AgentContext.Memory(
                register,
                exclusions,
                proofs,
                cachedPeers,
                peerStore,
                advert -> state.keep(advert.generation(), advert.seniority(), advert.subnets()));
    }

    /** Creates this node's loop. */
    public Agent agent(AgentContext context) {
        return new Agent(settings, self, context, random);
    }
}
