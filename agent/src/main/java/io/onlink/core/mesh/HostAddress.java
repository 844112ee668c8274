package io.onlink.core.mesh;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Optional;

/**
 * The address of a host for people and for Prometheus. Pages, commands and messages print this value in place of the
 * node IP, which may be a {@link Placeholder}.
 *
 * @param shown the node IP; behind shared NAT, the address on the host's link, which is not unique in the mesh
 * @param service where other members can connect to the host: its node IP, or behind shared NAT its IPv4 tunnel
 *     address. Empty while such a host has no subnet
 */
public record HostAddress(Ipv4 shown, Optional<Ipv4> service, boolean behindNat) {
    /** This text is printed after the private address of a host behind shared NAT, or alone if that is unknown. */
    public static final String BEHIND_NAT = "behind NAT";

    /** Returns the address of a host that other members reach directly at {@code nodeIp}. */
    public static HostAddress of(Ipv4 nodeIp) {
        return new HostAddress(nodeIp, Optional.of(nodeIp), false);
    }

    static HostAddress behindNat(Ipv4 privateIp, List<Prefix> subnets) {
        return new HostAddress(
                privateIp,
                Family.IPV4.among(subnets).stream()
                        .findFirst()
                        .map(subnet -> subnet.tunnelAddress().v4()),
                true);
    }

    /**
     * Returns the address at which to connect to the host, for example for metrics: its node IP, or behind shared NAT
     * its tunnel address. If a host behind shared NAT has no subnet yet, the result is its private address.
     */
    public Ipv4 reachedAt() {
        return service.orElse(shown);
    }

    /** Returns a text such as {@code 192.0.2.11} or {@code 192.168.1.10 behind NAT}. */
    @Override
    public String toString() {
        return behindNat ? shown + " " + BEHIND_NAT : shown.toString();
    }
}
