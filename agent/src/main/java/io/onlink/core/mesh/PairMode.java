package io.onlink.core.mesh;

import java.util.List;
import java.util.Set;

/**
 * Whether two hosts encrypt their traffic. Each host has a wish, and the stricter wish is the pair's mode. Both hosts
 * compute it from their two advertisements, so they agree without a message.
 *
 * <p>The usual mistake is to ask the setting {@code encrypt} instead: with {@code auto}, it differs from peer to peer,
 * and a host with {@code off} encrypts if its peer asks for that.
 */
public enum PairMode {
    /** Packets are not encrypted. */
    PLAIN,
    /** Packets are encrypted if ESP or WireGuard passes, and otherwise travel unencrypted. */
    PREFER,
    /** No packet travels unencrypted. */
    REQUIRE;

    /** Returns the mode of two hosts with these features. */
    public static PairMode of(Set<Feature> one, Set<Feature> other, boolean isPublic) {
        return wish(one, isPublic).orStricter(wish(other, isPublic));
    }

    /** Returns the mode of the two hosts that have sent these advertisements. */
    public static PairMode of(Advertisement one, Advertisement other, boolean isPublic) {
        return wish(one, other, isPublic).orStricter(wish(other, one, isPublic));
    }

    private static PairMode wish(Advertisement host, Advertisement peer, boolean isPublic) {
        List<String> awaited = host.attachment().awaited();
        boolean isAwaited = isPublic
                && !awaited.isEmpty()
                && peer.key().filter(key -> awaited.contains(key.fingerprint())).isPresent();
        return isAwaited ? PREFER : wish(host.features(), isPublic);
    }

    /** Returns the mode that a host with these features asks for, in a public or in a private pair. */
    public static PairMode wish(Set<Feature> host, boolean isPublic) {
        if (host.contains(Feature.ENCRYPT_REQUIRED) || (isPublic && host.contains(Feature.REQUIRES_IN_PUBLIC))) {
            return REQUIRE;
        }
        if (host.contains(Feature.PLAIN_IN_PRIVATE)) {
            return isPublic && host.contains(Feature.PREFERS_ENCRYPTION) ? PREFER : PLAIN;
        }
        return host.contains(Feature.ENCRYPT) || host.contains(Feature.PREFERS_ENCRYPTION) ? PREFER : PLAIN;
    }

    /**
     * Returns whether the traffic of two hosts may cross the internet. It may if the address on either NIC is public,
     * or either address at which the hosts reach each other. It also may if one host names a private network and the
     * other is outside it, because that network may be behind NAT.
     */
    public static boolean isPublic(Advertisement one, Advertisement other) {
        boolean near = one.attachment().site().isNear(other.attachment().site());
        return one.privateIp().crossesInternet()
                || other.privateIp().crossesInternet()
                || (!near
                        && (one.attachment().site().facesInternet()
                                || other.attachment().site().facesInternet()));
    }

    public PairMode orStricter(PairMode other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
