package io.onlink.base.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends arbitrary packets to one agent. It must not throw, and must not answer packets made without the mesh key.
 *
 * <p>The input is a list of packets. Each starts with a byte of options and two bytes of length. A foreign packet is
 * used as it is or with a valid mac, to reach the code behind that check. A member's packet is a type and a text, which
 * the test encrypts, to reach the code behind decryption.
 */
class DatagramFuzzTest {
    private static final MeshKey KEY = MeshKey.ofText("key");
    private static final long BOOT = 2;
    private static final int WITH_MAC = 1;
    private static final int MAX_LENGTH = 1400;
    private static final List<SealedPacket.Type> TYPES = List.of(SealedPacket.Type.values());

    /** The options of a packet, as bits. */
    private record Options(int bits) {
        int kind() {
            return bits & 3;
        }

        boolean cookie() {
            return kind() == 3;
        }

        boolean stream() {
            return (bits & 4) != 0;
        }

        InetSocketAddress source() {
            return FakeNetwork.at((bits & 8) == 0 ? 1 : 3);
        }

        long pause() {
            return TimeUnit.SECONDS.toNanos(bits >> 5 & 7) * (bits >> 4 & 1);
        }
    }

    @FuzzTest(maxDuration = "10m")
    void packets(byte[] input) {
        Target target = new Target();
        ByteBuffer in = ByteBuffer.wrap(input);
        while (in.remaining() >= 3) {
            Options options = new Options(in.get() & 0xff);
            byte[] bytes = new byte[Math.min((in.getShort() & 0xffff) % MAX_LENGTH, in.remaining())];
            in.get(bytes);
            target.receive(options, bytes);
        }
    }

    /** An agent with a handshake under way, and a member that sends to it. */
    private static final class Target implements PacketSink {
        private final List<byte[]> answers = new ArrayList<>();
        private final SealedPacket packets = new SealedPacket();
        private final Sessions sessions;
        private long now = TimeUnit.HOURS.toNanos(1);
        private long sequence;
        private int received;
        private int opened;

        Target() {
            Keyring keys = Keyring.of(List.of(KEY));
            sessions =
                    new Sessions(new Sessions.Self(BOOT, FakeNetwork.at(2), false), keys, this, new FixedRandom(), now);
            sessions.reach(FakeNetwork.at(1), 0, now, new SessionCallback() {
                @Override
                public void ready(Session session) {
                    sessions.send(session, new byte[1], now);
                }

                @Override
                public void failed(String reason) {
                    assertThat(reason).isNotEmpty();
                }
            });
        }

        void receive(Options options, byte[] bytes) {
            now += options.pause();
            sessions.tick(now);
            answers.clear();
            int before = received + opened;
            byte[] packet = options.kind() > WITH_MAC ? seal(options, bytes) : bytes;
            if (options.kind() == WITH_MAC && bytes.length >= SealedPacket.OVERHEAD) {
                setMac(packet);
            }
            if (packet.length > MAX_LENGTH) {
                return; // the socket drops it
            }
            if (options.stream()) {
                Session unused = sessions.frame(packet, options.source(), now);
            } else {
                sessions.datagram(Arrays.copyOf(packet, MAX_LENGTH + 1), packet.length, options.source(), now);
            }
            if (options.kind() <= WITH_MAC) {
                assertThat(answers).as("answers to a foreign packet").isEmpty();
                assertThat(received + opened).as("accepted foreign packets").isEqualTo(before);
            }
            answers.forEach(answer -> assertThat(answer.length).isLessThanOrEqualTo(SealedPacket.OVERHEAD + 16));
        }

        /** A packet with the type in the first byte and the rest as text; or the answer to a new challenge. */
        private byte[] seal(Options options, byte[] bytes) {
            long from = options.source().equals(FakeNetwork.at(1)) ? 1 : 3;
            SealedPacket.Type type = TYPES.get(bytes.length == 0 ? 0 : Math.min(bytes[0] & 7, TYPES.size() - 1));
            byte[] text = options.cookie()
                    ? confirmText(from)
                    : Arrays.copyOfRange(bytes, Math.min(1, bytes.length), bytes.length);
            SealedPacket.Type sent = options.cookie() ? SealedPacket.Type.CONFIRM : type;
            long to = sent == SealedPacket.Type.HELLO ? 0 : BOOT;
            return packets.seal(
                    new SealedPacket.Header(sent, KEY, from, to, ++sequence), KEY.packetKey(from, to), text);
        }

        /** The text of a valid CONFIRM from this member. */
        private byte[] confirmText(long from) {
            byte[] hello = ByteBuffer.allocate(16)
                    .putShort((short) 5114)
                    .put(FakeNetwork.at(2).getAddress().getAddress())
                    .array();
            byte[] packet = packets.seal(
                    new SealedPacket.Header(SealedPacket.Type.HELLO, KEY, from, 0, ++sequence),
                    KEY.packetKey(from, 0),
                    hello);
            sessions.datagram(packet, packet.length, FakeNetwork.at((int) from), now);
            byte[] answer = answers.isEmpty() ? null : answers.get(answers.size() - 1);
            answers.clear();
            byte[] text = answer == null ? null : packets.open(KEY.packetKey(BOOT, from), answer, answer.length);
            return ByteBuffer.allocate(10)
                    .putLong(text == null ? 0 : ByteBuffer.wrap(text).getLong(8))
                    .putShort((short) 5114)
                    .array();
        }

        private static void setMac(byte[] packet) {
            ByteBuffer.wrap(packet).putInt(1, KEY.id()).putLong(21, 0);
            ByteBuffer.wrap(packet).putLong(21, SipHash.hash(KEY.mac, packet, packet.length));
        }

        @Override
        public void datagram(InetSocketAddress to, byte[] packet) {
            answers.add(packet);
        }

        @Override
        public void message(Session from, byte[] text) {
            received++;
        }

        @Override
        public void refused(RejectReason why, InetSocketAddress source, int keyId) {
            assertThat(why).isNotNull();
        }

        @Override
        public void opened(Session session) {
            opened++;
        }
    }

    /** Makes failures repeatable. */
    private static final class FixedRandom extends SecureRandom {
        private static final long serialVersionUID = 1L;

        @Override
        public void nextBytes(byte[] bytes) {
            Arrays.fill(bytes, (byte) 7);
        }
    }
}
