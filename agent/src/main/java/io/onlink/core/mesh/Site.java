package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import java.util.Optional;

/**
 * The private network that a node is in, and the node's addresses on both sides of its NAT.
 *
 * @param network the name of the private network, up to {@value #MAX_NAME} characters; empty for none
 * @param nat the node's private and public address, if the node is behind NAT
 */
public record Site(String network, Optional<Nat> nat) {
    public static final int MAX_NAME = 15;
    public static final Site NONE = new Site("", Optional.empty());

    /** The two addresses of a node behind NAT: the private one on its link, and the public one that it advertises. */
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

    /** Returns whether packets for a node outside this site may leave through NAT towards the internet. */
    public boolean facesInternet() {
        return !network.isEmpty()
                || nat.filter(addresses -> addresses.publicIp.crossesInternet()).isPresent();
    }

    /** Returns {@code advert} with its node IP set to the address at which a node at this site reaches the sender. */
    public Advertisement localize(Advertisement advert) {
        Site other = advert.attachment().site();
        if (other.nat.isEmpty()) {
            return advert;
        }
        Nat addresses = other.nat.get();
        return advert.at(isNear(other) ? addresses.privateIp : addresses.publicIp);
    }

    /**
     * Returns whether nodes at this site and at {@code other} reach each other at their private addresses. They do if
     * they name the same private network, or if both sites have the same {@link Nat} addresses and so are one host.
     */
    boolean isNear(Site other) {
        return (!network.isEmpty() && network.equals(other.network)) || (nat.isPresent() && nat.equals(other.nat));
    }
}
