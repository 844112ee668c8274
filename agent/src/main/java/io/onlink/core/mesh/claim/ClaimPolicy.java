package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.claim.Rejection.Reason;
import io.onlink.feature.grants.Authority;
import io.onlink.core.mesh.grant.Grant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The mesh's rules for claims. They come from the settings, which should be the same on every node: then every node accepts the
 * same claims.
 *
 * @param overlay prefixes that subnets must lie in
 * @param minPrefixLength shortest prefix of a subnet, in bits
 * @param authority the authority that must have signed each claim; empty if any member may claim anything
 * @param lans prefixes that a LAN must lie in to get a route. Unlike the others, this rule may differ from node to node
 */
public record ClaimPolicy(
        List<Prefix> overlay, PrefixLengths minPrefixLength, Optional<Authority> authority, List<Prefix> lans) {
    /** Highest valid generation and seniority. No honest node gets this far, and one more does not overflow. */
    public static final long MAX_COUNT = 1L << 62;

    public ClaimPolicy {
        overlay = List.copyOf(overlay);
        lans = List.copyOf(lans);
    }

    /** Rules that accept no LAN. */
    public ClaimPolicy(List<Prefix> overlay, PrefixLengths minPrefixLength, Optional<Authority> authority) {
        this(overlay, minPrefixLength, authority, List.of());
    }

    /** Whether the node of a valid claim may offer this LAN: it is no part of the overlay, and its grant covers it. */
    boolean mayOffer(Advertisement claim, Prefix lan) {
        return lan.base().isUnicast()
                && lan.last().isUnicast()
                && overlay.stream().noneMatch(lan::overlaps)
                && authority
                        .map(signer -> covers(signer.verify(claim.grant()).grant(), lan))
                        .orElse(true);
    }

    private static boolean covers(@Nullable Grant grant, Prefix lan) {
        return grant != null && grant.subnets().stream().anyMatch(granted -> granted.contains(lan));
    }

    /** Whether the claim has a valid grant that names a node key. */
    public boolean namesKey(Advertisement claim) {
        return authority
                .map(signer -> signer.verify(claim.grant()).grant())
                .flatMap(Grant::nodeKey)
                .isPresent();
    }

    /** Why a claim is invalid by itself, whatever others claim; empty if it is valid. */
    public Optional<Rejection> refuse(Advertisement claim) {
        if (!isValid(claim.generation()) || !isValid(claim.seniority())) {
            return refused(claim, Reason.OVERFLOW, "its generation or seniority is not 0 to " + MAX_COUNT);
        }
        if (!claim.nodeIp().isUnicast()) {
            return refused(claim, Reason.NODE_IP, "node IP " + claim.nodeIp() + " is not a unicast address");
        }
        return authority.flatMap(signer -> unsigned(claim, signer));
    }

    private static Optional<Rejection> unsigned(Advertisement claim, Authority signer) {
        if (claim.grant().isNone()) {
            return refused(claim, Reason.GRANT_MISSING, "node IP " + claim.address() + " has no grant");
        }
        Authority.Verdict verdict = signer.verify(claim.grant());
        Grant grant = verdict.grant();
        if (grant == null) {
            return refused(claim, Reason.GRANT_BAD, verdict.problem());
        }
        if (claim.isBehindSharedNat()
                && grant.node().equals(claim.name().text())
                && !grant.nodeIps().contains(claim.publicIp())) {
            return refused(claim, Reason.GRANT_EXCEEDED, "the grant lacks the placeholder of " + claim.address());
        }
        String excess = grant.excess(claim.name().text(), claim.nodeIp(), claim.subnets(), claim.key());
        excess = excess.isEmpty() ? grant.excess(claim.name().text(), claim.publicIp(), List.of()) : excess;
        return excess.isEmpty() ? Optional.empty() : refused(claim, Reason.GRANT_EXCEEDED, excess);
    }

    private static Optional<Rejection> refused(Advertisement claim, Reason reason, String text) {
        return Optional.of(new Rejection(claim.name().text(), reason, text, claim.subnets()));
    }

    private static boolean isValid(long count) {
        return count >= 0 && count <= MAX_COUNT;
    }
}
