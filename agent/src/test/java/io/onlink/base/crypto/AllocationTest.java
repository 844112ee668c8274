package io.onlink.base.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

/** Foreign packets must not allocate memory, or a flood of them would keep the garbage collector busy. */
class AllocationTest {
    private static final int PACKETS = 1_000_000;
    private static final long MAX_BYTES = 1 << 20;

    private final Map<RejectReason, LongAdder> refused = new EnumMap<>(RejectReason.class);
    private final Sessions sessions = new Sessions(
            new Sessions.Self(2, FakeNetwork.at(2), false),
            FakeNetwork.keys("key"),
            new Counting(),
            new SecureRandom(),
            0);

    private final class Counting implements PacketSink {
        @Override
        public void datagram(InetSocketAddress to, byte[] packet) {
            throw new AssertionError("answered a foreign packet");
        }

        @Override
        public void message(Session from, byte[] text) {
            throw new AssertionError("accepted a foreign packet");
        }

        @Override
        public void refused(RejectReason why, InetSocketAddress source, int keyId) {
            refused.get(why).increment();
        }

        @Override
        public void opened(Session session) {
            throw new AssertionError("opened a session for a foreign packet");
        }
    }

    AllocationTest() {
        for (RejectReason why : RejectReason.values()) {
            refused.put(why, new LongAdder());
        }
    }

    private long count(RejectReason why) {
        return refused.get(why).sum();
    }

    private long allocated(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long id = Thread.currentThread().getId();
        long before = threads.getThreadAllocatedBytes(id);
        long start = System.nanoTime();
        work.run();
        System.out.printf("measured %d packets: %d ns each%n", PACKETS, (System.nanoTime() - start) / PACKETS);
        return threads.getThreadAllocatedBytes(id) - before;
    }

    @Test
    void randomPacketsAllocateNothing() {
        Random random = new Random(1);
        byte[] packet = new byte[1400];
        random.nextBytes(packet);
        InetSocketAddress source = FakeNetwork.at(1);
        long bytes = allocated(() -> {
            for (int i = 0; i < PACKETS; i++) {
                packet[random.nextInt(100)] = (byte) random.nextInt();
                packet[0] = i % 2 == 0 ? packet[0] : (byte) 0x13;
                sessions.datagram(packet, random.nextInt(1400), source, i);
            }
        });
        assertThat(bytes).isLessThan(MAX_BYTES);
        assertThat(count(RejectReason.UNKNOWN_KEY)).isGreaterThan(PACKETS / 3);
    }

    @Test
    void corruptedPacketsAllocateNothing() {
        MeshKey key = MeshKey.ofText("key");
        SealedPacket.Header header = new SealedPacket.Header(SealedPacket.Type.HELLO, key, 1, 0, 1);
        byte[] good = new SealedPacket().seal(header, key.packetKey(1, 0), new byte[200]);
        byte[] packet = new byte[good.length];
        InetSocketAddress source = FakeNetwork.at(1);
        Random random = new Random(1);
        long bytes = allocated(() -> {
            for (int i = 0; i < PACKETS; i++) {
                System.arraycopy(good, 0, packet, 0, good.length);
                int bit = random.nextInt(good.length * 8);
                packet[bit / 8] ^= (byte) (1 << bit % 8);
                sessions.datagram(packet, packet.length, source, i);
            }
        });
        assertThat(bytes).isLessThan(MAX_BYTES);
        assertThat(count(RejectReason.MAC) + count(RejectReason.UNKNOWN_KEY) + count(RejectReason.TYPE))
                .isEqualTo(PACKETS);
    }

    @Test
    void replayedPacketsForOthersAllocateNothing() {
        MeshKey key = MeshKey.ofText("key");
        SealedPacket.Header header = new SealedPacket.Header(SealedPacket.Type.MESSAGE, key, 1, 3, 1);
        byte[] captured = new SealedPacket().seal(header, key.packetKey(1, 3), new byte[200]);
        byte[] packet = new byte[captured.length];
        InetSocketAddress source = FakeNetwork.at(1);
        long bytes = allocated(() -> {
            for (int i = 0; i < PACKETS; i++) {
                System.arraycopy(captured, 0, packet, 0, captured.length);
                sessions.datagram(packet, packet.length, source, i);
            }
        });
        assertThat(bytes).isLessThan(MAX_BYTES);
        assertThat(count(RejectReason.MAC)).isEqualTo(PACKETS);
    }
}
