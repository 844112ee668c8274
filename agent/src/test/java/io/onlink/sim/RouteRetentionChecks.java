package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Checks invariants I8, I13 and I19: routes to reachable hosts stay or return, and an isolated host keeps all routes. */
final class RouteRetentionChecks {
    private static final long SECOND = VirtualTime.SECOND;
    private static final long REACHABLE = 15 * SECOND;

    /** Longer than gossip considers invented members alive. */
    private static final long FALSE_MESSAGE_EFFECT = 10 * SECOND;

    /** How long a probe of a silent host usually takes, with some margin. */
    private static final long PROBE_TIME = 4 * SECOND;

    private static final long LONGEST_OUTAGE = 540 * SECOND;

    private final World world;

    /** By host, and then by the peer that has lost its route there during an outage. */
    private final Map<SimHost, Map<SimHost, Outage>> outages = new HashMap<>();

    private record Outage(SimAgent observer, ModelKernel kernelOfPeer, Ipv4 address, long at) {}

    RouteRetentionChecks(World world) {
        this.world = world;
    }

    /** On a slow or lossy network, a question can take 5 s. It may have begun before the host was isolated. */
    private long probeTime() {
        return world.network().withinLimits.healthyFor(now()) > REACHABLE ? PROBE_TIME : 5 * SECOND;
    }

    private long now() {
        return world.time().now();
    }

    /** Called after an agent has changed the routes of its host. */
    void wrote(SimHost host, Map<Prefix, Ipv4> before, Map<Prefix, Ipv4> after) {
        before.forEach((dst, gateway) -> {
            SimHost peer = world.network().host(gateway);
            if (!gateway.equals(after.get(dst))
                    && peer != null
                    && peer.subnets.contains(dst)
                    && world.hosts().stream().noneMatch(other -> other != peer && other.subnets.contains(dst))
                    && peer.power
                    && !peer.left
                    && !host.left
                    && !mayBeFalseClaim(host, peer, dst, after)) {
                checkRemoval(host, peer, dst);
                checkIsolation(host, peer, dst, before);
                noteOutage(host, peer);
            }
        });
    }

    private void noteOutage(SimHost host, SimHost peer) {
        SimAgent agent = Objects.requireNonNull(host.agent);
        if (agent.wasSilent(peer.name)) {
            outages.computeIfAbsent(host, any -> new LinkedHashMap<>())
                    .put(peer, new Outage(agent, peer.kernel, peer.ip, now()));
        }
    }

    /** Called for a healthy host. */
    void checkReturns(SimHost host) {
        Map<SimHost, Outage> open = outages.getOrDefault(host, new HashMap<>());
        open.entrySet().removeIf(entry -> !mustReturn(host, entry.getKey(), entry.getValue()));
        open.forEach((peer, outage) -> {
            if (now() - outage.at > Invariants.RECOVERY
                    && world.network().path(host, peer).healthyFor(now()) > Invariants.RECOVERY
                    && world.network().lowLoss.healthyFor(now()) > Invariants.RECOVERY
                    && world.network().unfiltered(host, peer).healthyFor(now()) > now() - outage.at
                    && world.network().answersThroughTunnel(host, peer)) {
                world.invariants()
                        .violated("I19: " + host + " has no route to " + peer + ", whose kernel answers again");
            }
        });
    }

    /** Whether the route is still missing, and nothing has happened that ends the questions for good. */
    private boolean mustReturn(SimHost host, SimHost peer, Outage outage) {
        long age = now() - outage.at;
        return !host.kernel.gateways().containsKey(peer.subnet())
                && !world.plan().auto()
                && age < LONGEST_OUTAGE
                && host.agent == outage.observer
                && peer.kernel == outage.kernelOfPeer
                && peer.ip.equals(outage.address)
                && now() - peer.leftAt > age
                && peer.agentHealth.unhealthyFor(now()) > age
                && host.kernelHealth.healthyFor(now()) > age
                && peer.kernelHealth.healthyFor(now()) > age
                && world.invariants().sinceFalseMessage() > age + Invariants.HOLD;
    }

    /**
     * Checks that the peer was not lost because the host is isolated. With fewer than three peers the host cannot notice
     * that; one more is needed here because a route may be of the previous run. Routes for false claims do not count, nor
     * do those of peers that this run does not know, or the routes by which absent peers are asked.
     */
    private void checkIsolation(SimHost host, SimHost peer, Prefix dst, Map<Prefix, Ipv4> before) {
        SimAgent agent = Objects.requireNonNull(host.agent);
        long isolatedFor = world.hosts().stream()
                .filter(other -> other != host)
                .mapToLong(other -> world.network().isOpen(other, host)
                        ? -1
                        : world.network().path(host, other).unhealthyFor(now()))
                .min()
                .orElse(-1);
        boolean severalPeers = world.hosts().stream()
                        .filter(other -> before.entrySet().stream()
                                        .anyMatch(route -> route.getValue().equals(other.ip)
                                                && !route.getKey().isSingleAddress())
                                && agent.knows(other.name))
                        .count()
                >= 4;
        boolean noFalseMessage = world.invariants().sinceFalseMessage() > isolatedFor;
        // A peer that was unreachable before that may be removed.
        boolean lostTogether = world.network().path(host, peer).unhealthyFor(now()) == isolatedFor;
        if (lostTogether
                && severalPeers
                && noFalseMessage
                && Math.min(isolatedFor, agent.sinceReceived()) > Math.max(0, agent.lostFor(peer.name)) + probeTime()) {
            world.invariants()
                    .violated("I13: " + host + " removes " + dst + " via " + peer.ip + " while it is isolated");
        }
    }

    /** Whether a false claim may have created the route, or replaced one whose owner has no known seniority. */
    private boolean mayBeFalseClaim(SimHost host, SimHost peer, Prefix dst, Map<Prefix, Ipv4> after) {
        SimAgent agent = Objects.requireNonNull(host.agent);
        if (agent.isOwnedByOther(dst, peer.name) || agent.isFromOtherClaim(dst, peer.name)) {
            return true; // another member claimed the peer's address and prefix, and its routes are removed with it
        }
        if (agent.knowsOtherNodeAt(peer.ip, peer.name)) {
            return true; // a false claim: the address seems to belong to another node
        }
        boolean taken = after.entrySet().stream()
                .anyMatch(route ->
                        route.getKey().overlaps(dst) && !route.getValue().equals(peer.ip));
        if (taken && agent.lostFor(peer.name) >= 0) {
            return true; // the peer is lost, so its subnet may have a new owner
        }
        return !peer.ranked && (taken || world.invariants().sinceFalseMessage() < FALSE_MESSAGE_EFFECT);
    }

    private void checkRemoval(SimHost host, SimHost peer, Prefix dst) {
        SimAgent agent = Objects.requireNonNull(host.agent);
        long lostFor = agent.lostFor(peer.name);
        // A host that was silent after gossip lost it has no hold, although its route may be removed later.
        boolean reached = world.network().path(host, peer).healthyFor(now()) > Math.max(REACHABLE, lostFor)
                && world.network().losesNoRoute.healthyFor(now()) > REACHABLE
                && agent.sinceProbeLost(peer.ip) > REACHABLE;
        boolean answers = world.network().answersThroughTunnel(host, peer)
                && world.network().unfiltered(host, peer).healthyFor(now()) > REACHABLE
                && agent.knows(peer.name)
                && host.kernelHealth.healthyFor(now()) > Invariants.KERNEL_RECOVERY
                && peer.kernelHealth.healthyFor(now()) > Invariants.KERNEL_RECOVERY;
        boolean tooEarly = answers || lostFor < Invariants.HOLD - 5 * SECOND;
        if (reached && now() - host.leaveKnownAt(peer) > Invariants.HOLD && tooEarly) {
            world.invariants()
                    .violated("I8: " + host + " removes " + dst + " via " + peer.ip
                            + ", whose host is reachable and whose agent is "
                            + (lostFor < 0 ? "known" : "lost for " + lostFor / SECOND + " s"));
        }
    }
}
