package io.onlink.daemon.warmup;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Table;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Reads the real kernel, but only remembers changes instead of writing them. */
final class DryRunKernel implements Kernel {
    private final Kernel real;
    private final List<Link> links;
    private final Runnable routed;
    private final Set<Route> routes = new TreeSet<>();
    private final Set<Nexthop> nexthops = new TreeSet<>();

    /**
     * Creates a kernel that pretends that the tunnel already exists.
     *
     * @param routed called when a route is added
     */
    DryRunKernel(Kernel real, Ipv4 nodeIp, Prefix subnet, Runnable routed) {
        this.real = real;
        this.links = List.of(
                new Link("eth0", "veth", 1500, true, List.of(new Link.Address(nodeIp, 24, Link.Maker.OTHER))),
                new Link(
                        "tunl0",
                        "ipip",
                        1480,
                        true,
                        List.of(new Link.Address(subnet.base().v4(), 32, Link.Maker.US))));
        this.routed = routed;
    }

    @Override
    public Dump dump() throws KernelException {
        Dump dump = real.dump();
        return new Dump(links, Table.of(routes, nexthops), dump.foreignNexthops(), dump.nexthopObjects(), true);
    }

    @Override
    public List<Failure> apply(List<Change> changes) {
        changes.forEach(this::write);
        return List.of();
    }

    private void write(Change change) {
        if (change instanceof Change.AddRoute add) {
            routes.add(add.route());
            routed.run();
        } else if (change instanceof Change.AddNexthop add) {
            nexthops.add(add.nexthop());
        } else if (change instanceof Change.DeleteRoute delete) {
            routes.remove(delete.route());
        } else if (change instanceof Change.DeleteNexthop delete) {
            nexthops.remove(delete.nexthop());
        }
    }

    @Override
    public void close() {
        real.close();
    }
}
