package io.onlink.route;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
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
 */
public record Dump(
        List<Link> links,
        Table table,
        Set<Long> foreignNexthops,
        boolean nexthopObjects,
        Set<Ipv4> gateways,
        boolean forwarding) {
    public Dump {
        links = List.copyOf(links);
        foreignNexthops = Set.copyOf(foreignNexthops);
        gateways = Set.copyOf(gateways);
    }

    /** Without a default route. */
    public Dump(List<Link> links, Table table, Set<Long> foreignNexthops, boolean nexthopObjects, boolean forwarding) {
        this(links, table, foreignNexthops, nexthopObjects, Set.of(), forwarding);
    }

    /** The link with that name. */
    public Optional<Link> link(String name) {
        return links.stream().filter(link -> link.name().equals(name)).findFirst();
    }

    /** The networks that this host is connected to, without those of some links. */
    public Set<Prefix> networksWithout(Collection<String> names) {
        return links.stream()
                .filter(link -> !names.contains(link.name()))
                .flatMap(link -> link.addresses().stream())
                .map(Link.Address::prefix)
                .collect(Collectors.toSet());
    }

    /** All addresses of this host. */
    public Set<Ipv4> addresses() {
        return links.stream()
                .flatMap(link -> link.addresses().stream())
                .map(Link.Address::local)
                .collect(Collectors.toSet());
    }
}
