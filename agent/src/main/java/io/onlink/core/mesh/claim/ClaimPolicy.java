package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.claim.Rejection.Reason;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The mesh's rules for claims. They come from the settings, which should be the same on every node: then every node
 * accepts the same claims.
 *
 * @param overlay prefixes that subnets must lie in
 * @param minPrefixLength shortest prefix of a subnet, in bits
 * @param approver must allow each claim; empty if any member may claim anything
 * @param lans decides which LANs this host routes to, and through which gateway. It may differ from node to node
 */
public record ClaimPolicy(
        List<Prefix> overlay, PrefixLengths minPrefixLength, Optional<? extends Approver> approver, LanPolicy lans) {
    /** The highest generation or seniority of a valid claim. The limit only keeps forged values from overflowing. */
    public static final long MAX_COUNT = 1L << 62;

    public ClaimPolicy {
        overlay = List.copyOf(overlay);
    }

    /** Decides which name, addresses and subnets a host may claim, as grants do. All hosts get the same answers. */
    public interface Approver {
        /** Returns why the host may not have its name, its addresses or its subnets, or nothing if it may. */
        Optional<Rejection> refuse(Advertisement advert);

        /** Returns whether the sender of {@code advert} has permission to be the gateway of the LAN {@code prefix}. */
        boolean allows(Advertisement advert, Prefix prefix);

        /** Returns whether the grant in {@code advert} is valid only for one node key. */
        boolean namesKey(Advertisement advert);
    }

    /** Decides which host is the gateway of each LAN, and so gets the mesh's traffic for that LAN. */
    public interface LanPolicy {
        /** Returns the prefixes of the setting {@code accept-lans}. A peer's LAN gets a route only inside them. */
        List<Prefix> accepted();

        /**
         * Returns {@code view} with each offered LAN assigned to its gateway, and with the routes to those LANs.
         *
         * @param here this host's own addresses and networks
         * @param adverts the advertisements of all hosts, this one included
         * @param advertised maps each of {@code adverts} to the form by which gateways are ranked. It removes the
         *     seniority of a host that has not answered a liveness probe in time, so that this host ranks last
         */
        PeerView add(
                PeerView view,
                LocalConstraints here,
                List<Advertisement> adverts,
                UnaryOperator<Advertisement> advertised);
    }

    /** Returns whether the mesh checks grants, and the grant in {@code advert} ties its sender's name to a node key. */
    public boolean namesKey(Advertisement advert) {
        return approver.isPresent() && approver.get().namesKey(advert);
    }

    /** Returns why a claim is invalid by itself, whatever other hosts claim; empty if the claim is valid. */
    public Optional<Rejection> refuse(Advertisement advert) {
        if (!isValid(advert.generation()) || !isValid(advert.seniority())) {
            return refused(advert, Reason.OVERFLOW, "its generation or seniority is not 0 to " + MAX_COUNT);
        }
        if (!advert.nodeIp().isUnicast()) {
            return refused(advert, Reason.NODE_IP, "node IP " + advert.nodeIp() + " is not a unicast address");
        }
        return approver.flatMap(one -> one.refuse(advert));
    }

    /** Returns a result for {@link #refuse}: all subnets of {@code advert} are rejected, and {@code text} says why. */
    public static Optional<Rejection> refused(Advertisement advert, Reason reason, String text) {
        return Optional.of(new Rejection(advert.name().text(), reason, text, advert.subnets()));
    }

    private static boolean isValid(long count) {
        return count >= 0 && count <= MAX_COUNT;
    }
}
