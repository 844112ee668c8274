package io.onlink.feature.fastpath;

import io.onlink.linux.bpf.BpfFilters.Port;
import io.onlink.linux.bpf.BpfFilters.TcUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * This record says which links may have the programs of the fast path.
 *
 * @param uplink the link with the node IP; empty if the fast path cannot be used
 * @param obstacle why it cannot be used; empty otherwise
 * @param veths the ports of the bridge that may have the programs
 * @param limited the names of the containers' veths on which another program uses tc, such as for a bandwidth limit
 */
record Placement(Optional<Port> uplink, String obstacle, List<Port> veths, List<String> limited) {
    static Placement blocked(String obstacle) {
        return new Placement(Optional.empty(), obstacle, List.of(), List.of());
    }

    /**
     * Chooses among the host's links.
     *
     * @param uses the configuration of tc by the index of a link
     * @param uplink the name of the link with the node IP, or an empty text
     */
    static Placement of(List<Port> links, Map<Integer, TcUse> uses, String uplink, String tunnel, String bridge) {
        Function<Port, TcUse> tc = link -> uses.getOrDefault(link.index(), TcUse.NONE);
        Port card = links.stream()
                .filter(link -> link.name().equals(uplink))
                .findFirst()
                .orElse(null);
        if (card == null || !card.ethernet() || card.kind().equals("dummy")) {
            return blocked("the node IP is on no Ethernet link");
        }
        if (tc.apply(card).qdiscs().contains("ingress")) {
            return blocked(
                    uplink + " has the qdisc ingress, which excludes clsact; move its filters to a qdisc clsact");
        }
        if (tc.apply(card).qdiscs().contains(TcUse.TCX)) {
            return blocked("another program uses tcx on " + uplink + ", and might not see fast packets");
        }
        Set<Integer> bridges = new HashSet<>();
        for (Port link : links) {
            if (link.name().equals(bridge)) {
                bridges.add(link.index());
            }
            if ((link.name().equals(bridge) || link.name().equals(tunnel))
                    && tc.apply(link).byOthers()) {
                return blocked("another program uses tc on " + link.name() + ", and fast packets would skip that link");
            }
        }
        List<Port> veths = new ArrayList<>();
        List<String> limited = new ArrayList<>();
        for (Port link : links) {
            // The kernel delivers a fast packet only to a veth in another network namespace.
            if (bridges.contains(link.master())
                    && link.kind().equals("veth")
                    && link.peerElsewhere()
                    && !link.equals(card)) {
                if (tc.apply(link).byOthers()) {
                    limited.add(link.name());
                } else {
                    veths.add(link);
                }
            }
        }
        return new Placement(Optional.of(card), "", veths, limited);
    }
}
