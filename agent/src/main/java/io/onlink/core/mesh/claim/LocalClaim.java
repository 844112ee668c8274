package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Reservations.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps this node's own advertisement up to date.
 *
 * <p>The generation, by which peers recognize a node's latest run, is kept above that of earlier runs. The seniority
 * records when this node claimed its subnets, relative to other nodes. A new node claims no subnets while another host
 * keeps its name.
 */
public final class LocalClaim {
    /** For this long after its start, a new host gives way to another with its name: both may have joined at once. */
    public static final Duration TRIAL = Duration.ofMinutes(1);

    /**
     * A node does not raise its generation above that of a run which has reached this limit. Otherwise
     * a forged run could push it to the maximum, where peers cannot tell a new run from a replayed old one.
     */
    private static final long MAX_FOLLOWED = 1L << 40;

    private final ClaimPolicy rules;
    private final List<Prefix> subnets;
    private Advertisement now;

    /** Whether this node keeps its subnets if another host uses its name. Peers tell the two apart by node key. */
    private boolean keepsName;

    /** The advertisements of this node's earlier runs that gossip still lists. This run must outrank them. */
    private List<Advertisement> formerRuns = List.of();

    /** Other live hosts with this node's name. */
    private List<Advertisement> namesakes = List.of();

    /** The namesakes that have only just appeared. This node does not give way to them yet: the gossip may be stale. */
    private List<Advertisement> recent = List.of();

    public LocalClaim(Advertisement first, ClaimPolicy rules) {
        this.now = first;
        this.subnets = first.subnets();
        this.rules = rules;
        this.keepsName = first.seniority() != 0;
    }

    /**
     * Ends the {@link #TRIAL} period, in which a new host gives way to another with its name. If this node has found
     * its name unused, it keeps its subnets from here on, even if another host uses the name.
     */
    public void keepName() {
        keepsName |= now.established();
    }

    /** Returns the advertisement that this node gossips. It has no subnets while another host keeps its name. */
    public Advertisement now() {
        return now;
    }

    /** Returns the advertisement with all of this host's subnets, even if the host may not claim them at present. */
    public Advertisement local() {
        return now.claiming(subnets, now.established());
    }

    /** Returns the address of another host that has or may have this node's name; empty if this node keeps the name. */
    public Optional<HostAddress> nameUsedBy() {
        Advertisement keeper = nameKeeper();
        if (!keeper.nodeIp().equals(now.nodeIp())) {
            return now.subnets().isEmpty() || (keepsName && !now.established())
                    ? Optional.of(keeper.address())
                    : Optional.empty();
        }
        return now.established()
                ? Optional.empty()
                : recent.stream().map(Advertisement::address).findFirst();
    }

    /**
     * Returns the members in {@code news} without this node's earlier runs, which have its name and node IP. Those runs
     * are remembered, so that this run can take their seniority. They must not count as peers: this host would answer
     * the liveness probes to them itself, and so not notice that it is isolated.
     *
     * @param recent members that have just begun to use another host's name; the result omits them too
     */
    public MembershipSnapshot others(MembershipSnapshot news, Collection<Advertisement> recent) {
        List<Advertisement> sameName = news.alive().stream()
                .filter(one ->
                        one.name().equals(now.name()) && rules.refuse(one).isEmpty())
                .toList();
        formerRuns = sameName.stream().filter(this::isSelf).toList();
        namesakes = sameName.stream().filter(one -> !isSelf(one)).toList();
        this.recent = namesakes.stream().filter(recent::contains).toList();
        List<Advertisement> others = news.alive().stream()
                .filter(one -> !isSelf(one) && !recent.contains(one))
                .toList();
        return new MembershipSnapshot(others, news.left(), news.malformed(), news.complete());
    }

    private Advertisement nameKeeper() {
        List<Advertisement> all = new ArrayList<>(namesakes);
        all.removeAll(recent);
        all.add(local());
        return Objects.requireNonNull(DuplicateNames.resolve(all).keepers().get(now.name()));
    }

    private boolean isSelf(Advertisement member) {
        return member.name().equals(now.name()) && member.nodeIp().equals(now.nodeIp());
    }

    /**
     * Updates the generation, the seniority and the subnets in this node's advertisement. The generation is raised
     * above that of every earlier run. A claim without seniority inherits it from an earlier run with the same
     * subnets, or else ranks after all other members once they are known.
     *
     * <p>Generation and seniority stop at {@link ClaimPolicy#MAX_COUNT}, because other nodes refuse anything above. Two
     * claims with the same seniority are ordered by name.
     *
     * @param others members with valid claims; an invalid claim must not influence this node
     * @param complete whether all members are known
     * @return whether the advertisement has changed and needs to be sent
     */
    public boolean reconsider(Collection<Advertisement> others, boolean complete) {
        Advertisement before = now;
        long generation = now.generation();
        long seniority = now.seniority();
        for (Advertisement advert : formerRuns) {
            generation = isToFollow(advert) ? Math.max(generation, after(advert.generation())) : generation;
            seniority = seniority == 0 && advert.isRunOf(local()) ? advert.seniority() : seniority;
        }
        if (seniority == 0 && complete) {
            long last =
                    others.stream().mapToLong(Advertisement::seniority).max().orElse(0);
            seniority = after(last);
        }
        now = now.ranked(generation, seniority);
        if (complete) {
            boolean nameIsFree = nameKeeper().nodeIp().equals(now.nodeIp());
            boolean established = now.established() ? nameIsFree || keepsName : nameIsFree && recent.isEmpty();
            now = now.claiming(nameIsFree || keepsName ? subnets : List.of(), established);
        }
        return !now.equals(before);
    }

    /**
     * Advertises the {@code held} subnets, to tell the nodes that are choosing a subnet that these have an owner.
     *
     * @return whether the advertisement has changed and needs to be sent
     */
    public boolean answer(List<Held> held) {
        boolean changed = !held.equals(now.reservations().held());
        now = changed ? now.reserving(new Reservations(Optional.empty(), held)) : now;
        return changed;
    }

    /**
     * Puts this host's current LANs, MTU, metrics port and service instances into its advertisement.
     *
     * @return whether the advertisement has changed and needs to be sent
     */
    public boolean attach(Attachment attachment) {
        boolean changed = !attachment.equals(now.attachment());
        now = changed ? now.attached(attachment) : now;
        return changed;
    }

    /**
     * Replaces the features in this host's advertisement.
     *
     * @return whether the advertisement has changed and needs to be sent
     */
    public boolean feature(Set<Feature> features) {
        boolean changed = !features.equals(now.features());
        now = changed ? now.featuring(features) : now;
        return changed;
    }

    private boolean isToFollow(Advertisement advert) {
        return advert.supersedes(now) && advert.generation() < MAX_FOLLOWED;
    }

    private static long after(long count) {
        return Math.min(count + 1, ClaimPolicy.MAX_COUNT);
    }
}
