package io.onlink.control;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.Link;
import java.net.InetAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides who may read the HTTP port with {@code http: auto}: this host, its workloads, and the other members. */
final class HttpClients implements Subsystem {
    static final String REFUSAL = "This agent answers only members of its mesh. To open it to anyone who reaches"
            + " this port, run on its host: onlink set http=node-ip:5115";

    private final Supplier<NodeStatus.Self> self;
    private volatile @Nullable ReconcileResult last;

    HttpClients(Supplier<NodeStatus.Self> self) {
        this.self = self;
    }

    @Override
    public void afterPass(PassReport report) {
        last = report.result() == null ? last : report.result();
    }

    /** Any thread may call this method. */
    boolean admits(InetAddress client) {
        Ip address = Ip.of(client.getAddress());
        NodeStatus.Self host = self.get();
        if (client.isLoopbackAddress()
                || address.equals(host.nodeIp())
                || host.subnets().stream().anyMatch(subnet -> subnet.contains(address))) {
            return true;
        }
        ReconcileResult pass = last;
        return pass != null
                && (pass.plan().peers().stream().anyMatch(peer -> isOf(peer, address))
                        || pass.dump().links().stream().anyMatch(link -> isBehind(link, address)));
    }

    private static boolean isOf(Plan.Candidates peer, Ip address) {
        return address.equals(peer.peer().nodeIp())
                || (address instanceof Ipv4 ipv4 && peer.endpoints().contains(ipv4))
                || peer.peer().subnets().stream().anyMatch(subnet -> subnet.contains(address));
    }

    /** A member behind shared NAT connects from its router's address, which only our WireGuard links know. */
    private static boolean isBehind(Link link, Ip address) {
        return link.allAddresses().anyMatch(own -> own.ip().equals(address))
                || (ContainerBridges.isPrivate(link.name())
                        && link.networks().anyMatch((Prefix network) -> network.contains(address)))
                || (link.tunnel().device().isPresent()
                        && link.tunnel().wireGuard().peers().stream()
                                .flatMap(peer -> peer.endpoint().stream())
                                .anyMatch(endpoint -> address.equals(endpoint.address())));
    }
}
