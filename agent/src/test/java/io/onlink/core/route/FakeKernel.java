package io.onlink.core.route;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.WireGuardKey;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Links;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Via;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * A kernel in memory that behaves like Linux ({@code FakeKernelTest} compares them) and prints itself as {@code ip
 * route} does.
 */
public final class FakeKernel implements Kernel, Links {
    private final String tunnel;
    private final FakeTables tables = new FakeTables();
    private final Map<String, Link> links = new TreeMap<>();
    private final Map<String, Integer> indexes = new HashMap<>();
    private final Map<String, String> alternativeNames = new HashMap<>();
    private final Set<Prefix> refused = new HashSet<>();
    private final Set<Change> refusedChanges = new HashSet<>();
    private final Set<Long> usedByOldRoutes = new HashSet<>();
    private final Set<Prefix> unreachable = new HashSet<>();
    private final Set<Integer> udpPorts = new HashSet<>();
    private final List<String> log = new ArrayList<>();
    private final boolean nexthopObjects;
    private boolean forwarding;
    private boolean knowsOwners = true;
    private int lastIndex;
    private int brokenDumps;

    /** A host with this address on eth0. */
    public FakeKernel(String eth0, boolean nexthopObjects) {
        this(eth0, nexthopObjects, "tunl0");
    }

    /** The same with a tunnel of another name. */
    public FakeKernel(String eth0, boolean nexthopObjects, String tunnel) {
        this.nexthopObjects = nexthopObjects;
        this.tunnel = tunnel;
        add(new Link("eth0", "", 1500, true, List.of(address(eth0))));
    }

    private void add(Link link) {
        links.put(link.name(), link);
        indexes.put(link.name(), ++lastIndex);
    }

    /** From now on it behaves like Linux before 5.18, which does not record who added an address. */
    public FakeKernel withoutOwners() {
        knowsOwners = false;
        return this;
    }

    /** Parses {@code 10.42.1.1/24}. */
    public static Link.Address address(String text) {
        String[] parts = text.split("/", 2);
        return new Link.Address(Ipv4.parse(parts[0]), Integer.parseInt(parts[1]), Link.Maker.OTHER);
    }

    /** Runs an {@code ip} command. Returns the name of the errno, or an empty string. */
    public String hand(String command) {
        IpCommand words = IpCommand.parse(command);
        return switch (words.object()) {
            case "route" -> routeByHand(words);
            case "nexthop" -> nexthopByHand(words);
            case "link" -> linkByHand(words);
            case "address" -> addressByHand(words);
            default -> throw new IllegalArgumentException(command);
        };
    }

    private String routeByHand(IpCommand words) {
        if (words.verb().equals("del")) {
            return tables.delete(words::matches);
        }
        FakeTables.Fib route = words.route();
        String down = route.nhid() == 0 ? down(route.device()) : "";
        if (!down.isEmpty()) {
            return down;
        }
        return switch (words.verb()) {
            case "add" -> tables.add(route);
            case "append" -> tables.append(route);
            case "prepend" -> tables.prepend(route);
            case "replace" -> tables.replace(route);
            default -> throw new IllegalArgumentException(words.toString());
        };
    }

    private String nexthopByHand(IpCommand words) {
        if (words.verb().equals("del")) {
            return tables.deleteHop(words.number("id"));
        }
        return hop(words.hop(), words.verb().equals("replace"));
    }

    private String hop(FakeTables.Hop hop, boolean replace) {
        String down = hop.member() == 0 ? down(hop.device()) : "";
        if (!down.isEmpty() || !replace) {
            return down.isEmpty() ? tables.addHop(hop) : down;
        }
        tables.replaceHop(hop);
        return "";
    }

    private String linkByHand(IpCommand words) {
        String name = words.text("subject");
        if (words.verb().equals("del")) {
            linkGone(name);
        } else if (words.verb().equals("add")) {
            return make(new Change.CreateLink(name, words.text("type"), Ipv4.ANY));
        } else if (words.has("mtu")) {
            mtu(name, (int) words.number("mtu"));
        } else if (words.has("name")) {
            rename(name, words.text("name"));
        } else if (words.has("up")) {
            make(new Change.SetUp(name));
        } else {
            linkDown(name);
        }
        return "";
    }

    private String addressByHand(IpCommand words) {
        if (words.verb().equals("flush")) {
            flushAddresses(words.text("dev"));
            return "";
        }
        Link.Address address = address(words.text("subject"));
        return words.verb().equals("add")
                ? addAddress(words.text("dev"), address)
                : make(new Change.DeleteAddress(words.text("dev"), address));
    }

    /** {@code ip link set NAME down}: the kernel deletes its routes and nexthop objects without a notification. */
    public void linkDown(String name) {
        links.computeIfPresent(name, (n, l) -> with(l, l.mtu(), false, l.addresses()));
        tables.down(name);
    }

    /** {@code ip address flush dev NAME}: the kernel deletes its plain routes without a notification. */
    public void flushAddresses(String name) {
        links.computeIfPresent(name, (n, l) -> {
            if (!l.addresses().isEmpty()) {
                tables.noAddress(n);
            }
            return with(l, l.mtu(), l.up(), List.of());
        });
    }

    private static Link with(Link link, int mtu, boolean up, List<Link.Address> addresses) {
        return new Link(
                link.name(), link.kind(), mtu, up, addresses, link.local(), link.remote(), List.of(), link.tunnel());
    }

    private void rename(String name, String to) {
        Link link = links.remove(name);
        if (link != null) {
            links.put(
                    to,
                    new Link(
                            to,
                            link.kind(),
                            link.mtu(),
                            link.up(),
                            link.addresses(),
                            link.local(),
                            link.remote(),
                            List.of(),
                            Link.Tunnel.NONE));
            index(name).ifPresent(index -> indexes.put(to, index));
            indexes.remove(name);
            tables.rename(name, to);
        }
    }

    /** {@code ip link del NAME}, or {@code modprobe -r ipip}. */
    public void linkGone(String name) {
        links.remove(name);
        indexes.remove(name);
        tables.down(name);
    }

    /** {@code ip link set NAME mtu N}. */
    public void mtu(String name, int mtu) {
        links.computeIfPresent(name, (n, l) -> with(l, mtu, l.up(), l.addresses()));
    }

    /** {@code ip route del DST}. */
    public void deleteRoute(String dst) {
        hand("ip route del " + dst);
    }

    /** {@code ip route replace} with another protocol, which replaces our route. */
    public void foreignRoute(String dst, String rest) {
        hand("ip route replace " + dst + " " + rest);
    }

    /** {@code ip route del DST}, for a foreign route. */
    public void foreignRouteGone(String dst) {
        hand("ip route del " + dst);
    }

    /** Another program adds a route with our protocol; an altered one leads through eth0. */
    public void routeByHand(Route route) {
        tables.replace(fib(route, route.intact() ? tunnel : "eth0"));
    }

    /** Another program adds a nexthop object. */
    public void foreignNexthop(long id) {
        tables.addHop(new FakeTables.Hop(id, "static", Ipv4.parse("192.0.2.1"), "eth0"));
    }

    /** Refuses routes to this destination with EINVAL from now on. */
    public void refuse(String dst) {
        refused.add(Prefix.parse(dst));
    }

    /** Answers this change with EBUSY. */
    public void refuse(Change change) {
        refusedChanges.add(change);
    }

    /** Ends {@link #refuse}. */
    public void refuseNone() {
        refused.clear();
        refusedChanges.clear();
    }

    /** The next dumps fail. */
    public void breakDumps(int count) {
        brokenDumps = count;
    }

    /** The changes since the last call. */
    public List<String> written() {
        List<String> written = List.copyOf(log);
        log.clear();
        return written;
    }

    @Override
    public Dump dump() throws KernelException {
        if (brokenDumps > 0) {
            brokenDumps--;
            throw new KernelException("the dump of routes was interrupted 5 times", "EINTR");
        }
        return state();
    }

    /** What a dump returns. It never fails. */
    public Dump state() {
        return new Dump(
                links.values().stream().map(this::asDumped).toList(),
                tables.table(tunnel, links).withUnreachable(unreachable),
                tables.foreignHops(),
                nexthopObjects,
                Set.of(),
                forwarding,
                false,
                Set.of(),
                Set.of(),
                Set.copyOf(udpPorts));
    }

    private Link asDumped(Link link) {
        List<Link.Address> addresses = link.addresses().stream()
                .map(address ->
                        knowsOwners ? address : new Link.Address(address.local(), address.length(), Link.Maker.UNKNOWN))
                .toList();
        return with(link, link.mtu(), link.up(), addresses);
    }

    @Override
    public List<Failure> apply(List<Change> changes) {
        List<Failure> failures = new ArrayList<>();
        usedByOldRoutes.clear();
        for (Change change : changes) {
            boolean busy = change instanceof Change.DeleteAddress delete && foreignDependsOn(delete);
            String errno = busy || refusedChanges.contains(change) ? "EBUSY" : make(change);
            log.add(change + (errno.isEmpty() ? "" : " " + errno));
            if (!errno.isEmpty()) {
                failures.add(new Failure(change, errno, "refused"));
            }
        }
        return failures;
    }

    /** Whether foreign routes or secondary addresses depend on the address. */
    private boolean foreignDependsOn(Change.DeleteAddress delete) {
        Link link = links.get(delete.link());
        return link != null
                && (FakeAddresses.foreignWith(link.addresses(), delete.address())
                                .isPresent()
                        || (link.addresses().stream().allMatch(delete.address()::same)
                                && tables.hasForeignRoute(delete.link())));
    }

    private String make(Change change) {
        if (change instanceof Change.AddRoute add) {
            String no = refusal(add.route());
            FakeTables.Fib fib = fib(add.route(), tunnel);
            return !no.isEmpty()
                    ? no
                    : add.route().standby()
                                    || (add.route().via().isTunnel()
                                            && tables.leadsTo(
                                                    fib.dst(), add.route().gateway(), tunnel))
                            ? tables.append(fib)
                            : tables.add(fib);
        }
        if (change instanceof Change.SetUnreachable set) {
            return set(unreachable, set.dst(), set.present());
        }
        if (change instanceof Change.ReplaceRoute replace) {
            return replace(replace);
        }
        if (change instanceof Change.DeleteRoute delete) {
            tables.delete(fib -> matches(delete.route(), fib)); // a missing route is no error
            return "";
        }
        if (change instanceof Change.AddNexthop add) {
            return hop(hop(add.nexthop()), false);
        }
        if (change instanceof Change.ReplaceNexthop replace) {
            return hop(hop(replace.after()), true);
        }
        if (change instanceof Change.DeleteNexthop delete) {
            if (usedByOldRoutes.contains(delete.nexthop().id())
                    || tables.hasForeignUser(delete.nexthop().id())) {
                return "EBUSY";
            }
            tables.deleteHop(delete.nexthop().id());
            return "";
        }
        return makeLink(change);
    }

    private static <T> String set(Set<T> all, T one, boolean present) {
        if (present) {
            return all.add(one) ? "" : "EEXIST";
        }
        all.remove(one);
        return "";
    }

    private String replace(Change.ReplaceRoute change) {
        String refusal = refusal(change.after());
        String no = refusal.isEmpty() ? tables.append(fib(change.after(), tunnel)) : refusal;
        if (no.isEmpty() || no.equals("EEXIST")) {
            tables.delete(fib -> matches(change.before(), fib));
        } else {
            usedByOldRoutes.add(change.before().nexthop());
        }
        return no;
    }

    private String refusal(Route route) {
        if (refused.contains(route.dst())) {
            return "EINVAL";
        }
        return route.nexthop() == 0 || !links.containsKey(tunnel)
                ? down(route.via().linkOr(tunnel))
                : "";
    }

    private String down(String device) {
        Link link = links.get(device);
        return link == null ? "ENODEV" : link.up() ? "" : "ENETDOWN";
    }

    private static FakeTables.Fib fib(Route route, String tunnel) {
        boolean plain = route.nexthop() == 0;
        Via via = route.via();
        return new FakeTables.Fib(
                route.dst(),
                route.standby() ? Route.STANDBY_METRIC : 0,
                "onlink",
                route.nexthop(),
                plain && via.form() != Via.Form.LINK ? route.gateway() : Ipv4.ANY,
                plain ? via.linkOr(tunnel) : "",
                plain && via.isTunnel(),
                via.source(),
                route.mtu());
    }

    private FakeTables.Hop hop(Nexthop nexthop) {
        return new FakeTables.Hop(nexthop.id(), "onlink", nexthop.gateway(), tunnel);
    }

    /** Whether a dump returns {@code route} for this entry. */
    private boolean matches(Route route, FakeTables.Fib fib) {
        if (!fib.protocol().equals("onlink") || !fib.dst().equals(route.dst()) || fib.nhid() != route.nexthop()) {
            return false;
        }
        Route dumped = tables.value(fib, tunnel, links);
        return fib.nhid() != 0 ? dumped.mtu() == route.mtu() : dumped.equals(route);
    }

    private String makeLink(Change change) {
        if (change instanceof Change.CreateLink create) {
            if (!links.containsKey(create.name()) && endsInUse(create)) {
                return "EEXIST";
            }
            if (!links.containsKey(create.name())) {
                add(new Link(
                        create.name(),
                        create.kind(),
                        1480,
                        false,
                        List.of(),
                        create.local(),
                        Ipv4.ANY,
                        List.of(),
                        Link.Tunnel.NONE));
            }
        } else if (change instanceof Change.SetMtu set && set.mtu() > LinkPlan.LONGEST_PACKET - LinkPlan.OVERHEAD) {
            return "EINVAL"; // ip_tunnel_change_mtu
        } else if (change instanceof Change.SetMtu set) {
            mtu(set.link(), set.mtu());
        } else if (change instanceof Change.SetUp up) {
            links.computeIfPresent(up.link(), (n, l) -> with(l, l.mtu(), true, l.addresses()));
        } else if (change instanceof Change.AddAddress add) {
            addAddress(add.link(), add.address()); // an existing address is no error
        } else if (change instanceof Change.DeleteAddress delete) {
            links.computeIfPresent(delete.link(), (n, l) -> {
                List<Link.Address> rest = FakeAddresses.without(l.addresses(), delete.address());
                if (rest.isEmpty() && !l.addresses().isEmpty()) {
                    tables.noAddress(n);
                }
                return with(l, l.mtu(), l.up(), rest);
            });
        } else if (change instanceof Change.SetDown down) {
            linkDown(down.link());
        } else if (change instanceof Change.DeleteLink delete) {
            linkGone(delete.link());
        } else if (change instanceof Change.EnableForwarding) {
            forwarding = true;
        } else if (change instanceof Change.WriteDevice write) {
            return writeDevice(write);
        } else if (change instanceof Change.SetLooseFilter set) {
            links.computeIfPresent(
                    set.link(),
                    (n, l) -> with(
                            l,
                            l.local(),
                            l.remote(),
                            new Link.Tunnel(
                                    l.tunnel().header(),
                                    l.tunnel().device(),
                                    true,
                                    l.tunnel().wireGuard())));
        } else if (change instanceof Change.SetUdpPort port) {
            return set(udpPorts, port.port(), port.open());
        } else {
            links.replaceAll((name, link) -> FakeWireGuard.after(link, change));
        }
        return "";
    }

    /** A changed link keeps its routes. */
    private String writeDevice(Change.WriteDevice write) {
        Device device = write.device();
        if (links.containsKey(device.name()) != write.exists()) {
            return write.exists() ? "ENODEV" : "EEXIST";
        }
        if (links.values().stream()
                .flatMap(link -> link.tunnel().device().stream())
                .anyMatch(other ->
                        !other.name().equals(device.name()) && other.endpoints().equals(device.endpoints()))) {
            return "EEXIST";
        }
        if (!write.exists()) {
            add(new Link(device.name(), device.kind(), 1480, false, List.of()));
        }
        links.computeIfPresent(
                device.name(),
                (n, l) -> with(
                        l,
                        device.local(),
                        device.remote(),
                        new Link.Tunnel(
                                device.header(), Optional.of(device), l.tunnel().loose())));
        return "";
    }

    private static Link with(Link link, Ipv4 local, Ipv4 remote, Link.Tunnel details) {
        return new Link(
                link.name(), link.kind(), link.mtu(), link.up(), link.addresses(), local, remote, List.of(), details);
    }

    /** Whether there is an ipip link with the same local and remote address. The kernel allows only one. */
    private boolean endsInUse(Change.CreateLink create) {
        return create.kind().equals("ipip")
                && links.values().stream()
                        .filter(link -> link.kind().equals("ipip"))
                        .anyMatch(link -> link.local().equals(create.local())
                                && link.remote().equals(Ipv4.ANY));
    }

    private String addAddress(String name, Link.Address address) {
        Link link = links.get(name);
        if (link == null || link.has(address)) {
            return link == null ? "ENODEV" : "EEXIST";
        }
        links.put(name, with(link, link.mtu(), link.up(), FakeAddresses.with(link.addresses(), address)));
        return "";
    }

    @Override
    public void close() {}

    @Override
    public OptionalInt index(String link) {
        Integer index = indexes.get(link);
        return index == null ? OptionalInt.empty() : OptionalInt.of(index);
    }

    /** {@code ip link property add dev LINK altname NAME}. */
    public void alternativeName(String link, String name) {
        alternativeNames.put(name, link);
    }

    @Override
    public Optional<String> realName(String name) {
        String link = alternativeNames.getOrDefault(name, name);
        return links.containsKey(link) ? Optional.of(link) : Optional.empty();
    }

    @Override
    public Optional<String> foreignUse(String link, Set<Ip> ours) {
        return tables.foreignUse(link);
    }

    /** The foreign routes, for comparisons. */
    public List<?> foreign() {
        return tables.foreign();
    }

    /** The main table as {@code ip route} prints it, without the connected routes. */
    @Override
    public String toString() {
        return tables.routes();
    }

    /** The nexthop objects as {@code ip nexthop} prints them. */
    public String nexthops() {
        return tables.hops();
    }

    /** A link as {@code ip -br address} prints it, with its MTU. */
    public String link(String name) {
        Link link = links.get(name);
        return link == null
                ? "no " + name
                : name + " " + (link.up() ? "UP" : "DOWN") + " mtu " + link.mtu() + " " + link.addresses();
    }

    /** A packet arrives from a peer of a WireGuard link. */
    public void receive(String link, WireGuardKey peer) {
        links.computeIfPresent(link, (name, before) -> FakeWireGuard.afterPacketFrom(before, peer));
    }
}
