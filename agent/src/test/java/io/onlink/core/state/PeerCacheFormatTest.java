package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The content of the file {@code view}. */
class PeerCacheFormatTest {
    private static final List<Advertisement> PEERS =
            Claims.of("b 172.16.165.244 10.42.2.0/24 10.42.22.0/24 @7\nc 172.16.168.113 10.42.3.0/24");

    @Test
    void encodedPeersAreDecodedUnchanged() {
        assertThat(PeerCacheFile.decode(PeerCacheFile.encode(PEERS))).isEqualTo(PEERS);
        assertThat(PeerCacheFile.decode(PeerCacheFile.encode(List.of()))).isEmpty();
    }

    @Test
    void largestMeshFits() {
        List<Advertisement> many = IntStream.rangeClosed(0, PeerCacheFile.MAX_PEERS)
                .mapToObj(i -> Claims.one("n" + i + " 172.16." + i / 250 + "." + (1 + i % 250) + " 10." + i / 250 + "."
                        + i % 250 + ".0/24"))
                .toList();
        byte[] bytes = PeerCacheFile.encode(many);
        assertThat(bytes).hasSizeLessThan(PeerCacheFile.MAX_BYTES);
        assertThat(PeerCacheFile.decode(bytes)).isEqualTo(many.subList(0, PeerCacheFile.MAX_PEERS));
    }

    @Test
    void truncatedFileIsRejected() {
        byte[] complete = PeerCacheFile.encode(PEERS);
        for (int length = 0; length < complete.length; length++) {
            byte[] truncated = Arrays.copyOf(complete, length);
            assertThatThrownBy(() -> PeerCacheFile.decode(truncated)).isInstanceOf(IllegalArgumentException.class);
            byte[] zeroes = Arrays.copyOf(truncated, complete.length);
            if (!Arrays.equals(zeroes, complete)) {
                assertThatThrownBy(() -> PeerCacheFile.decode(zeroes)).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    @Test
    void everyFlippedBitIsDetected() {
        byte[] complete = PeerCacheFile.encode(PEERS);
        for (int bit = 0; bit < complete.length * 8; bit++) {
            byte[] other = complete.clone();
            other[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> PeerCacheFile.decode(other)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void randomBytesAreRejected() {
        SplittableRandom random = new SplittableRandom(4);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[random.nextInt(200)];
            random.nextBytes(bytes);
            byte[] head = "onlink view 1\n".getBytes(StandardCharsets.US_ASCII);
            if (bytes.length > head.length && random.nextBoolean()) {
                System.arraycopy(head, 0, bytes, 0, head.length);
            }
            assertThatThrownBy(() -> PeerCacheFile.decode(bytes)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
