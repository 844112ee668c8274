package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides which live host keeps a name that several hosts use. The result depends only on the set of advertisements, so
 * every node gets the same result.
 *
 * <p>An established host keeps the name. That is a host that has seen the whole mesh without another host of its name.
 * There may be none, or several after a network fault has parted them. Then a host that claims subnets wins, then the
 * older claim, then the lower node IP.
 *
 * @param keepers for each name, the advertisement that counts
 * @param others the advertisements of the other hosts, in order of name and node IP
 */
public record DuplicateNames(Map<NodeName, Advertisement> keepers, List<Advertisement> others) {
    private static final Comparator<Advertisement> RIGHT_TO_THE_NAME = Comparator.comparing(
                    (Advertisement one) -> !one.established())
            .thenComparing(one -> one.subnets().isEmpty())
            .thenComparing((a, b) ->
                    Long.compareUnsigned(a.seniority() - 1, b.seniority() - 1)) // 0 (not ranked) becomes the highest
            .thenComparing(Advertisement::nodeIp);

    public static DuplicateNames resolve(Collection<Advertisement> live) {
        Map<NodeName, Advertisement> keepers = new LinkedHashMap<>();
        live.forEach(one -> keepers.put(one.name(), one));
        if (keepers.size() == live.size()) {
            return new DuplicateNames(keepers, List.of());
        }
        Map<NodeName, Map<Ipv4, Advertisement>> hosts = new TreeMap<>();
        for (Advertisement one : live) {
            // Of several runs on one host, the newest counts.
            hosts.computeIfAbsent(one.name(), name -> new TreeMap<>())
                    .merge(one.nodeIp(), one, (a, b) -> b.supersedes(a) ? b : a);
        }

        List<Advertisement> others = new ArrayList<>();
        hosts.forEach((name, adverts) -> {
            List<Advertisement> ranked =
                    adverts.values().stream().sorted(RIGHT_TO_THE_NAME).toList();
            keepers.put(name, ranked.get(0));
            others.addAll(ranked.subList(1, ranked.size()));
        });
        return new DuplicateNames(keepers, others);
    }
}
