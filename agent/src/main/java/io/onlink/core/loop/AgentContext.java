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
 * What the loop is connected to.
 *
 * <p>The constructor takes what every agent needs. The other parts do nothing unless they are set.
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

    /** The clock is monotonic and counts nanoseconds. */
    public AgentContext(Reconciler reconciler, Membership membership, EventQueue events, LongSupplier clock) {
        this.reconciler = reconciler;
        this.membership = membership;
        this.events = events;
        this.clock = clock;
    }

    /** Asks the host of a silent peer for a sign of life. The result must come to {@link EventQueue#answered}. */
    public AgentContext askHosts(Consumer<Advertisement> ask) {
        askHost = ask;
        return this;
    }

    /** Receives the report of each pass, on the agent's thread. */
    public AgentContext reportTo(Consumer<PassReport> consumer) {
        reports = consumer;
        return this;
    }

    /** Stores this node's claim when its generation or seniority changes, so that a restart keeps them. */
    public AgentContext storeClaim(Consumer<Advertisement> store) {
        claimStore = store;
        return this;
    }

    /** The peers of the previous run. They get routes until another host responds. */
    public AgentContext cachedPeers(List<Advertisement> peers) {
        cachedPeers = peers;
        return this;
    }

    /** Stores the peers for the next run whenever they change. */
    public AgentContext storePeers(Consumer<List<Advertisement>> store) {
        peerStore = store;
        return this;
    }

    /** What to do if another node owns this node's subnet. */
    public AgentContext subnetAdvice(String advice) {
        subnetAdvice = advice;
        return this;
    }

    /** Which peers have a remaining key after a mesh key was deleted. */
    public AgentContext keyProofs(KeyProofs proofs) {
        keyProofs = proofs;
        return this;
    }

    /** Each pass chooses carriers and MTUs by one of the {@code tables}. Its report passes on the {@code newest} results. */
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

    /** Sets the register that the loop keeps up to date. */
    public AgentContext register(HostRegister hosts) {
        register = hosts;
        return this;
    }

    /** Sets whether the mesh key was made for this start, so that there are no earlier members. */
    public AgentContext newMesh(boolean isNew) {
        newMesh = isNew;
        return this;
    }

    /** Sets who knows the instances that this node advertises. Each pass asks it. */
    public AgentContext instances(Supplier<List<Instance>> offered) {
        instances = offered;
        return this;
    }
}
