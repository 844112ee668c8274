package io.onlink.feature.hostcheck;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Outer;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Looks up the routes to the node IPs of other hosts, and collects those with a wrong link or source for one check. */
final class UnderlayRoutes {
    /** {@code rp_filter}: the route to a packet's source must lead through the same link (RFC 3704 section 2.2). */
    private static final int STRICT = 1;

    private final LinuxKernel kernel;
    private final TunnelSettings settings;
    private final Dump dump;
    private final String underlay;
    private final boolean strict;

    /** If the tunnel has no local address, as tunl0, the route to the peer determines the source of outer packets. */
    private final boolean anySource;

    private final Map<Integer, String> names = new HashMap<>();
    private final Map<Ipv4, String> detours = new HashMap<>();
    private final Map<Ipv4, HostFacts.WrongSource> wrongSources = new HashMap<>();

    UnderlayRoutes(LinuxKernel kernel, TunnelSettings settings, Dump dump) {
        this.kernel = kernel;
        this.settings = settings;
        this.dump = dump;
        this.underlay = LinkPlan.underlay(dump, settings).map(Link::name).orElse("");
        // The higher of both values counts, so loose (2) beats strict.
        this.strict = !nicOfNodeIp(dump, settings).isEmpty() && STRICT == Math.max(rpFilter("all"), rpFilter(underlay));
        this.anySource =
                dump.link(settings.tunnel()).map(Link::local).orElse(Ipv4.ANY).equals(Ipv4.ANY);
    }

    private static int rpFilter(String link) {
        return ProcFiles.read("conf/" + link + "/rp_filter").orElse(0);
    }

    /** Returns "" if no link has the node IP, or if packets for it arrive on any NIC. */
    static String nicOfNodeIp(Dump dump, TunnelSettings settings) {
        return LinkPlan.underlay(dump, settings)
                .filter(link -> !belongsToAllNics(link))
                .map(Link::name)
                .orElse("");
    }

    /** Returns the link that has the node IP, or "". */
    String underlay() {
        return underlay;
    }

    /** Returns the hosts whose packets a strict reverse path filter drops, with the link that leads to each. */
    Map<Ipv4, String> detours() {
        return detours;
    }

    Map<Ipv4, HostFacts.WrongSource> wrongSources() {
        return wrongSources;
    }

    /** Returns the link that leads to this peer, or "" if none does. */
    String linkTo(Hop hop) throws KernelException {
        Ipv4 peer = hop.way().endpoint();
        Optional<LinuxKernel.Exit> exit = exit(peer);
        if (anySource && needsNodeIp(hop) && takesSourceOfRoute(hop)) {
            Ipv4 source = kernel.sourceFor(peer).orElse(settings.nodeIp());
            if (!source.equals(settings.nodeIp())) {
                wrongSources.put(peer, wrongSource(peer, source, exit));
            }
        }
        return hop.peer().nat().there().isPresent()
                ? underlay
                : noted(peer, exit.map(LinuxKernel.Exit::link).orElse(""));
    }

    /** Returns the link that leads to a host that is no peer yet. */
    String linkTo(Ipv4 host) throws KernelException {
        return noted(host, exit(host).map(LinuxKernel.Exit::link).orElse(underlay));
    }

    /** The reverse path filter asks with the node IP as the source, and rules of policy routing may select by it. */
    private Optional<LinuxKernel.Exit> exit(Ipv4 host) throws KernelException {
        return kernel.exit(host, settings.nodeIp(), names);
    }

    private String noted(Ipv4 host, String link) {
        if (strict && !link.isEmpty() && !link.equals(underlay)) {
            detours.put(host, link);
        }
        return link;
    }

    private HostFacts.WrongSource wrongSource(Ipv4 peer, Ipv4 source, Optional<LinuxKernel.Exit> exit)
            throws KernelException {
        Link own = LinkPlan.underlay(dump, settings).orElse(null);
        Link out = exit.flatMap(found -> dump.link(found.link())).orElse(null);
        if (own == null || out == null || (!own.equals(out) && !belongsToAllNics(own))) {
            return new HostFacts.WrongSource(source, "", true);
        }
        if (!kernel.hostRouteCanReplace(peer, settings.nodeIp())) {
            return new HostFacts.WrongSource(source, "", false);
        }
        String link = "dev " + Problem.word(out.name());
        String way = exit.orElseThrow()
                .gateway()
                .map(gateway -> "via " + gateway + " " + link
                        + (out.networks().anyMatch(one -> one.contains(gateway)) ? "" : " onlink"))
                .orElse(link);
        return new HostFacts.WrongSource(source, way, false);
    }

    /** No packet of a peer arrives on such a link, so its addresses are reached through any NIC. */
    private static boolean belongsToAllNics(Link link) {
        return link.name().equals("lo") || link.kind().equals("dummy");
    }

    /** The other links of the mesh have the node IP as their local address, whatever the route says. */
    private static boolean takesSourceOfRoute(Hop hop) {
        return hop.wanted().stream()
                .anyMatch(way -> way.via().isTunnel() || way.outers().contains(Outer.WIREGUARD));
    }

    /** Behind shared NAT, only the tunnel itself depends on that source. It is no fault to use WireGuard there. */
    private static boolean needsNodeIp(Hop hop) {
        SharedNat nat = hop.peer().nat();
        return !nat.separates() && (!nat.beside() || hop.way().via().isTunnel());
    }
}
