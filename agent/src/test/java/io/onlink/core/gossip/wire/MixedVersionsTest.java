package io.onlink.core.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Claims;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

/** Meshes are upgraded host by host, so an agent must read advertisements of later versions, and stored ones. */
class MixedVersionsTest {
    private static final Advertisement CURRENT = Claims.one("b 172.16.165.244 10.42.2.0/24 @7");

    private static io.onlink.proto.v1.Advertisement.Builder message() throws InvalidProtocolBufferException {
        return io.onlink.proto.v1.Advertisement.parseFrom(AdvertisementCodec.encode(CURRENT)).toBuilder();
    }

    @Test
    void ignoresNewFieldsOfLaterVersions() {
        ByteArrayOutputStream advertisement = new ByteArrayOutputStream();
        advertisement.writeBytes(AdvertisementCodec.encode(CURRENT));
        // Field 200 with a number and field 201 with three bytes.
        advertisement.writeBytes(new byte[] {(byte) 0xc0, 0x0c, 42, (byte) 0xca, 0x0c, 3, 'n', 'e', 'w'});
        assertThat(AdvertisementCodec.decode(advertisement.toByteArray())).isEqualTo(CURRENT);
    }

    @Test
    void usesDefaultsForFieldsOfEarlierVersions() throws InvalidProtocolBufferException {
        byte[] bytes =
                message().clearSeniority().clearGrant().clearVersion().build().toByteArray();
        assertThat(AdvertisementCodec.decode(bytes))
                .isEqualTo(Advertisements.of(
                        CURRENT.name(),
                        CURRENT.boot(),
                        CURRENT.generation(),
                        CURRENT.nodeIp(),
                        5114,
                        CURRENT.subnets(),
                        0,
                        ""));
    }
}
