package io.onlink.command.client;

import io.onlink.base.http.Tree;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of the agent's status on which commands base decisions. It is parsed from the JSON of {@code onlink status}
 * and {@code onlink paths}.
 *
 * @param subnets the subnets of this host
 * @param carriers the names of the carriers in use, and "relaying" if this host is a relay
 */
public record LiveStatus(
        boolean ready, Optional<Ipv4> nodeIp, List<Prefix> subnets, List<Host> peers, Set<String> carriers) {
    public static final LiveStatus NONE = new LiveStatus(false, Optional.empty(), List.of(), List.of(), Set.of());

    /** A peer. It is silent if gossip has lost its agent. */
    public record Host(NodeName name, Ipv4 nodeIp, boolean behindNat, boolean silent, List<Prefix> subnets) {}

    /** Parses the two JSON pages. Throws {@link IllegalArgumentException} if a name or an address is invalid. */
    public static LiveStatus parse(String statusJson, String pathsJson) {
        Tree status = Tree.parse(statusJson.getBytes(StandardCharsets.UTF_8));
        Tree paths = Tree.parse(pathsJson.getBytes(StandardCharsets.UTF_8));
        Set<String> carriers = Stream.concat(status.list("peers").stream(), paths.list().stream())
                .map(one -> one.text("carrier").split("[ +]", 2)[0])
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(HashSet::new));
        if (status.list("lines").stream().anyMatch(line -> line.text("label").equals("relay"))) {
            carriers.add("relaying");
        }
        List<Host> peers = status.list("peers").stream()
                .map(peer -> new Host(
                        new NodeName(peer.text("name")),
                        Ipv4.parse(peer.text("node_ip")),
                        peer.isTrue("behind_nat"),
                        peer.isTrue("silent"),
                        subnetsOf(peer)))
                .toList();
        return new LiveStatus(
                status.isTrue("ready"),
                Optional.of(status.text("self", "node_ip"))
                        .filter(text -> !text.isEmpty())
                        .map(Ipv4::parse),
                subnetsOf(status.at("self")),
                peers,
                carriers);
    }

    private static List<Prefix> subnetsOf(Tree host) {
        return host.list("subnets").stream()
                .map(one -> Prefix.parse(one.text()))
                .toList();
    }
}
