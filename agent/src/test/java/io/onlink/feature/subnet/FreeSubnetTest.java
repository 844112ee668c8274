package io.onlink.feature.subnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreeSubnetTest {
    private static List<Prefix> prefixes(String text) {
        return Arrays.stream(text.strip().split(" +", -1))
                .filter(word -> !word.isEmpty())
                .map(Prefix::parse)
                .toList();
    }

    /** The hash of "a" is 97. */
    @ParameterizedTest
    @CsvSource({
        "10.42.0.0/16, 24, '', 10.42.97.0/24",
        "10.42.0.0/16, 26, '', 10.42.24.64/26",
        "10.42.0.0/16, 24, 10.42.97.7/32, 10.42.98.0/24",
        "10.42.0.0/16, 24, 10.42.96.0/22, 10.42.100.0/24",
        "10.42.0.0/16, 24, 10.42.64.0/18 10.42.97.0/24 10.42.128.0/17, 10.42.0.0/24",
        "10.42.0.0/16, 24, 10.0.0.0/8, ''",
        "10.42.0.0/24, 24, '', 10.42.0.0/24",
        "10.42.0.0/25, 24, '', ''",
        "10.42.0.0/26 10.43.0.0/23, 24, '', 10.43.1.0/24",
        "10.42.0.0/24 10.43.0.0/24, 24, 10.43.0.0/24, 10.42.0.0/24",
        "0.0.0.0/0, 8, '', 97.0.0.0/8",
        "126.0.0.0/7, 8, 126.0.0.0/8, ''",
        "10.42.0.0/16, 32, '', 10.42.0.97/32",
        "fd42::/48, 64, 10.0.0.0/8, fd42:0:0:61::/64",
        "fd42::/48, 64, fd42::/49, fd42:0:0:8000::/64",
        "fd42::/48, 64, fd42:0:0:61::9/128, fd42:0:0:62::/64",
        "fd42::/48, 64, ::/0, ''",
        "fd00::/8, 128, fd00::/9, fd80::/128",
    })
    void searchStartsAtThePlaceOfTheName(String ranges, int length, String used, String expected) {
        assertThat(FreeSubnet.find(prefixes(ranges), length, new NodeName("a"), prefixes(used), any -> true))
                .isEqualTo(expected.isEmpty() ? Optional.empty() : Optional.of(Prefix.parse(expected)));
    }

    /** Hosts that choose one after another fill the whole overlay, whatever their names are. */
    @Test
    void everySubnetIsFound() {
        SplittableRandom random = new SplittableRandom(1);
        List<Prefix> ranges = prefixes("10.42.0.0/20 192.168.4.0/23 10.99.0.0/30");
        Set<Prefix> used = new HashSet<>();
        for (int i = 0; i < 18; i++) {
            Optional<Prefix> found = FreeSubnet.find(
                    ranges, 24, new NodeName("host" + random.nextInt()), new ArrayList<>(used), any -> true);
            assertThat(found).isPresent();
            assertThat(used).noneMatch(found.get()::overlaps);
            used.add(found.get());
        }
        assertThat(FreeSubnet.count(ranges, 24)).isEqualTo(18);
        assertThat(FreeSubnet.find(ranges, 24, new NodeName("late"), used, any -> true))
                .isEmpty();
    }
}
