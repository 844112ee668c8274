package io.onlink.sim;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.UnreachableRoutes;
import io.onlink.feature.unreachable.KnownSubnets;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** The unreachable routes of {@code encrypt: require}, like {@code UnreachablePrefixes} without its files. */
final class SimUnreachable implements UnreachableRoutes {
    private final SimHost host;
    private final KnownSubnets known;

    SimUnreachable(SimHost host) {
        this.host = host;
        // The kernel counts too: a leave forgets the stored subnets, even if it cannot remove the routes.
        List<Prefix> earlier = new ArrayList<>(host.storedSubnets);
        earlier.addAll(host.kernel.state().table().unreachable());
        earlier.removeIf(Placeholder.RANGE::contains);
        this.known = new KnownSubnets(earlier);
    }

    @Override
    public Set<Prefix> desired(Dump dump, PeerView view) {
        if (!host.setup.requires()) {
            return Set.of();
        }
        NavigableSet<Ip> underlay = new TreeSet<>(List.of(host.ip));
        view.peers().forEach(peer -> underlay.add(peer.nodeIp()));
        Set<Prefix> networks = new HashSet<>(host.subnets);
        networks.addAll(dump.networksWithout(List.of("tunl0")));
        host.storedSubnets = known.update(view, networks, underlay);
        return Set.copyOf(host.storedSubnets);
    }

    /** Writes the routes before there are passes. The model kernel refuses none. */
    void install(Kernel kernel) throws KernelException {
        if (host.setup.requires()) {
            Dump dump = kernel.dump();
            var unused = kernel.apply(UnreachableRoutes.changes(
                    dump, UnreachableRoutes.withPlaceholders(desired(dump, PeerView.EMPTY), dump, PeerView.EMPTY)));
        }
    }
}
