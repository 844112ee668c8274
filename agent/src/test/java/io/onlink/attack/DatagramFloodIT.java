package io.onlink.attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends 200,000 random datagrams, and as many recorded ones with one flipped bit.
 *
 * <p>The memory that the agent allocates for them is estimated: total of its gossip thread, minus the usual rate
 * without a flood. {@code TransportTest} and {@code AllocationTest} measure it exactly.
 */
@Tag("netns")
@Timeout(900)
class DatagramFloodIT {
    private static final int DATAGRAMS = 200_000;
    private static final int BATCH = 20_000;
    private static final int MEBIBYTE_IN_KIB = 1024;

    @TempDir
    private Path work;

    /** Generates datagrams and returns their length. */
    private interface Generator {
        int next(byte[] into);
    }

    /** Sends until the agent has received all. The kernel drops some when they come too fast. */
    private static int flood(AttackedMesh mesh, Generator datagrams) throws Exception {
        long end = mesh.received() + DATAGRAMS;
        return mesh.attack(() -> {
            byte[] bytes = new byte[2048];
            try (AttackerSocket attacker = new AttackerSocket()) {
                while (mesh.received() < end) {
                    for (int i = 0; i < BATCH; i++) {
                        int length = datagrams.next(bytes);
                        attacker.send(bytes, length);
                    }
                    attacker.receive();
                }
                return attacker.replies();
            }
        });
    }

    private static Generator random(Random random) {
        byte[] noise = new byte[2048];
        random.nextBytes(noise);
        return into -> {
            noise[random.nextInt(64)] = (byte) random.nextInt();
            int length = random.nextInt(300);
            System.arraycopy(noise, 0, into, 0, length);
            return length;
        };
    }

    private static Generator flipped(Random random, List<byte[]> recorded) {
        return into -> {
            byte[] packet = recorded.get(random.nextInt(recorded.size()));
            System.arraycopy(packet, 0, into, 0, packet.length);
            int bit = random.nextInt(packet.length * Byte.SIZE);
            into[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            return packet.length;
        };
    }

    /** KiB per second that the gossip thread allocates without a flood. */
    private static double usualRate(AttackedMesh mesh) {
        long before = mesh.allocatedKib();
        long start = System.nanoTime();
        await().atMost(AttackedMesh.SOON).until(() -> System.nanoTime() - start > 4_000_000_000L);
        return (mesh.allocatedKib() - before) / ((System.nanoTime() - start) / 1e9);
    }

    @Test
    @Tag("slow")
    void datagramFloodChangesNothing() throws Exception {
        try (AttackedMesh mesh = new AttackedMesh(work)) {
            mesh.watch();
            List<byte[]> recorded = Stream.of(mesh.capture.between(2, 1), mesh.capture.between(1, 2))
                    .flatMap(List::stream)
                    .map(PacketCapture.Packet::bytes)
                    .toList();
            double usualRate = usualRate(mesh);
            long before = mesh.allocatedKib();
            long resident = mesh.residentKib();
            long start = System.nanoTime();
            int replies = flood(mesh, random(new Random(1)));
            replies += flood(mesh, flipped(new Random(2), recorded));
            long all = mesh.allocatedKib() - before;
            double seconds = (System.nanoTime() - start) / 1e9;
            double flood = all - seconds * usualRate;
            System.out.printf(
                    "measured datagram flood: %d KiB in %.1f s, of which usual traffic %.1f KiB/s, flood %.0f KiB;"
                            + " resident %d to %d KiB%n",
                    all, seconds, usualRate, flood, resident, mesh.residentKib());
            assertThat(replies).isZero();
            assertThat(mesh.refused("size", "type", "unknown_key", "mac")).isGreaterThan(2 * DATAGRAMS - 100);
            mesh.assertUnchanged();
            assertThat(flood).isLessThan(MEBIBYTE_IN_KIB);
        }
    }
}
