package io.onlink.core.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.grant.Grants;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdvertisementCodecTest {
    private static final Advertisement EXAMPLE = Advertisements.of(
            new NodeName("a"),
            -1,
            -2,
            Ipv4.parse("172.16.165.33"),
            5114,
            List.of(Prefix.parse("10.42.1.0/24"), Prefix.parse("192.168.0.0/16"), Prefix.parse("fd42:1::/64")),
            3,
            "0.9.0");

    private static final Reservations RESERVATIONS = new Reservations(
            Optional.empty(),
            List.of(new Reservations.Held(new NodeName("silent".repeat(8)), Prefix.parse("10.42.2.0/24"))));

    @Test
    void decodesWhatItEncodes() {
        assertThat(AdvertisementCodec.decode(AdvertisementCodec.encode(EXAMPLE)))
                .isEqualTo(EXAMPLE);
    }

    @Test
    void theLargestAdvertisementFits() {
        List<Prefix> subnets = IntStream.range(0, Advertisement.MAX_SUBNETS)
                .mapToObj(i -> Prefix.parse("10.42." + i + ".0/24"))
                .toList();
        Advertisement largest = largest(subnets, GrantToken.of(new byte[GrantToken.MAX_BYTES]));
        byte[] bytes = AdvertisementCodec.encode(largest);
        assertThat(bytes).hasSizeLessThanOrEqualTo(AdvertisementCodec.MAX_BYTES);
        assertThat(AdvertisementCodec.decode(bytes)).isEqualTo(largest);
        // Other nodes answer those that choose a subnet.
        assertThat(AdvertisementCodec.encode(largest.reserving(RESERVATIONS))).isEqualTo(bytes);
    }

    @Test
    void theLargestAdvertisementsWithIpv6Fit() {
        List<Prefix> ipv4 = IntStream.range(0, Config.MAX_PREFIXES)
                .mapToObj(i -> Prefix.parse("10.42." + i + ".0/24"))
                .toList();
        List<Prefix> ipv6 = IntStream.range(0, Config.MAX_SUBNETS_WITH_IPV6)
                .mapToObj(i -> Prefix.parse("fd42::" + i + "/128"))
                .toList();
        GrantToken grant = Grants.of("ours")
                .token(new Grant(
                        "n".repeat(63),
                        IntStream.range(0, Grant.MAX_NODE_IPS)
                                .mapToObj(Ipv4::new)
                                .toList(),
                        Stream.concat(ipv6.stream().limit(Grant.MAX_IPV6_SUBNETS), ipv4.stream())
                                .limit(Grant.MAX_SUBNETS)
                                .toList()));
        assertThat(AdvertisementCodec.decode(AdvertisementCodec.encode(largest(ipv6, grant))))
                .isEqualTo(largest(ipv6, grant));
        Advertisement gateway =
                largest(ipv6.subList(0, 8), grant).attached(new Attachment(ipv6.subList(8, 16), 65_535, 65_535, -1));
        assertThat(AdvertisementCodec.decode(AdvertisementCodec.encode(gateway)))
                .isEqualTo(gateway);
        assertThat(AdvertisementCodec.decode(AdvertisementCodec.encode(largest(ipv4, grant))))
                .isEqualTo(largest(ipv4, GrantToken.of(grant.ipv4Part())));
    }

    @Test
    void awaitedHostsTakeOnlyTheRoomThatIsLeft() {
        List<String> hosts =
                IntStream.range(100, 300).mapToObj(n -> "f".repeat(27) + n).toList();
        GrantToken grant = GrantToken.of(new byte[200]);
        for (int subnets = 1; subnets <= Advertisement.MAX_SUBNETS; subnets++) {
            Advertisement alone = largest(
                    IntStream.range(0, subnets)
                            .mapToObj(n -> Prefix.parse("10.42." + n + ".0/24"))
                            .toList(),
                    grant);
            Advertisement heard = AdvertisementCodec.decode(
                    AdvertisementCodec.encode(alone.attached(alone.attachment().awaiting(hosts))));
            int count = heard.attachment().awaited().size();
            assertThat(count).isBetween(subnets == 1 ? 8 : 1, subnets == Advertisement.MAX_SUBNETS ? 7 : 8);
            assertThat(heard).isEqualTo(alone.attached(alone.attachment().awaiting(hosts.subList(0, count))));
        }
    }

    private static Advertisement largest(List<Prefix> subnets, GrantToken grant) {
        return new Advertisement(
                new NodeName("n".repeat(63)),
                new Run(-1, -1, 65535, "v".repeat(64), Optional.empty()),
                new Claim(Ipv4.parse("172.16.165.33"), subnets, -1, grant, true, Reservations.NONE),
                new Capabilities(EnumSet.allOf(Feature.class), new Attachment(List.of(), 0, 65_535, -1)));
    }

    @Test
    void ipv6SubnetsHaveFieldsOfTheirOwn() throws Exception {
        var message = io.onlink.proto.v1.Advertisement.parseFrom(
                AdvertisementCodec.encode(Claims.one("b 172.16.0.2 10.42.2.0/24 fd42:2::/64")));
        assertThat(message.toBuilder().clearIpv6Subnets().build().toByteArray())
                .isEqualTo(AdvertisementCodec.encode(Claims.one("b 172.16.0.2 10.42.2.0/24")));
        assertRejected(message().addSubnets(message.getIpv6Subnets(0)), "fd42:2::/64 is among the IPv4 subnets");
    }

    @Test
    void invalidIpv6FieldsAreRejected() {
        assertRejected(message().addIpv6Subnets(prefix("10.0.0.0", 8)), "is among the IPv6 subnets");
        ByteString four = ByteString.copyFrom(new byte[4]);
        assertRejected(
                message().addIpv6Subnets(io.onlink.proto.v1.Prefix.newBuilder().setIpv6Address(four)),
                "an IPv6 address has 4 bytes");
        assertRejected(message().setIpv6Grant(four), "the grant is not divided");
    }

    @Test
    void carriesReservations() {
        Advertisement choosing =
                EXAMPLE.reserving(new Reservations(Optional.of(Prefix.parse("fd42:7::/64")), RESERVATIONS.held()));
        assertThat(AdvertisementCodec.decode(AdvertisementCodec.encode(choosing)))
                .isEqualTo(choosing);
    }

    @Test
    void carriesGrantsUpToTheMaximumLength() {
        Advertisement granted = new Advertisement(
                EXAMPLE.name(),
                new Run(1, 1, 5114, "0.9.0", Optional.empty()),
                new Claim(
                        EXAMPLE.nodeIp(),
                        EXAMPLE.subnets(),
                        3,
                        GrantToken.of(new byte[] {1, 2, 3}),
                        true,
                        Reservations.NONE),
                new Capabilities(Set.of(), Attachment.NONE));
        assertThat(AdvertisementCodec.decode(AdvertisementCodec.encode(granted)))
                .isEqualTo(granted);
        assertRejected(
                message().setGrant(ByteString.copyFrom(new byte[GrantToken.MAX_BYTES + 1])),
                "a grant of 244 bytes is longer than 243");
    }

    @Test
    void corruptedBytesNeverCauseOtherExceptions() {
        byte[] bytes = AdvertisementCodec.encode(EXAMPLE);
        for (int length = 0; length < bytes.length; length++) {
            decodeOrReject(Arrays.copyOf(bytes, length));
        }
        for (int bit = 0; bit < bytes.length * 8; bit++) {
            byte[] flipped = bytes.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            decodeOrReject(flipped);
        }
    }

    private static void decodeOrReject(byte[] bytes) {
        try {
            assertThat(AdvertisementCodec.decode(bytes).boot()).isNotZero();
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageMatching("(?s).+");
        }
    }

    @Test
    void errorsNameTheInvalidField() {
        assertRejected(message().setBootId(0), "boot id 0");
        assertRejected(message().setName(""), "a node name has 1 to 63");
        assertRejected(message().setGossipPort(70_000), "gossip port 70000");
        assertRejected(message().setVersion("a b"), "version text");
        assertRejected(message().addSubnets(prefix("10.0.0.0", 33)), "prefix length of 33");
        assertRejected(message().addSubnets(prefix("10.0.0.1", 24)), "did you mean 10.0.0.0/24");
        assertRejected(
                message().addSubnets(prefix("10.2.0.0", 16)).addSubnets(prefix("10.1.0.0", 16)),
                "not in ascending order at 10.1.0.0/16");
        assertThatThrownBy(() -> AdvertisementCodec.decode(new byte[1025])).hasMessage("1025 bytes are more than 1024");
    }

    private static io.onlink.proto.v1.Advertisement.Builder message() {
        return io.onlink.proto.v1.Advertisement.newBuilder()
                .setName("a")
                .setBootId(1)
                .setGossipPort(5114)
                .setVersion("0.9.0");
    }

    private static io.onlink.proto.v1.Prefix prefix(String base, int length) {
        return io.onlink.proto.v1.Prefix.newBuilder()
                .setAddress(Ipv4.parse(base).bits())
                .setLength(length)
                .build();
    }

    private static void assertRejected(io.onlink.proto.v1.Advertisement.Builder message, String reason) {
        assertThatThrownBy(() -> AdvertisementCodec.decode(message.build().toByteArray()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    /** The version is for display only. The signature is left out, and each change of such a claim needs a confirmation. */
    @Test
    void largestClaimHasRoomForItsNodeKey() {
        List<Prefix> subnets = IntStream.range(0, Advertisement.MAX_SUBNETS)
                .mapToObj(i -> Prefix.parse("10.42." + i + ".0/24"))
                .toList();
        List<Ipv4> nodeIps =
                IntStream.range(0, Grant.MAX_NODE_IPS).mapToObj(Ipv4::new).toList();
        GrantToken grant =
                Grants.of("ours").token(new Grant("n".repeat(63), nodeIps, subnets.subList(0, Grant.MAX_SUBNETS)));
        NodeKeyPair keys = NodeKeyPair.generate(new SplittableRandom(1));
        Advertisement claim =
                largest(subnets, grant).identified(new Identity(keys.key(), Long.MAX_VALUE, new Ipv4(-1)));

        Advertisement read = AdvertisementCodec.decode(AdvertisementCodec.sign(AdvertisementCodec.encode(claim), keys));

        assertThat(read.subnets()).isEqualTo(subnets);
        assertThat(read.grant()).isEqualTo(grant);
        assertThat(read.key()).contains(keys.key());
    }

    @Test
    void signatureCoversEveryByte() {
        NodeKeyPair keys = NodeKeyPair.generate(new SplittableRandom(1));
        Advertisement claim = Claims.one("b 172.16.0.2 10.42.2.0/24").identified(new Identity(keys.key(), 3, Ipv4.ANY));
        byte[] signed = AdvertisementCodec.sign(AdvertisementCodec.encode(claim), keys);
        assertThat(AdvertisementCodec.decode(signed)
                        .run()
                        .identity()
                        .orElseThrow()
                        .isSigned())
                .isTrue();

        IntStream.range(0, signed.length).forEach(at -> {
            byte[] changed = signed.clone();
            changed[at] ^= 1;
            assertThat(new Identity(keys.key(), 3, Ipv4.ANY, changed).isSigned())
                    .as("byte %d", at)
                    .isFalse();
        });
    }
}
