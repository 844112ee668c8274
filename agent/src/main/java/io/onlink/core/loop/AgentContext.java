package io.onlink.core.loop;

import io.onlink.core.gossip.Membership;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.ProbeResults;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The context connects the agent's main loop to the kernel, to gossip and to optional parts such as path probes.
 *
 * <p>The constructor takes the parts that every agent needs. The other parts do nothing unless they are set.
 */
public final class AgentContext {
    final Reconciler reconciler;
    final Membership membership;
    final EventQueue events;
    final LongSupplier clock;

    Consumer<Advertisement> askHost = peer -> {};
    Consumer<PassReport> reports = report -> {};
    Consumer<Advertisement> claimStore = claim -> {};
    List<Advertisement> cachedPeers = List.of();

    Consumer<List<Advertisement>> peerStore = peers -> {};
    Supplier<PathFacts> paths = () -> PathFacts.NONE;
    ProbeResults probes = PathFacts.NONE;
    KeyProofs keyProofs = KeyProofs.none();
    Exclusions exclusions = Exclusions.none();
    HostRegister register = HostRegister.inMemory();
    String subnetAdvice = "choose another --subnet";
    boolean newMesh;
    Supplier<List<Instance>> instances = List::of;

    /** Creates a context with only the required parts. The clock must be monotonic and count nanoseconds. */
    public AgentContext(Reconciler reconciler, Membership membership, EventQueue events, LongSupplier clock) {
        this.reconciler = reconciler;
        this.membership = membership;
        this.events = events;
        this.clock = clock;
    }

    /**
     * Sets the function that probes whether a peer's host is still up when its agent no longer answers gossip. The
     * function must report the result to {@link EventQueue#answered}.
     */
    public AgentContext askHosts(Consumer<Advertisement> ask) {
        askHost = ask;
        return this;
    }

    /** Sets the consumer that gets a report after each reconciliation of routes, on the agent's main thread. */
    public AgentContext reportTo(Consumer<PassReport> consumer) {
        reports = consumer;
        return this;
    }

    /**
     * Sets the function that saves this host's own advertisement, so that a restart keeps two counters in it: the
     * generation, which orders the runs of this agent, and the seniority, which decides conflicts about subnets.
     */
    public AgentContext storeClaim(Consumer<Advertisement> store) {
        claimStore = store;
        return this;
    }

    /**
     * Sets the peers that the agent had before its restart. This host routes to these saved peers until it receives
     * gossip from another host.
     */
    public AgentContext cachedPeers(List<Advertisement> peers) {
        cachedPeers = peers;
        return this;
    }

    /** Sets where the list of peers is stored whenever it changes, for the next start of the agent. */
    public AgentContext storePeers(Consumer<List<Advertisement>> store) {
        peerStore = store;
        return this;
    }

    /** Sets the advice that the user gets if another host owns this host's subnet. */
    public AgentContext subnetAdvice(String advice) {
        subnetAdvice = advice;
        return this;
    }

    /**
     * Sets the object that tracks, after one of the mesh's shared secret keys was deleted on this host, which peers
     * have proven that they have one of the remaining keys.
     */
    public AgentContext keyProofs(KeyProofs proofs) {
        keyProofs = proofs;
        return this;
    }

    /**
     * Sets where the agent reads the results of the probe packets that test the network path to each peer.
     *
     * @param tables supplies a snapshot of the results, from which a reconciliation chooses tunnel types and MTUs
     * @param newest the live results, which features such as firewall diagnosis and IPsec read after a reconciliation
     */
    public AgentContext paths(Supplier<PathFacts> tables, ProbeResults newest) {
        paths = tables;
        probes = newest;
        return this;
    }

    /**
     * Sets the hosts that the agent must not accept as peers, because {@code onlink remove} or a change of the mesh's
     * shared secret key has excluded them.
     */
    public AgentContext exclusions(Exclusions hosts) {
        exclusions = hosts;
        return this;
    }

    /** Sets the persistent record of all other known hosts, reachable or not, which the agent keeps up to date. */
    public AgentContext register(HostRegister hosts) {
        register = hosts;
        return this;
    }

    /**
     * Sets whether the agent runs for the first time since {@code onlink init} created a new mesh on this host. The
     * agent then need not wait for existing members to contact it.
     */
    public AgentContext newMesh(boolean isNew) {
        newMesh = isNew;
        return this;
    }

    /**
     * Sets the supplier of the local containers and programs that offer a named service, which this host advertises
     * through gossip. The agent calls the supplier each time it reconciles the routes.
     */
    public AgentContext instances(Supplier<List<Instance>> offered) {
        instances = offered;
        return this;
    }
}
