package io.onlink.linux.netlink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.error.Privileges;
import io.onlink.linux.TunnelSocket;
import io.onlink.linux.model.Change;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class DecodingTest {
    @Test
    void decodesRoutes() throws Exception {
        assertThat(Fixture.decode(Fixture.bytes("routes")))
                .containsExactly(
                        "10.42.2.0/24 via 172.16.0.2 dev 3 proto 114 onlink",
                        "10.42.3.0/24 via 172.16.0.3 dev 3 proto 114 metric 5 special onlink",
                        "10.42.3.7/32 via 172.16.0.3 dev 2 proto 114 src 10.42.1.0 onlink",
                        "10.42.4.0/24 nhid 2 via 172.16.0.2 dev 3 proto 114 onlink",
                        "type 6 10.42.5.0/24 proto 114");
    }

    @Test
    void decodesRouteWithOnlyNexthopId() throws Exception {
        assertThat(Fixture.decode(Fixture.bytes("routes-compat-off"))).containsExactly("10.42.4.0/24 nhid 2 proto 114");
    }

    @Test
    void decodesNexthopObjects() throws Exception {
        assertThat(Fixture.decode(Fixture.bytes("nexthops")))
                .containsExactly(
                        "id 2 via 172.16.0.2 dev 3 proto 114 onlink",
                        "id 3 via 172.16.0.3 dev 2 proto 114 onlink",
                        "id 4 proto 114 special",
                        "id 5 dev 3 proto 114",
                        "id 6 proto 114 special",
                        "id 7 via 172.16.0.7 dev 3 proto 4 onlink",
                        "type 3");
    }

    @Test
    void decodesLinks() throws Exception {
        assertThat(Fixture.decode(Fixture.bytes("links")))
                .containsExactly("1: lo mtu 65536 up", "2: far mtu 1500 down veth", "3: tunl1 mtu 1480 up veth");
    }

    @Test
    void decodesAddresses() throws Exception {
        assertThat(Fixture.decode(Fixture.bytes("addresses")))
                .containsExactly(
                        "inet 127.0.0.1/8 dev 1",
                        "inet 172.16.0.1/24 dev 2",
                        "inet 10.42.1.0/32 dev 3",
                        "inet 10.42.1.9/30 dev 3");
    }

    @Test
    void decodesRouteLookup() throws Exception {
        assertThat(Fixture.decode(Fixture.bytes("lookup")))
                .containsExactly("172.16.0.77/32 dev 2 proto 0 src 172.16.0.1");
    }

    @Test
    void errorShowsTheKernelsExplanation() throws Exception {
        MessageReader message = Fixture.read(Fixture.bytes("refusal"));
        assertThat(message.next()).isTrue();
        NetlinkError error = message.error();
        assertThat(error).isNotNull();
        assertThat(error.toFailure(new Change.SetUp("tunl0")))
                .hasToString("ip link set tunl0 up: EINVAL, Invalid device index");
    }

    @Test
    void errorWithoutExplanationGetsOurs() {
        assertThat(new NetlinkError(Errno.EPERM, "").toFailure(new Change.SetUp("tunl0")))
                .hasToString("ip link set tunl0 up: EPERM, " + Privileges.read().networkDenied());
        assertThat(new NetlinkError(77, "").toFailure(new Change.SetUp("tunl0")))
                .hasToString("ip link set tunl0 up: errno 77, the kernel rejected the request");
    }

    /** The general advice for EPERM, CAP_NET_ADMIN, would not help here. */
    @Test
    void errorNamesTheMissingCapability() {
        assertThat(TunnelSocket.bindFailure("tunl0", -Errno.EPERM))
                .hasMessage(
                        "cannot bind to the link tunl0: EPERM, before Linux 5.7 that requires CAP_NET_RAW too; grant it");
        assertThat(TunnelSocket.bindFailure("tunl0", -Errno.ENODEV))
                .hasMessage("cannot bind to the link tunl0: ENODEV, no such link");
    }

    @ParameterizedTest
    @ValueSource(strings = {"routes", "routes-compat-off", "nexthops", "links", "addresses", "lookup", "refusal"})
    void flippedBitsNeverCrashTheDecoder(String name) throws Exception {
        byte[] bytes = Fixture.bytes(name);
        int rejected = 0;
        for (int bit = 0; bit < bytes.length * 8; bit++) {
            byte[] flipped = bytes.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            rejected += rejected(flipped);
        }
        assertThat(rejected).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"routes", "routes-compat-off", "nexthops", "links", "addresses", "lookup", "refusal"})
    void truncatedMessagesAreRejected(String name) throws Exception {
        byte[] bytes = Fixture.bytes(name);
        int messages = Fixture.decode(bytes).size();
        int decoded = 0;
        for (int length = 1; length <= bytes.length; length++) {
            decoded += 1 - rejected(Arrays.copyOf(bytes, length));
        }
        assertThat(decoded).isEqualTo(messages);
    }

    /** Adjusts the message's length, so that only the attributes' lengths are wrong. */
    @ParameterizedTest
    @ValueSource(strings = {"routes", "routes-compat-off", "nexthops", "links", "addresses", "lookup", "refusal"})
    void truncatedAttributesAreRejected(String name) throws Exception {
        byte[] bytes = Fixture.bytes(name);
        int whole = Byte.toUnsignedInt(bytes[0]) | Byte.toUnsignedInt(bytes[1]) << 8;
        int rejected = 0;
        for (int length = 16; length < whole; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            cut[0] = (byte) length;
            cut[1] = (byte) (length >> 8);
            rejected += rejected(cut);
        }
        assertThat(rejected).isPositive();
    }

    @Test
    void readerStopsAtInvalidAttribute() throws Exception {
        byte[] bytes = Fixture.bytes("routes-compat-off");
        bytes[28] = 3;
        MessageReader message = Fixture.read(bytes);
        assertThat(message.next()).isTrue();
        AttributeReader attributes = message.attributes(12);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(attributes::next)
                    .isInstanceOf(NetlinkException.class)
                    .hasMessage("an attribute of 3 bytes where 24 are left");
        }
    }

    @Test
    void addressOfWrongLengthIsRejected() throws Exception {
        byte[] bytes = Fixture.bytes("routes-compat-off");
        bytes[36] = 16;
        assertThatThrownBy(() -> Fixture.decode(bytes))
                .isInstanceOf(NetlinkException.class)
                .hasMessage("attribute 1 has 12 bytes instead of 4");
    }

    private static int rejected(byte[] bytes) {
        try {
            Fixture.decode(bytes);
            return 0;
        } catch (NetlinkException e) {
            return 1;
        }
    }
}
