package io.onlink.route;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Computes the changes that create and delete the links and UDP ports of carriers. */
public final class DevicePlan {
    /** How long an unused link stays at least. The peer may still send through it. */
    static final Duration LINGER = Duration.ofSeconds(10);

    private final Map<String, Long> unusedSince = new HashMap<>();

    /** The changes that make these links ready. */
    static List<Change> create(Dump dump, Map<Device, Carrier> wanted, TunnelSettings settings, int tunnelMtu) {
        List<Change> changes = new ArrayList<>();
        ports(wanted.keySet()).stream()
                .filter(port -> !dump.udpPorts().contains(port))
                .forEach(port -> changes.add(new Change.SetUdpPort(port, true)));
        Map<String, Link> links = new HashMap<>();
        dump.links().forEach(link -> links.put(link.name(), link));
        wanted.forEach((device, carrier) -> {
            Optional<Link> link = Optional.ofNullable(links.get(device.name()));
            Optional<Device> found = link.flatMap(there -> there.tunnel().device());
            if (!found.equals(Optional.of(device))) {
                // The rest follows once the link is known to be ours.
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

    /**
     * The changes that delete unused links after {@link #LINGER}, or at once if a wanted link needs their endpoints.
     *
     * @param remaining our routes that stay although no peer wants them; they keep their links
     */
    List<Change> delete(Dump dump, Set<Device> wanted, List<Route> remaining, long now) {
        Set<String> used = new HashSet<>();
        wanted.forEach(device -> used.add(device.name()));
        remaining.forEach(route -> used.add(route.via().link()));
        Set<String> endpoints = wanted.stream().map(Device::endpoints).collect(Collectors.toSet());
        Map<String, Long> before = Map.copyOf(unusedSince);
        unusedSince.clear();
        Set<Device> staying = new HashSet<>(wanted);
        for (Device device : dump.devices()) {
            long since = before.getOrDefault(device.name(), now);
            if (used.contains(device.name())) {
                staying.add(device);
            } else if (now - since < LINGER.toNanos() && !endpoints.contains(device.endpoints())) {
                unusedSince.put(device.name(), since);
                staying.add(device);
            }
        }
        return deleteExcept(dump, staying);
    }

    /** The changes that delete the links and ports of all carriers, except these links and their ports. */
    public static List<Change> deleteExcept(Dump dump, Set<Device> staying) {
        List<Change> changes = new ArrayList<>();
        dump.devices().stream()
                .filter(device -> !staying.contains(device))
                .forEach(device -> changes.add(new Change.DeleteLink(device.name())));
        dump.udpPorts().stream()
                .filter(port -> !ports(staying).contains(port))
                .forEach(port -> changes.add(new Change.SetUdpPort(port, false)));
        return changes;
    }

    static Set<Integer> ports(Collection<Device> devices) {
        return devices.stream().map(Device::udpPort).filter(port -> port != 0).collect(Collectors.toSet());
    }
}
