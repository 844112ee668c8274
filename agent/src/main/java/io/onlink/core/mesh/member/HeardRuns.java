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
 * Finds the run that speaks for each peer. Gossip can hold several runs with one name: those before and after a restart, the run that
 * chose the subnet, and the runs of another host with that name.
 */
final class HeardRuns {
    private final Predicate<Advertisement> credible;

    /** The credible runs of the latest snapshot. {@link #previous} has those of the snapshot before it. */
    private List<Advertisement> heard = List.of();

    private List<Advertisement> previous = List.of();
    private List<Advertisement> searches = List.of();
    private final List<Advertisement> others = new ArrayList<>();

    /**
     * The names, by boot id, of the runs that a leave has ended although gossip still holds them alive. The name must
     * match too, because a member can copy a boot id.
     */
    private final Map<Long, NodeName> ended = new HashMap<>();

    /**
     * By peer, the finished runs that only chose the peer's subnet. Such a run claims nothing, and gossip may hold it
     * for longer than the run that followed it.
     */
    private final Map<NodeName, List<Advertisement>> endedSearches = new HashMap<>();

    HeardRuns(Predicate<Advertisement> credible) {
        this.credible = credible;
    }

    /** Takes the live runs of a snapshot, and returns the run that counts for each name. */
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
     * Notes the leave of {@code advert}, which also ends the earlier runs of that agent. Gossip may hold such a run
     * alive for some seconds if the agent was killed and restarted just before it left. When gossip drops that run, it
     * counts as having left too.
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
     * Returns the advertisement that replaces {@code before} when gossip hears {@code advert}. A restarted run without
     * a rank keeps the earlier seniority. The result is empty if the heard run only chose the peer's subnet.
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
     * Marks a run that chooses a subnet as finished if its host already claims subnets according to {@code claims}. An
     * agent that has just started hears the choosing run and the run after it at the same time.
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
