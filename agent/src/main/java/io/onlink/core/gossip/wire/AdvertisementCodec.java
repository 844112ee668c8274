package io.onlink.core.gossip.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.Purpose;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.grant.GrantToken;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Converts advertisements to protobuf ({@code onlink/v1/advertisement.proto}) and back. Rejects all invalid fields. */
public final class AdvertisementCodec {
    /** The maximum length of an encoded advertisement. The limits on subnets and grants keep every claim below it. */
    public static final int MAX_BYTES = 1024;

    /** The bytes reserved for an advertisement's numbers, such as its seniority, to get longer during a run. */
    private static final int GROWTH = 32;

    private static final int MAX_AWAITED = 8;

    private AdvertisementCodec() {}

    /** Encodes an advertisement in at most {@value #MAX_BYTES} bytes. Optional parts that do not fit are left out. */
    public static byte[] encode(Advertisement advertisement) {
        var message = io.onlink.proto.v1.Advertisement.newBuilder()
                .setName(advertisement.name().text())
                .setBootId(advertisement.boot())
                .setGeneration(advertisement.generation())
                .setNodeIp(advertisement.publicIp().bits())
                .setGossipPort(advertisement.gossipPort())
                .setSeniority(advertisement.seniority())
                .setVersion(advertisement.run().version())
                .setEstablished(advertisement.established())
                .setFeatures(Feature.encode(advertisement.features()));
        message.setGrant(ByteString.copyFrom(advertisement.grant().ipv4Part()));
        // A node with more subnets has no room for the grant's IPv6 part, and has no IPv6 subnet that needs it.
        if (advertisement.subnets().size() <= Advertisement.MAX_SUBNETS_WITH_IPV6) {
            message.setIpv6Grant(ByteString.copyFrom(advertisement.grant().ipv6Part()));
        }
        Family.IPV4.among(advertisement.subnets()).forEach(subnet -> message.addSubnets(prefix(subnet)));
        Family.IPV6.among(advertisement.subnets()).forEach(subnet -> message.addIpv6Subnets(prefix(subnet)));
        advertisement.attachment().lans().forEach(lan -> message.addLans(prefix(lan)));
        message.setMtu(advertisement.attachment().mtu())
                .setHttpPort(advertisement.attachment().httpPort())
                .setCluster(advertisement.attachment().cluster());
        Site site = advertisement.attachment().site();
        message.setPrivateNetwork(site.network());
        site.nat().ifPresent(nat -> message.setPrivateIp(nat.privateIp().bits()));
        Reservations reservations = advertisement.reservations();
        reservations.wanted().ifPresent(subnet -> message.setWanted(prefix(subnet)));
        reservations.wantedIpv6().ifPresent(subnet -> message.setWantedIpv6(prefix(subnet)));
        reservations
                .held()
                .forEach(held -> message.addHeld(io.onlink.proto.v1.Held.newBuilder()
                        .setOwner(held.owner().text())
                        .setAge(held.age())
                        .setSubnet(prefix(held.subnet()))));
        advertisement
                .run()
                .identity()
                .ifPresent(identity -> message.setNodeKey(
                                ByteString.copyFrom(identity.key().bytes()))
                        .setRevision(identity.revision())
                        .setGossipIp(identity.gossipIp().bits()));
        int room = MAX_BYTES - (advertisement.run().identity().isPresent() ? Identity.SIGNATURE_FIELD : 0);
        InstanceCodec.add(message, advertisement.attachment().instances(), advertisement.subnets(), room);
        // A peer that is left out asks for the stricter mode, so no pair becomes readable by that.
        advertisement.attachment().awaited().stream()
                .limit(MAX_AWAITED)
                .map(ByteString::fromHex)
                .takeWhile(key -> message.clone().addAwaited(key).build().getSerializedSize() <= room)
                .forEach(message::addAwaited);
        byte[] bytes = message.build().toByteArray();
        if (bytes.length <= room) {
            return bytes;
        }
        // A grant and dozens of subnets leave no room for the held subnets. Other members tell newcomers about those.
        bytes = message.clearHeld().build().toByteArray();
        return bytes.length <= MAX_BYTES
                ? bytes
                : message.clearVersion().build().toByteArray();
    }

    /** Returns the encoded advertisement with the node key's signature appended, or unsigned if it would not fit. */
    public static byte[] sign(byte[] encoded, NodeKeyPair keys) {
        if (encoded.length + Identity.SIGNATURE_FIELD > MAX_BYTES) {
            return encoded;
        }
        return ByteString.copyFrom(encoded)
                .concat(io.onlink.proto.v1.Advertisement.newBuilder()
                        .setSignature(ByteString.copyFrom(keys.sign(Purpose.CLAIM, encoded)))
                        .build()
                        .toByteString())
                .toByteArray();
    }

    /** Returns whether the node key's signature will fit into this run's advertisements, judged by the first one. */
    public static boolean hasRoomForSignature(Advertisement first) {
        return encode(first).length + GROWTH + Identity.SIGNATURE_FIELD <= MAX_BYTES;
    }

    /**
     * Returns as many of the service {@code instances} as fit into every advertisement of a run. The room is what the
     * run's {@code first} advertisement leaves if it is signed and offers all of {@code lans}.
     */
    public static List<Instance> fitting(Advertisement first, List<Prefix> lans, List<Instance> instances) {
        Attachment now = first.attachment();
        int room = MAX_BYTES
                - GROWTH
                - Identity.SIGNATURE_FIELD
                - encode(first.attached(new Attachment(lans, now.mtu(), now.httpPort(), now.cluster(), now.site())))
                        .length;
        return InstanceCodec.fitting(instances, first.subnets(), room);
    }

    private static io.onlink.proto.v1.Prefix.Builder prefix(Prefix prefix) {
        var message = io.onlink.proto.v1.Prefix.newBuilder().setLength(prefix.length());
        return prefix.base() instanceof Ipv4 ipv4
                ? message.setAddress(ipv4.bits())
                : message.setIpv6Address(ByteString.copyFrom(prefix.base().bytes()));
    }

    private static Prefix prefix(io.onlink.proto.v1.Prefix prefix) {
        if (prefix.getIpv6Address().isEmpty()) {
            return new Prefix(new Ipv4(prefix.getAddress()), prefix.getLength());
        }
        if (prefix.getIpv6Address().size() != Family.IPV6.bits() / Byte.SIZE) {
            throw new IllegalArgumentException(
                    "an IPv6 address has " + prefix.getIpv6Address().size() + " bytes");
        }
        return new Prefix(Ip.of(prefix.getIpv6Address().toByteArray()), prefix.getLength());
    }

    /**
     * Decodes and validates an advertisement.
     *
     * @throws IllegalArgumentException with the reason, if it is invalid
     */
    public static Advertisement decode(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException(bytes.length + " bytes are more than " + MAX_BYTES);
        }
        try {
            return validate(io.onlink.proto.v1.Advertisement.parseFrom(bytes), bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a protobuf message: " + e.getMessage());
        }
    }

    private static Advertisement validate(io.onlink.proto.v1.Advertisement message, byte[] bytes) {
        if (message.getSubnetsCount() > Advertisement.MAX_SUBNETS) {
            throw new IllegalArgumentException(
                    message.getSubnetsCount() + " subnets are more than " + Advertisement.MAX_SUBNETS);
        }
        List<Prefix> subnets = new ArrayList<>(subnets(Family.IPV4, message.getSubnetsList()));
        subnets.addAll(subnets(Family.IPV6, message.getIpv6SubnetsList()));
        if (message.getLansCount() > 0
                && subnets.size() + message.getLansCount() > Advertisement.MAX_SUBNETS_WITH_IPV6) {
            throw new IllegalArgumentException("subnets and LANs are more than " + Advertisement.MAX_SUBNETS_WITH_IPV6);
        }
        GrantToken grant =
                GrantToken.of(message.getGrant().concat(message.getIpv6Grant()).toByteArray());
        if (grant.ipv4Part().length != message.getGrant().size()) {
            throw new IllegalArgumentException("the grant is not divided where its IPv6 part begins");
        }
        return new Advertisement(
                new NodeName(message.getName()),
                new Run(
                        message.getBootId(),
                        message.getGeneration(),
                        message.getGossipPort(),
                        message.getVersion(),
                        identity(message, bytes)),
                new Claim(
                        new Ipv4(message.getNodeIp()),
                        subnets,
                        message.getSeniority(),
                        grant,
                        message.getEstablished(),
                        new Reservations(
                                message.hasWanted() ? Optional.of(prefix(message.getWanted())) : Optional.empty(),
                                message.hasWantedIpv6()
                                        ? Optional.of(prefix(message.getWantedIpv6()))
                                        : Optional.empty(),
                                message.getHeldList().stream()
                                        .map(held -> new Reservations.Held(
                                                new NodeName(held.getOwner()), prefix(held.getSubnet()), held.getAge()))
                                        .toList())),
                new Capabilities(
                        Feature.decode(message.getFeatures()),
                        new Attachment(
                                message.getLansList().stream()
                                        .map(AdvertisementCodec::prefix)
                                        .toList(),
                                message.getMtu(),
                                message.getHttpPort(),
                                message.getCluster(),
                                site(message),
                                InstanceCodec.decode(message, subnets),
                                message.getAwaitedList().stream()
                                        .map(key -> HexFormat.of().formatHex(key.toByteArray()))
                                        .toList())));
    }

    private static Site site(io.onlink.proto.v1.Advertisement message) {
        if (message.getPrivateIp() == 0) {
            return message.getPrivateNetwork().isEmpty()
                    ? Site.NONE
                    : new Site(message.getPrivateNetwork(), Optional.empty());
        }
        return new Site(
                message.getPrivateNetwork(),
                Optional.of(new Site.Nat(new Ipv4(message.getPrivateIp()), new Ipv4(message.getNodeIp()))));
    }

    private static Optional<Identity> identity(io.onlink.proto.v1.Advertisement message, byte[] bytes) {
        if (message.getNodeKey().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Identity(
                new NodeKey(message.getNodeKey().toByteArray()),
                message.getRevision(),
                new Ipv4(message.getGossipIp()),
                message.getSignature().isEmpty() ? new byte[0] : bytes));
    }

    private static List<Prefix> subnets(Family family, List<io.onlink.proto.v1.Prefix> prefixes) {
        List<Prefix> subnets = new ArrayList<>();
        for (io.onlink.proto.v1.Prefix prefix : prefixes) {
            Prefix subnet = prefix(prefix);
            if (subnet.family() != family) {
                throw new IllegalArgumentException(subnet + " is among the " + family + " subnets");
            }
            if (!subnets.isEmpty() && subnets.get(subnets.size() - 1).compareTo(subnet) >= 0) {
                throw new IllegalArgumentException("subnets are not in ascending order at " + subnet);
            }
            subnets.add(subnet);
        }
        return subnets;
    }
}
