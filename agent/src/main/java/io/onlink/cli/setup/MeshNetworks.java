package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.RouteMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The networks of this host that may lie in the overlay, because they belong to the mesh.
 *
 * @param all this host's subnets, what an earlier agent has left, and the routes of an IPIP mesh that Onlink takes over
 * @param takesOver whether there is such a mesh
 */
record MeshNetworks(Set<Prefix> all, boolean takesOver) {
    static MeshNetworks of(Config config) {
        Set<Prefix> own = new HashSet<>(config.subnets());
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            Dump dump = kernel.dump();
            dump.table().all().forEach(route -> own.add(route.dst()));
            dump.links().stream()
                    .filter(link -> link.name().equals(config.tunnel())
                            || link.name().equals(config.bridge().orElse(""))
                            || link.tunnel().device().isPresent())
                    .flatMap(Link::allAddresses)
                    .forEach(address -> own.add(address.prefix()));
            List<RouteMessage> old = kernel.foreignTunnelRoutes(config.overlay());
            old.forEach(route -> own.add(route.dst()));
            return new MeshNetworks(own, !old.isEmpty());
        } catch (KernelException e) {
            // The checks of the host report that.
            return new MeshNetworks(own, false);
        }
    }
}
