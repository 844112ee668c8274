package io.onlink.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdvertisementTest {
    private static final Ipv4 NODE_IP = Ipv4.parse("172.16.165.244");

    private static Advertisement of(long boot, long generation, int port, int subnets, String version) {
        List<Prefix> prefixes = IntStream.range(0, subnets)
                .mapToObj(i -> Prefix.parse("10.42." + i + ".0/24"))
                .toList();
        return Advertisements.of(new NodeName("b"), boot, generation, NODE_IP, port, prefixes, 0, version);
    }

    @Test
    void limitsAreInclusive() {
        assertThat(of(1, 1, 1, 0, "")).isNotNull();
        assertThat(of(-1, -1, 65_535, 64, "v".repeat(64)).subnets()).hasSize(64);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 5114,  1, 0.9.0, boot id 0 of node b is reserved",
        "1, 0,     1, 0.9.0, gossip port 0 of node b is not 1 to 65535",
        "1, 65536, 1, 0.9.0, gossip port 65536 of node b is not 1 to 65535",
        "1, 5114, 65, 0.9.0, 'node b advertises 65 subnets, more than 64'",
        "1, 5114,  1, '0 1', version text of node b is too long or not plain text",
        "1, 5114,  1, '0\u001b[2J', version text of node b is too long or not plain text",
    })
    void invalidValuesAreRejected(long boot, int port, int subnets, String version, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> of(boot, 1, port, subnets, version))
                .withMessage(message);
    }

    @Test
    void longVersionIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> of(1, 1, 5114, 1, "v".repeat(65)));
    }

    @ParameterizedTest
    @CsvSource({
        "2, 1,  1, 9,  true",
        "1, 9,  2, 1,  false",
        "1, 2,  1, 1,  true",
        "1, 1,  1, 1,  false",
        "-1, 1, 9, 1,  true",
        "1, -1, 1, 9,  true",
    })
    void newestAdvertisementWins(long generation, long boot, long otherGeneration, long otherBoot, boolean supersedes) {
        Advertisement one = of(boot, generation, 5114, 1, "");
        Advertisement other = of(otherBoot, otherGeneration, 5114, 1, "");
        assertThat(one.supersedes(other)).isEqualTo(supersedes);
        assertThat(supersedes && other.supersedes(one)).isFalse();
    }
}
