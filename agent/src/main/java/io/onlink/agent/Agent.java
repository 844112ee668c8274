package io.onlink.agent;

import io.onlink.gossip.swim.Lag;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.Departure;
import io.onlink.mesh.KeyProofs;
import io.onlink.mesh.LocalClaim;
import io.onlink.mesh.LocalConstraints;
import io.onlink.mesh.MemberTable;
import io.onlink.mesh.MembershipSnapshot;
import io.onlink.mesh.NodeKeyCheck;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.PeerView;
import io.onlink.mesh.RecentDuplicates;
import io.onlink.mesh.Rejection;
import io.onlink.mesh.ViewHash;
import io.onlink.route.Change;
import io.onlink.route.Dump;
import io.onlink.route.Hop;
import io.onlink.route.KernelException;
import io.onlink.route.Link;
import io.onlink.route.PathFacts;
import io.onlink.route.PeerIndex;
import io.onlink.route.ReconcileResult;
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
import java.util.stream.LongStream;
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

    /** The loop's rest after a pass, for each peer: half a second with 5,000. News of that time shares the next pass. */
    private static final Duration REST = Duration.ofNanos(100_000);

    /** The same after events that needed no pass. */
    private static final Duration SHORT_REST = REST.dividedBy(5);

    /** Above this many peers, news that changes no claim waits {@link #UNHURRIED} for its pass. Only the status is late then. */
    static final int LARGE_MESH = 1000;

    private static final Duration UNHURRIED = Duration.ofSeconds(5);

    private final NodeSettings settings;
    private final Set<Ipv4> seedAddresses = new HashSet<>();
    private final AgentContext context;
    private final MemberTable members;
    private final LocalClaim claim;
    private final NodeKeyCheck keyCheck;
    private final RecentDuplicates duplicates;
    private final RetrySchedule schedule;
    private final RepairBackoff backoff = new RepairBackoff();
    private final ChangeLog changeLog = new ChangeLog();
    private final LoopProblems problems = new LoopProblems();
    private final Lag lag = new Lag();
    private final long startedAt;

    /** What gossip reported last, the part of it that node keys allow, and the part of that which counts. */
    private MembershipSnapshot reported = MembershipSnapshot.NONE;

    private MembershipSnapshot heard = MembershipSnapshot.NONE;

    private MembershipSnapshot gossip = MembershipSnapshot.NONE;

    /** When the first gossip that led to this pass arrived. */
    private OptionalLong gossipAt = OptionalLong.empty();

    /** Whether routes of the previous run stay although no member claims them. */
    private boolean adopting = true;

    private long adoptingUntil = Long.MAX_VALUE;

    /** How many hosts those routes lead to, while the view is incomplete. */
    private int adoptedHosts;

    /** Subnets that a member has claimed since the start. While adopting, only their routes may be deleted. */
    private final Set<Prefix> claimedSubnets = new HashSet<>();

    // The state after the previous pass.
    private Status status = Status.STARTING;
    private PeerView view = PeerView.EMPTY;
    private List<Hop> hops = List.of();
    private PeerIndex index = PeerIndex.NONE;
    private OptionalLong linksDueAt = OptionalLong.empty();
    private long restUntil;
    private OptionalLong newsDueAt = OptionalLong.empty();
    private LongSupplier viewHash = Status.STARTING.viewHash();
    private boolean wasGood;

    /** The tunnel's MTU after the last pass; 0 before the first. */
    private int tunnelMtu;

    private Set<Prefix> conflicts = Set.of();
    private @Nullable List<Advertisement> storedPeers;
    private @Nullable Decided decided;

    /** Most passes have the same claims as the one before. */
    private record Decided(LocalConstraints here, List<Advertisement> claims, PeerView view) {}

    /** Starts with the advertisement {@code self}. A seeded random generator makes a run repeatable. */
    public Agent(NodeSettings settings, Advertisement self, AgentContext context, RandomGenerator random) {
        this.settings = settings;
        this.context = context;
        settings.seeds().forEach(seed -> seed.address().ifPresent(seedAddresses::add));
        long now = context.clock.getAsLong();
        this.startedAt = now;
        this.claim = new LocalClaim(self, settings.rules());
        this.duplicates = new RecentDuplicates(self);
        this.members = new MemberTable(
                new MemberTable.Policy(
                        settings.hold(), settings.holdLimitsTunnel(), settings.keepWhenIsolated(), this::isCredible),
                context.keyProofs);
        this.keyCheck = new NodeKeyCheck(members, settings.rules(), context.exclusions, context.membership::confirm);
        List<Advertisement> cached = context.cachedPeers.stream()
                .filter(peer ->
                        !peer.name().equals(self.name()) && isCredible(peer) && !context.exclusions.isRemoved(peer))
                .toList();
        members.restore(cached, settings.cachedPeersMaxAge(), now);
        this.schedule = new RetrySchedule(settings.resync(), random, now);
        if (members.cached() > 0) {
            LOG.info(
                    "routing to the peers of the previous run until another host answers; peers: {}", members.cached());
        }
    }

    private boolean isCredible(Advertisement peer) {
        return !peer.nodeIp().equals(settings.links().nodeIp())
                && settings.rules().refuse(peer).isEmpty();
    }

    /** Runs until a stop or leave event. Returns true for leave. */
    public boolean run() throws InterruptedException {
        pass("startup", false);
        while (true) {
            long now = context.clock.getAsLong();
            long due = now + Math.max(idle(now), restUntil - now);
            context.events.rest(restUntil - now);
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

    /** Kernel notifications may be delayed on purpose, so their waiting time does not count. */
    private void measureLag(EventQueue.Batch batch, long due) {
        long now = context.clock.getAsLong();
        boolean kernelOnly = batch.kernelChanged() || batch.overrun();
        long since = batch.times().queuedAt().orElse(kernelOnly ? now : due);
        lag.late(now, Math.min(now - since, now - restUntil));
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
            long heard = now + CATCH_UP.toNanos();
            adoptingUntil = adoptingUntil == Long.MAX_VALUE || adoptingUntil - heard > 0 ? adoptingUntil : heard;
        }
    }

    /** How late the loop was recently. Any thread. */
    public Lag lag() {
        return lag;
    }

    /** Takes in a batch of events and runs one pass. */
    void handle(EventQueue.Batch batch) {
        gossipAt = batch.times().gossipAt();
        long now = context.clock.getAsLong();
        boolean changed = !batch.confirmed().isEmpty();
        boolean updated = batch.gossip() != null || changed || untilUpdate(now) <= 0;
        if (updated) {
            reported = batch.gossip() != null ? batch.gossip() : reported;
            MembershipSnapshot before = gossip;
            List<Rejection> doubted = keyCheck.rejections();
            update(keyCheck.filter(reported, batch.confirmed(), now));
            changed |= batch.gossip() == null && !(gossip.equals(before) && doubted.equals(keyCheck.rejections()));
            changed |= problems.unconfirmed(keyCheck.unconfirmed());
        }
        for (EventQueue.Answer answer : batch.answers()) {
            changed |= members.answered(answer.name(), answer.boot(), answer.reachability(), now);
        }
        for (Advertisement peer : batch.deleted()) {
            changed |= members.deleted(peer, now);
        }
        boolean event = batch.gossip() != null || changed || batch.pathsChanged();
        boolean kernel = batch.kernelChanged() || batch.overrun();
        boolean asking =
                updated || !batch.answers().isEmpty() || members.untilDue(now).orElse(1) == 0;
        boolean unhurried = event && !batch.pathsChanged() && !kernel && changesNoClaim(now);
        if (unhurried) {
            newsDueAt = OptionalLong.of(newsDueAt.orElse(now + UNHURRIED.toNanos()));
        }
        if ((unhurried || (asking && !event && !kernel)) && untilPass(now) > 0) {
            members.due(now).forEach(context.askHost);
            restUntil = now + SHORT_REST.toNanos() * view.peers().size();
            return;
        }
        pass(event ? "event" : kernel ? "netlink" : "timer", batch.overrun());
    }

    private boolean changesNoClaim(long now) {
        return view.peers().size() > LARGE_MESH
                && status.viewComplete() == gossip.complete()
                && decided != null
                && decided.claims.equals(members.claims(now));
    }

    private void update(MembershipSnapshot snapshot) {
        long now = context.clock.getAsLong();
        heard = snapshot;
        duplicates.waitLonger(context.membership.agreementDelay());
        MembershipSnapshot others = claim.others(snapshot, duplicates.among(snapshot.alive(), now));
        if (others.complete() && !gossip.complete()) {
            adoptingUntil = now + settings.hold().toNanos();
            int count = others.alive().size();
            LOG.info(
                    "connected to the mesh; {}", count == 0 ? "no other host has joined yet" : "other hosts: " + count);
        }
        gossip = others;
        members.gossip(others, now);
    }

    /** How long the loop may wait for events, in nanoseconds. The clock may start anywhere, also below 0. */
    long idle(long now) {
        return Math.min(
                Math.min(untilPass(now), untilUpdate(now)),
                members.untilDue(now).orElse(Long.MAX_VALUE));
    }

    /** Nanoseconds until the last snapshot of gossip has to be judged again. */
    private long untilUpdate(long now) {
        return LongStream.concat(duplicates.until().stream(), keyCheck.dueAt(now).stream())
                .map(at -> at - now)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Nanoseconds until a pass is due without any event. */
    private long untilPass(long now) {
        long next = schedule.next() - now;
        next = Math.min(next, members.untilChange(now).orElse(Long.MAX_VALUE));
        next = newsDueAt.isPresent() ? Math.min(next, newsDueAt.getAsLong() - now) : next;
        next = linksDueAt.isPresent() ? Math.min(next, linksDueAt.getAsLong() - now) : next;
        return adopting && adoptingUntil != Long.MAX_VALUE ? Math.min(next, adoptingUntil - now) : next;
    }

    /** How long kernel notifications alone must wait, in nanoseconds. */
    long pause(long now) {
        return backoff.pause(now);
    }

    private void pass(String trigger, boolean overrun) {
        long start = context.clock.getAsLong();
        newsDueAt = OptionalLong.empty();
        members.expire(start);
        Map<NodeName, Departure> departures = members.departures();
        boolean adoptionEnds = adopting && adoptionEnds(start);
        List<Advertisement> claims = updateMembers(departures, start);
        if (adoptionEnds) {
            adopting = false;
            claimedSubnets.clear();
        }
        PathFacts paths = context.paths.get();
        ReconcileResult result = null;
        List<Change> repairs = List.of();
        Optional<Change.SetMtu> newMtu = Optional.empty();
        List<Rejection> rejections = List.of();
        try {
            result = context.reconciler.reconcile(
                    dump -> admit(dump, claims), this::mayDelete, paths, OptionalLong.of(start));
            newMtu = newMtu(result);
            repairs = adoptionEnds ? List.of() : repairs(result, newMtu);
            remember(result.view());
            hops = result.hops();
            String reason = repairs.isEmpty() ? trigger : "drift";
            rejections = changeLog.pass(reason, result, context.clock.getAsLong());
            status = status(result, "");
            storePeers();
            schedule.after(result.settled(), result.refused(), context.clock.getAsLong());
        } catch (KernelException e) {
            schedule.afterBroken(context.clock.getAsLong());
            status = status(null, e.text());
        }
        linksDueAt = result != null && result.tunnelUp() ? context.reconciler.dueAt() : OptionalLong.empty();
        index = index.updated(hops, heard.alive());
        long end = context.clock.getAsLong();
        restUntil = end + REST.toNanos() * view.peers().size();
        slowDownRepairs(trigger, result, end - start, end);
        PassReport report = new PassReport(
                trigger,
                end - start,
                result,
                status,
                new PassReport.Members(members.alive(), members.lost().size(), members.isolated(), members.left()),
                overrun,
                repairs,
                newMtu,
                new PassReport.News(heard.alive(), members.peers(), heard.left(), gossipAt, departures, rejections),
                index,
                paths,
                context.paths);
        wasGood = result != null && result.good();
        conflicts = report.conflicts();
        context.reports.accept(report);
        context.keyProofs.afterPass(members.peers(), wasGood && !adopting, end);
    }

    /**
     * After the deletion of a key, adoption ends earlier, and also without a view of the mesh: a route of the previous run
     * may lead to a host that has no other key.
     */
    private boolean adoptionEnds(long now) {
        long latest = now + KeyProofs.GRACE.toNanos();
        if (context.keyProofs.isPending() && (adoptingUntil == Long.MAX_VALUE || adoptingUntil - latest > 0)) {
            adoptingUntil = latest;
        }
        if (adoptingUntil == Long.MAX_VALUE || now - adoptingUntil < 0) {
            return false;
        }
        adoptingUntil = latest;
        return gossip.complete() || members.expelsUnknown(adoptedHosts);
    }

    /** Asks the hosts of lost peers and ranks this node's claim. Returns all claims that count now. */
    private List<Advertisement> updateMembers(Map<NodeName, Departure> departures, long now) {
        ChangeLog.members(members, departures);
        members.due(now).forEach(context.askHost);
        view.peers().stream()
                .filter(peer -> adopting && departures.containsKey(peer.name()))
                .forEach(peer -> claimedSubnets.addAll(peer.destinations()));
        List<Advertisement> claims = members.claims(now);
        schedule.wants(claims);
        if (now - startedAt > LocalClaim.TRIAL.toNanos()) {
            claim.keepName();
        }
        boolean changed = claim.reconsider(members.peers(), gossip.complete());
        changed |= claim.answer(
                members.held(view.peers(), claim.now().reservations().held()));
        if (changed) {
            context.claimStore.accept(claim.local());
            context.membership.advertise(claim.now());
        }
        return claims;
    }

    /** Decides which claims get routes, given the addresses and links that this host has now. */
    private PeerView admit(Dump dump, List<Advertisement> claims) {
        if (claim.attach(settings.attachment(dump))) {
            context.membership.advertise(claim.now());
        }
        Set<Ipv4> reserved = seedsInUse();
        reserved.addAll(dump.gateways());
        LocalConstraints here = new LocalConstraints(
                claim.local(),
                settings.rules(),
                dump.networksWithout(
                        List.of(settings.links().tunnel(), settings.links().bridge())),
                reserved,
                dump.addresses());
        if (decided == null || !decided.here.equals(here) || !decided.claims.equals(claims)) {
            decided = new Decided(here, claims, PeerView.of(here, claims, members::advertised));
        }
        PeerView admitted = decided.view;
        if (adopting && !gossip.complete()) {
            AdoptedRoutes adopted = AdoptedRoutes.of(dump, claimedSubnets);
            adoptedHosts = adopted.hosts();
            admitted = adopted.withoutConflicts(admitted);
        }

        List<Rejection> rejections = new ArrayList<>();
        admitted.rejections().forEach(rejection -> rejections.add(withAdvice(rejection)));
        rejections.addAll(keyCheck.rejections());
        gossip.malformed()
                .forEach(m -> rejections.add(new Rejection(m.member(), Rejection.Reason.MALFORMED, m.reason())));
        return new PeerView(admitted.peers(), rejections, admitted.lans());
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
        return !adopting || claimedSubnets.contains(dst) || coversAMember(dst);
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

    /**
     * Changes that repair what another program did: the previous pass left nothing to do, and the peers are the same. A
     * route that replaces a conflicting one is no repair, nor is an MTU that follows the underlay's.
     */
    private List<Change> repairs(ReconcileResult result, Optional<Change.SetMtu> newMtu) {
        if (!wasGood || !result.view().equals(view) || !result.hops().equals(hops)) {
            return List.of();
        }
        return result.applied().stream()
                .filter(change -> !(change instanceof Change.AddRoute add
                        && conflicts.contains(add.route().dst())))
                .filter(change -> !isRoutine(change) && !isRenewal(change, result))
                .filter(change -> !newMtu.equals(Optional.of(change)))
                .toList();
    }

    /**
     * Unused links, ports and WireGuard peers are deleted some time after their last use, udev sets the filter of each new link, WireGuard moves endpoints, and
     * unreachable routes give way to new addresses of the underlay.
     */
    static boolean isRoutine(Change change) {
        return change instanceof Change.DeleteLink
                || change instanceof Change.DeleteWireGuardPeer
                || change instanceof Change.SetLooseFilter
                || change instanceof Change.SetWireGuardEndpoint
                || (change instanceof Change.SetUnreachable route && !route.present())
                || (change instanceof Change.SetUdpPort port && !port.open());
    }

    /** The pass itself has deleted this WireGuard peer, because it was stuck. */
    private static boolean isRenewal(Change change, ReconcileResult result) {
        return change instanceof Change.SetWireGuardPeer set
                && result.applied()
                        .contains(new Change.DeleteWireGuardPeer(
                                set.link(), set.peer().key()));
    }

    /** The change of the tunnel's MTU, if the last pass wanted another value: then the underlay's MTU has changed. */
    private Optional<Change.SetMtu> newMtu(ReconcileResult result) {
        int before = tunnelMtu;
        tunnelMtu = result.dump().link(settings.links().tunnel()).map(Link::mtu).orElse(0);
        return result.applied().stream()
                .filter(Change.SetMtu.class::isInstance)
                .map(Change.SetMtu.class::cast)
                .filter(set -> before != 0 && set.link().equals(settings.links().tunnel()) && set.mtu() != before)
                .findFirst();
    }

    private void slowDownRepairs(String trigger, @Nullable ReconcileResult result, long nanos, long now) {
        boolean changed = result != null && (!result.applied().isEmpty() || context.reconciler.filterRepaired());
        if (backoff.after(trigger.equals("netlink") && changed, nanos, now)) {
            LOG.warn("another program keeps changing Onlink's routes; limiting repairs to one per second"
                    + " ('ip -ts monitor all' shows which program)");
        }
    }

    private void remember(PeerView now) {
        if (adopting) {
            now.peers().stream()
                    .filter(peer -> !members.isCached(peer.name()))
                    .forEach(peer -> claimedSubnets.addAll(peer.destinations()));
        }
        Advertisement self = claim.now();
        Set<NodeName> lost = members.lost().keySet();
        Collection<Advertisement> claims = settings.site().network().isEmpty() ? List.of() : members.peers();
        viewHash = () -> ViewHash.of(self, now, lost, claims);
        view = now;
    }

    /**
     * Keeps the last peers if all are lost, because this host may be isolated. Peers that left are removed, and so
     * are all lost ones after the deletion of a key: the next run must not take them back.
     */
    private void storePeers() {
        boolean keyDeleted = context.keyProofs.isPending();
        if (!gossip.complete() && !keyDeleted) {
            return;
        }
        List<Advertisement> peers = view.peers().stream()
                .map(peer -> members.peer(peer.name()))
                .filter(member -> member != null && context.keyProofs.mayStore(member))
                .toList();
        if (!peers.equals(storedPeers) && (!peers.isEmpty() || members.left() > 0 || keyDeleted)) {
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
                gossip.complete(),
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
                members.lost());
    }
}
