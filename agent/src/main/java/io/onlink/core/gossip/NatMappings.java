package io.onlink.core.gossip;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.PeerView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Decides where the gossip packets for a member go. That is the member's advertised address, unless NAT is involved.
 *
 * <p>A host behind shared NAT keeps a mapping in its NAT open for each public member, and those members answer to the
 * source of its packets. Its other pairs have no direct path, and need a public member as the helper of a detour.
 *
 * <p>A pair without a direct path sends every frame through one public member, and a repeated frame through up to
 * three. The usual search for a helper would begin too late, so living hosts would be declared dead. A member with only
 * a private address is tried directly first, because a VPN may lead there.
 *
 * <p>Only the gossip thread uses this class, but any thread may call {@link #source}.
 */
final class NatMappings {
    /** The time between two rounds of keepalives, in nanoseconds. */
    private static final long ROUND = TimeUnit.SECONDS.toNanos(1);

    /** The most keepalives in one round. With {@link #MAX_KEPT} members, each mapping is still used every 16 s. */
    private static final int PER_ROUND = 8;

    private static final int MAX_KEPT = 128;

    /** A packet's source stays valid for this many nanoseconds. Many routers forget an unused mapping after 30 s. */
    private static final long LIFETIME = TimeUnit.SECONDS.toNanos(25);

    private record Source(Contact from, long at) {}

    private final Advertisement self;
    private final PrivateAddresses near;
    private final LongFunction<Optional<Advertisement>> runs;
    private final LongSupplier clock;

    /** The source of each run's latest packet, by boot id. The oldest entry is first. */
    private final Map<Long, Source> sources = new LinkedHashMap<>();

    /** The boot ids of the runs that are answered at their NAT's address. The set outlasts their advertisements. */
    private final Set<Long> translated = new HashSet<>();

    /** The {@link Placeholder}s of all members, also of dead ones. Their range limits the set to 65,536 addresses. */
    private final Set<Ipv4> placeholders = new HashSet<>();

    /** The members to which a host behind shared NAT sends keepalives. All hosts choose the same members. */
    private List<Advertisement> kept = List.of();

    private int turn;
    private Consumer<Advertisement> keepAlive = member -> {};

    /** {@code runs} finds a present member's advertisement by boot id, as {@code Site.localize} returns it. */
    NatMappings(Advertisement self, LongFunction<Optional<Advertisement>> runs, LongSupplier clock) {
        this.self = self;
        this.near = new PrivateAddresses(self.attachment().site());
        this.runs = runs;
        this.clock = clock;
    }

    /**
     * Starts the regular pings that keep this host's mappings in a shared NAT open. Other hosts send none.
     *
     * @param ping sends a ping to a member
     * @param overloadDelay gives the nanoseconds by which overload slows gossip on this host
     */
    void start(GossipIo io, Consumer<Advertisement> ping, LongSupplier overloadDelay) {
        keepAlive = ping;
        if (self.isBehindSharedNat()) {
            keepMappings(io, overloadDelay);
        }
    }

    private void keepMappings(GossipIo io, LongSupplier overloadDelay) {
        nextRound().forEach(keepAlive);
        var unused = io.schedule(() -> keepMappings(io, overloadDelay), untilNextRound(overloadDelay.getAsLong()));
    }

    /** Receives all live members after each change of the membership, to choose the possible helpers among them. */
    void members(List<Advertisement> alive) {
        update(alive).forEach(keepAlive);
    }

    /** Returns the member's private address if this host is in the same private network, else {@code member}. */
    Contact nearest(Contact member) {
        return near.of(member);
    }

    /** Returns whether {@link #of} needs the member's advertisement. It does if either host is behind shared NAT. */
    boolean needsAdvertisement(Contact member) {
        return self.isBehindSharedNat() || Placeholder.RANGE.contains(member.ip());
    }

    /**
     * Remembers a member's private address. Returns {@code advert} with the node IP at which this host reaches the
     * member: the private address if both hosts are in one private network, else the public address.
     */
    Advertisement learn(Advertisement advert) {
        // Version 0.3.0 stores its peers without the flag for shared NAT, so the node key identifies a placeholder too.
        if (advert.isBehindSharedNat()
                || (Placeholder.RANGE.contains(advert.publicIp())
                        && !advert.privateIp().equals(advert.publicIp())
                        && advert.key().map(Placeholder::of).equals(Optional.of(advert.publicIp())))) {
            placeholders.add(advert.publicIp());
        } else {
            placeholders.remove(advert.publicIp());
        }
        return near.learn(advert);
    }

    /** Returns whether this address only identifies a member, so that no packet reaches the member there. */
    boolean isPlaceholder(Contact place) {
        return placeholders.contains(place.ip());
    }

    /** Notes the source address of a frame that came without a helper, so that {@link #source} can return it. */
    synchronized void heard(Contact from) {
        long now = clock.getAsLong();
        sources.remove(from.boot());
        sources.put(from.boot(), new Source(from, now));
        Iterator<Source> oldest = sources.values().iterator();
        for (Source one = oldest.next();
                now - one.at >= LIFETIME || sources.size() > PeerView.MAX_MEMBERS;
                one = oldest.next()) {
            oldest.remove();
            translated.remove(one.from.boot());
        }
    }

    /** Returns the source address of the latest packet from the run with this boot id, if one came within 25 s. */
    synchronized Optional<Contact> source(long boot) {
        return Optional.ofNullable(sources.get(boot))
                .filter(source -> clock.getAsLong() - source.at < LIFETIME)
                .map(Source::from);
    }

    /** Returns where to send packets for the member that gossip lists at this address; empty if only a detour works. */
    Optional<Contact> of(Contact member) {
        boolean inRange = Placeholder.RANGE.contains(member.ip());
        if (member.boot() == 0 || !needsAdvertisement(member)) {
            return Optional.of(near.of(member)).filter(place -> !isPlaceholder(place));
        }
        Advertisement advert = runs.apply(member.boot()).orElse(null);
        if (advert == null) {
            // Without an advertisement, any address in the range may be a placeholder.
            return inRange ? throughNat(member) : Optional.of(near.of(member));
        }
        return of(advert, near.of(member));
    }

    /** Returns where packets for a member's signed address go. Other members can redirect only a placeholder. */
    Optional<Contact> signed(Advertisement advert) {
        return of(advert, new Contact(advert.gossipIp(), advert.gossipPort(), advert.boot()));
    }

    private Optional<Contact> of(Advertisement advert, Contact usual) {
        if (advert.hasPlaceholder()) {
            return throughNat(usual);
        }
        return SharedNat.between(self, advert).needsRelay() ? Optional.empty() : Optional.of(usual);
    }

    private Optional<Contact> throughNat(Contact advertised) {
        Optional<Contact> source = source(advertised.boot());
        source.filter(place -> !place.equals(near.of(advertised))).ifPresent(place -> translated.add(place.boot()));
        return source;
    }

    /** Returns whether the given run must open the connections for long frames itself. Call {@link #of} first. */
    boolean callsBack(long boot) {
        return translated.contains(boot);
    }

    /** Chooses which of the live members get keepalives. Returns a few that need their first keepalive at once. */
    List<Advertisement> update(List<Advertisement> alive) {
        if (placeholders.isEmpty() && !self.isBehindSharedNat()) {
            return List.of();
        }
        List<Advertisement> outside = alive.stream()
                .filter(advert ->
                        !advert.isBehindSharedNat() && !advert.subnets().isEmpty())
                .toList();
        boolean anyPublic =
                outside.stream().anyMatch(advert -> advert.publicIp().isPublic());
        Set<Long> before = kept.stream().map(Advertisement::boot).collect(Collectors.toSet());
        kept = outside.stream()
                .filter(advert -> !anyPublic || advert.publicIp().isPublic())
                .sorted(Comparator.comparing(
                                (Advertisement advert) -> !advert.features().contains(Feature.DETOURS))
                        .thenComparing(Advertisement::name))
                .limit(MAX_KEPT)
                .toList();
        return kept.stream()
                .filter(advert -> self.isBehindSharedNat() && !before.contains(advert.boot()))
                .limit(PER_ROUND)
                .toList();
    }

    /** Returns the nanoseconds until the next keepalives. Overload adds a delay, unless a mapping would expire. */
    long untilNextRound(long overloadDelay) {
        int rounds = Math.max(1, (kept.size() + PER_ROUND - 1) / PER_ROUND);
        return Math.min(ROUND + overloadDelay, ROUND * MAX_KEPT / PER_ROUND / rounds);
    }

    /** Advances to the next round, and returns the members that get a keepalive in it. */
    List<Advertisement> nextRound() {
        List<Advertisement> due = new ArrayList<>();
        while (due.size() < Math.min(PER_ROUND, kept.size())) {
            turn = (turn + 1) % kept.size();
            due.add(kept.get(turn));
        }
        return due;
    }

    /** Returns the boot ids of the members that reach all hosts behind shared NAT, the most recently heard first. */
    synchronized List<Long> helpers() {
        long now = clock.getAsLong();
        return kept.stream()
                .filter(advert -> advert.features().contains(Feature.DETOURS))
                .map(Advertisement::boot)
                .sorted(Comparator.comparingLong(
                        boot -> sources.containsKey(boot) ? now - sources.get(boot).at : LIFETIME))
                .toList();
    }
}
