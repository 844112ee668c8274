package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Link;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The desired configuration of this host's links.
 *
 * @param tunnel name of the ipip link, such as tunl0
 * @param subnets this node's subnets in the order of the settings; links get addresses of the first of each family
 * @param nodeIp source address of outer packets
 * @param mtu of the tunnel in bytes, 0 to derive it from the link that has the node IP
 * @param bridge name of the bridge that gets the subnet's first address, empty for none
 * @param forwarding whether to enable {@code net.ipv4.ip_forward}
 */
public record TunnelSettings(
        String tunnel, List<Prefix> subnets, Ipv4 nodeIp, int mtu, String bridge, boolean forwarding) {
    /** Returns this node's first IPv4 subnet or, if it has none, its first IPv6 subnet. */
    public Prefix subnet() {
        return subnet(Family.IPV4).orElse(subnets.get(0));
    }

    /** Returns this node's first subnet of this address family, from which its links get their addresses. */
    public Optional<Prefix> subnet(Family family) {
        return family.among(subnets).stream().findFirst();
    }

    /** Returns the subnets from which this node's links get addresses: the first of each family, IPv4 first. */
    public List<Prefix> firstSubnets() {
        return Stream.of(Family.values())
                .flatMap(family -> subnet(family).stream())
                .toList();
    }

    /** Returns this node's addresses for a tunnel link that carries these families, each a /32 or /128. */
    List<Link.Address> tunnelAddresses(Set<Family> families) {
        return firstSubnets().stream()
                .filter(subnet -> families.contains(subnet.family()))
                .map(subnet -> Link.Address.ours(
                        subnet.tunnelAddress(), subnet.family().bits()))
                .toList();
    }

    /** Returns this node's tunnel address for the shared IPIP link, as a /32; none if it has no IPv4 subnet. */
    public List<Link.Address> tunnelAddresses() {
        return tunnelAddresses(Set.of(Family.IPV4));
    }
}
