package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Ipv6;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes links and addresses, one request at a time. Also finds out what else would be lost with a link or address.
 */
final class LinkChanges {
    /** {@code sizeof(struct ifreq)}. */
    private static final int IFREQ_BYTES = 40;

    private final NetlinkConnection connection;

    LinkChanges(NetlinkConnection connection) {
        this.connection = connection;
    }

    /** Makes the change. Returns the error if the kernel rejects it or another program's objects would be lost. */
    Optional<Failure> apply(Change change) throws KernelException {
        if (change instanceof Change.EnableForwarding enable) {
            return ProcFiles.enableForwarding(enable);
        }
        if (change instanceof Change.EnableIpv6Forwarding enable) {
            return ForwardingSwitch.enableIpv6(enable);
        }
        NetlinkError error = null;
        if (change instanceof Change.CreateLink create) {
            error = create(create);
        } else if (change instanceof Change.WriteDevice write) {
            error = write(write);
        } else if (change instanceof Change.SetHeader set) {
            error = TunnelHeader.set(set.link(), set.header());
        } else if (change instanceof Change.SetLooseFilter set) {
            LinkMessage.writeLoose(connection.request(), set.link());
            error = execute();
        } else if (change instanceof Change.AddAddress add) {
            error = changeAddress(Uapi.RTM_NEWADDR, add.link(), add.address(), Errno.EEXIST);
        } else if (change instanceof Change.DeleteAddress delete) {
            error = delete.address().ip() instanceof Ipv4 ? findDependent(delete) : null;
            if (error == null) {
                error = changeAddress(Uapi.RTM_DELADDR, delete.link(), delete.address(), Errno.EADDRNOTAVAIL);
            }
        } else if (change instanceof Change.SetMtu set) {
            LinkMessage.writeMtu(connection.request(), set.link(), set.mtu());
            error = execute();
        } else if (change instanceof Change.SetDown set) {
            LinkMessage.writeDown(connection.request(), set.link());
            error = execute();
        } else if (change instanceof Change.DeleteLink delete) {
            LinkMessage.writeDelete(connection.request(), delete.link());
            error = execute();
        } else if (change instanceof Change.SetUp set) {
            LinkMessage.writeUp(connection.request(), set.link());
            error = execute();
        }
        return Optional.ofNullable(error).map(why -> why.toFailure(change));
    }

    /** The index of a link, or empty if no link has that name. Alternative names do not count. */
    OptionalInt index(String name) throws KernelException {
        Optional<LinkMessage> link = find(name).filter(found -> found.name().equals(name));
        return link.isPresent() ? OptionalInt.of(link.get().index()) : OptionalInt.empty();
    }

    /** The link that has this name or, since Linux 5.5, this alternative name. */
    Optional<LinkMessage> find(String name) throws KernelException {
        LinkMessage.request(connection.request(), name);
        return connection.ask(LinkMessage::decode).orThrow("look up the link " + name, Errno.ENODEV).stream()
                .findFirst();
    }

    /** The name of a link, or empty if no link has that index. */
    Optional<String> name(int index) throws KernelException {
        LinkMessage.request(connection.request(), index);
        return connection.ask(LinkMessage::decode).values().stream().findFirst().map(LinkMessage::name);
    }

    private @Nullable NetlinkError changeAddress(int type, String link, Link.Address address, int ignoredErrno)
            throws KernelException {
        OptionalInt index = index(link);
        if (index.isEmpty()) {
            return new NetlinkError(Errno.ENODEV, "there is no link " + link);
        }
        AddressMessage.write(connection.request(), type, address, index.getAsInt());
        NetlinkError error = execute();
        if (error != null && error.errno() == Errno.EACCES && address.ip() instanceof Ipv6) {
            return new NetlinkError(
                    Errno.EOPNOTSUPP, "IPv6 is disabled on " + link + "; set net.ipv6.conf.all.disable_ipv6 to 0");
        }
        return error != null && error.errno() == ignoredErrno ? null : error;
    }

    /**
     * Returns an error if the kernel would delete something of another program together with the address:
     *
     * <ul>
     *   <li>with the link's last address, all routes through the link, except those through nexthop objects;
     *   <li>with any address, the routes that have it as their source, whatever link they use;
     *   <li>with a primary address, its secondary addresses.
     * </ul>
     */
    private @Nullable NetlinkError findDependent(Change.DeleteAddress delete) throws KernelException {
        OptionalInt index = index(delete.link());
        if (index.isEmpty()) {
            return null;
        }
        int oif = index.getAsInt();
        List<AddressMessage> addresses = KernelDump.addresses(connection);
        List<AddressMessage> here =
                addresses.stream().filter(other -> other.index() == oif).toList();
        Optional<AddressMessage> secondary = secondary(here, delete);
        if (secondary.isPresent()) {
            return new NetlinkError(
                    Errno.EBUSY,
                    "the foreign address " + secondary.get().address(true)
                            + " is secondary to it and would be deleted too;"
                            + " delete that address first, or set "
                            + ProcFiles.sysctl(promotionSwitch(delete.link())) + " to 1");
        }
        boolean last = here.stream().allMatch(other -> other.matches(delete.address()));
        Set<Ip> sources =
                lostSources(addresses, address -> address.index() == oif && address.matches(delete.address()));
        return findForeignRoute(
                        0,
                        route -> sources.contains(route.source())
                                || (last && route.nexthop() == 0 && route.leavesBy(oif)))
                .map(route -> new NetlinkError(
                        Errno.EBUSY,
                        "the foreign route " + text(route)
                                + " depends on it and would be deleted too; delete that route first"))
                .orElse(null);
    }

    /**
     * The addresses that the host loses if the matching ones are deleted. An address that another link has too is not
     * lost.
     */
    private static Set<Ip> lostSources(List<AddressMessage> addresses, Predicate<AddressMessage> going) {
        Set<Ip> lostSources = new HashSet<>();
        addresses.stream().filter(going).forEach(address -> lostSources.add(address.local()));
        addresses.stream().filter(going.negate()).forEach(address -> lostSources.remove(address.local()));
        return lostSources;
    }

    /** A foreign secondary address that the kernel would delete together with this primary one. */
    private static Optional<AddressMessage> secondary(List<AddressMessage> here, Change.DeleteAddress delete) {
        boolean primary = here.stream().anyMatch(address -> address.matches(delete.address()) && !address.secondary());
        return !primary || isPromotionOn("all") || isPromotionOn(delete.link())
                ? Optional.empty()
                : here.stream()
                        .filter(other -> other.secondary() && !OwnershipMark.isOurs(other))
                        .filter(other -> other.address(true)
                                .prefix()
                                .equals(delete.address().prefix()))
                        .findFirst();
    }

    private static boolean isPromotionOn(String link) {
        return ProcFiles.read(promotionSwitch(link)).orElse(0) != 0;
    }

    /** The sysctl that makes a secondary address primary instead of deleting it. */
    private static String promotionSwitch(String link) {
        return "conf/" + link + "/promote_secondaries";
    }

    /**
     * Describes something of another program that would be lost if the link were deleted or set down. Empty if there is
     * nothing.
     *
     * <p>That can be a route through the link, directly or through a nexthop object; a route whose source is an address of
     * the link; a nexthop object; a link on top of it, such as a VLAN; a port of a bridge; or an IPv6 address or route.
     */
    Optional<String> foreignUse(String link, Set<Ip> ours) throws KernelException {
        OptionalInt index = index(link);
        if (index.isEmpty()) {
            return Optional.empty();
        }
        int oif = index.getAsInt();
        Optional<RouteMessage> route = findForeignRoute(oif, found -> found.leavesBy(oif) || found.leavesByObject());
        if (route.isEmpty()) {
            Set<Ip> sources = lostSources(KernelDump.addresses(connection), address -> address.index() == oif);
            route = sources.isEmpty() ? route : findForeignRoute(0, found -> sources.contains(found.source()));
        }
        Optional<String> use = route.map(found -> "route " + text(found));
        use = use.isPresent() ? use : foreignNexthop(oif);
        use = use.isPresent() ? use : stackedLink(oif);
        return use.isPresent() ? use : new Ipv6Use(connection).of(oif, ours);
    }

    private Optional<String> stackedLink(int index) throws KernelException {
        LinkMessage.requestDump(connection.request());
        NetlinkConnection.Answer<String> upper =
                connection.dump(Uapi.RTM_NEWLINK, message -> LinkMessage.nameIfStackedOn(message, index));
        return upper.orThrow("list the links").stream().findFirst().map(name -> "link " + name);
    }

    private Optional<String> foreignNexthop(int oif) throws KernelException {
        NexthopMessage.requestDump(connection.request());
        NetlinkConnection.Answer<NexthopMessage> nexthops =
                connection.dump(Uapi.RTM_NEWNEXTHOP, NexthopMessage::decode);
        return KernelDump.hasNexthopObjects(nexthops)
                ? nexthops.values().stream()
                        .filter(nexthop -> nexthop.oif() == oif && !OwnershipMark.isOurs(nexthop))
                        .findFirst()
                        .map(nexthop -> "nexthop object " + nexthop.id() + " (protocol " + nexthop.protocol() + ")")
                : Optional.empty();
    }

    /**
     * Finds a foreign route through a link, or through any link if {@code oif} is 0. Before Linux 4.20 the kernel
     * always returns the routes of all links. Keeps only matching routes, because a router can have a million.
     */
    private Optional<RouteMessage> findForeignRoute(int oif, Predicate<RouteMessage> fits) throws KernelException {
        RouteMessage.requestDumpOfAll(connection.request(), oif);
        NetlinkConnection.Answer<RouteMessage> routes = connection.dump(Uapi.RTM_NEWROUTE, message -> {
            RouteMessage route = RouteMessage.decode(message);
            return OwnershipMark.isForeign(route) && fits.test(route) ? route : null;
        });
        return routes.orThrow("list the foreign routes").stream().findFirst();
    }

    private static String text(RouteMessage route) {
        String source = route.source() == null ? "" : " src " + route.source();
        return route.dst() + source + " (protocol " + route.protocol() + ", table " + route.table() + ")";
    }

    /**
     * Creates a link unless it exists. Loading the ipip module creates tunl0, so a request to create that link would
     * fail with EEXIST. For that reason the module is loaded first.
     */
    private @Nullable NetlinkError create(Change.CreateLink create) throws KernelException {
        String name = create.name();
        String kind = create.kind();
        if (kind.equals("ipip")) {
            loadByName(name);
        }
        if (index(name).isPresent()) {
            return null;
        }
        MessageWriter request = connection.request();
        LinkMessage.writeCreate(request, name, kind, create.local());
        if (kind.equals("bridge")) {
            // Without an address of its own, a bridge takes the lowest of its ports, which changes with the workloads.
            byte[] mac = new byte[6];
            new SecureRandom().nextBytes(mac);
            mac[0] = 0x02; // unicast, locally administered
            request.bytes(Uapi.IFLA_ADDRESS, mac);
        }
        NetlinkError error = execute();
        if (error == null && kind.equals("bridge")) {
            refuseRouters(name);
        }
        if (error == null || (error.errno() == Errno.EEXIST && index(name).isPresent())) {
            return null;
        }
        if (error.errno() == Errno.EOPNOTSUPP || error.errno() == Errno.ENODEV) {
            String text = "this kernel has no " + kind + " module; run 'modprobe " + kind
                    + "' or install the kernel's extra modules";
            return new NetlinkError(error.errno(), text);
        }
        return error;
    }

    /** Before the bridge is up, so that no workload can become this host's IPv6 router. */
    private static void refuseRouters(String bridge) {
        try {
            ProcFiles.write(ProcFiles.acceptRa(bridge), 0);
        } catch (IOException e) {
            // The kernel has no IPv6, or the check of the workloads' network reports it.
        }
    }

    private @Nullable NetlinkError write(Change.WriteDevice write) throws KernelException {
        LinkMessage.writeDevice(connection.request(), write.device(), write.exists());
        NetlinkError error = execute();
        if (error == null) {
            return null;
        }
        return switch (error.errno()) {
            case Errno.EOPNOTSUPP ->
                new NetlinkError(
                        error.errno(),
                        "this kernel has no " + write.device().kind() + " links; install the kernel's extra modules");
            case Errno.EEXIST ->
                new NetlinkError(error.errno(), "another link has this name or these endpoints; see 'ip -d link'");
            default -> error;
        };
    }

    /**
     * Loads the module {@code netdev-NAME}: the kernel does so for a SIOCGIFFLAGS request about a missing link
     * (netdevice(7)).
     */
    private static void loadByName(String name) throws KernelException {
        byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
        if (nameBytes.length >= Uapi.IFNAMSIZ) {
            return;
        }
        int fd = LibC.socket(Uapi.AF_INET, Uapi.SOCK_DGRAM | Uapi.SOCK_CLOEXEC, 0);
        if (fd < 0) {
            throw NetlinkSocket.exception("open a socket", fd);
        }
        LibC.Block request = new LibC.Block(IFREQ_BYTES);
        request.buffer.put(0, nameBytes);
        // The caller checks whether the link exists now.
        LibC.ioctl(fd, Uapi.SIOCGIFFLAGS, request);
        LibC.close(fd);
    }

    private @Nullable NetlinkError execute() throws KernelException {
        return connection.execute(message -> null).get(0);
    }
}
