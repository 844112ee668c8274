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
    /** How long an unused link stays. The peer may still send through it. */
    static final Duration LINGER = Duration.ofSeconds(10);

    /**
     * How long a peer's unused link from the previous run stays. A starting agent needs longer than {@link #LINGER} to
     * notice that the peer's agent has stopped.
     */
    static final Duration START_LINGER = Duration.ofSeconds(30);

    /** How long an unused UDP port stays open. Unlike a link, a port does not change where other packets arrive. */
    static final Duration PORT_LINGER = Duration.ofMinutes(6);

    /** When each planned deletion is due, in nanoseconds. */
    private Map<Change, Long> deadlines = Map.of();

    private OptionalLong dueAt = OptionalLong.empty();

    /** When {@link #START_LINGER} ends for each unwanted link that the first pass found. Null before that pass. */
    private @Nullable Map<String, Long> inherited;

    /** The node IPs whose links the next call of {@link #delete} does not keep. */
    private final Set<Ipv4> expelled = new HashSet<>();

    /**
     * The names of the links through which peers may still send.
     *
     * @param withoutAgent the links of peers whose agent is silent, and which therefore cannot change their carrier
     */
    public record PeerUse(Set<String> all, Set<String> withoutAgent) {
        /** Finds these peers' links. If encryption is required, sit links are omitted: they ignore IPsec policies. */
        public static PeerUse of(Dump dump, List<Peer> peers, PathFacts facts, Carriers carriers) {
            Map<Ipv4, List<String>> links = dump.devices().stream()
                    .filter(device -> !(carriers.required() && device.kind().equals("sit")))
                    .collect(Collectors.groupingBy(
                            Device::remote, Collectors.mapping(Device::name, Collectors.toList())));
            PeerUse use = new PeerUse(new HashSet<>(), new HashSet<>());
            for (Peer peer : peers) {
                List<String> names = links.get(peer.nodeIp());
                if (names != null) {
                    use.all.addAll(names);
                    use.withoutAgent.addAll(facts.missesAgent(peer.name()) ? names : List.of());
                }
            }
            return use;
        }
    }

    /** Returns the next changes that create and configure the wanted links, and open their UDP ports. */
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

    /** Makes the links to this node IP skip {@link #LINGER}, because the host's IPsec keys last as long as they do. */
    public void expelled(Ipv4 nodeIp) {
        expelled.add(nodeIp);
    }

    /**
     * The changes that delete unused links after {@link #LINGER}, or at once if a wanted link needs their endpoints.
     *
     * @param remaining our routes that stay although no peer wants them; they keep their links
     * @param peers deletions of WireGuard peers, which wait as long as those of links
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

    /** Returns when {@link #delete} must be called again, in monotonic nanoseconds; empty if nothing is pending. */
    public OptionalLong dueAt() {
        return dueAt;
    }

    private static Map<String, String> namesByEndpoints(Collection<Device> devices) {
        Map<String, String> names = new HashMap<>();
        devices.forEach(device -> names.put(device.endpoints(), device.name()));
        return names;
    }

    /** The changes that delete the links and ports of all carriers. */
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
