package io.onlink.core.route.plan;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Computes the changes that create and delete the links and UDP ports of carriers. */
public final class DevicePlan {
    /** How long a carrier's link stays after no route needs it, because the peer may still send through it. */
    static final Duration LINGER = Duration.ofSeconds(10);

    /**
     * How long after the agent's start an unused link to a peer stays, if the previous run has created it. The agent
     * needs this time to notice whether the peer's agent has stopped, in which case the peer still needs the link.
     */
    static final Duration START_LINGER = Duration.ofSeconds(30);

    /** How long a carrier's UDP port stays open after its last link is gone. An unused port disturbs no traffic. */
    static final Duration PORT_LINGER = Duration.ofMinutes(6);

    /** When each delayed deletion of an unused link, UDP port or WireGuard peer is due, in monotonic nanoseconds. */
    private Map<Change, Long> deadlines = Map.of();

    private OptionalLong dueAt = OptionalLong.empty();

    /**
     * The unused links that the previous run has left, by name, each with the end of its {@link #START_LINGER} in
     * nanoseconds. Null before the first pass.
     */
    private @Nullable Map<String, Long> inherited;

    /** The node IPs of hosts that are no longer trusted. The next pass deletes the links to them without delay. */
    private final Set<Ipv4> expelled = new HashSet<>();

    /**
     * The names of the carriers' links through which peers may still send, even if this host's routes do not use them.
     *
     * @param all every link that leads to a current peer
     * @param withoutAgent the links to silent peers, which have no agent that could change their carrier
     */
    public record PeerUse(Set<String> all, Set<String> withoutAgent) {
        /**
         * Finds the links that lead to these peers. If a pair requires encryption, links of the kind {@code sit} do not
         * count, because they ignore IPsec policies.
         */
        public static PeerUse of(Dump dump, List<Peer> peers, PathFacts facts) {
            Map<Ipv4, List<Device>> links = dump.devices().stream().collect(Collectors.groupingBy(Device::remote));
            PeerUse use = new PeerUse(new HashSet<>(), new HashSet<>());
            for (Peer peer : peers) {
                for (Device link : links.getOrDefault(peer.nodeIp(), List.of())) {
                    if (!(peer.requiresEncryption() && link.kind().equals("sit"))) {
                        use.all.add(link.name());
                        use.withoutAgent.addAll(facts.missesAgent(peer.name()) ? List.of(link.name()) : List.of());
                    }
                }
            }
            return use;
        }
    }

    /**
     * Returns the changes that set up the wanted links and UDP ports. A missing link is only created. To configure it,
     * apply the changes and call this method again with a new dump.
     */
    public static List<Change> create(Dump dump, Map<Device, Carrier> wanted, TunnelSettings settings, int tunnelMtu) {
        List<Change> changes = new ArrayList<>();
        ports(wanted.keySet()).stream()
                .filter(port -> !dump.udpPorts().contains(port))
                .forEach(port -> changes.add(new Change.SetUdpPort(port, true)));
        Map<String, Link> links = new HashMap<>();
        dump.links().forEach(link -> links.put(link.name(), link));
        // A peer may still send IPIP to the tunnel while the route back uses WireGuard, so rp_filter must be loose.
        if (wanted.keySet().stream().anyMatch(Device::isWireGuard)
                && dump.link(settings.tunnel())
                        .filter(link ->
                                link.kind().equals("ipip") && !link.tunnel().loose())
                        .isPresent()) {
            changes.add(new Change.SetLooseFilter(settings.tunnel()));
        }
        Map<String, String> holders = namesByEndpoints(dump.devices());
        wanted.forEach((device, carrier) -> {
            if (!holders.getOrDefault(device.endpoints(), device.name()).equals(device.name())) {
                return; // this pass deletes the other link
            }
            Optional<Link> link = Optional.ofNullable(links.get(device.name()));
            Optional<Device> found = link.flatMap(there -> there.tunnel().device());
            if (!found.equals(Optional.of(device))) {
                // A later call configures the link, once a dump shows that it is ours.
                changes.add(new Change.WriteDevice(device, found.isPresent()));
                return;
            }
            // While a pair changes its carrier, packets arrive on one link and leave by another.
            if (!link.orElseThrow().tunnel().loose()) {
                changes.add(new Change.SetLooseFilter(device.name()));
            }
            List<Link.Address> addresses =
                    settings.tunnelAddresses(carrier.format().families());
            int mtu = addresses.stream()
                    .mapToInt(address -> address.ip().family().minMtu())
                    .reduce(Carriers.mtu(carrier, tunnelMtu, false), Math::max);
            LinkPlan.configure(device.name(), link, addresses, mtu, changes);
        });
        return changes;
    }

    /** Makes the next pass delete the links to this distrusted host at once. Its IPsec keys end only with them. */
    public void expelled(Ipv4 nodeIp) {
        expelled.add(nodeIp);
    }

    /**
     * Returns the deletions of unused links, UDP ports and WireGuard peers that are due at {@code now} (nanoseconds). A
     * link is due after ten seconds without use, or at once if a wanted link needs its local and remote address.
     *
     * @param remaining Onlink's routes that stay although no peer needs them; they keep their links
     * @param peers deletions of WireGuard peers, which wait as long as those of links
     * @param use the links through which peers may still send; those to silent peers are kept
     */
    public List<Change> delete(
            Dump dump, Set<Device> wanted, List<Route> remaining, List<Change> peers, PeerUse use, long now) {
        if (inherited == null) {
            inherited = dump.devices().stream()
                    .filter(device -> !wanted.contains(device))
                    .collect(Collectors.toMap(Device::name, any -> now + START_LINGER.toNanos()));
        }
        Set<String> used = new HashSet<>(use.withoutAgent);
        wanted.forEach(device -> used.add(device.name()));
        remaining.forEach(route -> used.add(route.via().link()));
        Map<String, String> wantedNames = namesByEndpoints(wanted);
        Map<Change, Duration> unused = new LinkedHashMap<>();
        peers.forEach(change -> unused.put(change, LINGER));
        Set<Integer> usedPorts = new HashSet<>(ports(wanted));
        for (Device device : dump.devices()) {
            if (!wantedNames.getOrDefault(device.endpoints(), device.name()).equals(device.name())
                    || (expelled.contains(device.remote()) && !used.contains(device.name()))) {
                unused.put(new Change.DeleteLink(device.name()), Duration.ZERO);
            } else if (!used.contains(device.name())) {
                long rest = use.all.contains(device.name()) ? inherited.getOrDefault(device.name(), now) - now : 0;
                unused.put(new Change.DeleteLink(device.name()), Duration.ofNanos(Math.max(rest, LINGER.toNanos())));
            } else {
                usedPorts.add(device.udpPort());
            }
        }
        expelled.clear();
        dump.udpPorts().stream()
                .filter(port -> !usedPorts.contains(port))
                .forEach(port -> unused.put(new Change.SetUdpPort(port, false), PORT_LINGER));
        List<Change> due = new ArrayList<>();
        Map<Change, Long> later = new HashMap<>();
        unused.forEach((change, linger) -> {
            long deadline = deadlines.getOrDefault(change, now + linger.toNanos());
            if (linger.isZero() || deadline - now <= 0) {
                due.add(change);
            } else {
                later.put(change, deadline);
            }
        });
        deadlines = later;

        // A wanted link that was blocked by a deleted one follows in the next pass.
        dueAt = unused.containsValue(Duration.ZERO)
                ? OptionalLong.of(now + TimeUnit.SECONDS.toNanos(1))
                : later.values().stream().mapToLong(Long::longValue).reduce((a, b) -> a - b < 0 ? a : b);
        return due;
    }

    /** Returns when the next pass is due for delayed changes of links, ports or WireGuard peers, in nanoseconds. */
    public OptionalLong dueAt() {
        return dueAt;
    }

    private static Map<String, String> namesByEndpoints(Collection<Device> devices) {
        Map<String, String> names = new HashMap<>();
        devices.forEach(device -> names.put(device.endpoints(), device.name()));
        return names;
    }

    /** Returns the changes that delete the links and close the UDP ports of all carriers. The IPIP tunnel stays. */
    public static List<Change> deleteAll(Dump dump) {
        List<Change> changes = new ArrayList<>();
        dump.devices().forEach(device -> changes.add(new Change.DeleteLink(device.name())));
        dump.udpPorts().forEach(port -> changes.add(new Change.SetUdpPort(port, false)));
        return changes;
    }

    static Set<Integer> ports(Collection<Device> devices) {
        return devices.stream().map(Device::udpPort).filter(port -> port != 0).collect(Collectors.toSet());
    }
}
