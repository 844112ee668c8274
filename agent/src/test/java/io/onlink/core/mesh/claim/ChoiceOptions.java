package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.mesh.Advertisement;
import io.onlink.feature.subnet.SubnetChoice;
import io.onlink.feature.subnet.SubnetPool;
import java.util.List;

/** Options for ranges of one family, and subnets with one prefix length. */
public final class ChoiceOptions {
    private ChoiceOptions() {}

    public static SubnetChoice.Options of(Advertisement self, ClaimPolicy rules, List<Prefix> ranges, int length) {
        return new SubnetChoice.Options(
                self, rules, new SubnetPool(ranges, new PrefixLengths(length, length), List.of()));
    }
}
