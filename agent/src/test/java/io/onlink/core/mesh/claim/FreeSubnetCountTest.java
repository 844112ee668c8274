package io.onlink.core.mesh.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.feature.subnet.SubnetPool;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreeSubnetCountTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.50.1.0/24 fd42::/64 10.60.0.0/24 | 15
            10.50.1.0/25 10.50.1.128/25         | 15
            10.50.4.0/22 10.50.0.0/24           | 11
            10.0.0.0/8                          | 0
            """)
    void theseSubnetsLeaveSoManyOfSixteen(String used, long free) {
        SubnetPool pool = new SubnetPool(List.of(Prefix.parse("10.50.0.0/20")), new PrefixLengths(24, 64), List.of());

        assertThat(pool.free(Stream.of(used.split(" ", -1)).map(Prefix::parse).toList()))
                .isEqualTo(free);
    }
}
