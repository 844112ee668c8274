package io.onlink.linux.netlink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.Seeded;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.FakeKernel;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Via;
import io.onlink.linux.rtnetlink.AddressMessage;
import io.onlink.linux.rtnetlink.LinkMessage;
import io.onlink.linux.rtnetlink.NexthopMessage;
import io.onlink.linux.rtnetlink.OwnershipMark;
import io.onlink.linux.rtnetlink.RouteMessage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Decodes what the agent encodes, in both byte orders. */
class RoundTripTest {
    private final ByteBuffer buffer = ByteBuffer.allocate(4096).order(ByteOrder.LITTLE_ENDIAN);
    private final MessageWriter writer = new MessageWriter(buffer);

    private List<String> read() throws NetlinkException {
        return Fixture.decode(Arrays.copyOf(buffer.array(), writer.length()));
    }

    private static Route plain(String dst, String gateway) {
        return Route.plain(Prefix.parse(dst), Ipv4.parse(gateway));
    }

    @Test
    void batchDecodesAsWritten() throws Exception {
        Nexthop peer = new Nexthop(4_000_000_002L, Ipv4.parse("172.16.0.3"), true);
        RouteMessage.writePlain(writer, 0, plain("10.42.2.0/24", "172.16.0.2"), 3);
        NexthopMessage.write(writer, 0, peer, 3);
        RouteMessage.writeThrough(writer, 0, Route.through(Prefix.parse("10.42.3.7/32"), peer));
        AddressMessage.write(writer, Uapi.RTM_NEWADDR, FakeKernel.address("10.42.1.0/32"), 3);
        assertThat(read())
                .containsExactly(
                        "10.42.2.0/24 via 172.16.0.2 dev 3 proto 114 onlink",
                        "id 4000000002 via 172.16.0.3 dev 3 proto 114 onlink",
                        "10.42.3.7/32 nhid 4000000002 proto 114",
                        "inet 10.42.1.0/32 dev 3");
        assertThat(writer.count()).isEqualTo(4);
    }

    @Test
    void ipipLinkKeepsItsLocalAddress() throws Exception {
        LinkMessage.writeCreate(writer, "onl0", "ipip", Ipv4.parse("172.16.165.33"));
        LinkMessage.writeCreate(writer, "tunl0", "ipip", Ipv4.ANY);
        LinkMessage.writeCreate(writer, "mybr0", "bridge", Ipv4.ANY);
        assertThat(read())
                .containsExactly(
                        "0: onl0 mtu 0 down ipip local 172.16.165.33",
                        "0: tunl0 mtu 0 down ipip",
                        "0: mybr0 mtu 0 down bridge");
    }

    /** Without the attribute the kernel sets DF on all outer packets (ip_tunnel_netlink_parms). */
    @Test
    void namedTunnelDoesNotForceDf() throws Exception {
        LinkMessage.writeCreate(writer, "onl0", "ipip", Ipv4.parse("172.16.165.33"));
        MessageReader message = Fixture.read(Arrays.copyOf(buffer.array(), writer.length()));
        assertThat(message.next()).isTrue();
        AttributeReader info = find(message.attributes(16), Uapi.IFLA_LINKINFO).nest();
        AttributeReader data = find(info, Uapi.IFLA_INFO_DATA).nest();
        assertThat(find(data, Uapi.IFLA_IPTUN_PMTUDISC).u8()).isZero();
    }

    private static AttributeReader find(AttributeReader attributes, int type) throws NetlinkException {
        do {
            assertThat(attributes.next()).as("attribute %d", type).isTrue();
        } while (attributes.type() != type);
        return attributes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"LITTLE_ENDIAN", "BIG_ENDIAN"})
    void randomRoutesDecodeAsWritten(String order) {
        Seeded.cases(500, random -> {
            ByteBuffer bytes = ByteBuffer.allocate(256)
                    .order(order.equals("BIG_ENDIAN") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
            MessageWriter to = new MessageWriter(bytes);
            Prefix dst = Prefix.of(new Ipv4(random.nextInt()), random.nextInt(33));
            long id = random.nextBoolean() ? 0 : Integer.toUnsignedLong(random.nextInt() | 1);
            Route route = new Route(dst, new Ipv4(random.nextInt()), id, 0, true, Via.TUNNEL, false);
            int oif = 1 + random.nextInt(1000);
            if (id == 0) {
                RouteMessage.writePlain(to, 0, route, oif);
            } else {
                RouteMessage.writeThrough(to, 0, route);
            }
            MessageReader message = new MessageReader(bytes, to.length());
            assertThat(message.next()).isTrue();
            assertThat(RouteMessage.decode(message)).isEqualTo(RouteMessage.of(route, oif));
            assertThat(OwnershipMark.isManaged(message)).isTrue();
            assertThat(message.next()).isFalse();
        });
    }

    @Test
    void deletionMatchesExactlyOneRoute() throws Exception {
        MessageReader recorded = Fixture.read(Fixture.bytes("routes"));
        while (recorded.next()) {
            RouteMessage.decode(recorded).writeDelete(writer);
        }
        MessageReader deletions = Fixture.read(Arrays.copyOf(buffer.array(), writer.length()));
        recorded = Fixture.read(Fixture.bytes("routes"));
        while (recorded.next()) {
            assertThat(deletions.next()).isTrue();
            RouteMessage route = RouteMessage.decode(recorded);
            RouteMessage deletion = RouteMessage.decode(deletions);
            assertThat(deletions.type()).isEqualTo(Uapi.RTM_DELROUTE);
            assertThat(deletion.dst()).isEqualTo(route.dst());
            assertThat(deletion.metric()).isEqualTo(route.metric());
            assertThat(deletion.protocol()).isEqualTo(route.protocol());
            assertThat(deletion.type()).isEqualTo(route.type());
            assertThat(deletion.nexthop()).isEqualTo(route.nexthop());
            assertThat(deletion.gateway()).isEqualTo(route.nexthop() == 0 ? route.gateway() : null);
        }
        assertThat(deletions.next()).isFalse();
    }

    @Test
    void onlyLastMessageRequestsAcknowledgement() throws Exception {
        RouteMessage.writePlain(writer, 0x600, plain("10.42.2.0/24", "172.16.0.2"), 3);
        RouteMessage.writePlain(writer, 0x600, plain("10.42.3.0/24", "172.16.0.2"), 3);
        writer.acknowledge();
        MessageReader message = Fixture.read(Arrays.copyOf(buffer.array(), writer.length()));
        assertThat(message.next()).isTrue();
        assertThat(message.flags()).isEqualTo(0x601);
        assertThat(message.sequence()).isEqualTo(1);
        assertThat(message.next()).isTrue();
        assertThat(message.flags()).isEqualTo(0x605);
        assertThat(message.sequence()).isEqualTo(2);
        writer.clear();
        assertThat(writer.length()).isZero();
        RouteMessage.requestDump(writer, Route.PROTOCOL, Family.IPV4);
        assertThat(writer.sequence()).isEqualTo(3);
        assertThat(writer.count()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "tun", "tunl0", "mesh-bridge-007", "\u00fcber0"})
    void textIsPaddedToFourBytes(String name) throws Exception {
        LinkMessage.writeCreate(writer, name, "ipip", Ipv4.ANY);
        assertThat(writer.length() % 4).isZero();
        MessageReader message = Fixture.read(Arrays.copyOf(buffer.array(), writer.length()));
        assertThat(message.next()).isTrue();
        assertThat(LinkMessage.decode(message))
                .isEqualTo(
                        new LinkMessage(0, name, "ipip", 0, false, false, Ipv4.ANY, Ipv4.ANY, true, Link.Tunnel.NONE));
    }

    @Test
    void reusedBufferIsOverwritten() throws Exception {
        Arrays.fill(buffer.array(), (byte) 0x7f);
        LinkMessage.writeMtu(writer, "tunl0", 1480);
        assertThat(read()).containsExactly("0: tunl0 mtu 1480 down");
    }

    @Test
    void tooLongLinkNameIsRejected() {
        LinkMessage.writeUp(writer, "sixteen-letters.");
        assertThatThrownBy(this::read)
                .isInstanceOf(NetlinkException.class)
                .hasMessage("attribute 3 has more than 15 bytes of text");
    }
}
