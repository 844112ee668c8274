package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.DuplicateNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Picks the run whose advertisement counts for each peer. Gossip can list several runs with one name: those before and
 * after a restart, those of another host with that name, and a <em>search</em>. A search is the run in which a newcomer
 * chooses its subnet, before it claims that subnet in a new run.
 */
final class HeardRuns {
    private final Predicate<Advertisement> credible;

    /** The advertisements in gossip's latest list of live members, except those with an invalid claim. */
    private List<Advertisement> heard = List.of();

    private List<Advertisement> previous = List.of();
    private List<Advertisement> searches = List.of();
    private final List<Advertisement> others = new ArrayList<>();

    /**
     * The runs that gossip still lists as alive, although a later run of the same agent has left the mesh. Each boot id
     * maps to its host name, which must match too, because a member can copy a boot id.
     */
    private final Map<Long, NodeName> ended = new HashMap<>();

    /**
     * By peer, the advertisements that it sent as a newcomer, before it had its subnet. They must be ignored: gossip
     * may list them for longer than the peer's later run, and they would then replace the peer's claim.
     */
    private final Map<NodeName, List<Advertisement>> endedSearches = new HashMap<>();

    HeardRuns(Predicate<Advertisement> credible) {
        this.credible = credible;
    }

    /** Takes gossip's latest list of live members, and returns for each host name the advertisement that counts. */
    Map<NodeName, Advertisement> update(List<Advertisement> alive) {
        previous = heard;
        ended.keySet().removeIf(boot -> !wasHeard(boot));
        heard = new ArrayList<>();
        others.clear();
        alive.forEach(advert -> (credible.test(advert) ? heard : others).add(advert));
        searches = heard.stream()
                .filter(advert -> advert.reservations().wanted().isPresent())
                .toList();
        DuplicateNames names = DuplicateNames.resolve(heard);
        others.addAll(names.others());
        return names.keepers();
    }

    /** Returns the heard claims that do not count: they break the mesh's rules, or use the name of another host. */
    List<Advertisement> others() {
        return others;
    }

    /**
     * Notes that the sender of {@code advert} has left the mesh, so that its earlier runs count as left, not as silent,
     * when gossip drops them. Gossip lists such a run for some seconds if the agent was killed and restarted.
     */
    void left(Advertisement advert) {
        heard.stream()
                .filter(one -> one.name().equals(advert.name()) && one.nodeIp().equals(advert.nodeIp()))
                .map(Advertisement::boot)
                .filter(this::wasHeard)
                .forEach(boot -> ended.put(boot, advert.name()));
    }

    boolean hasLeft(Advertisement advert) {
        return advert.name().equals(ended.get(advert.boot()));
    }

    private boolean wasHeard(long boot) {
        return previous.stream().anyMatch(advert -> advert.boot() == boot);
    }

    /**
     * Returns what to store for a peer whose advertisement changes from {@code before} to {@code advert}. That is
     * {@code advert}, with the seniority of {@code before} if the agent has restarted and has none yet. The result is
     * empty if {@code advert} is outdated, because the peer sent it as a newcomer and has got its subnet since.
     */
    Optional<Advertisement> follow(Advertisement before, Advertisement advert) {
        if (endedSearches.getOrDefault(advert.name(), List.of()).contains(advert)) {
            return Optional.empty();
        }
        if (before.reservations().wanted().isPresent() && !advert.subnets().isEmpty()) {
            endedSearches.put(advert.name(), List.of(before));
        }
        boolean unrankedRestart = advert.seniority() == 0 && before.seniority() != 0 && advert.isRunOf(before);
        return Optional.of(unrankedRestart ? advert.ranked(advert.generation(), before.seniority()) : advert);
    }

    /** Returns whether any run that gossip hears is choosing its subnet. */
    boolean hasChooser() {
        return !searches.isEmpty();
    }

    /**
     * Marks each newcomer's advertisement as outdated if a later run of the same host already claims a subnet. If this
     * agent has just started, it hears the two runs at once, and so {@link #follow} sees no change between them.
     *
     * @param claims returns the current advertisement of a named peer
     */
    void noteEndedSearches(Function<NodeName, Optional<Advertisement>> claims) {
        searches.stream()
                .collect(Collectors.groupingBy(Advertisement::name))
                .forEach((name, ofName) -> claims.apply(name)
                        .filter(advert -> !advert.subnets().isEmpty())
                        .ifPresent(advert -> endedSearches.put(
                                name,
                                ofName.stream()
                                        .filter(search -> search.nodeIp().equals(advert.nodeIp()))
                                        .toList())));
    }

    /** Drops what is remembered about the ended runs of a peer, because that peer has lost its routes. */
    void forget(Advertisement advert) {
        ended.remove(advert.boot());
        endedSearches.remove(advert.name());
    }
}
