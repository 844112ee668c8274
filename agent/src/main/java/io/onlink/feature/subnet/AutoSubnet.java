package io.onlink.feature.subnet;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code subnet: auto}: knows which subnets this host may choose, and which subnet it has already. */
public final class AutoSubnet implements Subsystem {
    private static final Logger LOG = LoggerFactory.getLogger(AutoSubnet.class);

    private final Config config;
    private final LinuxKernel linux;
    private final SubnetPool pool;
    private final List<Prefix> ranges;
    private final Optional<Prefix> former;
    private final Optional<Prefix> inUse;

    private volatile @Nullable SubnetSearch search;
    private volatile List<Prefix> chosen = List.of();
    private volatile Status status = Status.STARTING;

    /**
     * Computes the pool of subnets, and asks the kernel which subnet the tunnel uses already.
     *
     * @param grant limits the choice
     * @param claimed the subnets of the last run, if they are known
     */
    public AutoSubnet(Config config, Optional<Grant> grant, List<Prefix> claimed, LinuxKernel linux)
            throws KernelException {
        this.config = config;
        this.linux = linux;
        this.ranges = grant.map(one -> common(config.overlay(), one.subnets())).orElse(config.overlay());
        this.pool = new SubnetPool(ranges, config.autoSubnet().orElseThrow(), claimed);
        this.former = claimed.stream().filter(pool::allows).findFirst();
        List<Prefix> before = pool.family().among(claimed);
        this.inUse = linux.dump().links().stream()
                .filter(link -> link.name().equals(config.tunnel())
                        || link.tunnel().device().isPresent())
                .flatMap(Link::allAddresses)
                .map(Link.Address::prefix)
                .filter(address -> address.family() == pool.family() && address.isSingleAddress())
                .map(address -> Prefix.of(address.base(), pool.length()))
                .filter(subnet -> pool.allows(subnet) && (before.isEmpty() || before.equals(List.of(subnet))))
                .findFirst();
    }

    /** Returns the subnets that this host has, or would choose if it were alone. */
    public static List<Prefix> resolve(Config config, LinuxKernel linux) throws ExitException, KernelException {
        if (config.autoSubnet().isEmpty()) {
            return config.subnets();
        }
        NodeStateFile state = new NodeStateFile(config.stateDir(), new NodeName(config.nodeName()));
        AutoSubnet auto = new AutoSubnet(config, Optional.empty(), state.subnets(), linux);
        return auto.subnets(auto.first());
    }

    /** The parts of the overlay that are also in a granted prefix. */
    private static List<Prefix> common(List<Prefix> overlay, List<Prefix> granted) {
        return overlay.stream()
                .flatMap(one -> granted.stream()
                        .filter(one::overlaps)
                        .map(other -> one.length() > other.length() ? one : other))
                .distinct()
                .toList();
    }

    /** Returns the chosen subnet, and the IPv6 subnet that follows from it if the overlay has both families. */
    public List<Prefix> subnets(Prefix chosen) {
        return pool.subnets(chosen);
    }

    /**
     * Returns the subnet in which a tunnel had an address at the start, if any. Workloads may have addresses in that
     * subnet, so this host keeps it until a reboot, whatever others claim.
     */
    public Optional<Prefix> inUse() {
        return inUse;
    }

    /** Returns the subnet that this host has or last had, or else the first free subnet that it would ask for. */
    public Prefix first() throws ExitException, KernelException {
        Set<Prefix> used = usedHere();
        Optional<Prefix> first = inUse.or(() -> former).or(() -> pool.find(new NodeName(config.nodeName()), used));
        if (first.isPresent()) {
            return first.get();
        }
        List<Prefix> inside = used.stream()
                .filter(one -> ranges.stream().anyMatch(one::overlaps))
                .sorted()
                .limit(3)
                .toList();
        throw ExitException.config(
                inside.isEmpty()
                        ? "subnet: the grant of this host has no room for a /" + pool.length() + " in overlay-cidr "
                                + config.overlay() + "; sign another one, or use smaller subnets, such as "
                                + pool.smaller()
                        : "subnet: no /" + pool.length() + " in " + ranges + " is free, because this host uses "
                                + inside + " for something else; choose another overlay-cidr, the same on all hosts");
    }

    /** Creates the search that asks the mesh for a subnet. The caller runs it, and the status shows its progress. */
    public SubnetSearch search(
            Advertisement self,
            ClaimPolicy rules,
            ReservedSubnets reserved,
            Membership membership,
            LongSupplier clock) {
        search = new SubnetSearch(
                new SubnetChoice.Options(self, rules, pool), former, reserved, membership, this::usedHere, clock);
        return search;
    }

    /** Records the subnets that this host has got, and warns if its former subnet is not among them. */
    public void settle(List<Prefix> subnets) {
        former.filter(subnet -> !subnets.contains(subnet))
                .ifPresent(subnet -> LOG.warn(
                        "the former subnet of this host, {}, is not free; its workloads need new addresses", subnet));
        chosen = subnets;
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        SubnetSearch running = search;
        if (!chosen.isEmpty()) {
            to.fact("subnet", Prefix.joined(chosen) + " (auto)");
        } else if (running != null) {
            to.fact("subnet", "none yet: " + running.text());
            Problem waiting = Code.NO_SUBNET.error("this host has no subnet yet: " + running.text());
            to.problem(
                    running.isSettling()
                            ? Code.CHOOSING.error(waiting.text()).advise("ask again in a few seconds")
                            : running.isFull() ? waiting.advise(largerOverlay()) : waiting);
            if (running.isAlone() || running.isSettling()) {
                to.problem(Code.STARTING.error("starting"));
            }
        }
    }

    @Override
    public void afterPass(PassReport report) {
        status = report.status();
    }

    /** Exports the size of the pool, and how many of its subnets are free. A reserved subnet counts as free. */
    @Override
    public void measure(Readings to) {
        Status now = status;
        if (!now.viewComplete()) {
            return;
        }
        // A group's grant has a pool of subnets. A single host's grant has only one, so the whole overlay is measured.
        SubnetPool shared = pool.size() > 1 ? pool : new SubnetPool(config.overlay(), pool.lengths(), List.of());
        List<Prefix> used = new ArrayList<>(chosen);
        now.view().peers().forEach(peer -> used.addAll(peer.subnets()));
        String range = Prefix.joined(shared.family().among(shared.ranges()));
        to.set(Metric.POOL_SIZE, (double) shared.size(), "subnets", range);
        to.set(Metric.POOL_FREE, (double) shared.free(used), "subnets", range);
    }

    /**
     * Returns the advice to double the overlay, or "" if a person must choose the range. For example, IPv6 subnets
     * follow from the size of the IPv4 overlay, and a grant has prefixes of its own.
     */
    private String largerOverlay() {
        Prefix now = config.overlay().get(0);
        Prefix larger = Prefix.of(now.base(), Math.max(0, now.length() - 1));
        boolean isPrivate = Stream.of(larger.base(), larger.last())
                .allMatch(end -> end instanceof Ipv4 address && address.isPrivate());
        return isPrivate && config.overlay().size() == 1 && ranges.equals(config.overlay())
                ? "if no other network uses " + larger + ", run 'onlink set overlay-cidr=" + larger
                        + "' on a member, and then the line that it prints"
                : "";
    }

    /**
     * Returns the prefixes that this host's networks and routes use, including the mesh's routes. A route that is wider
     * than the overlay, such as 10.0.0.0/8, does not count.
     */
    private Set<Prefix> usedHere() throws KernelException {
        List<String> own = Stream.concat(Stream.of(config.tunnel()), config.bridge().stream())
                .toList();
        Dump dump = linux.dump();
        Set<Prefix> used = new HashSet<>(dump.networksWithout(own));
        dump.gateways().forEach(gateway -> used.add(Prefix.of(gateway, 32)));
        dump.table().routes().forEach(route -> used.add(route.dst()));
        linux.foreignRoutes(own, dst -> ranges.stream().anyMatch(range -> range.contains(dst)))
                .forEach(route -> used.add(route.dst()));
        linux.foreignTunnelRoutes(ranges).stream()
                .filter(route -> !ranges.contains(route.dst()))
                .forEach(route -> used.add(route.dst()));
        return used;
    }
}
