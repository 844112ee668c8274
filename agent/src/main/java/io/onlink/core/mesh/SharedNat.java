package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import java.util.Optional;

/**
 * Says whether shared NAT lies between this host and a peer, and whether the pair needs a relay because of that.
 *
 * @param here whether this host is behind shared NAT, and the peer is outside its private network
 * @param there the peer's private address, if the peer is behind shared NAT and its node IP is a {@link Placeholder}
 * @param needsRelay whether neither host can open a path to the other
 * @param expectsRelay whether a relay is normal for the pair: it needs one, or the outside host has a private address
 * @param beside whether both hosts name the same private network, and one of them is behind shared NAT. No NAT is
 *     between them then, unless that host has moved
 */
public record SharedNat(boolean here, Optional<Ipv4> there, boolean needsRelay, boolean expectsRelay, boolean beside) {
    public static final SharedNat NONE = new SharedNat(false, Optional.empty(), false, false);
    public static final SharedNat BESIDE = new SharedNat(false, Optional.empty(), false, false, true);

    /** Creates the value for two hosts that are not {@link #beside} each other in one private network. */
    public SharedNat(boolean here, Optional<Ipv4> there, boolean needsRelay, boolean expectsRelay) {
        this(here, there, needsRelay, expectsRelay, false);
    }

    /** Returns the shared NAT between this host and a peer. {@code advert} must be {@link Site#localize localized}. */
    public static SharedNat between(Advertisement self, Advertisement advert) {
        boolean here = self.isBehindSharedNat()
                && !self.attachment().site().isNear(advert.attachment().site());
        boolean there = advert.hasPlaceholder();
        if (!here && !there) {
            return self.isBehindSharedNat() || advert.isBehindSharedNat() ? BESIDE : NONE;
        }
        boolean needsRelay = here && (there || !advert.features().contains(Feature.KNOWS_SHARED_NAT));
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
