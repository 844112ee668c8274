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

    /** The credible runs of the last two snapshots. */
    private List<Advertisement> heard = List.of();

    private List<Advertisement> previous = List.of();
    private List<Advertisement> searches = List.of();
    private final List<Advertisement> others = new ArrayList<>();

    /** The runs that a leave has ended, although gossip still holds them alive. The name counts too, because a member can copy a boot id. */
    private final Map<Long, NodeName> ended = new HashMap<>();

    /** The runs that chose a peer's subnet. They claim nothing, and gossip may hold them for longer than the run after them. */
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

    /** The claims that the mesh's rules refuse, and those of hosts that use the name of another host. */
    List<Advertisement> others() {
        return others;
    }

    /**
     * A leave ends all runs of the agent up to then. Gossip may hold an earlier run alive for some seconds if the agent was
     * killed and restarted just before it left. When gossip drops that run, it has left too.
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

    /** The claim of a peer after gossip has heard this run; empty if the run only chose the peer's subnet. */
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

    /** Whether any run chooses its subnet. */
    boolean hasChooser() {
        return !searches.isEmpty();
    }

    /** A node that has just started hears of a search and of the run after it at the same time. */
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

    /** The peer with this claim has lost its routes. */
    void forget(Advertisement advert) {
        ended.remove(advert.boot());
        endedSearches.remove(advert.name());
    }
}
