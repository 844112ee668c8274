package io.onlink.core.loop;

import io.onlink.core.gossip.Membership;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.ProbeResults;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The context connects the {@link Agent} to the kernel, to gossip, to the state files and to the features.
 *
 * @param clock is monotonic, and counts nanoseconds
 * @param askHost sends a liveness probe to a peer's host, and reports the result to {@link EventQueue#answered}
 * @param reports gets the report of each pass, on the loop's thread
 */
public record AgentContext(
        Reconciler reconciler,
        Membership membership,
        EventQueue events,
        LongSupplier clock,
        Consumer<Advertisement> askHost,
        Consumer<PassReport> reports,
        Memory memory,
        Additions additions) {
    /**
     * Holds what the loop remembers of earlier runs, and the stores in which it saves that state for the next run.
     *
     * @param exclusions the hosts that were put out of the mesh, whose advertisements are refused
     * @param keyProofs which peers have shown, since a mesh key was deleted, that they have a remaining key
     * @param cachedPeers the peers of the previous run, to which this host routes until gossip hears another host
     * @param peerStore saves the peers for the next run
     * @param claimStore saves this host's advertisement, whose generation and seniority the next run needs
     */
    public record Memory(
            HostRegister register,
            Exclusions exclusions,
            KeyProofs keyProofs,
            List<Advertisement> cachedPeers,
            Consumer<List<Advertisement>> peerStore,
            Consumer<Advertisement> claimStore) {}

    /**
     * Holds what the features contribute to each pass.
     *
     * @param paths gives a snapshot of the path probes' results, from which a pass chooses carriers and MTUs
     * @param probes gives the live results of the path probes, for decisions on silent peers and for the report
     * @param offers lets the features add their offers to what this host advertises about its links and ports
     * @param features updates the feature bits that can change during a run
     * @param gate says whether this host may admit new peers
     * @param newcomers decides what this host tells a member that wants a subnet
     * @param subnetAdvice tells the user what to do if another host owns this host's subnet
     */
    public record Additions(
            Supplier<PathFacts> paths,
            ProbeResults probes,
            UnaryOperator<Attachment> offers,
            UnaryOperator<Set<Feature>> features,
            Gate gate,
            Newcomers newcomers,
            String subnetAdvice) {}
}
