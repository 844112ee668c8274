package io.onlink.core.loop;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.mesh.member.QuestionPace;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Way;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hosts that have lost their routes for silence. Their agents may be unable to object, so their kernels are still asked. An answer
 * through the tunnel returns a host to the {@link MemberTable}. docs/internals/trust.md has the rules.
 *
 * <p>For the loop's thread; times are nanoseconds of a monotonic clock.
 */
final class AbsentHosts {
    /** How long a host is asked. Its IPsec keys outlast its routes for as long. */
    static final Duration LIMIT = Duration.ofMinutes(10);

    /** Between two questions to one host. */
    static final Duration PERIOD = Duration.ofSeconds(8);

    /** Further hosts are not asked. At five questions a second, each of these gets three. */
    static final int MAX_HOSTS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(AbsentHosts.class);

    private static final class Host {
        final MemberTable.Silenced last;

        /** With only its tunnel addresses as subnets. */
        final Peer addresses;

        final List<Prefix> subnets;
        final boolean relayed;

        /** Whether it needs its route all the time, because its underlay may never answer or a carrier would be lost. */
        final boolean keepsRoute;

        long until;
        long askAt;

        /** Since when a machine answers at its node IP, but not through the tunnel. */
        OptionalLong onUnderlaySince = OptionalLong.empty();

        Host(MemberTable.Silenced last, Peer peer, PeerEntry ways, boolean relayedHere) {
            this.last = last;
            this.subnets = peer.subnets();
            this.addresses = peer.withLanRoutes(List.of())
                    .withSubnets(subnets.stream().map(Prefix::tunnelPrefix).toList());
            this.relayed = ways.uses(Way::isRelayed);
            this.keepsRoute = last.wasReachable()
                    || relayedHere
                    || ways.uses(way -> way.carrier().needsTrial() && !way.isDirect());
        }

        boolean hasRoute() {
            return keepsRoute || onUnderlaySince.isPresent();
        }
    }

    private final MemberTable members;
    private final NodeSettings settings;
    private final Predicate<Advertisement> isOut;
    private final Predicate<Peer> relaysFor;
    private final Map<NodeName, Host> hosts = new LinkedHashMap<>();
    private final QuestionPace pace = new QuestionPace();

    /** {@code isOut} says whether a host must not return: it has left, was removed, or may have only a deleted mesh key. */
    AbsentHosts(MemberTable members, NodeSettings settings, Predicate<Advertisement> isOut, Predicate<Peer> relaysFor) {
        this.relaysFor = relaysFor;
        this.members = members;
        this.settings = settings;
        this.isOut = isOut;
    }

    /** Takes the hosts that are about to lose their routes. {@code peers} and {@code index} are from the last pass. */
    void add(List<MemberTable.Silenced> silenced, List<Peer> peers, PeerIndex index, long now) {
        if (silenced.isEmpty()) {
            return;
        }
        Map<NodeName, Peer> byName = peers.stream().collect(Collectors.toMap(Peer::name, peer -> peer));
        for (MemberTable.Silenced last : silenced) {
            Peer peer = byName.get(last.claim().name());
            PeerEntry ways = index.named(last.claim().name()).orElse(null);
            if (peer != null
                    && ways != null
                    // The route for the question would count as proof that a neighbour is there.
                    && !ways.uses(way -> way.carrier().isDeadEnd())
                    && hosts.size() < MAX_HOSTS
                    && !last.claim().isEphemeral()) {
                Host host = new Host(last, peer, ways, relaysFor.test(peer));
                long ofHold = last.heldSince() + settings.hold().toNanos() - now;
                host.until = now + (settings.holdLimitsTunnel() ? Math.min(ofHold, LIMIT.toNanos()) : LIMIT.toNanos());
                host.askAt = now;
                hosts.put(peer.name(), host);
            }
        }
    }

    /** Returns whether the host was absent. */
    boolean remove(NodeName name) {
        return hosts.remove(name) != null;
    }

    /** Gives up the hosts whose time is over, that are out of the mesh, or whose name or node IP a member has. */
    void review(long now) {
        if (!hosts.isEmpty()) {
            Set<Ipv4> used = members.peers().stream().map(Advertisement::nodeIp).collect(Collectors.toSet());
            hosts.values()
                    .removeIf(host -> now - host.until >= 0
                            || isOut.test(host.last.claim())
                            || members.peer(host.addresses.name()) != null
                            || used.contains(host.addresses.nodeIp()));
        }
    }

    /** Gives up the hosts of which one of these peers has a subnet, or a part of one. */
    void giveWayTo(List<Peer> peers) {
        if (!hosts.isEmpty()) {
            TreeSet<Prefix> owned = new TreeSet<>();
            peers.forEach(peer -> owned.addAll(peer.subnets()));
            hosts.values().removeIf(host -> host.subnets.stream().anyMatch(subnet -> overlaps(subnet, owned)));
        }
    }

    /** Owned subnets never overlap each other, so only the neighbours in order can overlap another one. */
    private static boolean overlaps(Prefix subnet, NavigableSet<Prefix> owned) {
        Prefix below = owned.floor(subnet);
        Prefix above = owned.higher(subnet);
        return (below != null && below.overlaps(subnet)) || (above != null && above.overlaps(subnet));
    }

    /** The hosts that need a route for the question. Each has only its tunnel addresses as subnets. */
    List<Peer> routed() {
        return hosts.values().stream()
                .filter(Host::hasRoute)
                .map(host -> host.addresses)
                .toList();
    }

    /** The last claims of all hosts. */
    List<Advertisement> claims() {
        return hosts.values().stream().map(host -> host.last.claim()).toList();
    }

    /** The hosts to ask now. One without a route is asked on the underlay only. */
    List<Advertisement> due(long now) {
        List<Host> due = hosts.values().stream()
                .filter(host -> pace.notBefore(host.askAt) - now <= 0)
                .sorted(Comparator.comparingLong(host -> host.askAt - now))
                .toList();
        if (due.isEmpty()) {
            return List.of();
        }
        List<Host> asked = pace.allowed(due, host -> true, now);
        asked.forEach(host -> host.askAt = now + PERIOD.toNanos());
        return asked.stream()
                .map(host -> host.last.claim().claiming(host.hasRoute() ? host.subnets : List.of(), true))
                .toList();
    }

    /** Nanoseconds until a host is due to be asked. */
    long untilDue(long now) {
        return until(host -> pace.notBefore(host.askAt), now);
    }

    /** Nanoseconds until the time of a host is over. */
    long untilEnd(long now) {
        return until(host -> host.until, now);
    }

    private long until(ToLongFunction<Host> time, long now) {
        return hosts.values().stream()
                .mapToLong(host -> Math.max(0, time.applyAsLong(host) - now))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Takes the result of a question. Returns whether a route has to change. */
    boolean answered(NodeName name, long boot, Reachability answer, long now) {
        Host host = hosts.get(name);
        if (host == null || host.last.claim().boot() != boot) {
            return false;
        }
        boolean hadRoute = host.hasRoute();
        if (answer == Reachability.TUNNEL) {
            hosts.remove(name);
            if (now - host.until < 0 && !isOut.test(host.last.claim()) && members.takeBack(host.last, now)) {
                LOG.info("{}: its host answers again through the tunnel; restoring its routes", name);
            }
            return true;
        } else if (answer == Reachability.UNDERLAY && !host.relayed) {
            host.onUnderlaySince = OptionalLong.of(host.onUnderlaySince.orElse(now));
            // The question through the tunnel goes before those to silent hosts.
            host.askAt = hadRoute ? host.askAt : now - LIMIT.toNanos();
            if (now - host.onUnderlaySince.getAsLong() >= settings.hold().toNanos()) {
                hosts.remove(name);
                return true;
            }
        } else if (answer == Reachability.NO_ANSWER) {
            host.onUnderlaySince = OptionalLong.empty();
        }
        return host.hasRoute() != hadRoute;
    }
}
