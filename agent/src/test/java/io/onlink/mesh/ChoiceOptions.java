package io.onlink.mesh;

import io.onlink.inet.Prefix;
import io.onlink.inet.PrefixLengths;
import java.util.List;

/** Options for ranges of one family, and subnets with one prefix length. */
public final class ChoiceOptions {
    private ChoiceOptions() {}

    public static SubnetChoice.Options of(Advertisement self, ClaimPolicy rules, List<Prefix> ranges, int length) {
        return new SubnetChoice.Options(
                self, rules, new SubnetPool(ranges, new PrefixLengths(length, length), List.of()));
    }
}
