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
 * The context connects the agent's loop to the kernel, to gossip and to the features.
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

    /** Sets how a silent peer's host is probed for liveness. The result must go to {@link EventQueue#answered}. */
    public AgentContext askHosts(Consumer<Advertisement> ask) {
        askHost = ask;
        return this;
    }

    /** Sets the consumer that gets the report of each pass, on the loop's thread. */
    public AgentContext reportTo(Consumer<PassReport> consumer) {
        reports = consumer;
        return this;
    }

    /** Sets where this host's claim is stored when its generation or seniority changes, so a restart keeps both. */
    public AgentContext storeClaim(Consumer<Advertisement> store) {
        claimStore = store;
        return this;
    }

    /** Sets the peers that the agent had before its restart. They get routes until another host responds. */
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

    /** Sets the record of the peers that have proven a remaining mesh key after a key was deleted. */
    public AgentContext keyProofs(KeyProofs proofs) {
        keyProofs = proofs;
        return this;
    }

    /**
     * Sets the sources of probe results. Each pass takes a table from {@code tables} to choose carriers and MTUs. The
     * report of the pass gives {@code newest} to the features.
     */
    public AgentContext paths(Supplier<PathFacts> tables, ProbeResults newest) {
        paths = tables;
        probes = newest;
        return this;
    }

    /** Sets the hosts that commands take out of the mesh. */
    public AgentContext exclusions(Exclusions hosts) {
        exclusions = hosts;
        return this;
    }

    /** Sets the register of hosts that the loop keeps up to date. */
    public AgentContext register(HostRegister hosts) {
        register = hosts;
        return this;
    }

    /** Sets whether the mesh key was made for this start, so that there are no earlier members. */
    public AgentContext newMesh(boolean isNew) {
        newMesh = isNew;
        return this;
    }

    /** Sets the source of the service instances that this host advertises. Each pass reads that source. */
    public AgentContext instances(Supplier<List<Instance>> offered) {
        instances = offered;
        return this;
    }
}
