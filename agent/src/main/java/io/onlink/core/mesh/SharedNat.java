package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import java.util.Optional;

/**
 * The shared NAT between this host and a peer.
 *
 * @param here whether this host is behind it
 * @param there the peer's private address, if the peer is behind it. Its node IP is then a {@link Placeholder}
 * @param needsRelay whether neither host can open a path to the other
 * @param expectsRelay whether a relay is no fault. That is also so if the host outside has only a private address
 * @param beside whether both name the same private network, and one of them is behind shared NAT. No NAT is between them then, unless that
 *     host has moved
 */
public record SharedNat(boolean here, Optional<Ipv4> there, boolean needsRelay, boolean expectsRelay, boolean beside) {
    public static final SharedNat NONE = new SharedNat(false, Optional.empty(), false, false);
    public static final SharedNat BESIDE = new SharedNat(false, Optional.empty(), false, false, true);

    /** Of hosts that are no such neighbours. */
    public SharedNat(boolean here, Optional<Ipv4> there, boolean needsRelay, boolean expectsRelay) {
        this(here, there, needsRelay, expectsRelay, false);
    }

    /** The peer's claim must be {@link Site#localize localized}. */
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

    /** Whether there is any. Only WireGuard passes it. */
    public boolean separates() {
        return here || there.isPresent();
    }
}
