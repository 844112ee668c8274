package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.crypto.ProbeMac;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacketTest {
    private static final Packet.Addresses A_TO_B =
            new Packet.Addresses(Ipv4.parse("10.42.1.0"), Ipv4.parse("10.42.2.0"));
    private static final Packet PROBE = new Packet(false, 1480, 17, 0x1122334455667788L, -2);
    private static final Packet REPLY = new Packet(true, 1480, Packet.NEVER, 0x1122334455667788L, -2);

    private final MeshKey oldKey = key();
    private final MeshKey newKey = key();
    private final ProbeMac mac = new ProbeMac(Keyring.of(List.of(oldKey)), "probe");

    private static MeshKey key() {
        return MeshKey.parse(MeshKey.newText(new SecureRandom()));
    }

    @Test
    void repliesAreShort() {
        assertThat(PROBE.length(Family.IPV4)).isEqualTo(1452);
        assertThat(PROBE.length(Family.IPV6)).isEqualTo(1432);
        assertThat(REPLY.length(Family.IPV4)).isEqualTo(36);
        assertThat(new Packet(false, Packet.SMALL, 0, 0, 0).length(Family.IPV4)).isEqualTo(36);
        assertThat(Packet.SMALL).isEqualTo(64);
    }

    @Test
    void encodedPacketsCanBeDecoded() {
        assertThat(Packet.decode(mac, PROBE.encode(mac, A_TO_B), 1452, A_TO_B)).contains(PROBE);
        assertThat(Packet.decode(mac, REPLY.encode(mac, A_TO_B), 36, A_TO_B)).contains(REPLY);
    }

    @Test
    void changedPacketsAreRejected() {
        byte[] good = PROBE.encode(mac, A_TO_B);
        for (int bit = 0; bit < 8 * good.length; bit++) {
            byte[] bad = good.clone();
            bad[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(Packet.decode(mac, bad, 1452, A_TO_B)).as("bit %d", bit).isEmpty();
        }
        for (int length : new int[] {0, 35, 36, 1451, 1453}) {
            assertThat(Packet.decode(mac, good, length, A_TO_B))
                    .as("length %d", length)
                    .isEmpty();
        }
        assertThat(Packet.decode(mac, Arrays.copyOf(good, 20), 1452, A_TO_B)).isEmpty();
    }

    @Test
    void packetsForAnotherHostAreRejected() {
        byte[] probe = PROBE.encode(mac, A_TO_B);
        Packet.Addresses toA = new Packet.Addresses(A_TO_B.to(), A_TO_B.from());
        assertThat(Packet.decode(mac, probe, 1452, toA)).isEmpty();
    }

    @Test
    void allKeysInTheFileAreAccepted() {
        ProbeMac both = new ProbeMac(Keyring.of(List.of(newKey, oldKey)), "probe");
        ProbeMac onlyNew = new ProbeMac(Keyring.of(List.of(newKey)), "probe");
        byte[] withOld = PROBE.encode(mac, A_TO_B);
        byte[] withNew = PROBE.encode(both, A_TO_B);
        assertThat(Packet.decode(both, withOld, 1452, A_TO_B)).contains(PROBE);
        assertThat(Packet.decode(onlyNew, withNew, 1452, A_TO_B)).contains(PROBE);
        assertThat(Packet.decode(onlyNew, withOld, 1452, A_TO_B)).isEmpty();
        assertThat(Packet.decode(new ProbeMac(Keyring.of(List.of(oldKey)), "another"), withOld, 1452, A_TO_B))
                .isEmpty();
        assertThat(Packet.decode(new ProbeMac(Keyring.INSECURE, "probe"), withOld, 1452, A_TO_B))
                .isEmpty();
    }
}
