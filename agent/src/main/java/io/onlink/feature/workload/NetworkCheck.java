package io.onlink.feature.workload;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.BridgePort;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is on the bridge, and what is wrong with it.
 *
 * @param network how it should be
 * @param links all links of this host
 * @param ports the ports of the bridge
 * @param reserved addresses that the CNI plugin host-local has reserved
 */
public record NetworkCheck(Network network, List<Link> links, List<BridgePort> ports, List<Ip> reserved) {
    /** The maximum number of workloads that one message names. */
    private static final int MAX_NAMED = 3;

    /** A pool with more host bits is never full: a bridge has at most 1,023 ports. */
    private static final int MAX_COUNTED_BITS = 16;

    private static final String DELETE_PODS = "delete these pods; 'kubectl get pods -A -o wide' shows their addresses";
    private static final String CREATE_AGAIN = "remove them, run 'onlink network --apply', and create them again";

    /** Reads ports and reservations of this host. */
    public static NetworkCheck read(Network network, List<Link> links) throws KernelException {
        return network.bridge().isEmpty()
                ? new NetworkCheck(network, links, List.of(), List.of())
                : new NetworkCheck(
                        network, links, BridgePort.of(network.bridge()), CniFiles.reserved(CniFiles.RESERVED));
    }

    /** Says so if another link has a subnet of the bridge. New workloads would not be reachable then. */
    public static Optional<String> subnetInUse(Network network, List<Link> links) {
        return links.stream()
                .filter(link -> !network.bridge().isEmpty() && !link.name().equals(network.bridge()) && link.up())
                .flatMap(link -> link.networks()
                        .flatMap(used -> network.pools().stream()
                                .filter(used::overlaps)
                                .map(pool ->
                                        link.name() + " has the network " + used + " too, so packets for workloads on "
                                                + network.bridge()
                                                + " may go there; to offer that network to the mesh, move it from the setting subnet to lan; otherwise"
                                                + " choose another subnet than " + pool
                                                + ", or remove that network from its runtime")))
                .findFirst();
    }

    /** Such as "mybr0: 2 ports, 2 of 253 addresses in 10.42.1.0/24, workload MTU 1446". */
    public String summary() {
        String pools = network.pools().stream()
                .map(pool -> size(pool)
                                .map(size -> used(pool) + " of " + count(size, "address", "addresses"))
                                .orElse(count(used(pool), "address", "addresses"))
                        + " in " + pool)
                .collect(Collectors.joining(", "));
        return network.bridge() + ": " + count(ports.size(), "port", "ports") + ", " + pools + ", workload MTU "
                + network.mtu();
    }

    private static String count(long count, String one, String many) {
        return count + " " + (count == 1 ? one : many);
    }

    /** Where on the bridge an address is; empty if it does not belong there. */
    public Optional<String> locate(Ip address) {
        String bridge = network.bridge();
        Optional<String> port = ports.stream()
                .filter(one -> one.addresses().contains(address))
                .map(one -> one.name() + " on " + bridge + ", MTU " + one.mtu())
                .findFirst();
        return port.or(() -> network.pools().stream()
                .filter(pool -> !bridge.isEmpty()
                        && pool.contains(address)
                        && !pool.base().equals(address))
                .map(pool -> pool.firstHost().equals(address)
                        ? bridge + " itself, the gateway of the workloads"
                        : "no container on " + bridge + " has this address")
                .findFirst());
    }

    /** All problems but {@link #subnetInUse}, in a fixed order. With {@code pods}, the advice is for Kubernetes. */
    public List<Problem> problems(boolean pods) {
        return Stream.of(
                        wrongAddresses(pods),
                        fullPools(),
                        largeMtus(pods),
                        sharedBridge(pods),
                        localNetworksInOverlay())
                .flatMap(problems -> problems)
                .toList();
    }

    /** Names the workloads whose packets the packet guard or the name server's table has dropped. The arguments are their {@link DropLog}s. */
    List<Problem> drops(List<Ip> intoMesh, List<Ip> queries) {
        List<String> senders = intoMesh.stream()
                .filter(source -> contains(network.subnets(), source))
                .map(Ip::toString)
                .toList();
        List<String> clients = links.stream()
                .filter(link -> link.kind().equals("bridge"))
                .flatMap(link -> queries.stream()
                        .filter(source -> link.networks().anyMatch(prefix -> prefix.contains(source)))
                        .map(source -> source + " on " + link.name()))
                .toList();
        String advice = "if the sender is a workload, give it its default route through "
                + (network.bridge().isEmpty() ? "its link in the mesh" : network.bridge());
        return Stream.concat(
                        named(senders)
                                .map(names -> "the packet guard has dropped packets from " + names
                                        + ", which came on the wrong link"),
                        named(clients)
                                .map(names -> "the name server has ignored " + names
                                        + ", because that bridge has other ports than containers"))
                .map(text ->
                        Code.WORKLOAD.note("in the last ten minutes, " + text).advise(advice))
                .toList();
    }

    /** Containers keep their addresses when this host gets another subnet, or the mesh gets another overlay. */
    private Stream<Problem> wrongAddresses(boolean pods) {
        List<String> wrong = new ArrayList<>();
        for (BridgePort port : ports) {
            // A container may have further addresses, and another program may use the bridge for its own network.
            boolean stranded = port.addresses().stream()
                    .noneMatch(address -> contains(network.subnets(), address)
                            || otherNetworksOfBridge().anyMatch(other -> other.contains(address)));
            port.addresses().stream()
                    .filter(address ->
                            (stranded || contains(network.overlay(), address)) && !contains(network.subnets(), address))
                    .forEach(address -> wrong.add(address + " at " + port.name()));
        }
        return named(wrong)
                .map(names -> Code.WORKLOAD
                        .error("peers cannot reach workloads outside this node's subnet: " + names)
                        .advise(pods ? DELETE_PODS : CREATE_AGAIN));
    }

    private Stream<Problem> fullPools() {
        return network.pools().stream()
                .filter(pool -> !network.bridge().isEmpty())
                .filter(pool -> size(pool).filter(size -> used(pool) >= size).isPresent())
                .map(pool -> Code.WORKLOAD
                        .error("all addresses of " + pool + " are in use, so no more containers can start")
                        .advise(named(abandoned(pool))
                                .map(names ->
                                        "no container has " + names + ": delete these files in " + CniFiles.RESERVED)
                                .findFirst()
                                .orElse("stop some, or give this node a larger subnet")));
    }

    /** Exports the size and the free addresses of each range that is small enough to become full. */
    void measure(Readings to) {
        for (Prefix pool : network.bridge().isEmpty() ? List.<Prefix>of() : network.pools()) {
            // With DHCP, containers have only the lower half, which has no broadcast address.
            Prefix range = network.forContainers(pool).orElse(pool);
            size(range).map(size -> range.equals(pool) ? size : size + 1).ifPresent(size -> {
                to.set(Metric.POOL_SIZE, size, "addresses", range.toString());
                to.set(Metric.POOL_FREE, (double) Math.max(0, size - used(range)), "addresses", range.toString());
            });
        }
    }

    private Stream<Problem> largeMtus(boolean pods) {
        List<String> large = ports.stream()
                .filter(port -> port.mtu() > network.mtu() && !mayUseDhcp(port))
                .map(port -> port.name() + " has " + port.mtu())
                .toList();
        return named(large)
                .map(names -> Code.WORKLOAD
                        .note("the MTU for workloads is " + network.mtu() + ", but " + names
                                + ", so large packets depend on path MTU discovery")
                        .advise(pods ? "delete these pods, so that they start with that MTU" : CREATE_AGAIN));
    }

    /** Such a guest gets its MTU with its lease, but its port on this host keeps the old one. */
    private boolean mayUseDhcp(BridgePort port) {
        return network.pools().stream()
                .flatMap(pool -> network.forContainers(pool).stream())
                .anyMatch(containers -> port.addresses().stream().noneMatch(containers::contains));
    }

    private Stream<Prefix> otherNetworksOfBridge() {
        return links.stream()
                .filter(link -> link.name().equals(network.bridge()))
                .flatMap(Link::networks)
                .filter(prefix -> network.subnets().stream().noneMatch(subnet -> subnet.contains(prefix)));
    }

    /** Docker and Podman add the gateway of their network, also after this node has got another subnet. */
    private Stream<Problem> sharedBridge(boolean pods) {
        return otherNetworksOfBridge()
                .map(prefix -> new Problem(
                        Code.WORKLOAD,
                        !contains(network.overlay(), prefix.base()),
                        "",
                        "another program uses " + network.bridge() + " for " + prefix + ", which peers cannot reach",
                        "if that was this node's subnet, "
                                + (pods ? "delete its pods" : "create the network again with 'onlink network --apply'")
                                + " and delete the old address, otherwise set another name as bridge",
                        ""));
    }

    private Stream<Problem> localNetworksInOverlay() {
        return links.stream()
                .filter(link -> network.masquerade() && !link.name().equals(network.bridge()))
                .flatMap(link -> link.networks()
                        .filter(prefix -> contains(network.overlay(), prefix.base())
                                && !contains(network.subnets(), prefix.base()))
                        .map(prefix -> Code.WORKLOAD
                                .note("overlay-cidr contains " + prefix + " of " + link.name()
                                        + ", so packets to it are not masqueraded and may get no reply")
                                .advise("give that link another network, or take that network out of overlay-cidr")));
    }

    /** Addresses for workloads: all but those of network and gateway, and IPv4's broadcast. Empty if there are plenty. */
    private static Optional<Integer> size(Prefix pool) {
        int bits = pool.family().bits() - pool.length();
        return bits > MAX_COUNTED_BITS
                ? Optional.empty()
                : Optional.of((1 << bits) - (pool.family() == Family.IPV4 ? 3 : 2));
    }

    private long used(Prefix pool) {
        return Stream.concat(attached(), reserved.stream())
                .filter(pool::contains)
                .distinct()
                .count();
    }

    private Stream<Ip> attached() {
        return ports.stream().flatMap(port -> port.addresses().stream());
    }

    private List<String> abandoned(Prefix pool) {
        return reserved.stream()
                .filter(address -> pool.contains(address) && attached().noneMatch(address::equals))
                .map(Ip::toString)
                .toList();
    }

    private static boolean contains(List<Prefix> prefixes, Ip address) {
        return prefixes.stream().anyMatch(prefix -> prefix.contains(address));
    }

    /** One text with the first few names, or none for an empty list. */
    private static Stream<String> named(List<String> names) {
        String more = names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "";
        return names.isEmpty()
                ? Stream.empty()
                : Stream.of(names.stream().limit(MAX_NAMED).collect(Collectors.joining(", ", "", more)));
    }
}
