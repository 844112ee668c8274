package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.lan.Lans;
import java.util.List;
import java.util.Optional;

/** Policies with the same shortest prefix for both families. */
public final class ClaimPolicies {
    private ClaimPolicies() {}

    public static ClaimPolicy of(List<Prefix> overlay, int minPrefixLength, Optional<Authority> authority) {
        return new ClaimPolicy(
                overlay, new PrefixLengths(minPrefixLength, minPrefixLength), authority, Lans.accepting(List.of()));
    }
}
