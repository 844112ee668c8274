package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.linux.model.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * This class checks the invariants that must hold during a simulation of a mesh. All times are virtual.
 *
 * <p>An agent is "healthy" while it runs and is not paused, a path while it is open both ways, a kernel while only the
 * agent has changed it, and the network while it loses at most a fifth of the packets and delays them by at most
 * 300 ms. A "claim" is what a host advertises: its name, address and subnets. A "view" is an agent's list of members.
 * The "guard" is the packet filter for tunnel traffic. A "carrier" is a tunnel type (IPIP, UDP, WireGuard), and a
 * "standby route" serves only to probe a tunnel type that is not in use. A "placeholder" is the dummy address that
 * identifies a host behind shared NAT. A host is "lasting" unless the setting {@code ephemeral} tells its peers to
 * forget it when it dies. The setting {@code hold} is the time for which routes to a lost peer are kept. A "false
 * message" is gossip forged by a malicious member. "At the end" means at the end of the simulation. A view is
 * "complete" once the agent believes that it knows all members. An agent is "ready" when it reports that it can carry
 * traffic: its tunnel is up, its view is complete and its routes are installed.
 *
 * <p>I2, I8 and I13 check the rules in the comment of {@link io.onlink.core.mesh.member.PeerState}. I2 checks that
 * routes to a peer are removed in time, and I8 checks that they are not removed too early.
 *
 * <ul>
 *   <li>I1: two hosts have exactly the routes to one another after they have been healthy, and connected with one
 *       another and with one gossip seed, for 30 s. After a fault of the kernel the limit is 35 s, which includes one
 *       periodic comparison of the kernel with the wanted routes. If another program changes these routes, they are
 *       repaired within 3 s. An agent that has not reached any seed assumes that each route marked as Onlink's stems
 *       from its previous run, and keeps that route.
 *   <li>I2: a host has no route to a peer that has been without power or unreachable for 15 s. It has no route to a
 *       peer that left 10 s ago and was reachable then. Neither rule applies to a host that was connected with no other
 *       host in that time. A host has no route to a peer whose agent has ended and whose kernel answers no probes
 *       through the tunnel, after {@code hold} (60 s) plus 30 s.
 *   <li>I3: an agent never changes another program's route, even when it leaves the mesh.
 *   <li>I4: routes to a prefix that a host owns, or to a part of one, never form a loop. Routes to a prefix that only
 *       malicious members claim form no loop 30 s after the last false message, among hosts that have been healthy and
 *       connected for that time.
 *   <li>I5: no agent installs a route that overlaps its own subnets or the underlay, or that is outside the overlay.
 *   <li>I6: the guard is installed before any change that lets packets in. It admits packets from a route's destination
 *       prefix before the route is added and until after the route is removed. The guard is repaired within 3 s. At the
 *       end it admits packets from the routed prefixes and no others. All this holds for each carrier and for standby
 *       routes. The guard's rule for a carrier's link or UDP port is in place before the link or port exists and until
 *       it is gone.
 *   <li>I7: killing an agent changes nothing in the kernel, and neither does an agent that has ended.
 *   <li>I8: no agent removes a route to a host that has power, has not left, and has been reachable ever since gossip
 *       stopped listing it as alive, while at most 5 % of packets are lost and the outgoing packets of at most one host
 *       are queued, for at most 3 s. The route stays while the peer answers probes through the tunnel, if gossip has
 *       reported the peer since the agent's start or the agent's on-disk peer cache lists the peer. In all other cases
 *       the route stays for at least {@code hold} less 5 s. A route that exists only because of a false claim does not
 *       count. Neither does a route that a false claim takes from a peer without a seniority.
 *   <li>I9: no agent's loop spins, and false messages never make an agent list more than {@value #MAX_MEMBERS} members.
 *   <li>I10: no agent changes its kernel, including IPsec states and policies, later than {@code hold} plus 45 s after
 *       the last fault. The exception is closing a UDP port, which happens six minutes after the port's last use. For a
 *       host that chooses its subnet after the last fault, the limit counts from that choice, because its agent starts
 *       only then.
 *   <li>I11: at the end all agents, if there are at least two, have equal views and are ready. They have exactly the
 *       routes to each other and to hosts that run no agent but answer probes through the tunnel. If an agent has
 *       removed its routes to an unresponsive peer, it may also have a route to that peer's tunnel address, to probe
 *       for the peer's return.
 *   <li>I12: while no path is cut, the first view that an agent considers complete contains every agent that has been
 *       healthy. In a run with false messages a member may appear in the view a second later: denying false reports of
 *       its death raises the member's gossip version number (incarnation), and an agent accepts a very high number only
 *       after asking the member directly.
 *   <li>I13: a host that hears from no other host, and has routes to four peers or more, removes no route.
 *   <li>I14: no host chooses a subnet that another host has or routes, if the two have been connected for 10 s. Hosts
 *       that were not connected may choose the same subnet; then one of them gives it up.
 *   <li>I15: with {@code encrypt: require}, once a host has had a route to a peer's subnet via that peer, no packet for
 *       that subnet leaves the host unencrypted: the outer packets of each route match an IPsec policy that encrypts or
 *       blocks, and a subnet without a tunnel route has a route of type {@code unreachable}. This holds until the host
 *       leaves the mesh, and after a reboot from the agent's start.
 *   <li>I16: at the end each pair of agents uses the most preferred carrier that their settings and the network allow,
 *       and packets pass in both directions. If both agents encrypt, their packets are encrypted and unencrypted ones
 *       are dropped. If one requires encryption and the other has it off, no packet passes. No tunnel link is left
 *       without a route, unless its peer has no agent.
 *   <li>I17: in a run in which some pairs of hosts have no direct path, no packet loops. In the run's last 30 s,
 *       packets pass between all hosts that reach each other or have a common neighbour that relays, and only hosts
 *       that do not reach each other use a relay. If all hosts reach only one hub host and there are no other faults,
 *       no host is declared dead. Runs with missing direct paths also check I3 to I7, I9 and I15.
 *   <li>I18: I17 also holds if hosts share a NAT router. Nothing is sent to a placeholder, and a host that uses a
 *       placeholder as the next hop of a route also has a route of type {@code unreachable} to that placeholder.
 *       Without faults, no route is removed, and no agent mistakes its own change for that of another program.
 *   <li>I19: if a host has removed its routes to a peer during an outage, it has them again 30 s after the outage ends,
 *       even while the peer's agent is stopped or paused. The outage must be shorter than nine minutes, and the host's
 *       own agent must not restart.
 *   <li>I20: a host that returns after an absence still has its subnet. No other host chooses that subnet meanwhile, if
 *       the choosing host is connected with a host that has routed the subnet and has kept its state files. This does
 *       not hold after false messages, or for a subnet that two hosts have had.
 *   <li>I21: 20 s after all network faults have ended, all agents agree on which hosts they expect in the mesh. They
 *       expect each lasting host that runs or has died. They do not expect a host that has left, was dropped by
 *       {@code onlink forget} or {@code onlink remove}, or whose address another lasting host has taken over. They
 *       reserve the subnets of each dead host, and list it for monitoring. An agent need not know of events that happen
 *       while its own host is out of the mesh.
 * </ul>
 */
final class Invariants {
    static final int MAX_MEMBERS = 12_000;
    private static final int MAX_REPORTED = 10;
    private static final long SECOND = VirtualTime.SECOND;
    private static final long NEVER = Long.MIN_VALUE / 2;
    static final long RECOVERY = HealthTimer.RECOVERY;
    private static final long DIRECT_QUERY = SECOND;
    private static final long CONNECTED = 10 * SECOND;
    private static final long DETECTION = 15 * SECOND;
    static final long KERNEL_RECOVERY = 35 * SECOND;
    static final long HOLD = io.onlink.core.loop.BareAgent.HOLD.toNanos();
    private static final long SETTLING_LIMIT = HOLD + 45 * SECOND;
    private static final Prefix UNDERLAY = Prefix.parse("172.16.0.0/16");

    /** A watcher is told of changes to one host's simulated kernel and packet filter, and of violated invariants. */
    interface Watcher extends ModelKernel.Watcher, ModelGuard.Watcher {
        @Override
        void violated(String what);
    }

    private final World world;
    private final GuardChecks guardChecks;
    private final RouteRetentionChecks retentionChecks;
    private final CarrierChecks carrierChecks;
    private final EncryptionChecks encryptionChecks;
    private final SubnetChecks subnetChecks;
    private final Map<SimHost, Long> chosenAt = new HashMap<>();
    private long lastFalseMessage = NEVER;
    private final Map<List<SimHost>, Long> silentSince = new HashMap<>();
    private final Map<List<SimHost>, Long> tunnelSilentSince = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    Invariants(World world) {
        this.world = world;
        this.subnetChecks = new SubnetChecks(world);
        this.guardChecks = new GuardChecks(world);
        this.retentionChecks = new RouteRetentionChecks(world);
        this.carrierChecks = new CarrierChecks(world);
        this.encryptionChecks = new EncryptionChecks(world);
    }

    SubnetChecks subnetChecks() {
        return subnetChecks;
    }

    boolean hadFalseMessages() {
        return lastFalseMessage != NEVER;
    }

    List<String> violations() {
        return violations;
    }

    void violated(String what) {
        if (violations.size() < MAX_REPORTED) {
            violations.add(String.format(Locale.ROOT, "%.3f s: %s", world.time().now() / 1e9, what));
        }
    }

    /**
     * Records that a malicious member has just sent false gossip, which may cause routes to hosts that do not exist.
     */
    void falseMessageSent() {
        lastFalseMessage = now();
    }

    /** Returns the time since a malicious member last sent a false message. */
    long sinceFalseMessage() {
        return now() - lastFalseMessage;
    }

    private long now() {
        return world.time().now();
    }

    /**
     * Checks invariant I12: when the agent of {@code host} first believes that it knows all members, its list of
     * members ({@code known}) contains each peer whose agent has run without a pause for 30 s.
     */
    void firstCompleteView(SimHost host, Set<NodeName> known) {
        if (!world.plan().broken() && world.network().isConnectedFor(RECOVERY)) {
            world.hosts().stream()
                    .filter(peer -> peer != host
                            && peer.agentHealth.healthyFor(now()) >= RECOVERY
                            && shareHealthySeed(peer, peer))
                    .filter(peer -> !known.contains(peer.name))
                    .forEach(peer -> missingFromView(host, peer, known));
        }
    }

    private void missingFromView(SimHost host, SimHost peer, Set<NodeName> known) {
        if (lastFalseMessage == NEVER) {
            violated("I12: " + host + " considers its view complete and does not know " + peer);
        } else {
            world.time().in(DIRECT_QUERY, () -> checkKnown(host, peer, known));
        }
    }

    /**
     * Checks that no other host has or routes the subnet that {@code host} has just chosen for itself. The call comes
     * before {@code host} creates its tunnel link.
     */
    void subnetChosen(SimHost host, Prefix subnet) {
        chosenAt.put(host, now());
        subnetChecks.chosen(host, subnet, other -> couldObject(other, host));
        if (sinceFalseMessage() < RECOVERY) {
            return;
        }
        for (SimHost other : world.hosts()) {
            if (other == host || !couldObject(other, host)) {
                continue;
            }
            if (other.subnets.stream().anyMatch(subnet::overlaps)) {
                violated("I14: " + host + " chooses " + subnet + ", but " + other + " has " + other.subnets);
            }
            other.kernel.gateways().forEach((dst, gateway) -> {
                // Two kinds of routes do not show that a subnet is in use: a route whose gateway a simulated fault has
                // forged, and a /32 route that exists only to probe an unreachable host.
                if (subnet.overlaps(dst)
                        && !dst.isSingleAddress()
                        && !gateway.equals(host.ip)
                        && !gateway.equals(EncryptionChecks.FORGED)) {
                    violated("I14: " + host + " chooses " + subnet + ", but " + other + " routes " + dst + " to "
                            + gateway);
                }
            });
        }
    }

    private boolean couldObject(SimHost other, SimHost host) {
        return other.processHealth.healthyFor(now()) >= CONNECTED
                && world.network().path(host, other).healthyFor(now()) >= CONNECTED
                && (world.network().isConnectedFor(CONNECTED) || shareHealthySeed(host, other))
                && world.network().withinLimits.healthyFor(now()) >= CONNECTED;
    }

    private void checkKnown(SimHost host, SimHost peer, Set<NodeName> known) {
        boolean healthy =
                host.agentHealth.healthyFor(now()) >= DIRECT_QUERY && peer.agentHealth.healthyFor(now()) >= RECOVERY;
        if (healthy && world.network().isConnectedFor(RECOVERY) && !known.contains(peer.name)) {
            violated("I12: " + host + " considered its view complete a second ago and does not know " + peer);
        }
    }

    Watcher watcher(SimHost host) {
        return new Watcher() {
            @Override
            public void guardChanges(InstalledGuard before, InstalledGuard after) {
                guardChecks.guardChanges(host, before, after);
            }

            @Override
            public void guardChanged(boolean byAgent) {
                guardChecks.changed(host, byAgent);
            }

            @Override
            public void kernelChanged(boolean byAgent) {
                guardChecks.changed(host, byAgent);
                encryptionChecks.changed(host);
            }

            @Override
            public void interrupted() {
                host.kernelHealth.restart(now());
            }

            @Override
            public void wrote(List<Change> changes, Map<Prefix, Ipv4> before, Map<Prefix, Ipv4> after) {
                world.log(() -> host + " writes " + changes);
                world.time().addToHash(changes.toString().hashCode());
                checkSettled(host, changes);
                changes.forEach(change -> checkAddedRoute(host, change));
                if (!world.plan().broken()) {
                    retentionChecks.wrote(host, before, after);
                }
                if (world.plan().nat()) {
                    world.routers().wrote(host, before, after);
                }
                guardChecks.wrote(host, changes, before, after);
            }

            @Override
            public void violated(String what) {
                Invariants.this.violated(host + ": " + what);
            }
        };
    }

    /**
     * Checks the invariants after each change of an IPsec state or policy on the host. Only agents make such changes.
     */
    void ipsecChanged(SimHost host) {
        world.log(() -> host + " has IPsec policies: " + host.ipsec.policies().size() + ", states: "
                + host.ipsec.states().size());
        world.time().addToHash(host.ipsec.policies().size());
        if (host.agent == null) {
            violated("I7: " + host + " changes IPsec without an agent");
        }
        if (isSettled()) {
            violated("I10: " + host + " still changes IPsec");
        }
        encryptionChecks.changed(host);
    }

    /** Tells the packet filter checks and the encryption checks that the host has lost all kernel state. */
    void rebooted(SimHost host) {
        guardChecks.changed(host, false);
        encryptionChecks.rebooted(host);
    }

    private boolean isSettled() {
        return !world.plan().broken() && now() > world.plan().faultsEnd() + SETTLING_LIMIT;
    }

    private void checkSettled(SimHost host, List<Change> changes) {
        if (isSettled()
                && now() > chosenAt.getOrDefault(host, 0L) + SETTLING_LIMIT
                && !changes.stream().allMatch(change -> change instanceof Change.SetUdpPort port && !port.open())) {
            violated("I10: " + host + " still writes " + changes);
        }
    }

    private void checkAddedRoute(SimHost host, Change change) {
        Prefix dst;
        if (change instanceof Change.AddRoute add) {
            dst = add.route().dst();
            agentOf(host).routeAdded(dst);
        } else if (change instanceof Change.ReplaceRoute replace) {
            dst = replace.after().dst();
        } else {
            return;
        }
        boolean inside = SimHost.POLICY.overlay().stream().anyMatch(overlay -> overlay.contains(dst));
        if (!inside || dst.overlaps(UNDERLAY) || host.subnets.stream().anyMatch(dst::overlaps)) {
            violated("I5: " + host + " applies " + change);
        }
        Set<SimHost> loop = loop(host, dst);
        if (!loop.isEmpty()
                && world.hosts().stream().anyMatch(any -> any.subnets.stream().anyMatch(dst::overlaps))) {
            violated("I4: " + dst + " is routed in a loop: " + loop);
        }
    }

    /**
     * Follows the routes to {@code dst} from host to host, beginning at {@code start}. Returns the visited hosts if the
     * routes run into a loop, and otherwise an empty set.
     */
    private Set<SimHost> loop(SimHost start, Prefix dst) {
        Set<SimHost> seen = new LinkedHashSet<>();
        SimHost at = start;
        while (at != null && at.subnets.stream().noneMatch(subnet -> subnet.contains(dst))) {
            if (!seen.add(at)) {
                return seen;
            }
            Ipv4 gateway = at.kernel.gateways().get(dst);
            at = gateway == null ? null : world.network().host(gateway);
        }
        return Set.of();
    }

    /**
     * Checks that no route of the host leads into a routing loop that persists. A short loop is allowed: if false
     * advertisements assign an unowned prefix to two hosts, each may route it to the other until both hosts have
     * received both advertisements.
     */
    private void checkLoops(SimHost host) {
        for (Prefix dst : host.kernel.gateways().keySet()) {
            Set<SimHost> loop = loop(host, dst);
            if (!loop.isEmpty()
                    && loop.stream()
                            .allMatch(
                                    one -> one.agentHealth.healthyFor(now()) >= RECOVERY && agreeOnClaims(one, loop))) {
                violated("I4: " + dst + " is still routed in a loop: " + loop);
            }
        }
    }

    private boolean agreeOnClaims(SimHost one, Set<SimHost> all) {
        return sinceFalseMessage() >= RECOVERY
                && all.stream()
                        .allMatch(other -> other == one
                                || (world.network().path(one, other).healthyFor(now()) >= RECOVERY
                                        && shareHealthySeed(one, other)));
    }

    private static SimAgent agentOf(SimHost host) {
        return Objects.requireNonNull(host.agent);
    }

    /** Returns whether some gossip seed has had a running agent and working paths to both hosts for at least 30 s. */
    private boolean shareHealthySeed(SimHost a, SimHost b) {
        return world.hosts().subList(0, world.plan().seedHosts()).stream()
                .anyMatch(seed -> seed.agentHealth.healthyFor(now()) >= RECOVERY
                        && (seed == a || world.network().path(a, seed).healthyFor(now()) >= RECOVERY)
                        && (seed == b || world.network().path(b, seed).healthyFor(now()) >= RECOVERY));
    }

    /**
     * Records since when {@code peer} has not answered {@code host}, separately for the underlay and for the tunnel.
     */
    private void recordAnswers(SimHost host, SimHost peer) {
        List<SimHost> pair = List.of(host, peer);
        record(silentSince, pair, world.network().answers(host, peer));
        record(tunnelSilentSince, pair, world.network().answersThroughTunnel(host, peer));
    }

    private void record(Map<List<SimHost>, Long> since, List<SimHost> pair, boolean answers) {
        if (answers) {
            since.remove(pair);
        } else {
            since.putIfAbsent(pair, now());
        }
    }

    private long durationOf(Map<List<SimHost>, Long> since, SimHost host, SimHost peer) {
        return now() - since.getOrDefault(List.of(host, peer), now());
    }

    /** Checks the invariants that must hold at any time. */
    void check() {
        if (world.plan().broken()) {
            new BrokenPairs(world).check();
            return;
        }
        for (SimHost host : world.hosts()) {
            world.hosts().forEach(peer -> recordAnswers(host, peer));
        }
        if (world.network().withinLimits.healthyFor(now()) < RECOVERY) {
            return;
        }
        for (SimHost host : world.hosts()) {
            boolean healthy = host.agentHealth.healthyFor(now()) >= RECOVERY
                    && host.kernelHealth.healthyFor(now()) >= KERNEL_RECOVERY;
            if (healthy) {
                Map<Prefix, Ipv4> routes = host.kernel.gateways();
                world.hosts().stream().filter(peer -> peer != host).forEach(peer -> checkPeer(host, peer, routes));
                retentionChecks.checkReturns(host);
                checkMemberCount(host);
                checkLoops(host);
            }
        }
    }

    private void checkMemberCount(SimHost host) {
        SimAgent agent = agentOf(host);
        if (agent.memberCount() > MAX_MEMBERS) {
            violated("I9: " + host + " holds " + agent.memberCount() + " members");
        }
    }

    private void checkPeer(SimHost host, SimHost peer, Map<Prefix, Ipv4> routes) {
        HealthTimer path = world.network().path(host, peer);
        if (peer.agentHealth.healthyFor(now()) >= RECOVERY && path.healthyFor(now()) >= RECOVERY) {
            for (Prefix subnet : peer.subnets) {
                if (!peer.ip.equals(routes.get(subnet))
                        && shareHealthySeed(host, peer)
                        && !isHeldForFormerOwner(host, subnet, routes)) {
                    violated("I1: " + host + " has " + routes.get(subnet) + " for " + subnet + " of " + peer);
                }
            }
            return;
        }
        long downFor = peer.agentHealth.unhealthyFor(now());
        // The host can know that the peer left the mesh only if gossip has told it about the agent process that left
        // (leftBoot). A host that was cut off for that process's whole lifetime knows only earlier processes.
        boolean knowsOfLeave =
                peer.left && agentOf(host).knowsBoot(peer.leftBoot) && couldPassOnLeave(host, peer, downFor + RECOVERY);
        boolean silent = durationOf(silentSince, host, peer) > DETECTION;
        long bound = silent ? DETECTION : knowsOfLeave ? 10 * SECOND : HOLD + RECOVERY;
        boolean expired = downFor > bound && durationOf(tunnelSilentSince, host, peer) > bound;
        boolean hasRoute = peer.subnets.stream()
                .filter(subnet -> !agentOf(host).isOwnedByOther(subnet, peer.name))
                .anyMatch(subnet -> peer.ip.equals(routes.get(subnet)) || host.guard.admits(peer.ip, subnet));
        boolean steady = world.network().withinLimits.healthyFor(now()) > bound
                && host.agentHealth.healthyFor(now()) > bound + HOLD
                && agentOf(host).completeFor() > bound + HOLD
                // An agent that started after the peer left the mesh does not know that the peer left. Its time limit
                // for removing the routes to the peer starts only when it no longer considers its own host cut off from
                // the mesh.
                && (agentOf(host).completeFor() > downFor || agentOf(host).notIsolatedFor() > bound + HOLD);
        boolean noFalseMessage = sinceFalseMessage() > bound + HOLD + RECOVERY;
        if (expired && hasRoute && steady && noFalseMessage && !mayBeIsolated(host, peer, bound)) {
            violated("I2: " + host + " has a route to " + peer + " or admits it, which has been "
                    + (!peer.power ? "without power" : peer.left ? "gone" : "without an agent") + " for "
                    + downFor / SECOND
                    + " s");
        }
    }

    /**
     * Returns whether {@code routes}, the routes of {@code host}, have as the next hop for {@code subnet} a peer that
     * has this subnet, and that gossip lists as alive or did so at most {@code hold} plus 1 s ago. Such a route is
     * valid even if a second peer has since taken the same subnet.
     */
    private boolean isHeldForFormerOwner(SimHost host, Prefix subnet, Map<Prefix, Ipv4> routes) {
        return world.hosts().stream()
                .filter(owner -> owner.subnets.contains(subnet) && owner.ip.equals(routes.get(subnet)))
                .mapToLong(owner -> agentOf(host).lostFor(owner.name))
                .anyMatch(lostFor -> lostFor <= HOLD + SECOND);
    }

    /**
     * Returns whether a third host could tell {@code host} that {@code peer} has left the mesh. The third host must
     * have reached {@code peer} for the last {@code length} nanoseconds, and must reach {@code host}.
     */
    private boolean couldPassOnLeave(SimHost host, SimHost peer, long length) {
        return world.hosts().stream()
                .anyMatch(other -> other != host
                        && other != peer
                        && other.agentHealth.healthyFor(now()) > length
                        && world.network().path(other, peer).healthyFor(now()) > length
                        && world.network().path(other, host).healthyFor(now()) >= RECOVERY);
    }

    /**
     * Returns whether {@code host} may have heard from no host other than {@code peer} in the last {@code bound}
     * nanoseconds.
     */
    private boolean mayBeIsolated(SimHost host, SimHost peer, long bound) {
        return world.hosts().stream()
                .noneMatch(other -> other != host
                        && other != peer
                        && other.agentHealth.healthyFor(now()) >= bound
                        && world.network().path(host, other).healthyFor(now()) >= bound + RECOVERY);
    }

    EncryptionChecks encryptionChecks() {
        return encryptionChecks;
    }

    GuardChecks guardChecks() {
        return guardChecks;
    }

    /**
     * Runs {@code change}, which tampers with the host's kernel, and checks that the agent has restored the routes to
     * its healthy peers 3 s later. The check is skipped if another fault interferes.
     */
    void checkRepair(SimHost host, Runnable change) {
        ModelKernel kernel = host.kernel;
        SimAgent agent = host.agent;
        boolean quiet = !world.plan().broken()
                && host.agentHealth.healthyFor(now()) > RECOVERY
                && host.kernelHealth.healthyFor(now()) > KERNEL_RECOVERY;
        Map<Prefix, Ipv4> before = Map.copyOf(kernel.gateways());
        change.run();
        long changedAt = now();
        world.time().in(3 * SECOND, () -> {
            if (quiet
                    && host.agent == agent
                    && host.agentHealth.healthyFor(now()) > RECOVERY
                    && host.kernelHealth.since() == changedAt
                    && world.network().lowLoss.healthyFor(now()) > RECOVERY) {
                world.hosts().stream()
                        .filter(peer ->
                                peer != host && world.network().path(host, peer).healthyFor(now()) > RECOVERY)
                        .filter(peer -> peer.agentHealth.healthyFor(now()) > RECOVERY && shareHealthySeed(host, peer))
                        .forEach(peer -> peer.subnets.forEach(subnet -> checkRepaired(host, subnet, before)));
            }
        });
    }

    private void checkRepaired(SimHost host, Prefix subnet, Map<Prefix, Ipv4> before) {
        Ipv4 is = host.kernel.gateways().get(subnet);
        if (!Objects.equals(is, before.get(subnet))) {
            violated("I1: " + host + " has after 3 s " + is + " for " + subnet + ", expected " + before.get(subnet));
        }
    }

    /**
     * Returns whether {@code host}, the only one whose agent still runs, may keep its routes to dead peers because its
     * agent cannot tell whether they are dead or {@code host} is cut off. This is so if the agent routes to at least
     * three peers and none of them answers, or if it does not yet believe that it knows all members.
     */
    private boolean mayAssumeIsolation(SimHost host) {
        SimAgent agent = agentOf(host);
        return agent.agent().guarded() > 0 || !agent.isComplete();
    }

    /**
     * Returns whether {@code dst} is a subnet of {@code peer}, or whether {@code host} believes, because of forged
     * gossip, that one other member owns both {@code dst} and the tunnel address of {@code peer}. The route to
     * {@code dst} may then stay: the kernel of {@code peer} answers the liveness probes meant for that member, and
     * {@code peer} cannot correct the gossip while its agent is not running.
     */
    private static boolean isClaimedFor(SimHost host, SimHost peer, Prefix dst) {
        NodeName owner = host.kernel.gateways().keySet().stream()
                .filter(routed -> routed.contains(peer.subnet().tunnelAddress()))
                .findFirst()
                .map(agentOf(host).agent()::owner)
                .orElse(null);
        return peer.subnets.contains(dst)
                || (owner != null
                        && !owner.equals(peer.name)
                        && owner.equals(agentOf(host).agent().owner(dst)));
    }

    /** Checks the invariants that must hold at the end of a simulation. */
    void checkEnd() {
        if (!violations.isEmpty() || world.plan().broken()) {
            return;
        }
        Map<Prefix, Ipv4> all = new TreeMap<>();
        List<SimHost> running = world.hosts().stream().filter(SimHost::running).toList();
        running.forEach(host -> host.subnets.forEach(subnet -> all.put(subnet, host.ip)));
        if (running.size() < 2 && running.stream().allMatch(this::mayAssumeIsolation)) {
            return;
        }
        Set<Long> views = new HashSet<>();
        for (SimHost host : running) {
            Map<Prefix, Ipv4> want = new TreeMap<>(all);
            host.subnets.forEach(want::remove);
            world.hosts().stream()
                    .filter(peer -> peer.power && peer.agent == null && (!peer.left || peer.leftUnheard))
                    .filter(peer -> world.network().answersThroughTunnel(host, peer))
                    .forEach(peer -> host.kernel.gateways().forEach((dst, gateway) -> {
                        if (gateway.equals(peer.ip) && isClaimedFor(host, peer, dst)) {
                            want.put(dst, gateway);
                        }
                    }));
            agentOf(host).agent().ofAbsent().stream()
                    .filter(dst ->
                            dst.isSingleAddress() && host.kernel.gateways().containsKey(dst))
                    .forEach(dst -> want.put(dst, host.kernel.gateways().get(dst)));
            if (!host.kernel.gateways().equals(want)) {
                violated("I11: " + host + " has at the end\n" + host.kernel + "expected " + want + "\n"
                        + agentOf(host).agent().text());
            }
            guardChecks.checkEnd(host, want);
            carrierChecks.checkEnd(host, running);
            SimAgent agent = agentOf(host);
            views.add(agent.agent().viewHash());
            if (!agent.agent().ready()) {
                violated("I11: " + host + " is not ready at the end:\n"
                        + agent.agent().text());
            }
        }
        if (views.size() > 1) {
            violated("I11: there are " + views.size() + " views at the end");
        }
    }
}
