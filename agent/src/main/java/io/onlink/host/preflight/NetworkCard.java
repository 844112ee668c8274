package io.onlink.host.preflight;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the address of a host's network card while a VPN or a proxy tool has the default route. Behind shared NAT, only neighbours use
 * the node IP, so the route to a public seed says nothing about it.
 */
final class NetworkCard {
    /** Kinds of link that lead to a program or to a remote network. */
    private static final Set<String> TUNNELS =
            Set.of("tun", "wireguard", "amneziawg", "ovpn", "ovpn-dco", "xfrm", "vti", "gre", "ipip", "sit", "dummy");

    /** Hardware has no kind. In a container, the card is a veth. */
    private static final Set<String> CARDS = Set.of("", "veth");

    private NetworkCard() {}

    /**
     * The node IP of a host whose route to the seed has this source.
     *
     * @param byRule whether a rule of policy routing has chosen that route
     * @param earlier the links that have had the node IP, the latest one first
     */
    static Ipv4 address(Ipv4 source, boolean byRule, Dump dump, List<String> earlier) {
        boolean tunnel = dump.links().stream()
                .anyMatch(link -> TUNNELS.contains(link.kind())
                        && link.addresses().stream().anyMatch(one -> one.local().equals(source)));
        if (!tunnel && !byRule) {
            return source;
        }
        Stream<Link> known = earlier.stream()
                .map(dump::link)
                .flatMap(Optional::stream)
                .filter(link -> !TUNNELS.contains(link.kind()));
        Stream<Link> others = dump.links().stream().filter(link -> tunnel && CARDS.contains(link.kind()));
        return Stream.concat(known, others)
                .filter(link ->
                        link.up() && !link.isHostOnly() && !dump.noCarrier().contains(link.name()))
                .flatMap(link -> link.fixedAddresses().stream())
                .map(Link.Address::local)
                .filter(Ipv4::isUnicast)
                .findFirst()
                .orElse(source);
    }
}
