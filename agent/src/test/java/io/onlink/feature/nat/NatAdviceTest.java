package io.onlink.feature.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NatAdviceTest {
    private static NatAdvice naming(String neighbour) {
        return new NatAdvice(true, false, List.of(new Contact(Ipv4.parse(neighbour), 5114, 0)), "no");
    }

    @Test
    void hasTheDocumentedBytes() {
        byte[] bytes = HexFormat.of().parseHex("0101c0a8010a13fa6e6f");
        assertThat(naming("192.168.1.10").encode()).isEqualTo(bytes);
        assertThat(NatAdvice.decode(bytes)).contains(naming("192.168.1.10"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00", "00ff", "0001c0a8010a13"})
    void malformedBytesAreIgnored(String hex) {
        assertThat(NatAdvice.decode(HexFormat.of().parseHex(hex))).isEmpty();
    }

    @Test
    void memberCannotNameAPublicNeighbour() {
        assertThat(NatAdvice.decode(naming("192.0.2.1").encode()).orElseThrow().neighbours())
                .isEmpty();
    }
}
