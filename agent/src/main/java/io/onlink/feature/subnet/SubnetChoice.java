package io.onlink.feature.subnet;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.claim.DuplicateNames;
import io.onlink.core.mesh.claim.Ownership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How a node with {@code subnet: auto} gets its subnet.
 *
 * <p>The node tells all others which subnet it wants. It has the subnet when every live member has {@link SubnetAcks
 * acknowledged} it, or else after {@link #SETTLE} without an objection. It wants only what no node claims, wants or
 * still routes. Two nodes that begin at the same time can want the same subnet: the one with the lower name keeps it,
 * and the other one chooses again.
 *
 * <p>The node avoids the subnets that are reserved for other hosts. If no other subnet is free, it takes the one with
 * the oldest reservation. The subnet in its own state file counts as free, because a member that was off may have an
 * outdated reservation.
 *
 * <p>Times are arguments, in nanoseconds of a monotonic clock.
 *
 * <p>A member objects if it still routes the subnet to a silent host, or if it remembers another subnet that the node
 * had before. The node needs its timer in these cases: an acknowledgement is lost; a member has no direct path; the
 * node has more than {@link SubnetAcks#MAX_PEERS} peers, cannot have its former subnet, or was paused;
 * no member has a subnet yet, or the only seed has just restarted or lost its state. In the last two cases,
 * other members may still be looking for these hosts. If all known hosts have acknowledged, the timer begins when the
 * last of them appeared.
 */
public final class SubnetChoice {
    /** How long a node waits for objections. Gossip reaches all nodes and brings back an answer many times faster. */
    public static final Duration SETTLE = Duration.ofSeconds(5);

    /** How long a node waits for objections while it hears nobody: the longest pause between others' join attempts. */
    public static final Duration SETTLE_ALONE = Duration.ofSeconds(12);

    private static final int MAX_RIVALS = 25;

    /** If no subnet is free for this long, the subnets of silent nodes are tried again: those nodes may be gone. */
    private static final Duration FORGET = Duration.ofMinutes(1);

    /**
     * The inputs that limit this node's choice of a subnet.
     *
     * @param self this node's advertisement, without subnets
     * @param rules the mesh's rules for claims
     * @param pool the subnets to choose from
     */
    public record Options(Advertisement self, ClaimPolicy rules, SubnetPool pool) {}

    private final Options options;
    private final SubnetPool pool;
    private final NodeName name;

    /** The subnet that this host had in an earlier run, as its state file or a member remembers it. */
    private Optional<Prefix> former;

    /** The earlier subnet from this host's own state file. Members may remember another host with the same name. */
    private final Optional<Prefix> stored;

    /**
     * The owner of each subnet that members still route to a silent node, or have acknowledged to a choosing node. This
     * node must remember them, because members report a subnet only as long as this node wants it.
     */
    private final Map<Prefix, NodeName> held = new HashMap<>();

    /** The reservations for other hosts that this node has heard of. */
    private final Map<Prefix, Held> reserved = new HashMap<>();

    /** Whether the node wants a reserved subnet, because it has found no other. */
    private boolean lastResort;

    private Optional<Prefix> wanted = Optional.empty();
    private Optional<HostAddress> nameUsedBy = Optional.empty();

    /** Whether no other node has been heard. */
    private boolean alone = true;

    private boolean complete;

    /** Whether no other host can have the mesh key yet. */
    private boolean newMesh;

    /** The latest run of each other live host. */
    private Collection<Advertisement> members = List.of();

    /** The boot ids of the runs that have acknowledged the wanted subnet. */
    private final Set<Long> acknowledged = new HashSet<>();

    /** Subnets that this node wanted before a pause or another choice. It ignores acknowledgements for them. */
    private final Set<Prefix> outdated = new HashSet<>();

    private long since;

    /** When the number of known live hosts last grew, in nanoseconds. */
    private long grownAt;

    /** The longest delay that {@link #waitLonger} was given, in nanoseconds. {@code slowAt} is when it last got one. */
    private long extra;

    private long slowAt;

    /** Starts a choice with nothing heard yet. {@code former} is the subnet that this host has stored, if any. */
    public SubnetChoice(Options options, Optional<Prefix> former, long now) {
        this.options = options;
        this.pool = options.pool();
        this.name = options.self().name();
        this.former = former.filter(pool::allows);
        this.stored = this.former;
        this.since = now;
    }

    /** The subnet that this node wants now. Empty if it knows too little to choose one, or if none is free. */
    public Optional<Prefix> wanted() {
        return wanted;
    }

    /**
     * Returns the reservations to advertise: the wanted subnets, one reservation that this node overrides, and the
     * {@code answers} to other choosing nodes.
     */
    public Reservations advertised(List<Held> answers) {
        return wanting(Stream.concat(overridden().stream().limit(1), answers.stream())
                .distinct()
                .limit(Reservations.MAX_HELD)
                .toList());
    }

    private Reservations wanting(List<Held> told) {
        return new Reservations(
                wanted,
                wanted.flatMap(subnet -> pool.subnets(subnet).stream().skip(1).findFirst()),
                told);
    }

    /** Returns whether this is the first that this node hears of a reservation for another host. */
    public boolean isNews(Held one) {
        return one.age() > 0 && !one.owner().equals(name) && !reserved.containsKey(one.subnet());
    }

    /** Returns the reservations for other hosts that end if this node takes the wanted subnet. */
    public List<Held> overridden() {
        Reservations own = wanting(List.of());
        return reserved.values().stream()
                .filter(one -> lastResort && own.wants(one.subnet()))
                .toList();
    }

    /** Records that a subnet belongs to another host, is reserved for another host, or was this node's before. */
    public void learn(Held one) {
        if (one.owner().equals(name)) {
            remember(one.subnet());
        } else if (one.age() > 0) {
            reserved.put(one.subnet(), one);
        } else {
            held.put(one.subnet(), one.owner());
        }
    }

    /** Returns the message for the user that no subnet is free, with advice. */
    public String exhausted() {
        return "none of the " + pool.size() + " subnets /" + pool.length()
                + " in " + pool.ranges() + " is free: other hosts and the networks of this host use them; extend"
                + " overlay-cidr on all hosts, or use smaller subnets, such as " + pool.smaller();
    }

    /** The address of another host with this node's name. As long as there is one, this node gets no subnet. */
    public Optional<HostAddress> nameUsedBy() {
        return nameUsedBy;
    }

    /** Returns the nanoseconds until the node has the wanted subnet, or {@code Long.MAX_VALUE} if no timer runs. */
    public long untilSettled(long now) {
        if (wanted.isEmpty() || nameUsedBy.isPresent() || !(complete || alone)) {
            return Long.MAX_VALUE;
        }
        if (needsNoTimer()) {
            return 0;
        }
        // If all known hosts have acknowledged, only unknown hosts can object. So the wait counts from when the last
        // host appeared.
        long start = !alone && allAcknowledged() && grownAt - since < 0 ? grownAt : since;
        return start
                + (alone ? SETTLE_ALONE : SETTLE.plusSeconds(possibleRivals())).toNanos()
                + Math.max(0, Math.min(extra, slowAt - start))
                - now;
    }

    /**
     * Counts the other choosing hosts that have not answered. Each adds a second to the wait, because hosts that start
     * together can be much slower than this host. A node that wants its former subnet counts none, so that many hosts
     * can reboot together.
     */
    private long possibleRivals() {
        return wanted.equals(former)
                ? 0
                : members.stream()
                        .filter(member -> member.subnets().isEmpty() && !acknowledged.contains(member.boot()))
                        .limit(MAX_RIVALS)
                        .count();
    }

    /** Returns whether this node may take the wanted subnet at once, because no host is left that could object. */
    public boolean needsNoTimer() {
        return complete && (alone ? newMesh : allAgree());
    }

    /**
     * Returns whether all members have acknowledged, and at least one has a subnet. If all are still choosing, they
     * have just started, and the rest of their mesh may not have found them yet.
     */
    private boolean allAgree() {
        return members.stream().anyMatch(member -> !member.subnets().isEmpty()) && allAcknowledged();
    }

    private boolean allAcknowledged() {
        return members.stream().allMatch(member -> acknowledged.contains(member.boot()));
    }

    /** Records that the run with this boot id has no objection to the subnet, if this node still wants it. */
    public void acknowledged(long boot, Prefix subnet) {
        if (wanted.equals(Optional.of(subnet)) && !outdated.contains(subnet)) {
            acknowledged.add(boot);
        }
    }

    /** Notes that the mesh key was created for this start, so that there is no other host to wait for. */
    public void startsNewMesh() {
        newMesh = true;
    }

    /** The latest run of each other live host. */
    public Collection<Advertisement> members() {
        return members;
    }

    /** Extends the wait for objections by {@code nanos}, because gossip is slow, but only while it stays slow. */
    public void waitLonger(long nanos, long now) {
        extra = Math.max(extra, nanos);
        slowAt = nanos > 0 ? now : slowAt;
    }

    /** Begins the wait for objections again, for example after a pause of this process, when some may be unread. */
    public void restart(long now) {
        since = now;
        wanted.ifPresent(outdated::add);
        acknowledged.clear();
    }

    /**
     * Keeps or replaces the wanted subnet, according to the latest snapshot of gossip.
     *
     * @param usedHere prefixes that this host uses for something else
     */
    public void update(MembershipSnapshot mesh, Collection<Prefix> usedHere, long now) {
        List<Advertisement> others = new ArrayList<>();
        nameUsedBy = Optional.empty();
        for (Advertisement member : mesh.alive()) {
            if (options.rules().refuse(member).isPresent() || isSelfUnderFormerName(member)) {
                continue;
            }
            if (!member.name().equals(name)) {
                others.add(member);
            } else if (member.nodeIp().equals(options.self().nodeIp())) {
                member.subnets().forEach(this::remember);
            } else {
                nameUsedBy = Optional.of(member.address());
            }
        }
        if ((alone && !others.isEmpty()) || complete != mesh.complete()) {
            alone = others.isEmpty();
            complete = mesh.complete();
            since = now;
        }
        int known = members.size();
        members = DuplicateNames.resolve(others).keepers().values();
        grownAt = members.size() > known ? now : grownAt;
        if (wanted.isEmpty() || lastResort) {
            // Forget what was held for a member that has a subnet. If an objection still stands, its sender repeats it.
            members.stream()
                    .filter(member -> !member.subnets().isEmpty())
                    .forEach(member -> held.values().removeIf(member.name()::equals));
        }
        Set<Prefix> used = used(others, usedHere);
        List<Prefix> rivals = wantedBy(others);
        List<Prefix> stronger = wantedBy(
                others.stream().filter(one -> one.name().compareTo(name) < 0).toList());
        boolean keep = wanted.filter(subnet -> pool.isFree(subnet, used) && pool.isFree(subnet, stronger))
                .isPresent();
        used.addAll(rivals);
        Optional<Prefix> best = former.filter(subnet -> pool.isFree(subnet, used) && !isReserved(former));
        if (best.isEmpty() && mesh.complete()) {
            best = find(used);
        }
        keep &= !isReserved(wanted) || (lastResort && (best.isEmpty() || isReserved(best)));
        if (best.isEmpty() && now - since >= FORGET.toNanos()) {
            held.clear();
            since = now;
        }
        if (!best.equals(wanted) && (!keep || (former.equals(best) && best.isPresent()))) {
            restart(now);
            wanted = best.isEmpty() || best.equals(former) ? best : afterRivals(best, used);
        }
        lastResort = isReserved(wanted);
    }

    private boolean isReserved(Optional<Prefix> subnet) {
        return subnet.isPresent() && !subnet.equals(stored) && !pool.isFree(subnet.get(), reserved.keySet());
    }

    /** Finds an unused subnet. If all are reserved, it ignores one reservation after another, the oldest first. */
    private Optional<Prefix> find(Set<Prefix> used) {
        if (pool.find(name, used).isEmpty()) {
            return Optional.empty();
        }
        List<Prefix> avoided = new ArrayList<>(used);
        reserved.values().stream()
                .sorted(Comparator.comparingInt(Held::age).thenComparing(Held::subnet))
                .forEach(one -> avoided.add(one.subnet()));
        // The search begins at the low end, because one ignored reservation is usually enough.
        int tooFew = -1;
        int enough = reserved.size();
        while (enough - tooFew > 1) {
            int ignored = Math.min(2 * tooFew + 2, (tooFew + enough) / 2);
            if (pool.find(name, avoided.subList(0, avoided.size() - ignored)).isPresent()) {
                enough = ignored;
            } else {
                tooFew = ignored;
            }
        }
        return pool.find(name, avoided.subList(0, avoided.size() - enough));
    }

    /**
     * Leaves {@code best} and the next subnets to the choosing hosts with lower names that still need one. Among many
     * reservations they all find the same subnet, and would otherwise settle one after the other.
     */
    private Optional<Prefix> afterRivals(Optional<Prefix> best, Set<Prefix> used) {
        List<Reservations> ahead = members.stream()
                .filter(member -> member.subnets().isEmpty() && member.name().compareTo(name) < 0)
                .map(Advertisement::reservations)
                .limit(reserved.isEmpty() ? 0 : MAX_RIVALS)
                .toList();
        long served = ahead.stream()
                .filter(one -> one.overrides()
                        || !isReserved(one.wanted())
                        || (lastResort && one.wanted().equals(wanted)))
                .flatMap(one -> one.wanted().stream())
                .distinct()
                .count();
        Set<Prefix> taken = new HashSet<>(used);
        Optional<Prefix> found = best;
        for (long left = ahead.size() - served; left > 0; left--) {
            taken.add(found.orElseThrow());
            Optional<Prefix> next = find(taken);
            // This node takes no reserved subnet as long as it sees a free one.
            found = next.isPresent() && isReserved(next) == isReserved(best) ? next : found;
        }
        return found;
    }

    /** Returns whether the member is this host under its former name, which gossip may keep after a fast reboot. */
    private boolean isSelfUnderFormerName(Advertisement member) {
        return member.nodeIp().equals(options.self().nodeIp())
                && former.filter(member.subnets()::contains).isPresent();
    }

    private void remember(Prefix subnet) {
        if (former.isEmpty() && pool.allows(subnet)) {
            former = Optional.of(subnet);
        }
    }

    private Set<Prefix> used(List<Advertisement> others, Collection<Prefix> usedHere) {
        Set<Prefix> used = new HashSet<>(usedHere);
        used.add(Prefix.of(options.self().nodeIp(), 32));
        Ownership.of(options.rules(), others, options.self())
                .owners()
                .values()
                .forEach(owner -> used.addAll(owner.subnets()));
        for (Advertisement other : others) {
            used.add(Prefix.of(other.nodeIp(), 32));
            other.reservations().held().forEach(this::learn);
        }
        used.addAll(held.keySet());
        return used;
    }

    private List<Prefix> wantedBy(List<Advertisement> nodes) {
        return nodes.stream()
                .flatMap(node -> node.reservations().wanted().stream())
                .flatMap(subnet -> pool.subnets(subnet).stream())
                .toList();
    }
}
