package io.onlink.host.restore;

import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.Ipv6Forwarding;
import java.util.Optional;
import java.util.Set;

/** Finds out whether anything but the mesh needs IP forwarding. */
final class ForwardingUse {
    /** Kinds of link behind which containers, virtual machines or the clients of a VPN are. */
    private static final Set<String> DOWNSTREAM = Set.of("bridge", "tun", "wireguard", "vxlan", "geneve", "xfrm");

    private ForwardingUse() {}

    /** A link or rule that suggests it, for people; empty if there is none. */
    static Optional<String> find(Dump dump, String tunnel, boolean foreignNat) {
        return dump.links().stream()
                .filter(link -> link.up()
                        && DOWNSTREAM.contains(link.kind())
                        && !link.name().equals(tunnel))
                .filter(link -> link.allAddresses().findAny().isPresent())
                .map(Link::name)
                .findFirst()
                .or(() -> foreignNat ? Optional.of("a NAT rule of another program") : Optional.empty());
    }

    /** Whether this sysctl turns forwarding on for all links of one family. */
    static boolean isSwitch(String sysctl) {
        return sysctl.equals("ip_forward") || sysctl.equals(Ipv6Forwarding.ALL);
    }

    /** Whether the agent has changed this sysctl, from that value, only to make the host forward. */
    static boolean followsSwitch(String sysctl, int original) {
        return isSwitch(sysctl)
                || sysctl.endsWith("/forwarding")
                || sysctl.endsWith("/accept_redirects")
                || (sysctl.endsWith("/accept_ra") && original == 1);
    }
}
