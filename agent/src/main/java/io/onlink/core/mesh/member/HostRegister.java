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
 * The register has one record for each other host. It alone says whether an unreachable host is expected back, and
 * which name, address and subnets that host still holds.
 *
 * <p>An unreachable host is not necessarily out of the mesh: it may be switched off for a week. So the {@link
 * MemberTable} decides only about routes, and reports to the register when it hears or loses a peer. Once gossip has
 * heard a lasting host, that host is <em>expected</em> back after any outage, also across restarts of this agent, until
 * one of these happens:
 *
 * <ul>
 *   <li>The host announces its leave, or its machine is known to be deleted.
 *   <li>An operator forgets or removes the host by command, or leaves it out of a change of the mesh key.
 *   <li>Another lasting host takes its node IP.
 * </ul>
 *
 * <p>Time alone never ends the wait for a host. An expected host to which this host no longer routes is <em>gone</em>:
 * the status lists it, its subnets are reserved and have routes of type unreachable, and the mesh key cannot be changed
 * while it is missing. Any other host that is no longer routed to is a <em>former</em> host. Its record stays only for
 * {@code onlink remove}, because it may still have the mesh key.
 *
 * <p>Do not build a second list of lost hosts from the {@link Departure}s that the loop sees. Such a list misses a
 * leave or removal that arrives after the routes were removed. Ask the register each time instead.
 *
 * <p>The loop's thread and the thread {@code onlink-orders} change the register, and any thread may read it. The wall
 * clock only dates entries for people and for monitoring.
 */
public final class HostRegister {
    /**
     * At most this many hosts are expected. Beyond that, the register stops expecting the host that is gone longest.
     */
    public static final int MAX_HOSTS = 12_000;

    /** Records are kept for at most this many former hosts. Beyond that, the oldest record is deleted. */
    public static final int MAX_FORMER = 1024;

    /** {@link #reserved()} returns at most this many subnets. It leaves out those of the hosts that were lost first. */
    private static final int MAX_RESERVED = 2 * PeerView.MAX_MEMBERS;

    /** The register reports the changes that belong in {@code onlink history} to this listener. */
    public interface Listener {
        /** Reports that a host's node key has changed from the key in {@code before} to the key in {@code now}. */
        default void keyChanged(KnownNode before, KnownNode now) {}

        /** Reports that the host {@code taker} now owns a subnet that was reserved for another host. */
        default void givenOut(Held subnet, NodeName taker) {}
    }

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

    /**
     * Loads the host records from {@code files}. A saved host that matches {@code removed} is not expected back. {@code
     * clock} dates the records, and {@code listener} is told of changed node keys and of reserved subnets that are
     * taken.
     */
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

    /**
     * Tells the register this host's own advertisement, when the agent starts to manage routes. A host is not its own
     * peer, so the register deletes any record with this host's name, and never adds one.
     */
    public synchronized void startAs(Advertisement advert) {
        self = advert;
        records.remove(advert.name());
        change();
    }

    /**
     * Notes that this host routes to the sender of {@code advert}. A lasting peer is then expected back after an
     * outage.
     *
     * @param heard whether gossip hears the peer's agent. Only that undoes an {@code onlink forget} of the peer
     */
    synchronized void routed(Advertisement advert, boolean heard) {
        if (self != null && advert.name().equals(self.name())) {
            return;
        }
        HostRecord host = records.get(advert.name());
        boolean isNew = host == null;
        boolean sameKey = host != null && host.node.key().equals(advert.key());
        KnownNode node = KnownNode.of(advert, host != null && sameKey ? host.node.since() : seconds());
        if (host == null) {
            host = new HostRecord(node);
            records.put(advert.name(), host);
        } else if (!sameKey && !host.isFormer()) {
            listener.keyChanged(host.node, node);
        }
        if (heard && (!host.heard || host.boot != advert.boot())) {
            arrived.add(advert.name());
        }
        if (advert.isEphemeral() && (host.expected || host.advert == null)) {
            release(host, seconds());
        } else if (!advert.isEphemeral() && (heard || isNew)) {
            host.expected = true;
        }
        host.node = node;
        host.advert = advert;
        host.boot = advert.boot();
        host.heard = heard;
        host.death = null;
        host.saidToHaveLeft &= !heard;
        host.lastSubnets = advert.subnets().isEmpty() ? host.lastSubnets : advert.subnets();
        ended.remove(advert.name());
        change();
    }

    /** Keeps new hosts from choosing the subnets of a peer that is losing its routes, if that peer is expected back. */
    synchronized void reserve(NodeName name, List<Prefix> subnets) {
        HostRecord host = records.get(name);
        if (host != null && host.expected) {
            host.reserved = subnets;
            numberLoss(host);
        }
    }

    /** Notes that the routes to the named host were removed. Returns whether that lost host is expected back. */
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
        } else if (cause.isDeath() && !host.saidToHaveLeft && host.advert != null) {
            host.death = DeadHost.of(host.advert, Instant.ofEpochSecond(seconds()));
        }
        host.advert = null;
        host.heard = false;
        arrived.remove(name);
        numberLoss(host);
        return host.expected;
    }

    /**
     * Stops waiting for the return of each unreachable host that has provably announced that it leaves the mesh. Such
     * an announcement can arrive after the routes to the host were removed, for example after a network outage.
     */
    public synchronized void noteLeaves(MembershipSnapshot gossip) {
        if (gossip.left().isEmpty()) {
            return;
        }
        for (HostRecord host : records.values()) {
            if (host.advert == null && host.boot != 0 && gossip.provesLeave(host.boot, host.node.key())) {
                end(host, Cause.LEFT, 0);
                host.boot = 0;
                host.lastSubnets = List.of();
            }
        }
    }

    /**
     * Applies other agents' reports of hosts that left the mesh while this agent was stopped, so that monitoring does
     * not list those hosts as dead. This method changes no route.
     *
     * @param boots the boot ids of the runs that are said to have left
     * @param trusted whether the mesh believes such unproven reports. If so, the hosts are no longer expected back, and
     *     their reserved subnets are freed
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

    /**
     * Stops expecting the named hosts back, and frees their reserved subnets. Existing routes stay. A host whose agent
     * gossip still hears is skipped.
     */
    public synchronized void forget(Collection<NodeName> names) {
        for (NodeName name : names) {
            HostRecord host = records.get(name);
            if (host != null && host.expected && !host.heard) {
                end(host, Cause.FORGOTTEN, seconds());
            }
        }
        store();
    }

    /**
     * Ends a host's membership after {@code onlink remove}, unless a newly installed host now uses the same name. This
     * method does not delete the routes to the host.
     */
    public synchronized void remove(Removal removal) {
        HostRecord host = records.get(removal.node().name());
        if (host != null && !host.isFormer() && removal.covers(host.node)) {
            takeOut(host);
            store();
        }
    }

    /**
     * Notes that the old mesh key is no longer valid. Ends the membership of the hosts {@code leftBehind}, which did
     * not get the new key, and records that no former host has a valid key any more.
     */
    public synchronized void keyRetired(Collection<NodeName> leftBehind) {
        leftBehind.stream().map(records::get).filter(Objects::nonNull).forEach(this::takeOut);
        all().filter(HostRecord::isFormer).forEach(host -> host.lostAt = 0);
        store();
    }

    private void takeOut(HostRecord host) {
        end(host, Cause.REMOVED, 0);
        lost(host.node.name(), Cause.REMOVED);
    }

    /** Deletes all records when this host leaves the mesh, because it may join another mesh next. */
    public synchronized void clear() {
        records.clear();
        store();
    }

    /** Stops expecting {@code host} back, and frees its subnets. {@code lostAt} becomes {@link HostRecord#lostAt}. */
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

    /** Returns whether a pass is needed, because a gone host has ceased to be expected back. */
    public synchronized boolean hasEnded() {
        return !ended.isEmpty();
    }

    /** Returns the gone hosts that have ceased to be expected back since the last call, each with the cause. */
    synchronized Map<NodeName, Cause> takeEnded() {
        if (changed && all().anyMatch(HostRecord::isGone)) {
            giveWayToSuccessors();
        }
        Map<NodeName, Cause> hosts = Map.copyOf(ended);
        ended.clear();
        return hosts;
    }

    /**
     * Stops expecting each gone host whose node IP another lasting host has taken, as after a replacement or renaming.
     * This frees the reserved subnets of the gone host.
     */
    private void giveWayToSuccessors() {
        Set<Ipv4> ofLasting = new HashSet<>();
        Set<Ipv4> inUse = new HashSet<>();
        for (HostRecord host : records.values()) {
            if (host.advert != null) {
                inUse.add(host.advert.address().reachedAt());
            }
            if (host.heard && host.expected) {
                ofLasting.add(host.node.nodeIp());
            }
        }
        if (self != null) {
            inUse.add(self.nodeIp());
            if (!self.isEphemeral() && !self.hasAmbiguousNodeIp()) {
                ofLasting.add(self.nodeIp());
            }
        }
        for (HostRecord host : all().filter(HostRecord::isGone).toList()) {
            if (ofLasting.contains(host.node.nodeIp())) {
                end(host, Cause.REPLACED, seconds());
            } else if (host.death != null && inUse.contains(host.death.nodeIp())) {
                // Stop listing the dead host as a Prometheus target: another host has its address now, and that host's
                // metrics would be stored under the dead host's name.
                host.death = null;
            }
        }
    }

    /**
     * Ends the reservation of a lost host's subnets if that host has routes again, or if another peer now owns them.
     * {@code view} has the peers that this host routes to.
     */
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

    /** Stops reserving a subnet for its lost owner, because {@code taker}, which may be this host, has taken it. */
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

    /** Saves the host records soon if they changed. The agent calls this after each pass and when it stops. */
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
        // The file "nodes" lists the expected hosts, dead ones included, in the order in which they joined. It is not
        // sorted by time of loss, so that a host's death does not force a rewrite of this long file.
        files.nodes()
                .keep()
                .accept(all().filter(host -> host.expected)
                        .map(host -> host.node)
                        .toList());
        files.former().keep().accept(lines(byLoss(host -> !host.expected)));
        files.reserved().keep().accept(reserved().oldestFirst());
        files.dead().keep().accept(deaths);
    }

    /** Returns whether the named host is expected to return whenever it becomes unreachable. */
    public synchronized boolean expects(NodeName name) {
        HostRecord host = records.get(name);
        return host != null && host.expected;
    }

    /** Returns whether other agents say that the named host, which gossip no longer hears, has left the mesh. */
    public synchronized boolean isSaidToHaveLeft(NodeName name) {
        HostRecord host = records.get(name);
        return host != null && host.saidToHaveLeft;
    }

    /** Returns the hosts that have lost their routes but are still expected back, sorted by name. */
    public synchronized List<KnownNode> gone() {
        return all().filter(HostRecord::isGone)
                .map(host -> host.node)
                .sorted((one, other) -> one.name().compareTo(other.name()))
                .toList();
    }

    /** Returns for monitoring the hosts that died within the last hour, as of the last pass. */
    public synchronized List<DeadHost> dead() {
        return listed(deaths.stream());
    }

    private List<DeadHost> listed(Stream<DeadHost> hosts) {
        Instant now = clock.instant();
        return hosts.filter(host -> host.isListed(now)).toList();
    }

    /** Returns the mesh's members: the peers that this host routes to, and lost hosts that are expected back. */
    public synchronized List<HostEntry> members() {
        return all().filter(host -> !host.isFormer()).map(HostRecord::entry).toList();
    }

    /** Returns the named host if this host routes to it, or if it is gone and still expected back. */
    public synchronized Optional<HostEntry> member(NodeName name) {
        HostRecord host = records.get(name);
        return host == null || host.isFormer() ? Optional.empty() : Optional.of(host.entry());
    }

    /** Returns the hosts that are neither routed to nor expected to return, beginning with the one lost first. */
    public synchronized List<FormerHost> former() {
        return lines(byLoss(HostRecord::isFormer));
    }

    private static List<FormerHost> lines(List<HostRecord> hosts) {
        return hosts.stream()
                .map(host -> new FormerHost(host.node, host.lostAt))
                .toList();
    }

    /** Returns the subnets that are reserved for hosts that are expected back, so that newcomers avoid them. */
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

    /** Returns the subnets that a host advertised last, or none if this agent has not seen them since it started. */
    public synchronized List<Prefix> lastSubnets(NodeName name) {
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
