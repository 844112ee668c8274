package io.onlink.core.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.onlink.core.mesh.Advertisement;

/** Decodes arbitrary bytes. The result is a valid advertisement or a {@link IllegalArgumentException}. */
class AdvertisementFuzzTest {
    @FuzzTest(maxDuration = "10m")
    void advertisement(byte[] input) {
        Advertisement decoded;
        try {
            decoded = AdvertisementCodec.decode(input);
        } catch (IllegalArgumentException invalid) {
            assertThat(invalid.getMessage()).isNotEmpty();
            return;
        }
        byte[] encoded = AdvertisementCodec.encode(decoded);
        assertThat(encoded.length).isLessThanOrEqualTo(AdvertisementCodec.MAX_BYTES);
        assertThat(AdvertisementCodec.decode(encoded)).isEqualTo(decoded);
        assertThat(decoded.subnets().size()).isLessThanOrEqualTo(Advertisement.MAX_SUBNETS);
    }
}
