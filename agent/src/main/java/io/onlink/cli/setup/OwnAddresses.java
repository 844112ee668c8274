package io.onlink.cli.setup;

import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.List;
import java.util.Optional;

/**
 * The IPv4 addresses at which other hosts might reach this one.
 *
 * @param all those of links that are up, without bridges for containers
 * @param outward the source of packets that take the default route
 */
record OwnAddresses(List<Ipv4> all, Optional<Ipv4> outward) {
    static OwnAddresses read() throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(Setting.TUNNEL.defaultText())) {
            Dump dump = kernel.dump();
            Optional<Ipv4> outward = NodeIp.sourceFor(NodeIp.ELSEWHERE, dump, kernel);
            return new OwnAddresses(
                    dump.links().stream()
                            .filter(
                                    link -> link.up()
                                            && !link.name()
                                                    .matches(
                                                            "onlink-dns|docker0|br-[0-9a-f]{12}|podman[0-9]+|cni.*|virbr[0-9]+"))
                            .flatMap(link -> link.fixedAddresses().stream())
                            .filter(address -> address.maker() != Link.Maker.US)
                            .map(Link.Address::local)
                            .filter(Ipv4::isUnicast)
                            .toList(),
                    outward);
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    /** Also those on bridges and on links that are down. */
    static List<Ipv4> every() throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(Setting.TUNNEL.defaultText())) {
            return kernel.dump().links().stream()
                    .flatMap(Link::allAddresses)
                    .map(Link.Address::ip)
                    .filter(Ipv4.class::isInstance)
                    .map(Ipv4.class::cast)
                    .toList();
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    /** The address of a host that has exactly one. */
    Ipv4 only() throws ExitException {
        if (all.size() != 1) {
            throw ExitException.config(
                    "node-ip: this host has no default route; give the address at which other hosts reach it with --node-ip"
                            + (all.isEmpty() ? "" : ", one of " + all));
        }
        return all.get(0);
    }
}
