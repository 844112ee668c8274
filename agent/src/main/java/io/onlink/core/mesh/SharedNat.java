package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import java.util.Optional;

/**
 * Says whether shared NAT, which lets no connection in, lies between this host and a peer, and what follows from that.
 *
 * @param here whether this host is behind shared NAT, and the peer is outside its private network
 * @param there the peer's private address, if the peer is behind shared NAT and its node IP is a {@link Placeholder}
 * @param needsRelay whether neither host can open a path to the other
 * @param expectsRelay whether the use of a relay is normal, and causes no warning. That is so if the pair needs one, or
 *     if the host that is not behind the shared NAT has no public address
 * @param beside whether both hosts name the same private network, and one of them is behind shared NAT. No NAT is
 *     between them then, unless that host has moved to another network and kept the name
 */
public record SharedNat(boolean here, Optional<Ipv4> there, boolean needsRelay, boolean expectsRelay, boolean beside) {
    public static final SharedNat NONE = new SharedNat(false, Optional.empty(), false, false);
    public static final SharedNat BESIDE = new SharedNat(false, Optional.empty(), false, false, true);

    /** Creates a description in which {@link #beside} is false, as for two hosts in different private networks. */
    public SharedNat(boolean here, Optional<Ipv4> there, boolean needsRelay, boolean expectsRelay) {
        this(here, there, needsRelay, expectsRelay, false);
    }

    /**
     * Returns which of the two hosts is behind shared NAT as seen from the other, and whether they need a relay. The
     * peer's {@code advert} must have the node IP at which this host reaches the peer ({@link Site#localize}).
     */
    public static SharedNat between(Advertisement self, Advertisement advert) {
        boolean here = self.isBehindSharedNat()
                && !self.attachment().site().isNear(advert.attachment().site());
        boolean there = advert.hasPlaceholder();
        if (!here && !there) {
            return self.isBehindSharedNat() || advert.isBehindSharedNat() ? BESIDE : NONE;
        }
        boolean needsRelay = here && there;
        return new SharedNat(
                here,
                there ? Optional.of(advert.privateIp()) : Optional.empty(),
                needsRelay,
                needsRelay || (here ? advert : self).publicIp().isPrivate());
    }

    /** Returns whether shared NAT lies between the two hosts. Only WireGuard passes such NAT. */
    public boolean separates() {
        return here || there.isPresent();
    }
}
