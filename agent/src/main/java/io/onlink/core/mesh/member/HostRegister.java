package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.claim.OwnedSubnets;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Departure.Cause;
import io.onlink.core.mesh.member.ReservedSubnets.Reserved;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The register has one record for each other host. It alone says whether the mesh expects a host back, and which name,
 * address and subnets that host still holds.
 *
 * <p>A host without routes is not necessarily out of the mesh: it may be switched off for a week. So the {@link
 * MemberTable} decides only about routes, and reports to the register when it hears or loses a peer. A lasting host is
 * <em>expected</em> from then on, also across restarts of this agent, until there is evidence of its end:
 *
 * <ul>
 *   <li>The host has announced its leave, or its Kubernetes Node was deleted.
 *   <li>A command has forgotten or removed the host, or a change of the mesh key has left it behind.
 *   <li>Another lasting host has its node IP.
 * </ul>
 *
 * <p>Time alone is no such evidence. While an expected host has no routes, the status names it as gone, its subnets are
 * reserved and have unreachable routes, and the mesh key cannot be changed without it. Any other host without routes is
 * a <em>former</em> host. Its record stays only for {@code onlink remove}, because it may still have the mesh key.
 *
 * <p>The usual mistake is a second list of lost hosts, built from the departures of each pass. Such a list misses the
 * evidence that arrives after the routes have gone. Ask the register each time instead.
 *
 * <p>The loop and the thread {@code onlink-orders} change the register, and any thread may read it. The wall clock only
 * dates entries for people and for monitoring.
 */
public final class HostRegister {
    /** At most this many hosts are expected. Beyond that, the host that was lost first becomes a former host. */
    public static final int MAX_HOSTS = 12_000;

    /** At most this many former hosts have a record. Beyond that, the oldest record is deleted. */
    public static final int MAX_FORMER = 1024;

    /** At most this many subnets count as reserved. Beyond that, the oldest reservations are left out. */
    private static final int MAX_RESERVED = 2 * PeerView.MAX_MEMBERS;

    /** The register reports the changes that belong in {@code onlink history} to this listener. */
    public interface Listener {
        /** Reports that a member has another node key than in its last claim. */
        default void keyChanged(KnownNode before, KnownNode now) {}

        /** Reports that another host has claimed a reserved subnet. */
        default void givenOut(Held subnet, NodeName taker) {}
    }

    /**
     * An entry is a copy of one record, for other threads.
     *
     * @param claim the claim of a host that has routes; null for any other host
     * @param heard whether gossip hears the host's agent
     */
    public record Entry(KnownNode node, @Nullable Advertisement claim, boolean heard) {}

    private final RegisterFiles files;
    private final InstantSource clock;
    private final Listener listener;

    private final Map<NodeName, HostRecord> records;

    private final Map<NodeName, Cause> ended = new HashMap<>();
    private final Set<NodeName> arrived = new LinkedHashSet<>();
    private @Nullable Advertisement self;
    private @Nullable ReservedSubnets reserved;
    private List<DeadHost> deaths = List.of();
    private long losses;
    private boolean changed = true;

    /** Continues with the stored records. A host that is {@code removed} is not expected, whatever the files say. */
    public HostRegister(RegisterFiles files, Predicate<KnownNode> removed, InstantSource clock, Listener listener) {
        this.files = files;
        this.clock = clock;
        this.listener = listener;
        this.records = files.read(removed);
    }

    /** Returns a register that starts empty, and stores nothing. */
    public static HostRegister inMemory() {
        return new HostRegister(
                RegisterFiles.NONE, node -> false, InstantSource.fixed(Instant.EPOCH), new Listener() {});
    }

    /** Sets this host's own claim when its loop starts. No record has this host's name from then on. */
    public synchronized void startAs(Advertisement claim) {
        self = claim;
        records.remove(claim.name());
        change();
    }

    /** Notes a peer that has routes. A forgotten host is expected again only when gossip hears its agent. */
    synchronized void routed(Advertisement claim, boolean heard) {
        if (self != null && claim.name().equals(self.name())) {
            return;
        }
        HostRecord host = records.get(claim.name());
        boolean isNew = host == null;
        boolean sameKey = host != null && host.node.key().equals(claim.key());
        KnownNode node = KnownNode.of(claim, host != null && sameKey ? host.node.since() : seconds());
        if (host == null) {
            host = new HostRecord(node);
            records.put(claim.name(), host);
        } else if (!sameKey && !host.isFormer()) {
            listener.keyChanged(host.node, node);
        }
        if (heard && (!host.heard || host.boot != claim.boot())) {
            arrived.add(claim.name());
        }
        if (claim.isEphemeral() && (host.expected || host.claim == null)) {
            release(host, seconds());
        } else if (!claim.isEphemeral() && (heard || isNew)) {
            host.expected = true;
        }
        host.node = node;
        host.claim = claim;
        host.boot = claim.boot();
        host.heard = heard;
        host.death = null;
        host.saidToHaveLeft &= !heard;
        host.lastSubnets = claim.subnets().isEmpty() ? host.lastSubnets : claim.subnets();
        ended.remove(claim.name());
        change();
    }

    /** Reserves the subnets of an expected host whose routes to these subnets are about to be removed. */
    synchronized void reserve(NodeName name, List<Prefix> subnets) {
        HostRecord host = records.get(name);
        if (host != null && host.expected) {
            host.reserved = subnets;
            numberLoss(host);
        }
    }

    /** Notes that a host has no routes any more. Returns whether the mesh expects that host back. */
    synchronized boolean lost(NodeName name, Cause cause) {
        HostRecord host = records.get(name);
        if (host == null) {
            return false;
        }
        if (cause == Cause.LEFT || cause == Cause.REMOVED) {
            host.lastSubnets = List.of();
        }
        if (cause == Cause.LEFT || cause == Cause.REMOVED || cause == Cause.DELETED) {
            release(host, 0);
        } else if (!host.expected && !host.saidToHaveLeft) {
            release(host, seconds());
        } else if (cause.isDeath() && !host.saidToHaveLeft && host.claim != null) {
            host.death = DeadHost.of(host.claim, Instant.ofEpochSecond(seconds()));
        }
        host.claim = null;
        host.heard = false;
        arrived.remove(name);
        numberLoss(host);
        return host.expected;
    }

    /** Ends the wait for each host without routes whose leave gossip proves, such as a leave during an outage. */
    public synchronized void noteLeaves(MembershipSnapshot gossip) {
        if (gossip.left().isEmpty()) {
            return;
        }
        for (HostRecord host : records.values()) {
            if (host.claim == null && host.boot != 0 && gossip.provesLeave(host.boot, host.node.key())) {
                end(host, Cause.LEFT, 0);
                host.boot = 0;
                host.lastSubnets = List.of();
            }
        }
    }

    /**
     * Applies the leaves that happened while this agent was stopped, as other agents report them. No route changes.
     *
     * @param boots the boot ids of the agents that are said to have left
     * @param trusted whether the report ends the wait for a host. Otherwise the host only does not count as dead
     */
    public synchronized void saidToHaveLeft(Set<Long> boots, boolean trusted) {
        for (HostRecord host : records.values()) {
            if (!host.heard && host.boot != 0 && boots.contains(host.boot)) {
                host.saidToHaveLeft = true;
                host.death = null;
                change();
                if (trusted) {
                    end(host, Cause.LEFT, 0);
                }
            }
        }
        store();
    }

    /** Stops expecting these hosts back, unless gossip hears them. A silent host keeps its routes for now. */
    public synchronized void forget(Collection<NodeName> names) {
        for (NodeName name : names) {
            HostRecord host = records.get(name);
            if (host != null && host.expected && !host.heard) {
                end(host, Cause.FORGOTTEN, seconds());
            }
        }
        store();
    }

    /** Takes a removed host out, unless a new installation has its name by now. The loop then ends its routes. */
    public synchronized void remove(Removal removal) {
        HostRecord host = records.get(removal.node().name());
        if (host != null && !host.isFormer() && removal.covers(host.node)) {
            takeOut(host);
            store();
        }
    }

    /** Takes out the hosts that a change of the mesh key has left behind. No former host has the present key then. */
    public synchronized void keyRetired(Collection<NodeName> leftBehind) {
        leftBehind.stream().map(records::get).filter(Objects::nonNull).forEach(this::takeOut);
        all().filter(HostRecord::isFormer).forEach(host -> host.lostAt = 0);
        store();
    }

    private void takeOut(HostRecord host) {
        end(host, Cause.REMOVED, 0);
        lost(host.node.name(), Cause.REMOVED);
    }

    /** Deletes all records when this host leaves, because it may join another mesh next. */
    public synchronized void clear() {
        records.clear();
        store();
    }

    /** Stops expecting a host back. If the host has no routes to lose, {@link #takeEnded} tells the loop. */
    private void end(HostRecord host, Cause cause, long lostAt) {
        if (host.isGone()) {
            ended.put(host.node.name(), cause);
            numberLoss(host);
        }
        release(host, lostAt);
    }

    private void release(HostRecord host, long lostAt) {
        host.expected = false;
        host.reserved = List.of();
        host.death = null;
        host.lostAt = lostAt;
        change();
    }

    private void numberLoss(HostRecord host) {
        host.lossNumber = ++losses;
        change();
    }

    private void change() {
        changed = true;
        reserved = null;
    }

    /** Returns whether the loop needs a pass, because the wait for a host without routes has ended. */
    public synchronized boolean hasEnded() {
        return !ended.isEmpty();
    }

    /** Returns the hosts without routes that the mesh has stopped expecting since the last call. */
    synchronized Map<NodeName, Cause> takeEnded() {
        if (changed && all().anyMatch(HostRecord::isGone)) {
            giveWayToSuccessors();
        }
        Map<NodeName, Cause> hosts = Map.copyOf(ended);
        ended.clear();
        return hosts;
    }

    /** Stops expecting a gone host whose node IP a lasting host has, which is its replacement or its new name. */
    private void giveWayToSuccessors() {
        Set<Ipv4> ofLasting = new HashSet<>();
        Set<Ipv4> inUse = new HashSet<>();
        for (HostRecord host : records.values()) {
            if (host.claim != null) {
                inUse.add(host.claim.address().reachedAt());
            }
            if (host.heard && host.expected) {
                ofLasting.add(host.node.nodeIp());
            }
        }
        if (self != null) {
            inUse.add(self.nodeIp());
            // A host behind NAT may have moved to another private network that uses the same addresses.
            if (!self.isEphemeral() && self.attachment().site().nat().isEmpty()) {
                ofLasting.add(self.nodeIp());
            }
        }
        for (HostRecord host : all().filter(HostRecord::isGone).toList()) {
            if (ofLasting.contains(host.node.nodeIp())) {
                end(host, Cause.REPLACED, seconds());
            } else if (host.death != null && inUse.contains(host.death.nodeIp())) {
                // Prometheus would scrape the other host under the dead host's name.
                host.death = null;
            }
        }
    }

    /** Ends the reservations of hosts that have routes again, and of subnets that another peer has now. */
    public synchronized void claimedBy(PeerView view) {
        List<HostRecord> owners = all().filter(host -> !host.reserved.isEmpty()).toList();
        if (owners.isEmpty()) {
            return;
        }
        OwnedSubnets owned = new OwnedSubnets(view.peers());
        for (HostRecord host : owners) {
            NodeName name = host.node.name();
            for (Prefix subnet : host.reserved) {
                NodeName taker = owned.ownerOf(subnet).orElse(name);
                if (!taker.equals(name)) {
                    taken(new Held(name, subnet), taker);
                }
            }
            if (view.named(name).isPresent()) {
                host.reserved = List.of();
                change();
            }
        }
    }

    /** Ends the reservation of a subnet that another host has taken, which may be this host. */
    public synchronized void taken(Held subnet, NodeName taker) {
        listener.givenOut(subnet, taker);
        HostRecord host = records.get(subnet.owner());
        if (host != null) {
            host.reserved = host.reserved.stream()
                    .filter(one -> !one.equals(subnet.subnet()))
                    .toList();
            change();
        }
    }

    /** Stores the records soon if they have changed. The loop calls this method after each pass, and at its end. */
    public synchronized void storeChanges() {
        if (changed || deaths.size() != dead().size()) {
            store();
            changed = false;
        }
    }

    private void store() {
        List<HostRecord> gone = byLoss(HostRecord::isGone);
        long excess = all().filter(host -> host.expected).count() - MAX_HOSTS;
        gone.stream().limit(Math.max(0, excess)).forEach(host -> release(host, 0));
        List<HostRecord> former = byLoss(HostRecord::isFormer);
        former.subList(0, Math.max(0, former.size() - MAX_FORMER)).forEach(host -> records.remove(host.node.name()));
        deaths = listed(gone.stream().map(host -> host.death).filter(Objects::nonNull));
        // The expected hosts stay in the order of their joins, so that a death does not rewrite their long file.
        files.nodes()
                .keep()
                .accept(all().filter(host -> host.expected)
                        .map(host -> host.node)
                        .toList());
        files.former().keep().accept(lines(byLoss(host -> !host.expected)));
        files.reserved().keep().accept(reserved().oldestFirst());
        files.dead().keep().accept(deaths);
    }

    /** Returns whether the mesh waits for this host whenever the host has no routes. */
    public synchronized boolean expects(NodeName name) {
        HostRecord host = records.get(name);
        return host != null && host.expected;
    }

    /** Returns whether other agents say that this silent host has left. */
    public synchronized boolean isSaidToHaveLeft(NodeName name) {
        HostRecord host = records.get(name);
        return host != null && host.saidToHaveLeft;
    }

    /** Returns the hosts that have no routes and are expected back, sorted by name. */
    public synchronized List<KnownNode> gone() {
        return all().filter(HostRecord::isGone)
                .map(host -> host.node)
                .sorted((one, other) -> one.name().compareTo(other.name()))
                .toList();
    }

    /** Returns the gone hosts that monitoring lists, as of the last pass. They have died within the last hour. */
    public synchronized List<DeadHost> dead() {
        return listed(deaths.stream());
    }

    private List<DeadHost> listed(Stream<DeadHost> hosts) {
        Instant now = clock.instant();
        return hosts.filter(host -> host.isListed(now)).toList();
    }

    /** Returns the hosts that belong to the mesh: those that have routes, and those that are expected back. */
    public synchronized List<Entry> members() {
        return all().filter(host -> !host.isFormer()).map(HostRegister::entry).toList();
    }

    /** Returns the host with this name if it has routes or is expected back. */
    public synchronized Optional<Entry> member(NodeName name) {
        HostRecord host = records.get(name);
        return host == null || host.isFormer() ? Optional.empty() : Optional.of(entry(host));
    }

    private static Entry entry(HostRecord host) {
        return new Entry(host.node, host.claim, host.heard);
    }

    /** Returns the hosts that have no routes and are not expected back, beginning with the earliest loss. */
    public synchronized List<FormerHost> former() {
        return lines(byLoss(HostRecord::isFormer));
    }

    private static List<FormerHost> lines(List<HostRecord> hosts) {
        return hosts.stream()
                .map(host -> new FormerHost(host.node, host.lostAt))
                .toList();
    }

    /** Returns the subnets that new hosts should avoid now. */
    public synchronized ReservedSubnets reserved() {
        if (reserved == null) {
            List<Reserved> all = new ArrayList<>();
            for (HostRecord host : byLoss(one -> !one.reserved.isEmpty())) {
                host.reserved.forEach(subnet -> all.add(new Reserved(host.node.name(), host.node.nodeIp(), subnet)));
            }
            reserved = new ReservedSubnets(all.subList(Math.max(0, all.size() - MAX_RESERVED), all.size()));
        }
        return reserved;
    }

    /** Returns the subnets that a host has claimed last, or none if this agent has not seen them since its start. */
    synchronized List<Prefix> lastSubnets(NodeName name) {
        HostRecord host = records.get(name);
        return host == null ? List.of() : host.lastSubnets;
    }

    /** Returns the hosts that gossip has begun to hear since the last call, after a join, a return or a restart. */
    public synchronized List<NodeName> takeArrived() {
        List<NodeName> names = List.copyOf(arrived);
        arrived.clear();
        return names;
    }

    private List<HostRecord> byLoss(Predicate<HostRecord> which) {
        return all().filter(which)
                .sorted(Comparator.comparingLong(host -> host.lossNumber))
                .toList();
    }

    private Stream<HostRecord> all() {
        return records.values().stream();
    }

    private long seconds() {
        return clock.instant().getEpochSecond();
    }
}
