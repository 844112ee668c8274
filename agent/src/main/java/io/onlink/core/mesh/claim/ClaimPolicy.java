package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.claim.Rejection.Reason;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The mesh's rules for claims. They come from the settings, which should be the same on every node: then every node accepts the
 * same claims.
 *
 * @param overlay prefixes that subnets must lie in
 * @param minPrefixLength shortest prefix of a subnet, in bits
 * @param approver must allow each claim; empty if any member may claim anything
 * @param networks adds the routes to networks outside the overlay. This rule may differ from node to node
 */
public record ClaimPolicy(
        List<Prefix> overlay, PrefixLengths minPrefixLength, Optional<? extends Approver> approver, Networks networks) {
    /** Highest valid generation and seniority. No honest node gets this far, and one more does not overflow. */
    public static final long MAX_COUNT = 1L << 62;

    public ClaimPolicy {
        overlay = List.copyOf(overlay);
    }

    /** An approver decides what each host may claim. It gives the same answers on all hosts. */
    public interface Approver {
        /** Returns why the host may not have its name, its addresses or its subnets, or nothing if it may. */
        Optional<Rejection> refuse(Advertisement advert);

        /** Returns whether the host may attract the traffic for this prefix. */
        boolean allows(Advertisement advert, Prefix prefix);

        /** Returns whether the approval of this host names the host's node key. */
        boolean namesKey(Advertisement advert);
    }

    /** Hosts can forward to networks outside the overlay. This interface decides which host gets that traffic. */
    public interface Networks {
        /** Returns the ranges in which this host accepts routes to such networks. */
        List<Prefix> accepted();

        /**
         * Returns {@code view} with the routes to the networks outside the overlay added.
         *
         * @param adverts the advertisements of all hosts, this one included
         * @param advertised gives an advertisement the rank that counts among gateways; see {@code
         *     MemberTable.advertised}
         */
        PeerView add(
                PeerView view,
                LocalConstraints here,
                List<Advertisement> adverts,
                UnaryOperator<Advertisement> advertised);
    }

    /** Returns whether an approver has tied this host's name to its node key. */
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

    /** Returns the rejection of a whole claim. */
    public static Optional<Rejection> refused(Advertisement advert, Reason reason, String text) {
        return Optional.of(new Rejection(advert.name().text(), reason, text, advert.subnets()));
    }

    private static boolean isValid(long count) {
        return count >= 0 && count <= MAX_COUNT;
    }
}
