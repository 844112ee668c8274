package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Computes the changes that configure this host's IPIP tunnel, and the bridge for its workloads. The changes remove
 * only addresses that an agent has added.
 */
public final class LinkPlan {
    /** Bytes that IPIP adds to each packet: an IPv4 header without options (RFC 2003 section 3.1). */
    public static final int OVERHEAD = 20;

    /**
     * Longest IPv4 packet in bytes (RFC 791 section 3.1). It limits the outer packet, whatever the underlay's MTU is.
     */
    public static final int LONGEST_PACKET = 65_535;

    /** Smallest MTU of an IPv4 link in bytes (RFC 791 section 3.2). */
    static final int MIN_MTU = 68;

    private static final String REMEDY = "; choose another name (default " + Link.FALLBACK + ") or delete the link";

    /** The kinds of link that are accepted under the name tunl0, so that tests can run on a kernel without ipip. */
    private static final Set<String> STAND_INS = Set.of("tun", "veth", "dummy");

    private LinkPlan() {}

    /** Returns an error message if a link with the tunnel's or the bridge's name exists, but is of an unusable kind. */
    public static Optional<String> unusable(Dump dump, TunnelSettings want) {
        Optional<String> tunnel = dump.link(want.tunnel()).flatMap(LinkPlan::unusableTunnel);
        Optional<String> bridge = dump.link(want.bridge())
                .filter(link -> !link.kind().equals("bridge"))
                .map(link -> "bridge: " + link.name() + " is " + kind(link)
                        + ", not a bridge; choose another name or delete the link");
        return tunnel.or(() -> bridge);
    }

    private static Optional<String> unusableTunnel(Link link) {
        String name = "tunnel: " + link.name() + " is ";
        if (!link.kind().equals("ipip")) {
            return link.name().equals(Link.FALLBACK) && STAND_INS.contains(link.kind())
                    ? Optional.empty()
                    : Optional.of(name + kind(link) + ", not an ipip link" + REMEDY);
        }
        if (!link.remote().equals(Ipv4.ANY)) {
            return Optional.of(name + "an ipip link to " + link.remote() + " only" + REMEDY);
        }
        return Optional.empty();
    }

    /** Returns the IPIP tunnel if it is bound to another address than the node IP, and so must be created again. */
    public static Optional<Link> stale(Dump dump, TunnelSettings want) {
        return dump.link(want.tunnel())
                .filter(link -> link.kind().equals("ipip")
                        && !link.local().equals(Ipv4.ANY)
                        && !link.local().equals(want.nodeIp()));
    }

    /**
     * Returns an ipip link, other than Onlink's tunnel, that would take the peers' packets. The kernel prefers such a
     * link because its local address is the node IP. An earlier value of the setting {@code tunnel} may have left it.
     */
    public static Optional<Link> conflicting(Dump dump, TunnelSettings want) {
        return dump.links().stream()
                .filter(link -> link.kind().equals("ipip") && !link.name().equals(want.tunnel()))
                .filter(link ->
                        link.local().equals(want.nodeIp()) && link.remote().equals(Ipv4.ANY))
                .findFirst();
    }

    /**
     * Returns whether an IPIP tunnel with the node IP as its local address must still be created. If so, a link that
     * {@link #conflicting} finds would make the kernel refuse the new tunnel.
     */
    public static boolean needsNodeIp(Dump dump, TunnelSettings want) {
        return !want.tunnel().equals(Link.FALLBACK)
                && (dump.link(want.tunnel()).isEmpty() || stale(dump, want).isPresent());
    }

    private static String kind(Link link) {
        return link.kind().isEmpty() ? "a hardware interface" : "of kind " + link.kind();
    }

    /** Returns the changes that configure forwarding, the bridge and the tunnel, in the order to apply them. */
    public static List<Change> between(Dump dump, TunnelSettings want) {
        List<Change> changes = new ArrayList<>();
        if (want.forwarding()) {
            changes.addAll(forwarding(dump, want.tunnel(), want.bridge()));
        }
        if (want.forwarding()
                && !dump.ipv6Forwarding()
                && want.subnet(Family.IPV6).isPresent()) {
            changes.add(new Change.EnableIpv6Forwarding(want.bridge()));
        }
        if (!want.bridge().isEmpty()) {
            List<Link.Address> gateways = want.firstSubnets().stream()
                    .map(subnet -> Link.Address.ours(subnet.firstHost(), subnet.length()))
                    .filter(gateway -> mayHave(dump, want.bridge(), gateway))
                    .toList();
            link(dump, new Change.CreateLink(want.bridge(), "bridge", Ipv4.ANY), gateways, 0, changes);
        }
        // The kernel allows one ipip link for each pair of local and remote address. tunl0 has the pair without any.
        Ipv4 local = want.tunnel().equals(Link.FALLBACK) ? Ipv4.ANY : want.nodeIp();
        link(
                dump,
                new Change.CreateLink(want.tunnel(), "ipip", local),
                want.tunnelAddresses(),
                mtu(dump, want),
                changes);
        return changes;
    }

    /**
     * Returns whether the bridge may get the address {@code gateway}. If that address is in another link's network, it
     * may belong to a router there. It is then allowed only if the bridge has it already.
     */
    private static boolean mayHave(Dump dump, String bridge, Link.Address gateway) {
        return dump.link(bridge).filter(link -> link.has(gateway)).isPresent()
                || dump.links().stream()
                        .filter(link -> link.up() && !link.name().equals(bridge))
                        .flatMap(Link::networks)
                        .noneMatch(network -> network.contains(gateway.ip()));
    }

    /** Returns the changes that enable IPv4 forwarding: for the whole host if it is off there, else for these links. */
    public static List<Change> forwarding(Dump dump, String... links) {
        Stream<String> off =
                dump.forwarding() ? Stream.of(links).filter(dump.notForwarding()::contains) : Stream.of("");
        return off.<Change>map(Change.EnableForwarding::new).toList();
    }

    /** Returns the IPIP tunnel's MTU in bytes: the setting, or the underlay's MTU minus 20; 0 to leave it as it is. */
    static int mtu(Dump dump, TunnelSettings want) {
        if (want.mtu() != 0) {
            return want.mtu();
        }
        return underlay(dump, want)
                .map(link -> Math.max(MIN_MTU, Math.min(underlayMtu(dump, want, link), LONGEST_PACKET) - OVERHEAD))
                .orElse(0);
    }

    /**
     * Returns the MTU in bytes for outer packets, usually that of the link with the node IP. With dynamic routing that
     * is often a loopback or dummy link. Then the smallest MTU of the links through which packets may leave counts.
     */
    private static int underlayMtu(Dump dump, TunnelSettings want, Link underlay) {
        if (!underlay.isHostOnly()) {
            return underlay.mtu();
        }
        return dump.links().stream()
                .filter(link -> link.up() && !link.addresses().isEmpty() && !link.isHostOnly())
                .filter(link -> link.tunnel().device().isEmpty())
                .filter(link ->
                        !link.name().equals(want.tunnel()) && !link.name().equals(want.bridge()))
                .mapToInt(Link::mtu)
                .min()
                .orElse(underlay.mtu());
    }

    /** Returns the link that has this host's node IP. The IPIP tunnel does not count, even if it has that address. */
    public static Optional<Link> underlay(Dump dump, TunnelSettings want) {
        return dump.links().stream()
                .filter(link -> !link.name().equals(want.tunnel()))
                .filter(link ->
                        link.addresses().stream().anyMatch(a -> a.local().equals(want.nodeIp())))
                .findFirst();
    }

    /**
     * Returns an address of this host that is stable enough for a node IP. That is {@code address}, unless it can move
     * to another host, as with keepalived. Then it is a fixed address of the same link, if there is one.
     */
    public static Ipv4 fixedAddress(Dump dump, Ipv4 address) {
        return dump.links().stream()
                .filter(link ->
                        link.addresses().stream().anyMatch(a -> a.local().equals(address)))
                .map(Link::fixedAddresses)
                .filter(fixed -> fixed.stream().noneMatch(a -> a.local().equals(address)))
                .flatMap(List::stream)
                .map(Link.Address::local)
                .findFirst()
                .orElse(address);
    }

    private static void link(
            Dump dump, Change.CreateLink create, List<Link.Address> addresses, int mtu, List<Change> changes) {
        String name = create.name();
        Optional<Link> link = dump.link(name);
        if (link.isEmpty()) {
            changes.add(create);
        }
        configure(name, link, addresses, mtu, changes);
    }

    /** Adds the changes that give a link these addresses and this MTU, and set it up. An MTU of 0 is not set. */
    static void configure(
            String name, Optional<Link> link, List<Link.Address> addresses, int mtu, List<Change> changes) {
        if (mtu != 0 && link.map(l -> l.mtu() != mtu).orElse(true)) {
            changes.add(new Change.SetMtu(name, mtu));
        }
        for (Link.Address address : addresses) {
            if (!link.map(l -> l.has(address)).orElse(false)) {
                changes.add(new Change.AddAddress(name, address));
            }
        }
        // Old addresses are deleted after the new ones are added, because a link without any address loses its routes.
        link.map(Link::ownAddresses).orElse(List.of()).stream()
                .filter(old -> addresses.stream().noneMatch(old::same))
                .forEach(old -> changes.add(new Change.DeleteAddress(name, old)));
        if (!link.map(Link::up).orElse(false)) {
            changes.add(new Change.SetUp(name));
        }
    }

    /** Returns the names of links that accept IPIP packets, except {@code tunnel} and those of Onlink's carriers. */
    public static List<String> otherTunnels(Dump dump, String tunnel) {
        return dump.links().stream()
                .filter(link -> link.takesIpip() && link.tunnel().device().isEmpty())
                .map(Link::name)
                .filter(name -> !name.equals(tunnel))
                .toList();
    }
}
