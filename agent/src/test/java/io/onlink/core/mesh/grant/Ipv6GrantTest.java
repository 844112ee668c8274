package io.onlink.core.mesh.grant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Ipv6GrantTest {
    private static final Grants OURS = Grants.of("ours");
    private static final String IPV4 = "b 172.16.0.2 10.42.2.0/24";
    private static final String BOTH = IPV4 + " fd42:2::/64";
    private static final String IPV6 = "b 172.16.0.2 fd42:2::/64";

    @ParameterizedTest
    @ValueSource(strings = {BOTH, IPV6})
    void signedGrantIsReadBack(String grant) {
        assertThat(OURS.authority()
                        .verify(GrantToken.parse(OURS.token(grant).base64()))
                        .grant())
                .isEqualTo(Grants.grant(grant));
    }

    @Test
    void firstPartIsAGrantOfFormatOne() {
        assertThat(OURS.token(BOTH).ipv4Part()).isEqualTo(OURS.token(IPV4).bytes());
        assertThat(OURS.token(IPV6).ipv4Part())
                .isEqualTo(OURS.token("b 172.16.0.2 0.0.0.0/32").bytes());
    }

    @Test
    void ipv6PartIsValidForOneNodeOnly() {
        GrantToken mixed = GrantToken.of(
                OURS.token("c 172.16.0.3 10.42.3.0/24").bytes(),
                OURS.token(BOTH).ipv6Part());
        assertThat(OURS.authority().verify(mixed).problem()).contains("not signed");
    }

    @Test
    void ipv6PartIsLimited() {
        List<String> nine =
                IntStream.range(0, 9).mapToObj(i -> "fd42:" + i + "::/64").toList();
        assertThatThrownBy(() -> Grants.grant(IPV4 + " " + String.join(" ", nine)))
                .hasMessageContaining("at most 8 IPv6");
        GrantToken largest = OURS.token(IPV4 + " " + String.join(" ", nine.subList(0, 8)));
        assertThatThrownBy(() -> GrantToken.of(largest.bytes(), new byte[1])).hasMessageContaining("is longer than");
    }
}
