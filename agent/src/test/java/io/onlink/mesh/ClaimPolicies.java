package io.onlink.mesh;

import io.onlink.inet.Prefix;
import io.onlink.inet.PrefixLengths;
import io.onlink.mesh.grant.Authority;
import java.util.List;
import java.util.Optional;

/** Policies with the same shortest prefix for both families. */
public final class ClaimPolicies {
    private ClaimPolicies() {}

    public static ClaimPolicy of(List<Prefix> overlay, int minPrefixLength, Optional<Authority> authority) {
        return new ClaimPolicy(overlay, new PrefixLengths(minPrefixLength, minPrefixLength), authority);
    }
}
