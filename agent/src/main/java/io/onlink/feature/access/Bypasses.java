package io.onlink.feature.access;

import io.onlink.base.inet.Ip;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.firewall.Firewall;
import io.onlink.feature.hostcheck.firewall.PublishedPort;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.BridgePort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the published ports through which any machine reaches a workload that the access rules protect. Any thread. */
final class Bypasses {
    private final AccessPolicy policy;
    private @Nullable Firewall firewall;

    Bypasses(AccessPolicy policy) {
        this.policy = policy;
    }

    /** The services of Kubernetes are such rules too, and are meant to be open. */
    synchronized Optional<Problem> problem() throws KernelException {
        if (policy.config().kubernetes()) {
            return Optional.empty();
        }
        firewall = firewall == null ? Firewall.read() : firewall.refreshed();
        List<PublishedPort> all = firewall.publishedPorts().stream()
                .filter(one -> one.at()
                        .filter(address -> address.v4().isLoopback() || isInSubnet(address))
                        .isEmpty())
                .toList();
        Optional<String> bridge = policy.config().bridge().filter(any -> !all.isEmpty());
        Set<Ip> containers = bridge.isPresent() ? BridgePort.allAddresses(bridge.get()) : Set.of();
        List<PublishedPort> open = all.stream()
                .filter(one -> isInSubnet(one.target()) || containers.contains(one.target()))
                .sorted(Comparator.comparing(PublishedPort::port).thenComparing(PublishedPort::target))
                .toList();
        return open.stream()
                .findFirst()
                .map(
                        first -> Code.ACCESS
                                .note("published ports bypass the access rules, and lead to "
                                        + Problem.some(open.stream()
                                                .map(one -> one.target() + ":" + one.port())
                                                .distinct()
                                                .toList()))
                                .advise(
                                        "unless a port is for the public, put 127.0.0.1: before its mapping, as in ports: [\"127.0.0.1:5432:5432\"]"));
    }

    private boolean isInSubnet(Ip address) {
        return policy.subnets().stream().anyMatch(subnet -> subnet.contains(address));
    }
}
