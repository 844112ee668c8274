package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import java.util.Optional;

/**
 * Where a node is, if there is NAT between it and others.
 *
 * @param network the name of its private network, up to {@value #MAX_NAME} characters; empty for none
 * @param nat its two addresses, if it is behind NAT
 */
public record Site(String network, Optional<Nat> nat) {
    public static final int MAX_NAME = 15;
    public static final Site NONE = new Site("", Optional.empty());

    /** @param privateIp on its link */
    public record Nat(Ipv4 privateIp, Ipv4 publicIp) {
        public Nat {
            if (!privateIp.isUnicast() || !publicIp.isUnicast()) {
                throw new IllegalArgumentException("an address of a node behind NAT is not unicast");
            }
        }
    }

    public Site {
        if (!network.isEmpty() && !network.matches("[A-Za-z0-9._-]{1," + MAX_NAME + "}")) {
            throw new IllegalArgumentException("the name of a private network is invalid");
        }
    }

    /**
     * Another node's claim as a node at this site uses it: its node IP is the address at which this one reaches it.
     */
    public Advertisement localize(Advertisement advert) {
        Site other = advert.attachment().site();
        if (other.nat.isEmpty()) {
            return advert;
        }
        Nat addresses = other.nat.get();
        return advert.at(isNear(other) ? addresses.privateIp : addresses.publicIp);
    }

    /** Whether the other site is in the same private network, or is that of this host. */
    boolean isNear(Site other) {
        return (!network.isEmpty() && network.equals(other.network)) || (nat.isPresent() && nat.equals(other.nat));
    }
}
