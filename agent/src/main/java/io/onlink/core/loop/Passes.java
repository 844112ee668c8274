package io.onlink.core.loop;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.claim.ViewHash;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Hop;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the passes of the {@link Agent}, and keeps the state that carries over from one pass to the next. */
final class Passes {
    private final NodeSettings settings;
    private final AgentContext context;
    private final MemberTable members;
    private final PeerEvidence last;

    private final PeerSelection selection;
    private final Drift drift;
    private final ChangeLog changeLog;
    private final LoopProblems problems = new LoopProblems();

    // The next three fields are not private, because Agent also updates them between passes.
    final Advertiser advertiser;
    final Admission admission;
    final Adoption adoption = new Adoption();

    private Status status = Status.STARTING;
    private List<Hop> hops = List.of();
    private @Nullable List<Advertisement> storedPeers;

    /** Holds the {@link PassReport}'s values that come from updating the kernel. On failure, {@code result} is null. */
    private record Outcome(
            @Nullable ReconcileResult result,
            List<Change> repairs,
            Optional<Change.SetMtu> newMtu,
            List<Rejection> rejections) {}

    Passes(NodeSettings settings, Advertisement self, AgentContext context, MemberTable members, PeerEvidence last) {
        this.settings = settings;
        this.context = context;
        this.members = members;
        this.last = last;
        this.changeLog = new ChangeLog(settings.name());
        this.advertiser =
                new Advertiser(settings, self, context, members, context.clock().getAsLong());
        this.admission = new Admission(self, settings, context, members, advertiser.claim, problems);
        this.selection = new PeerSelection(settings, context, members, admission, adoption);
        this.drift = new Drift(settings.links().tunnel());
    }

    /**
     * Runs one pass, and returns its report. The caller must then give the report to {@link #publish}.
     *
     * @param overrun whether the kernel has dropped netlink notifications
     * @param gossipAt when the first gossip that led to this pass arrived, in monotonic nanoseconds; empty if none did
     * @param schedule gets the advertisements of this pass, so that a change in them resets its retry backoff
     */
    PassReport run(Trigger trigger, boolean overrun, OptionalLong gossipAt, PassSchedule schedule) {
        long start = context.clock().getAsLong();
        Map<NodeName, Departure> departures = takeDepartures(start);
        boolean adoptionEnds = adoption.endIfDue(
                context.memory().keyProofs().isPending(),
                hosts -> admission.isComplete() || members.expelsUnknown(hosts),
                start);
        members.due(start).forEach(context.askHost());
        List<Advertisement> adverts = members.claims(start);
        schedule.wants(adverts);
        advertiser.answer(adverts, view().peers(), admission.isComplete(), start);
        Outcome outcome = reconcile(trigger, pastGate(adverts), adoptionEnds, start);
        context.memory().register().storeChanges();

        MembershipSnapshot gossip = admission.authentic();
        last.index = last.index.updated(hops, gossip.alive());
        return new PassReport(
                trigger,
                context.clock().getAsLong() - start,
                outcome.result,
                status,
                new PassReport.Members(members.alive(), status.silent().size(), status.guarded(), members.left()),
                overrun,
                outcome.repairs,
                outcome.newMtu,
                new PassReport.News(
                        gossip.alive(),
                        members.peers(),
                        members.absent(),
                        gossip.left(),
                        gossipAt,
                        departures,
                        outcome.rejections),
                last.index,
                context.additions().probes());
    }

    /**
     * Gives the report of a pass to its observers. Then starts the work that had to wait for the new routes, such as
     * liveness probes to absent peers.
     */
    void publish(PassReport report, long now) {
        drift.passed(report);
        context.reports().accept(report);
        members.dueAbsent(now).forEach(context.askHost());
        ReconcileResult result = report.result();
        context.memory()
                .keyProofs()
                .afterPass(members.peers(), result != null && result.good() && !adoption.isActive(), now);
    }

    /** Present peers stay while the gate is closed, so that an upgrade or the mesh's first settings cut nothing. */
    private List<Advertisement> pastGate(List<Advertisement> adverts) {
        boolean closed = context.additions()
                .gate()
                .isClosed(() -> adverts.stream()
                        .anyMatch(advert -> advert.features().contains(Feature.HAS_SETTINGS)
                                && !members.isCached(advert.name())
                                && settings.rules().refuse(advert).isEmpty()));
        if (!closed) {
            return adverts;
        }
        Set<NodeName> present = view().peers().stream().map(Peer::name).collect(Collectors.toSet());
        return adverts.stream()
                .filter(advert -> present.contains(advert.name()) || members.isCached(advert.name()))
                .toList();
    }

    private Map<NodeName, Departure> takeDepartures(long now) {
        members.expire(now);
        Map<NodeName, Departure> departures = members.departures();
        changeLog.members(members, departures, settings.hold());
        context.reconciler().departed(departures);
        adoption.claim(view().peers().stream().filter(peer -> departures.containsKey(peer.name())));
        return departures;
    }

    private Outcome reconcile(Trigger trigger, List<Advertisement> adverts, boolean adoptionEnds, long now) {
        ReconcileResult result;
        try {
            result = context.reconciler()
                    .reconcile(
                            dump -> select(dump, adverts),
                            selection::mayDelete,
                            context.additions().paths().get(),
                            OptionalLong.of(now));
        } catch (KernelException e) {
            status = statusAfterFailure(e.text());
            return new Outcome(null, List.of(), Optional.empty(), List.of());
        }
        Optional<Change.SetMtu> newMtu = drift.newMtu(result);
        // Changes count as repairs of drift only if the desired state is the same as in the previous pass.
        boolean intended =
                adoptionEnds || !result.view().equals(view()) || !result.hops().equals(hops);
        List<Change> repairs = intended ? List.of() : drift.repairs(result, newMtu);
        remember(result);
        String reason = repairs.isEmpty() ? trigger.words() : "to undo a change by another program";
        List<Rejection> rejections =
                changeLog.pass(reason, result, context.clock().getAsLong());
        status = statusAfter(result);
        storePeers();
        return new Outcome(result, repairs, newMtu, rejections);
    }

    private PeerView select(Dump dump, List<Advertisement> adverts) {
        advertiser.follow(dump);
        return selection.select(dump, advertiser.claim.local(), adverts, view());
    }

    private void remember(ReconcileResult result) {
        PeerView now = result.view();
        adoption.claim(now.peers().stream().filter(peer -> !members.isCached(peer.name())));
        if (!now.peers().equals(view().peers())) {
            context.memory().register().claimedBy(now);
        }
        last.view = now;
        hops = result.hops();
    }

    /**
     * Saves the peers that this host routes to, so that the agent's next start can restore their routes. An empty list
     * is normally not saved, because this host may only be isolated. It is saved after a peer has left or a mesh key
     * was deleted, because the old routes must not return then.
     */
    private void storePeers() {
        boolean keyDeleted = context.memory().keyProofs().isPending();
        if (!admission.isComplete() && !keyDeleted) {
            return;
        }
        List<Advertisement> peers = view().peers().stream()
                .map(peer -> members.peer(peer.name()))
                .filter(member -> member != null && context.memory().keyProofs().mayStore(member))
                .toList();
        if (peers.equals(storedPeers)) {
            // The lists are equal, but their elements may be different instances. Keeping the new instances lets the
            // equals() call above succeed by identity next time, which is faster.
            storedPeers = peers;
        } else if (!peers.isEmpty() || members.left() > 0 || keyDeleted) {
            storedPeers = peers;
            context.memory().peerStore().accept(peers);
        }
    }

    private Status statusAfter(ReconcileResult result) {
        Advertisement self = advertiser.claim.now();
        PeerView view = result.view();
        Map<NodeName, Silence> silent = members.silent();
        Collection<Advertisement> adverts = settings.site().network().isEmpty() ? List.of() : members.peers();
        return new Status(
                result.tunnelUp(),
                admission.isComplete(),
                result.desired().routes().size(),
                result.installed(),
                members.isolated(),
                view,
                () -> ViewHash.of(self, view, silent.keySet(), adverts),
                problems.after(result, "", members, advertiser.claim),
                members.cached(),
                true,
                silent);
    }

    /** Returns the status after a failure to read or write the kernel. It shows the last known routes. */
    private Status statusAfterFailure(String error) {
        boolean up = context.reconciler().tunnelUp();
        return new Status(
                up,
                admission.isComplete(),
                status.routesDesired(),
                up ? status.routesInstalled() : 0,
                members.isolated(),
                status.view(),
                status.viewHash(),
                problems.after(null, error, members, advertiser.claim),
                members.cached(),
                false,
                members.silent());
    }

    /** Returns the peers that this host routes to, as of the last successful pass. */
    PeerView view() {
        return last.view;
    }

    /**
     * Returns whether the advertisements are the same as in the last pass, so that another pass could change only the
     * status and no route.
     */
    boolean hasSameClaims(long now) {
        return status.viewComplete() == admission.isComplete()
                && view().absent().equals(members.absentAddresses())
                && selection.hasDecided(members.claims(now));
    }
}
