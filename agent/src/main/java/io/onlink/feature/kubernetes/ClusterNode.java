package io.onlink.feature.kubernetes;

import io.onlink.base.http.Tree;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What Onlink needs of a Node.
 *
 * @param address its first InternalIP of IPv4, or else its first such ExternalIP
 * @param live whether its kubelet reports. A new Node is not Ready before its agent is, so that does not count
 * @param networkUnavailable whether that condition keeps pods away
 * @param subnetLabel the value of {@link Nodes#LABEL}; empty if Onlink has not run there
 */
record ClusterNode(
        Optional<Ipv4> address, List<Prefix> podCidrs, boolean live, boolean networkUnavailable, String subnetLabel) {
    static ClusterNode of(Tree node) {
        Optional<Ipv4> address = Stream.of("InternalIP", "ExternalIP")
                .flatMap(type -> node.list("status", "addresses").stream()
                        .filter(one -> one.text("type").equals(type)))
                .flatMap(one -> parsed(one.text("address"), Ipv4::parse))
                .filter(Ipv4::isUnicast)
                .findFirst();
        List<Prefix> podCidrs = node.list("spec", "podCIDRs").stream()
                .flatMap(one -> parsed(one.text(), Prefix::parse))
                .sorted()
                .toList();
        return new ClusterNode(
                address,
                podCidrs,
                Set.of("True", "False").contains(condition(node, "Ready")),
                Set.of("True", "Unknown").contains(condition(node, "NetworkUnavailable")),
                node.text("metadata", "labels", Nodes.LABEL));
    }

    private static String condition(Tree node, String type) {
        return node.list("status", "conditions").stream()
                .filter(one -> one.text("type").equals(type))
                .map(one -> one.text("status"))
                .findFirst()
                .orElse("");
    }

    private static <T> Stream<T> parsed(String text, Function<String, T> parser) {
        try {
            return Stream.of(parser.apply(text));
        } catch (IllegalArgumentException e) {
            return Stream.empty();
        }
    }
}
