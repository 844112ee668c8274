package io.onlink.core.loop;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.swim.Lag;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.Lan;
import io.onlink.core.mesh.claim.LocalClaim;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.claim.SubnetAcks;
import io.onlink.core.mesh.claim.SubnetChoice;
import io.onlink.core.mesh.claim.ViewHash;
import io.onlink.core.mesh.member.Absence;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop: takes events, runs one reconcile pass, reports the result. It owns all state and runs on one thread.
 *
 * <p>An event only triggers a pass. Each pass compares everything again, so start, join, leave, drift, resync and retry
 * all take the same path.
 */
public final class Agent {
    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

    /** If a pass starts this much later than it was due, the process was paused and has missed gossip. */
    private static final Duration PAUSED = Duration.ofSeconds(1);

    /** How long gossip needs after a pause to hear who is alive. */
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    /** Above this many peers, news that changes no claim can wait for its pass. Only the status is late then. */
    static final int LARGE_MESH = 1000;

    private final NodeSettings settings;
    private final Set<Ipv4> seedAddresses = new HashSet<>();
    private final AgentContext context;
    private final MemberTable members;
    private final LocalClaim claim;
    private final Admission admission;
    private final PassSchedule schedule;
    private final Drift drift;
    private final Adoption adoption = new Adoption();
    private final SubnetAcks subnetAcks = new SubnetAcks();
    private final RepairBackoff backoff = new RepairBackoff();
    private final ChangeLog changeLog = new ChangeLog();
    private final LoopProblems problems = new LoopProblems();
    private final Lag lag = new Lag();
    private final long startedAt;

    /** When the first gossip that led to this pass arrived. */
    private OptionalLong gossipAt = OptionalLong.empty();

    // The state after the previous pass.
    private Status status = Status.STARTING;
    private PeerView view = PeerView.EMPTY;
    private List<Hop> hops = List.of();
    private PeerIndex index = PeerIndex.NONE;

    private LongSupplier viewHash = Status.STARTING.viewHash();

    private @Nullable List<Advertisement> storedPeers;
    private @Nullable Decided decided;

    /** Most passes have the same claims as the one before. */
    private record Decided(LocalConstraints here, List<Advertisement> claims, Set<NodeName> yielding, PeerView view) {}

    /** Why the loop has woken up. */
    private enum Wake {
        /** A peer or a path has changed. */
        CHANGE,
        /** A large mesh has news that changes no claim. */
        MINOR_NEWS,
        /** The kernel has reported a change. */
        KERNEL,
        /** A question to a host is due, or an answer or a check has changed nothing. */
        NO_NEWS,
        TIMER
    }

    /** Starts with the advertisement {@code self}. A seeded random generator makes a run repeatable. */
    public Agent(NodeSettings settings, Advertisement self, AgentContext context, RandomGenerator random) {
        this.settings = settings;
        this.context = context;
        settings.seeds().forEach(seed -> seed.address().ifPresent(seedAddresses::add));
        long now = context.clock.getAsLong();
        this.startedAt = now;
        context.register.startAs(self);
        this.claim = new LocalClaim(self, settings.rules());
        this.members = new MemberTable(
                new MemberTable.Policy(
                        settings.hold(), settings.holdLimitsTunnel(), settings.keepWhenIsolated(), this::isCredible),
                context.keyProofs,
                context.register,
                new PeerEvidence());
        this.admission = new Admission(self, settings, context, members, claim, problems);
        List<Advertisement> cached = context.cachedPeers.stream()
                .filter(peer ->
                        !peer.name().equals(self.name()) && isCredible(peer) && !context.exclusions.isRemoved(peer))
                .toList();
        members.restore(cached, settings.cachedPeersMaxAge(), now);
        this.drift = new Drift(settings.links().tunnel());
        this.schedule = new PassSchedule(settings.resync(), random, now);
        if (members.cached() > 0) {
            LOG.info(
                    "routing to the peers of the previous run until another host answers; peers: {}", members.cached());
        }
    }

    private boolean isCredible(Advertisement peer) {
        return !peer.nodeIp().equals(settings.links().nodeIp())
                && settings.rules().refuse(peer).isEmpty();
    }

    /** Answers from the last pass. */
    private final class PeerEvidence implements MemberTable.Evidence {
        @Override
        public boolean isUntried(NodeName name) {
            return context.probes.isUntried(name);
        }

        @Override
        public Optional<Peer> accepted(NodeName name) {
            return view.named(name);
        }

        /** A neighbour that still waits for its trial is not asked, because a route to it would count as a passed trial. */
        @Override
        public Optional<Absence> absence(NodeName name) {
            return index.named(name)
                    .filter(ways -> !ways.uses(way -> way.carrier().isDeadEnd()))
                    .flatMap(ways -> view.named(name)
                            .map(peer -> new Absence(
                                    peer,
                                    ways.uses(Way::isRelayed),
                                    context.reconciler.relaysFor(peer)
                                            || ways.uses(way -> way.carrier().needsTrial() && !way.isDirect()))));
        }

        /** After any deleted key or removal, a kernel cannot show that its host still belongs to the mesh, and its IPsec keys are gone. */
        @Override
        public boolean mustNotReturn(Advertisement host) {
            return context.exclusions.isRemoved(host)
                    || context.exclusions.hasRemovedLately(context.clock.getAsLong())
                    || context.keyProofs.isPending();
        }
    }

    /** Runs until a stop or leave event. Returns true for leave. */
    public boolean run() throws InterruptedException {
        pass(Trigger.STARTUP, false);
        while (true) {
            long now = context.clock.getAsLong();
            long due = now + Math.max(idle(now), schedule.rest(now));
            context.events.rest(schedule.rest(now));
            now = context.clock.getAsLong();
            EventQueue.Batch batch = context.events.take(due - now, pause(now));
            if (batch.leave() || batch.stop()) {
                return batch.leave();
            }
            measureLag(batch, due);
            resumed(due);
            handle(batch);
        }
    }

    /** Stops offering the LANs that another host offers too, and returns them. Call it after {@link #run}. */
    public List<Prefix> handOverLans() {
        Set<NodeName> unfit = new HashSet<>(members.yielding());
        unfit.add(settings.name());
        Attachment now = claim.now().attachment();
        List<Prefix> moved = view.lans().stream()
                .filter(lan -> lan.use() != Lan.Use.INVALID && !unfit.containsAll(lan.gateways()))
                .map(Lan::prefix)
                .filter(now.lans()::contains)
                .toList();
        if (claim.attach(now.without(moved))) {
            context.membership.advertise(claim.now());
        }
        return moved;
    }

    /** Kernel notifications may be delayed on purpose, so their waiting time does not count. */
    private void measureLag(EventQueue.Batch batch, long due) {
        long now = context.clock.getAsLong();

        long since = batch.times().queuedAt().orElse(batch.fromKernel() ? now : due);
        lag.late(now, Math.min(now - since, -schedule.rest(now)));
    }

    /**
     * Extends a deadline if the process was paused. A peer may be back while its gossip is still unread, so its routes must
     * not expire first.
     *
     * @param due when the next pass should have started at the latest
     */
    void resumed(long due) {
        long now = context.clock.getAsLong();
        if (now - due > PAUSED.toNanos()) {
            if (now - due > CATCH_UP.toNanos()) {
                members.interrupted(now);
            }
            adoption.extend(CATCH_UP, now);
        }
    }

    /** How late the loop was recently. Any thread. */
    public Lag lag() {
        return lag;
    }

    /** Takes in a batch of events, and runs a pass if that is needed. */
    void handle(EventQueue.Batch batch) {
        gossipAt = batch.times().gossipAt();
        long now = context.clock.getAsLong();
        switch (takeIn(batch, now)) {
            case CHANGE -> pass(Trigger.EVENT, batch.overrun());
            case MINOR_NEWS -> {
                schedule.passLater(now);
                passOnlyIfDue(Trigger.EVENT, now);
            }
            case KERNEL -> pass(Trigger.NETLINK, batch.overrun());
            case NO_NEWS -> passOnlyIfDue(Trigger.TIMER, now);
            case TIMER -> pass(Trigger.TIMER, false);
        }
    }

    private Wake takeIn(EventQueue.Batch batch, long now) {
        boolean judged = admission.isDue(batch, now);
        boolean news = judged && takeGossip(batch, now);
        news |= takeAnswers(batch, now);
        if (batch.pathsChanged()) {
            return Wake.CHANGE;
        }
        if (batch.fromKernel()) {
            return news ? Wake.CHANGE : Wake.KERNEL;
        }
        if (news) {
            return changesNoClaim(now) ? Wake.MINOR_NEWS : Wake.CHANGE;
        }
        boolean asking = !batch.answers().isEmpty() || untilQuestion(now) == 0;
        return judged || asking ? Wake.NO_NEWS : Wake.TIMER;
    }

    /** Returns whether gossip has news. */
    private boolean takeGossip(EventQueue.Batch batch, long now) {
        boolean wasComplete = admission.isComplete();
        boolean news = admission.judge(batch, now);
        if (admission.isComplete() && !wasComplete) {
            adoption.endAfter(settings.hold(), now);
        }
        return news;
    }

    /** Takes what is known about the hosts of silent peers. Returns whether the state of a peer has changed. */
    private boolean takeAnswers(EventQueue.Batch batch, long now) {
        boolean changed = false;
        for (EventQueue.Answer answer : batch.answers()) {
            changed |= members.answered(answer.name(), answer.boot(), answer.reachability(), now);
        }
        for (Advertisement peer : batch.deleted()) {
            changed |= members.deleted(peer, now);
        }
        return changed;
    }

    /** Silent hosts are asked every two seconds. That alone is not worth a pass. */
    private void passOnlyIfDue(Trigger trigger, long now) {
        if (untilPass(now) <= 0) {
            pass(trigger, false);
        } else {
            members.due(now).forEach(context.askHost);
            members.dueAbsent(now).forEach(context.askHost);
            schedule.skipped(view.peers().size(), now);
        }
    }

    private boolean changesNoClaim(long now) {
        return view.peers().size() > LARGE_MESH
                && status.viewComplete() == admission.isComplete()
                && decided != null
                && decided.yielding.equals(members.yielding())
                && view.absent().equals(members.absentAddresses())
                && decided.claims.equals(members.claims(now));
    }

    /** How long the loop may wait for events, in nanoseconds. The clock may start anywhere, also below 0. */
    long idle(long now) {
        return Math.min(Math.min(untilPass(now), admission.untilDue(now)), untilQuestion(now));
    }

    private long untilQuestion(long now) {
        return members.untilDue(now).orElse(Long.MAX_VALUE);
    }

    /** Nanoseconds until a pass is due without any event. */
    private long untilPass(long now) {
        return Math.min(
                Math.min(schedule.untilPass(now), adoption.untilEnd(now)),
                members.untilChange(now).orElse(Long.MAX_VALUE));
    }

    /** How long kernel notifications alone must wait, in nanoseconds. */
    long pause(long now) {
        return backoff.pause(now);
    }

    private void pass(Trigger trigger, boolean overrun) {
        long start = context.clock.getAsLong();

        members.expire(start);
        Map<NodeName, Departure> departures = members.departures();
        boolean adoptionEnds = adoption.endIfDue(
                context.keyProofs.isPending(), hosts -> admission.isComplete() || members.expelsUnknown(hosts), start);
        List<Advertisement> claims = updateMembers(departures, start);

        ReconcileResult result = null;
        List<Change> repairs = List.of();
        Optional<Change.SetMtu> newMtu = Optional.empty();
        List<Rejection> rejections = List.of();
        try {
            result = context.reconciler.reconcile(
                    dump -> decide(dump, claims), this::mayDelete, context.paths.get(), OptionalLong.of(start));
            newMtu = drift.newMtu(result);
            repairs = adoptionEnds
                            || !result.view().equals(view)
                            || !result.hops().equals(hops)
                    ? List.of()
                    : drift.repairs(result, newMtu);
            remember(result.view());
            hops = result.hops();
            String reason = repairs.isEmpty() ? trigger.label() : "drift";
            rejections = changeLog.pass(reason, result, context.clock.getAsLong());
            status = status(result, "");
            storePeers();

        } catch (KernelException e) {

            status = status(null, e.text());
        }

        context.register.storeChanges();
        index = index.updated(hops, admission.authentic().alive());
        long end = context.clock.getAsLong();
        schedule.passed(result, context.reconciler.dueAt(), view.peers().size(), end);
        slowDownRepairs(trigger, result, end - start, end);
        PassReport report = new PassReport(
                trigger,
                end - start,
                result,
                status,
                new PassReport.Members(members.alive(), members.silent().size(), members.isolated(), members.left()),
                overrun,
                repairs,
                newMtu,
                new PassReport.News(
                        admission.authentic().alive(),
                        members.peers(),
                        members.absent(),
                        admission.authentic().left(),
                        gossipAt,
                        departures,
                        rejections),
                index,
                context.probes);
        drift.passed(report);
        context.reports.accept(report);
        // These questions need the routes of this pass.
        members.dueAbsent(end).forEach(context.askHost);
        context.keyProofs.afterPass(members.peers(), result != null && result.good() && !adoption.isActive(), end);
    }

    /** Asks the hosts of silent peers, ranks this node's claim, and answers nodes that choose a subnet. Returns all claims that count now. */
    private List<Advertisement> updateMembers(Map<NodeName, Departure> departures, long now) {
        changeLog.members(members, departures);
        context.reconciler.departed(departures);
        members.due(now).forEach(context.askHost);
        adoption.claim(view.peers().stream().filter(peer -> departures.containsKey(peer.name())));
        List<Advertisement> claims = members.claims(now);
        schedule.wants(claims);
        if (now - startedAt > LocalClaim.TRIAL.toNanos()) {
            claim.keepName();
        }
        boolean changed = claim.reconsider(members.peers(), admission.isComplete());
        subnetAcks.conflicts(claim.local(), claims).forEach(context.membership::object);
        if (knowsAllHosts(now)) {
            subnetAcks.due(claim.local(), claims, members::objectsTo).forEach(context.membership::acknowledge);
        }
        changed |= claim.answer(members.held(
                view.peers(), subnetAcks.promised(), claim.now().reservations().held()));
        if (changed) {
            context.claimStore.accept(claim.local());
            context.membership.advertise(claim.now());
        }
        return claims;
    }

    /** The only seed of an existing mesh has nobody to ask. The members need some time to find it. */
    private boolean knowsAllHosts(long now) {
        return admission.isComplete()
                && (context.newMesh
                        || !context.membership.isOnlySeed()
                        || now - startedAt >= SubnetChoice.SETTLE_ALONE.toNanos());
    }

    /** Decides which claims get routes, given the addresses and links that this host has now. */
    private PeerView decide(Dump dump, List<Advertisement> claims) {
        if (claim.attach(settings.attachment(dump).offering(context.instances.get()))) {
            context.membership.advertise(claim.now());
        }
        Set<Ipv4> reserved = seedsInUse();
        reserved.addAll(dump.gateways());
        // The route to a LAN must leave the way to an absent host on the underlay.
        members.absent().stream()
                .map(Advertisement::nodeIp)
                .filter(ip -> settings.rules().lans().stream().anyMatch(lan -> lan.contains(ip)))
                .forEach(reserved::add);
        LocalConstraints here = new LocalConstraints(
                claim.local(),
                settings.rules(),
                dump.networksWithout(
                        List.of(settings.links().tunnel(), settings.links().bridge())),
                reserved,
                dump.addresses());
        Set<NodeName> yielding = members.yielding();
        if (decided == null
                || !decided.here.equals(here)
                || !decided.claims.equals(claims)
                || !decided.yielding.equals(yielding)) {
            decided = new Decided(here, claims, yielding, PeerView.of(here, claims, members::advertised));
        }
        PeerView admitted = admission.isComplete() ? decided.view : adoption.withoutConflicts(decided.view, dump);

        List<Rejection> rejections = new ArrayList<>();
        admitted.rejections().forEach(rejection -> rejections.add(withAdvice(rejection)));
        rejections.addAll(admission.rejections());
        admission
                .others()
                .malformed()
                .forEach(m -> rejections.add(new Rejection(m.member(), Rejection.Reason.MALFORMED, m.reason())));
        if (!admitted.peers().equals(view.peers())) {
            members.giveWayTo(admitted.peers());
        }
        return new PeerView(admitted.peers(), rejections, admitted.lans(), members.absentAddresses());
    }

    /** If this node's own claim is refused, adds what to change on this host. */
    private Rejection withAdvice(Rejection rejection) {
        String advice = switch (rejection.reason()) {
            case CONTESTED, OWN_SUBNET -> context.subnetAdvice;
            case NODE_IP -> "choose another --node-ip";
            default -> "";
        };
        boolean own = rejection.member().equals(settings.name().text());
        return own && !advice.isEmpty()
                ? new Rejection(
                        rejection.member(),
                        rejection.reason(),
                        rejection.text() + "; no host routes to this one, " + advice,
                        rejection.subnets())
                : rejection;
    }

    private boolean mayDelete(Prefix dst) {
        return !adoption.protects(dst) || coversAMember(dst);
    }

    /** A host may have joined from inside a LAN while this agent was stopped. */
    private boolean coversAMember(Prefix dst) {
        return settings.rules().lans().stream().anyMatch(lan -> lan.contains(dst))
                && members.peers().stream().anyMatch(member -> dst.contains(member.nodeIp()));
    }

    /**
     * Seed addresses that no claim may cover. A resolved name counts only if a member has that address: DNS alone must not
     * remove a route.
     */
    private Set<Ipv4> seedsInUse() {
        Set<Ipv4> seeds = new HashSet<>(context.membership.seeds());
        seeds.addAll(seedAddresses);
        seeds.remove(settings.links().nodeIp());
        Set<Ipv4> unused = new HashSet<>(seeds);
        unused.removeAll(seedAddresses);
        if (!unused.isEmpty()) {
            members.peers().forEach(member -> unused.remove(member.nodeIp()));
        }
        seeds.removeAll(unused);
        return seeds;
    }

    private void slowDownRepairs(Trigger trigger, @Nullable ReconcileResult result, long nanos, long now) {
        boolean changed = result != null && (!result.applied().isEmpty() || context.reconciler.filterRepaired());
        if (backoff.after(trigger == Trigger.NETLINK && changed, nanos, now)) {
            LOG.warn("another program keeps changing Onlink's routes; limiting repairs to one per second"
                    + " ('ip -ts monitor all' shows which program)");
        }
    }

    private void remember(PeerView now) {
        adoption.claim(now.peers().stream().filter(peer -> !members.isCached(peer.name())));
        Advertisement self = claim.now();
        Set<NodeName> silent = members.silent().keySet();
        Collection<Advertisement> claims = settings.site().network().isEmpty() ? List.of() : members.peers();
        viewHash = () -> ViewHash.of(self, now, silent, claims);
        if (!now.peers().equals(view.peers())) {
            context.register.claimedBy(now);
        }
        view = now;
    }

    /**
     * Keeps the last peers if all have lost their routes, because this host may be isolated. Peers that left are removed, and so
     * are all unheard ones after the deletion of a key: the next run must not take them back.
     */
    private void storePeers() {
        boolean keyDeleted = context.keyProofs.isPending();
        if (!admission.isComplete() && !keyDeleted) {
            return;
        }
        List<Advertisement> peers = view.peers().stream()
                .map(peer -> members.peer(peer.name()))
                .filter(member -> member != null && context.keyProofs.mayStore(member))
                .toList();
        if (peers.equals(storedPeers)) {
            // Equal claims may be other objects, and the next comparison is faster with the present ones.
            storedPeers = peers;
        } else if (!peers.isEmpty() || members.left() > 0 || keyDeleted) {
            storedPeers = peers;
            context.peerStore.accept(peers);
        }
    }

    /** Without a result the kernel could not be read or written. The status then shows its last known state. */
    private Status status(@Nullable ReconcileResult result, String broken) {
        boolean up = result == null ? context.reconciler.tunnelUp() : result.tunnelUp();
        int before = up ? status.routesInstalled() : 0;
        return new Status(
                up,
                admission.isComplete(),
                result == null
                        ? status.routesDesired()
                        : result.desired().routes().size(),
                result == null ? before : result.installed(),
                members.isolated(),
                result == null ? status.view() : result.view(),
                viewHash,
                problems.after(result, broken, members, claim),
                members.cached(),
                result != null,
                members.silent());
    }
}
