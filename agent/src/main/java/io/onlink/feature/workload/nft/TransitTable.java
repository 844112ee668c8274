package io.onlink.feature.workload.nft;

import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.nft.LinkTable;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes the table {@code inet onlink-transit}, which drops the packets that this host would route between two links
 * that do not belong to the mesh.
 *
 * <p>The table lists those links by name, because it stays when the agent ends. If Docker or libvirt makes the host a
 * router while no agent runs, their new links are therefore not affected.
 *
 * @param closed for each IP version, the links whose packets are forwarded only because the mesh needs forwarding
 * @param outside all links that do not belong to the mesh
 * @param bridges the bridges among them. With br_netfilter, packets between two ports of a bridge pass this table too
 * @param networks the networks of the mesh that may lie behind such a link
 * @param checksSources whether a packet from such a network must arrive on the link that leads there
 */
public record TransitTable(
        Map<Family, List<String>> closed,
        List<String> outside,
        List<String> bridges,
        List<Prefix> networks,
        boolean checksSources)
        implements LinkTable.Layout {
    /** This priority comes after the usual firewalls, so the table reports only what they would have let through. */
    private static final NftChain FORWARDED = new NftChain("forwarded", NftUapi.NF_INET_FORWARD, 140);

    private static final String TRANSIT = "transit";
    private static final NftSet OUTSIDE = new NftSet("outside", NftSet.Kind.PLAIN, NftSet.Key.LINK);
    private static final NftExpression INPUT = NftExpression.loadMeta(NftUapi.NFT_META_IIFNAME);
    private static final NftExpression OUTPUT = NftExpression.loadMeta(NftUapi.NFT_META_OIFNAME);

    private static NftSet closedSet(Family family) {
        return new NftSet(family == Family.IPV4 ? "closed4" : "closed6", NftSet.Kind.PLAIN, NftSet.Key.LINK);
    }

    /** Returns the set of the links on which a dropped packet has arrived within about a minute. */
    public static NftSet droppedSet(Family family) {
        return new NftSet(family == Family.IPV4 ? "dropped4" : "dropped6", NftSet.Kind.LATELY, NftSet.Key.LINK);
    }

    @Override
    public NftTable content() {
        Map<NftSet, List<NftElement>> sets = new LinkedHashMap<>(Map.of(OUTSIDE, LinkTable.elements(outside)));
        List<NftRule> rules = new ArrayList<>();
        List<NftMatch> transit = new ArrayList<>();
        for (String bridge : bridges) {
            transit.add(ANY.named(INPUT, bridge).named(OUTPUT, bridge).accept());
        }
        for (Prefix network : networks) {
            NftMatch family = ANY.of(network.family());
            transit.add(family.within(NftMatch.destination(network.family()), network)
                    .accept());
            NftMatch from = family.within(NftMatch.source(network.family(), 0), network);
            NftMatch checked = from.then(NftExpression.loadReversePath(), NftExpression.compareU32(Comparison.NEQ, 0));
            transit.add((checksSources ? checked : from).accept());
        }
        closed.forEach((family, links) -> {
            sets.put(closedSet(family), LinkTable.elements(links));
            sets.put(droppedSet(family), List.of());
            // A packet from the tunnel or the bridge costs only the first lookup.
            NftMatch between =
                    ANY.in(INPUT, closedSet(family)).in(OUTPUT, OUTSIDE).of(family);
            rules.add(new NftRule(
                    FORWARDED.name(), between.then(NftExpression.goTo(TRANSIT)).steps()));
            transit.add(ANY.of(family)
                    .then(INPUT, NftExpression.addToSet(droppedSet(family).name())));
        });
        transit.add(ANY.then(NftExpression.DROP));
        transit.forEach(match -> rules.add(new NftRule(TRANSIT, match.steps())));
        return new NftTable(List.of(FORWARDED), List.of(TRANSIT), sets, rules, Map.of());
    }
}
