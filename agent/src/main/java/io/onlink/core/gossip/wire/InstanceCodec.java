package io.onlink.core.gossip.wire;

import com.google.protobuf.ByteString;
import io.onlink.base.config.ServiceRule;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.ServiceNames;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.Instance.Role;
import io.onlink.proto.v1.Advertisement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Converts the service instances of an advertisement to protobuf and back. It omits repeated names and the leading
 * bytes of addresses, because the whole advertisement has only {@value AdvertisementCodec#MAX_BYTES} bytes.
 */
final class InstanceCodec {
    /** The roles of service instances. A role's index is its number on the wire, so the order must not change. */
    private static final List<Role> ROLES =
            List.of(Role.REPLICA, Role.ALIAS, Role.SINGLE, Role.PRESUMED, Role.STANDBY, Role.DRAINED);

    private InstanceCodec() {}

    /**
     * Adds service instances to {@code message} while it stays within {@code room} bytes. Those that DNS omits are left
     * out first. Addresses are shortened by the leading bytes that they share with the host's {@code subnets}.
     */
    static void add(Advertisement.Builder message, List<Instance> instances, List<Prefix> subnets, int room) {
        message.addAllInstances(encode(withheld(false, instances), subnets));
        message.addAllWithheld(encode(withheld(true, instances), subnets));
        while (message.getWithheldCount() > 0 && message.build().getSerializedSize() > room) {
            message.removeWithheld(message.getWithheldCount() - 1);
        }
        while (message.getInstancesCount() > 0 && message.build().getSerializedSize() > room) {
            message.removeInstances(message.getInstancesCount() - 1);
        }
    }

    /** Returns the service instances, at most 32, that a host with these subnets can encode in {@code room} bytes. */
    static List<Instance> fitting(List<Instance> instances, List<Prefix> subnets, int room) {
        List<Instance> first = Stream.concat(withheld(false, instances).stream(), withheld(true, instances).stream())
                .limit(ServiceRule.MAX_INSTANCES)
                .toList();
        Advertisement.Builder message = Advertisement.newBuilder();
        add(message, first, subnets, room);
        return first.subList(0, message.getInstancesCount() + message.getWithheldCount());
    }

    private static List<Instance> withheld(boolean wanted, List<Instance> instances) {
        return instances.stream()
                .filter(one -> one.role().isWithheld() == wanted)
                .toList();
    }

    /**
     * Decodes an advertisement's service instances, with those that DNS omits last. The advertising host's {@code
     * subnets} supply the leading bytes of the addresses.
     */
    static List<Instance> decode(Advertisement message, List<Prefix> subnets) {
        List<Instance> all = new ArrayList<>();
        for (Instance one : decode(message.getInstancesList(), subnets)) {
            all.add(one.role().isWithheld() ? one.as(Role.REPLICA) : one);
        }
        for (Instance one : decode(message.getWithheldList(), subnets)) {
            if (one.role().isWithheld() && all.size() < ServiceRule.MAX_INSTANCES) {
                all.add(one);
            }
        }
        return all;
    }

    static List<io.onlink.proto.v1.Instance> encode(List<Instance> instances, List<Prefix> subnets) {
        List<io.onlink.proto.v1.Instance> messages = new ArrayList<>();
        String before = "";
        for (Instance instance : instances) {
            var message = io.onlink.proto.v1.Instance.newBuilder()
                    .setService(ByteString.copyFromUtf8(instance.service().equals(before) ? "" : instance.service()))
                    .setRole(ROLES.indexOf(instance.role()));
            for (Ip address : instance.addresses()) {
                byte[] bytes = address.bytes();
                int differs = Arrays.mismatch(bytes, base(address.family(), subnets));
                ByteString end = ByteString.copyFrom(bytes).substring(differs < 0 ? bytes.length - 1 : differs);
                message = address.family() == Family.IPV4 ? message.setIpv4(end) : message.setIpv6(end);
            }
            messages.add(message.build());
            before = instance.service();
        }
        return messages;
    }

    /**
     * Decodes at most 32 service instances, and skips invalid ones, so that a bad service never costs its host a route.
     * That host's {@code subnets} supply the leading bytes of the addresses.
     */
    static List<Instance> decode(List<io.onlink.proto.v1.Instance> messages, List<Prefix> subnets) {
        List<Instance> instances = new ArrayList<>();
        String service = "";
        for (io.onlink.proto.v1.Instance message : messages) {
            service = message.getService().isEmpty()
                    ? service
                    : message.getService().toStringUtf8();
            List<Ip> addresses = Stream.concat(
                            address(message.getIpv4(), base(Family.IPV4, subnets)),
                            address(message.getIpv6(), base(Family.IPV6, subnets)))
                    .toList();
            if (ServiceNames.isName(service) && !addresses.isEmpty() && instances.size() < ServiceRule.MAX_INSTANCES) {
                boolean known = message.getRole() >= 0 && message.getRole() < ROLES.size();
                instances.add(new Instance(service, addresses, known ? ROLES.get(message.getRole()) : Role.REPLICA));
            }
        }
        return instances;
    }

    private static Stream<Ip> address(ByteString end, byte[] base) {
        if (end.isEmpty() || end.size() > base.length) {
            return Stream.empty();
        }
        end.copyTo(base, base.length - end.size());
        return Stream.of(Ip.of(base));
    }

    private static byte[] base(Family family, List<Prefix> subnets) {
        return family.among(subnets).stream()
                .findFirst()
                .map(subnet -> subnet.base().bytes())
                .orElseGet(() -> new byte[family.bits() / Byte.SIZE]);
    }
}
