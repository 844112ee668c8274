package io.onlink.feature.subnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.mesh.NodeName;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubnetPoolTest {
    private static List<Prefix> prefixes(String text) {
        return text == null
                ? List.of()
                : Arrays.stream(text.split(" ", -1)).map(Prefix::parse).toList();
    }

    /** The hash of "a" is 97, or 0x61. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.42.0.0/16 | | 10.42.97.0/24",
                "fd42::/48 | | fd42:0:0:61::/64",
                "fd42::/48 10.42.0.0/16 | | 10.42.97.0/24 fd42:0:0:6100::/64",
                "10.42.0.0/16 fd42::/32 | | 10.42.97.0/24 fd42:0:a2a:6100::/64",
                "10.42.1.0/24 fd42:1::/64 | | 10.42.1.0/24 fd42:1::/64",
                "10.42.0.0/16 fd42::/48 | fd42:0:0:6100::/56 | 10.42.98.0/24 fd42:0:0:6200::/64",
                "10.42.0.0/16 fd42::/48 | fd42::/48 |",
            })
    void findsFreeSubnetsOfEachFamily(String ranges, String used, String expected) {
        SubnetPool pool = new SubnetPool(prefixes(ranges), new PrefixLengths(24, 64), List.of());
        assertThat(pool.find(new NodeName("a"), prefixes(used))
                        .map(pool::subnets)
                        .orElse(List.of()))
                .isEqualTo(prefixes(expected));
    }

    @Test
    void formerSubnetsStayTogether() {
        List<Prefix> claimed = prefixes("10.42.1.0/24 fd42:0:0:7::/64");
        SubnetPool pool = new SubnetPool(prefixes("10.42.0.0/16 fd42::/48"), new PrefixLengths(24, 64), claimed);
        assertThat(pool.subnets(claimed.get(0))).isEqualTo(claimed);
        assertThat(pool.subnets(Prefix.parse("10.42.2.0/24"))).endsWith(Prefix.parse("fd42:0:0:200::/64"));
    }
}
