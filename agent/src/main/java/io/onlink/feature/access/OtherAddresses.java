package io.onlink.feature.access;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.BridgePort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * This record has the addresses that the containers of the mesh have in their other networks, such as the network of a
 * Compose project. A machine on the host's switch can route to such an address, and would get past the access rules.
 *
 * @param filtered those behind a bridge of this host that leads only to containers; the rules close them
 * @param open those that packets can reach without passing this host's filter, such as an address of macvlan
 * @param bridges the links from which the host's own containers send
 */
record OtherAddresses(List<Ip> filtered, List<Ip> open, List<String> bridges) {
    static final OtherAddresses NONE = new OtherAddresses(List.of(), List.of(), List.of());

    /** Docker before version 28 forwards a port that it publishes at this address for other machines too. */
    private static final Ipv4 LOOPBACK = Ipv4.parse("127.0.0.1");

    /** Reads the addresses from the containers on the mesh's bridge. In Kubernetes, other plugins own such networks. */
    static OtherAddresses read(Config config, List<Prefix> subnets, Dump dump) throws KernelException {
        if (config.kubernetes() || config.bridge().isEmpty()) {
            return NONE;
        }
        Set<Ip> all = BridgePort.allAddresses(config.bridge().get());
        if (all.isEmpty()) {
            return NONE;
        }
        ContainerBridges bridges =
                BridgePort.containerBridges(dump.links(), config.bridge().get(), dump.gateways());
        List<Prefix> behindBridges = dump.links().stream()
                .filter(link -> bridges.names().contains(link.name()))
                .flatMap(Link::networks)
                .toList();
        List<Prefix> onOwnBridge = Stream.concat(
                        subnets.stream(),
                        dump.link(config.bridge().get()).stream().flatMap(Link::networks))
                .toList();
        List<Ip> filtered = new ArrayList<>(List.of(LOOPBACK));
        List<Ip> open = new ArrayList<>();
        for (Ip address : all.stream().sorted().toList()) {
            // A network that the host offers as a LAN has the rules of a LAN, which cover only the mesh.
            if (isIn(address, behindBridges) && !isIn(address, config.lans())) {
                filtered.add(address);
            } else if (!isIn(address, onOwnBridge)) {
                open.add(address);
            }
        }
        return new OtherAddresses(filtered, open, bridges.trusted());
    }

    private static boolean isIn(Ip address, List<Prefix> networks) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }

    /** Returns a note that names the open addresses, if there are any. */
    Optional<Problem> problem() {
        if (open.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Code.ACCESS
                .note("containers of the mesh have other addresses that bypass the access rules: "
                        + String.join(", ", open.stream().map(Ip::toString).toList()))
                .advise("let their programs listen only at their addresses in the network onlink, or use ordinary"
                        + " bridge networks"));
    }
}
