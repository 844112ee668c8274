package io.onlink.core.gossip.wire;

import com.google.protobuf.ByteString;
import io.onlink.base.config.ServiceRule;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.ServiceNames;
import io.onlink.core.mesh.Instance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Converts the instances in an advertisement. It saves bytes, because the whole advertisement has only {@value AdvertisementCodec#MAX_BYTES}. */
final class InstanceCodec {
    private InstanceCodec() {}

    static List<io.onlink.proto.v1.Instance> encode(List<Instance> instances, List<Prefix> subnets) {
        List<io.onlink.proto.v1.Instance> messages = new ArrayList<>();
        String before = "";
        for (Instance instance : instances) {
            var message = io.onlink.proto.v1.Instance.newBuilder()
                    .setService(ByteString.copyFromUtf8(instance.service().equals(before) ? "" : instance.service()));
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

    /** Skips what is invalid or above the limit, so that no service costs its host a route. */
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
                instances.add(new Instance(service, addresses));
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
