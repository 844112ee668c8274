package io.onlink.feature.services;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Silence;
import io.onlink.feature.services.Listing.State;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which instances in the mesh count. docs/internals/names.md gives the reasons.
 *
 * @param adverts of the members
 * @param absent the hosts that have lost their routes. They keep their names
 * @param silent the peers whose agents are not heard
 * @param complete whether gossip has learned all members
 */
record ServiceDirectory(
        Config config,
        PeerView view,
        Collection<Advertisement> adverts,
        List<Advertisement> absent,
        Map<NodeName, Silence> silent,
        boolean complete) {
    /** Returns whether gossip hears the agent of any peer. */
    boolean hearsPeer() {
        return adverts.size() > silent.size();
    }

    /** All instances, ordered by service. Those of this host come first, and the others are ordered by host. */
    List<Listing> with(List<Listing> own) {
        List<Listing> all = Stream.concat(
                        own.stream(),
                        adverts.stream()
                                .filter(advert ->
                                        !advert.attachment().instances().isEmpty())
                                .sorted(Comparator.comparing(Advertisement::name))
                                .flatMap(this::offers))
                .toList();
        if (all.isEmpty()) {
            return all;
        }
        Set<String> free = all.stream().map(Listing::service).collect(Collectors.toCollection(HashSet::new));
        Stream.concat(
                        Stream.of(config.nodeName()),
                        Stream.concat(adverts.stream(), absent.stream())
                                .map(advert -> advert.name().text()))
                .forEach(host -> free.remove(host.toLowerCase(Locale.ROOT)));
        BiPredicate<String, String> mayOffer = config.mayOffer();
        List<Listing> judged = all.stream()
                .map(one -> !free.contains(one.service())
                        ? one.with(State.NAME_OF_HOST)
                        : mayOffer.test(one.service(), one.host().text()) ? one : one.with(State.REFUSED))
                .toList();
        Set<String> served = judged.stream()
                .filter(one -> one.isOk() && !isDoubtful(one))
                .map(Listing::service)
                .collect(Collectors.toSet());
        return withOneOfEachSingle(judged.stream()
                .map(one -> one.isOk() && isDoubtful(one) && served.contains(one.service())
                        ? one.with(State.UNREACHABLE)
                        : one)
                .sorted(Comparator.comparing(Listing::service))
                .toList());
    }

    /**
     * Leaves only one instance of each single service in the answers. If several claim that place, an instance whose
     * host has heard its peers wins, and then the first name of a host. All hosts use this rule.
     */
    private static List<Listing> withOneOfEachSingle(List<Listing> all) {
        Comparator<Listing> rank =
                Comparator.comparing((Listing one) -> one.instance().role()).thenComparing(Listing::host);
        Map<String, Listing> winners = all.stream()
                .filter(one -> one.isOk() && one.instance().role().servesAlone())
                .collect(Collectors.toMap(Listing::service, one -> one, BinaryOperator.minBy(rank)));
        return all.stream()
                .map(one ->
                        one.isOk() && !winners.getOrDefault(one.service(), one).equals(one)
                                ? one.with(State.STANDBY)
                                : one)
                .toList();
    }

    /** Only the addresses in the subnets that this host routes to that member. */
    private Stream<Listing> offers(Advertisement advert) {
        List<Prefix> subnets = view.named(advert.name()).map(Peer::subnets).orElse(List.of());
        return advert.attachment().instances().stream()
                .map(one -> one.within(subnets))
                .filter(one -> !one.addresses().isEmpty())
                .distinct()
                .map(one -> Listing.of(one, advert.name()));
    }

    private boolean isDoubtful(Listing one) {
        Silence silence = silent.getOrDefault(one.host(), Silence.REACHABLE);
        return silence != Silence.REACHABLE && silence != Silence.ASKED;
    }
}
