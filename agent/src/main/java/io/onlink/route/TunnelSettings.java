package io.onlink.route;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;

/**
 * The desired configuration of this host's links.
 *
 * @param tunnel name of the ipip link, such as tunl0
 * @param subnet this node's first subnet; the tunnel gets its base address as a /32
 * @param nodeIp source address of outer packets. The link that has it is called the underlay
 * @param mtu of the tunnel in bytes, 0 to derive it from the underlay
 * @param bridge name of the bridge that gets the subnet's first address, empty for none
 * @param forwarding whether to enable {@code net.ipv4.ip_forward}
 */
public record TunnelSettings(String tunnel, Prefix subnet, Ipv4 nodeIp, int mtu, String bridge, boolean forwarding) {
    /** The tunnel's own address: the subnet's base address as a /32. */
    Link.Address tunnelAddress() {
        return Link.Address.ours(subnet.base().v4(), 32);
    }
}
