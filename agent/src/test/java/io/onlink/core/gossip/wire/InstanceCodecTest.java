package io.onlink.core.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Instance;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstanceCodecTest {
    private static final Advertisement HOST = Claims.one("b 192.0.2.2 10.42.2.0/24")
            .claiming(List.of(Prefix.parse("10.42.2.0/24"), Prefix.parse("fd42:2::/64")), true);

    private static byte[] with(String fields) {
        return HexFormat.of()
                .parseHex(HexFormat.of().formatHex(AdvertisementCodec.encode(HOST)) + fields.replace(" ", ""));
    }

    @Test
    void instancesHaveThisFormat() {
        Advertisement offering = HOST.attached(Attachment.NONE.offering(List.of(
                new Instance("db", List.of(Ip.parse("10.42.2.0"), Ip.parse("fd42:2::102"))),
                new Instance("db", List.of(Ip.parse("10.42.3.7"))))));
        byte[] bytes = with("da010b 0a026462 120100 1a020102 da0104 12020307");

        assertThat(AdvertisementCodec.encode(offering)).isEqualTo(bytes);
        assertThat(AdvertisementCodec.decode(bytes)).isEqualTo(offering);
    }

    @Test
    void withheldInstancesHaveAFieldOfTheirOwn() {
        Advertisement offering = HOST.attached(Attachment.NONE.offering(List.of(
                new Instance("db", List.of(Ip.parse("10.42.2.2")), Instance.Role.SINGLE),
                new Instance("db", List.of(Ip.parse("10.42.2.3")), Instance.Role.STANDBY))));
        byte[] bytes = with("da0109 0a026462 120102 2002 e20109 0a026462 120103 2004");

        assertThat(AdvertisementCodec.encode(offering)).isEqualTo(bytes);
        assertThat(AdvertisementCodec.decode(bytes)).isEqualTo(offering);
        assertThat(AdvertisementCodec.decode(with("e20109 0a026462 120103 2063")))
                .isEqualTo(HOST);
    }

    /** A line break, a dot and invalid UTF-8 as the name; no name; no address; an address of five bytes. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "da0106 0a010a 120102",
                "da0106 0a012e 120102",
                "da0106 0a01ff 120102",
                "da0103 120102",
                "da0103 0a0161",
                "da010a 0a0161 12050102030405"
            })
    void invalidInstanceCostsItsHostNothing(String field) {
        assertThat(AdvertisementCodec.decode(with(field))).isEqualTo(HOST);
    }
}
