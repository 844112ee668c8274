package io.onlink.core.gossip;

import static io.onlink.Seeded.pick;

import com.google.protobuf.ByteString;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.proto.v1.Advertisement;
import io.onlink.proto.v1.Held;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Members whose advertisements have edge values in every field, as host a at 172.16.165.33 with the peer b would receive
 * them. None has seniority 1, so the claims of a and b are older.
 */
public final class GeneratedMembers {
    private static final String[] NAMES = {
        "a",
        "b",
        ".",
        "..",
        "-",
        "_",
        "0",
        "B",
        ".x",
        "x.",
        "all",
        "default",
        "x".repeat(10),
        "x".repeat(11),
        "x".repeat(63),
        ".".repeat(63)
    };
    private static final String[] NODE_IPS = {
        "0.0.0.0",
        "0.0.0.1",
        "1.0.0.0",
        "10.42.1.0",
        "10.42.1.1",
        "10.42.2.1",
        "10.43.0.0",
        "127.0.0.1",
        "128.0.0.0",
        "169.254.0.1",
        "172.16.165.0",
        "172.16.165.1",
        "172.16.165.33",
        "172.16.165.244",
        "172.16.165.255",
        "223.255.255.255",
        "224.0.0.1",
        "255.255.255.255"
    };
    private static final String[] IPV4 = {
        "0.0.0.0/0",
        "0.0.0.0/8",
        "0.0.0.0/32",
        "10.0.0.0/8",
        "10.42.0.255/32",
        "10.42.1.0/24",
        "10.42.2.0/24",
        "10.42.2.128/25",
        "10.42.3.0/32",
        "10.43.0.0/31",
        "127.0.0.0/8",
        "127.255.255.255/32",
        "128.0.0.0/32",
        "172.16.165.244/32",
        "172.16.165.255/32",
        "224.0.0.0/8",
        "255.0.0.0/8",
        "255.255.255.255/32"
    };
    private static final String[] IPV6 = {
        "::/0",
        "::/128",
        "::1/128",
        "::ffff:0:0/96",
        "2000::/48",
        "3fff:ffff:ffff::/48",
        "fc00::/7",
        "fc00::/128",
        "fd42:1::/64",
        "fd42:2::/64",
        "fd42:2:0:1::/127",
        "fdff:ffff:ffff:ffff:ffff:ffff:ffff:ffff/128",
        "fe80::/64",
        "ff02::/64"
    };
    private static final GrantToken GRANT = Grants.of("ours").token("c 172.16.165.50 10.42.3.0/24 fd42:3::/64");

    private final Random random;

    /** They are taken in turn, so that a short run has them all. */
    private int edgeNodeIps;

    public GeneratedMembers(Random random) {
        this.random = random;
    }

    /** What gossip reports for a good peer and so many generated members. */
    public MembershipSnapshot beside(io.onlink.core.mesh.Advertisement good, int count) {
        List<io.atomix.cluster.Member> members = new ArrayList<>();
        members.add(member(good.boot(), AdvertisementCodec.encode(good)));
        while (members.size() <= count) {
            Advertisement.Builder said = advertisement();
            long boot = said.getBootId();
            // With the same name and node IP, it would be the good peer's next run.
            if (!said.getName().equals(good.name().text())
                    || said.getNodeIp() != good.nodeIp().bits()) {
                members.add(member(boot, rarely() ? damaged(said) : said.build().toByteArray()));
            }
        }
        return SnapshotBuilder.of(members, Map.of(), true, List.of());
    }

    private static GossipMember member(long boot, byte[] said) {
        Bytes payload = Bytes.of(Arrays.copyOf(said, Math.min(said.length, Member.MAX_PAYLOAD)));
        Contact contact = new Contact(Ipv4.parse("192.0.2.1"), 5114, boot);
        return GossipMember.of(
                new Member(contact, 0, State.ALIVE, payload, Bytes.of(new byte[Bytes.TOKEN_LENGTH]), List.of()), null);
    }

    /** Most fields are ordinary, so that an edge value gets past the checks of the others. */
    private boolean rarely() {
        return random.nextInt(5) == 0;
    }

    private Advertisement.Builder advertisement() {
        int host = 40 + random.nextInt(60);
        Advertisement.Builder said = Advertisement.newBuilder()
                .setName(rarely() ? pick(random, NAMES) : "n" + host)
                .setBootId(rarely() ? pick(random, 1L, -1L, Long.MIN_VALUE, Long.MAX_VALUE) : random.nextLong() | 1)
                .setGeneration(count())
                .setSeniority(count())
                .setNodeIp(Ipv4.parse(
                                random.nextInt(3) == 0
                                        ? NODE_IPS[edgeNodeIps++ % NODE_IPS.length]
                                        : "172.16.165." + host)
                        .bits())
                .setGossipPort(pick(random, 1, 5114, 65535))
                .setVersion(pick(random, "", "0.9.0", "\"\\{}%s", "~".repeat(64)))
                .setEstablished(random.nextBoolean())
                .setFeatures(pick(random, 0, -1, random.nextInt(), random.nextInt()));
        int ipv6 = rarely() ? 15 : random.nextInt(2);
        int ipv4 = rarely() ? (ipv6 == 0 ? 64 : 16 - ipv6) : pick(random, 0, 1, 1, 1);
        subnets(ipv4, "10." + (host + 10) + ".%d.0/24", IPV4).forEach(said::addSubnets);
        subnets(ipv6, "fd42:" + host + ":%d::/64", IPV6).forEach(said::addIpv6Subnets);
        if (rarely()) {
            said.setWanted(anyPrefix());
        }
        for (int i = rarely() ? pick(random, 1, 4) : 0; i > 0; i--) {
            said.addHeld(Held.newBuilder().setOwner(pick(random, NAMES)).setSubnet(anyPrefix()));
        }
        if (rarely()) {
            said.setGrant(altered(GRANT.ipv4Part())).setIpv6Grant(altered(GRANT.ipv6Part()));
        }
        return said;
    }

    private long count() {
        return rarely()
                ? pick(
                        random,
                        0L,
                        -1L,
                        ClaimPolicy.MAX_COUNT,
                        ClaimPolicy.MAX_COUNT + 1,
                        Long.MAX_VALUE,
                        Long.MIN_VALUE)
                : 2 + random.nextInt(9);
    }

    private Stream<io.onlink.proto.v1.Prefix> subnets(int count, String ordinary, String[] edges) {
        Set<Prefix> subnets = new TreeSet<>();
        while (subnets.size() < count) {
            subnets.add(Prefix.parse(rarely() ? pick(random, edges) : ordinary.formatted(subnets.size())));
        }
        return subnets.stream().map(GeneratedMembers::encode);
    }

    private io.onlink.proto.v1.Prefix anyPrefix() {
        return encode(Prefix.parse(pick(random, random.nextBoolean() ? IPV4 : IPV6)));
    }

    private static io.onlink.proto.v1.Prefix encode(Prefix prefix) {
        var out = io.onlink.proto.v1.Prefix.newBuilder().setLength(prefix.length());
        return (prefix.base() instanceof Ipv4 ipv4
                        ? out.setAddress(ipv4.bits())
                        : out.setIpv6Address(ByteString.copyFrom(prefix.base().bytes())))
                .build();
    }

    private ByteString altered(byte[] grant) {
        if (random.nextBoolean()) {
            grant[random.nextInt(16)] = pick(random, 0, 1, 64, 127, 255).byteValue();
        }
        return ByteString.copyFrom(Arrays.copyOf(
                grant, random.nextBoolean() ? grant.length : pick(random, 0, 1, 64, 65, GrantToken.MAX_BYTES)));
    }

    /** One field is out of range, or the end is missing. */
    private byte[] damaged(Advertisement.Builder said) {
        switch (random.nextInt(9)) {
            case 0 -> said.setName(pick(random, "", "a b", "a/b", "\n", "é", "x".repeat(64)));
            case 1 -> said.setBootId(pick(random, 0L, 4L));
            case 2 -> said.setGossipPort(pick(random, 0, -1, 65536));
            case 3 -> said.setVersion(pick(random, "\n", "é", "x".repeat(65)));
            case 4 -> said.addSubnets(anyPrefix()).addIpv6Subnets(anyPrefix());
            case 5 -> said.addSubnets(anyPrefix().toBuilder().setLength(pick(random, -1, 1, 33, 129)));
            case 6 ->
                said.setWanted(
                        anyPrefix().toBuilder().setIpv6Address(ByteString.copyFrom(new byte[pick(random, 4, 15, 17)])));
            case 7 -> said.addHeld(Held.getDefaultInstance());
            default -> {
                byte[] whole = said.build().toByteArray();
                return Arrays.copyOf(whole, random.nextInt(whole.length));
            }
        }
        return said.build().toByteArray();
    }
}
