package io.onlink.linux.model;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A complete reading of the kernel's network state.
 *
 * @param links all links of the network namespace
 * @param table our routes and nexthop objects
 * @param foreignNexthops ids of nexthop objects of other programs
 * @param nexthopObjects whether the kernel supports nexthop objects
 * @param gateways gateways of this host's default route, unless it leads through the tunnel
 * @param forwarding whether {@code net.ipv4.ip_forward} is on
 * @param ipv6Forwarding whether {@code net.ipv6.conf.all.forwarding} is on
 * @param notForwarding names of the links that do not forward the IPv4 packets that arrive on them
 * @param noCarrier names of the links that are down or have lost their carrier
 * @param udpPorts ports of ours on which the kernel decapsulates packets
 */
public record Dump(
        List<Link> links,
        Table table,
        Set<Long> foreignNexthops,
        boolean nexthopObjects,
        Set<Ipv4> gateways,
        boolean forwarding,
        boolean ipv6Forwarding,
        Set<String> notForwarding,
        Set<String> noCarrier,
        Set<Integer> udpPorts) {
    public Dump {
        links = List.copyOf(links);
        foreignNexthops = Set.copyOf(foreignNexthops);
        gateways = Set.copyOf(gateways);
    }

    /** Without a default route, IPv6 forwarding and ports. */
    public Dump(List<Link> links, Table table, Set<Long> foreignNexthops, boolean nexthopObjects, boolean forwarding) {
        this(links, table, foreignNexthops, nexthopObjects, Set.of(), forwarding, false, Set.of(), Set.of(), Set.of());
    }

    /** The link with that name. */
    public Optional<Link> link(String name) {
        return links.stream().filter(link -> link.name().equals(name)).findFirst();
    }

    /** The networks that this host is connected to, without those of some links and of the carriers' links. */
    public Set<Prefix> networksWithout(Collection<String> names) {
        return links.stream()
                .filter(link ->
                        !names.contains(link.name()) && link.tunnel().device().isEmpty())
                .flatMap(Link::allAddresses)
                .map(Link.Address::prefix)
                .collect(Collectors.toSet());
    }

    /** Whether a working link is in this LAN. */
    public boolean isAttachedTo(Prefix lan) {
        return links.stream()
                .filter(link -> link.up() && !noCarrier.contains(link.name()))
                .anyMatch(link -> link.isIn(lan));
    }

    /** All IPv4 addresses of this host. */
    public Set<Ipv4> addresses() {
        return links.stream()
                .flatMap(link -> link.addresses().stream())
                .map(Link.Address::local)
                .collect(Collectors.toSet());
    }

    /** The links that an agent has created for carriers. */
    public List<Device> devices() {
        return links.stream().flatMap(link -> link.tunnel().device().stream()).toList();
    }
}
