package io.onlink.base.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class SealedPacketTest {
    private static final MeshKey KEY = MeshKey.ofText("a");
    private static final SecretKeySpec PACKET_KEY = KEY.packetKey(7, 9);

    private final SealedPacket packets = new SealedPacket();

    private byte[] seal(long sequence, String text) {
        return packets.seal(
                new SealedPacket.Header(SealedPacket.Type.MESSAGE, KEY, 7, 9, sequence),
                PACKET_KEY,
                text.getBytes(UTF_8));
    }

    @Test
    void openReturnsTheSealedText() {
        for (int length : new int[] {0, 1, 63, 64, 65, 1355, 100_000}) {
            String text = "x".repeat(length);
            byte[] packet = seal(length + 1, text);
            assertThat(packet).hasSize(length + SealedPacket.OVERHEAD);
            assertThat(SealedPacket.type(packet)).isEqualTo(SealedPacket.Type.MESSAGE);
            assertThat(SealedPacket.keyId(packet)).isEqualTo(KEY.id());
            assertThat(SealedPacket.from(packet)).isEqualTo(7);
            assertThat(SealedPacket.sequence(packet)).isEqualTo(length + 1);
            assertThat(SealedPacket.hasValidMac(packet, packet.length, KEY, 9)).isTrue();
            assertThat(packets.open(PACKET_KEY, packet, packet.length))
                    .asString(UTF_8)
                    .isEqualTo(text);
        }
    }

    @Test
    void detectsEveryFlippedBit() {
        byte[] good = seal(1, "routes");
        for (int bit = 0; bit < good.length * 8; bit++) {
            byte[] bad = good.clone();
            bad[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(SealedPacket.hasValidMac(bad.clone(), bad.length, KEY, 9))
                    .as("mac, bit %d", bit)
                    .isFalse();
            boolean inMac = bit / 8 >= SealedPacket.AUTHENTICATED && bit / 8 < SealedPacket.TEXT;
            if (!inMac) {
                assertThat(packets.open(PACKET_KEY, bad, bad.length))
                        .as("tag, bit %d", bit)
                        .isNull();
            }
        }
    }

    @Test
    void detectsEveryFlippedBitOfAPlaintextHello() {
        SecretKeySpec helloKey = KEY.packetKey(7, 0);
        byte[] good = packets.seal(
                new SealedPacket.Header(SealedPacket.Type.HELLO, KEY, 7, 0, 1),
                helloKey,
                "who is there".getBytes(UTF_8));
        assertThat(new String(good, UTF_8)).contains("who is there");
        assertThat(packets.open(helloKey, good, good.length)).asString(UTF_8).isEqualTo("who is there");
        for (int bit = SealedPacket.TEXT * 8; bit < good.length * 8; bit++) {
            byte[] bad = good.clone();
            bad[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(packets.open(helloKey, bad, bad.length))
                    .as("bit %d", bit)
                    .isNull();
        }
    }

    @Test
    void detectsTruncationAndPadding() {
        byte[] good = seal(1, "routes");
        for (int length = SealedPacket.OVERHEAD; length < good.length; length++) {
            assertThat(SealedPacket.hasValidMac(good.clone(), length, KEY, 9)).isFalse();
            assertThat(packets.open(PACKET_KEY, good, length)).isNull();
        }
        byte[] longer = Arrays.copyOf(good, good.length + 1);
        assertThat(SealedPacket.hasValidMac(longer.clone(), longer.length, KEY, 9))
                .isFalse();
        assertThat(packets.open(PACKET_KEY, longer, longer.length)).isNull();
    }

    @Test
    void opensOnlyWithItsPacketKey() {
        byte[] packet = seal(1, "routes");
        SecretKeySpec[] others = {
            KEY.packetKey(9, 7),
            KEY.packetKey(7, 0),
            KEY.packetKey(7, 10),
            MeshKey.ofText("b").packetKey(7, 9)
        };
        for (SecretKeySpec other : others) {
            assertThat(packets.open(other, packet, packet.length)).isNull();
        }
        assertThat(packets.open(PACKET_KEY, packet, packet.length)).isNotNull();
        assertThat(packets.open(PACKET_KEY, packet, packet.length))
                .as("a second time")
                .isNotNull();
    }

    @Test
    void macDependsOnTheReceiver() {
        byte[] packet = seal(1, "routes");
        for (long other : new long[] {0, 7, 8, 10}) {
            assertThat(SealedPacket.hasValidMac(packet.clone(), packet.length, KEY, other))
                    .as("for %d", other)
                    .isFalse();
        }
    }

    @Test
    void encryptsEqualTextsDifferently() {
        Set<String> seen = new HashSet<>();
        for (int i = 1; i <= 1000; i++) {
            byte[] packet = seal(i, "the same text");
            assertThat(new String(packet, UTF_8)).doesNotContain("same");
            seen.add(Arrays.toString(Arrays.copyOfRange(packet, SealedPacket.TEXT, packet.length)));
        }
        assertThat(seen).hasSize(1000);
    }
}
