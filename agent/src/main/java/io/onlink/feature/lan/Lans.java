package io.onlink.feature.lan;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.claim.Lan;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.claim.Ownership;
import io.onlink.core.mesh.claim.PeerView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Chooses the gateway of each LAN, and the routes to it.
 *
 * <p>Of the nodes that offer a LAN, the one with the oldest claim is its gateway, so all hosts choose the same. The
 * routes leave out node IPs and seeds in the LAN: tunnel packets and gossip need the underlay.
 */
public final class Lans {
    private final LocalConstraints here;
    /** The nodes that offer each LAN, ordered by seniority. The first node is the gateway. */
    private final Map<Prefix, List<NodeName>> offers = new LinkedHashMap<>();

    private final List<Lan> lans = new ArrayList<>();

    private Lans(LocalConstraints here) {
        this.here = here;
    }

    /** Returns the policy that adds routes to LANs to a peer view. It accepts only LANs inside these ranges. */
    public static ClaimPolicy.LanPolicy accepting(List<Prefix> ranges) {
        return new Rule(List.copyOf(ranges));
    }

    private record Rule(List<Prefix> accepted) implements ClaimPolicy.LanPolicy {
        @Override
        public PeerView add(
                PeerView view,
                LocalConstraints here,
                List<Advertisement> adverts,
                UnaryOperator<Advertisement> advertised) {
            return Lans.add(view, here, adverts, advertised);
        }
    }

    /**
     * Returns the view with the LANs and their routes added. A silent gateway stays the gateway, because it forwards
     * without its agent, and a change would end connections.
     */
    private static PeerView add(
            PeerView view,
            LocalConstraints here,
            List<Advertisement> adverts,
            UnaryOperator<Advertisement> advertised) {
        List<Advertisement> offering = adverts.stream()
                .filter(advert -> !advert.attachment().lans().isEmpty()
                        && here.rules().refuse(advert).isEmpty())
                .sorted(Comparator.comparing(advertised, Ownership.BY_SENIORITY))
                .toList();
        if (offering.isEmpty()) {
            return view;
        }
        Lans all = new Lans(here);
        offering.stream()
                .filter(advert -> advert.equals(here.self()) || isPeer(advert, view))
                .forEach(all::offer);
        NavigableSet<Ip> underlay = new TreeSet<>(here.reserved());
        adverts.stream()
                .filter(advert -> here.rules().refuse(advert).isEmpty())
                .forEach(advert -> underlay.add(advert.nodeIp()));
        return all.route(view, underlay);
    }

    private static boolean isPeer(Advertisement advert, PeerView view) {
        return view.peers().stream()
                .anyMatch(peer ->
                        peer.name().equals(advert.name()) && peer.nodeIp().equals(advert.nodeIp()));
    }

    private void offer(Advertisement advert) {
        for (Prefix lan : advert.attachment().lans()) {
            if (mayOffer(here.rules(), advert, lan)
                    && (offers.containsKey(lan) || offers.keySet().stream().noneMatch(lan::overlaps))) {
                offers.computeIfAbsent(lan, any -> new ArrayList<>()).add(advert.name());
            } else {
                lans.add(new Lan(lan, List.of(advert.name()), Lan.Use.INVALID));
            }
        }
    }

    /** A host may offer a LAN that is no part of the overlay, and that its grant covers. */
    static boolean mayOffer(ClaimPolicy rules, Advertisement advert, Prefix lan) {
        return lan.base().isUnicast()
                && lan.last().isUnicast()
                && rules.overlay().stream().noneMatch(lan::overlaps)
                && (rules.approver().isEmpty() || rules.approver().get().allows(advert, lan));
    }

    private PeerView route(PeerView view, NavigableSet<Ip> underlay) {
        Map<NodeName, List<Prefix>> routes = new HashMap<>();
        offers.forEach((prefix, gateways) -> {
            Lan lan = new Lan(prefix, gateways, use(prefix));
            lans.add(lan);
            if (lan.use() == Lan.Use.ROUTED) {
                routes.computeIfAbsent(gateways.get(0), any -> new ArrayList<>())
                        .addAll(prefix.without(underlay));
            }
        });
        List<Peer> peers = view.peers().stream()
                .map(peer -> routes.containsKey(peer.name()) ? peer.withLanRoutes(routes.get(peer.name())) : peer)
                .toList();
        return new PeerView(peers, view.rejections(), lans);
    }

    private Lan.Use use(Prefix lan) {
        List<Prefix> local = here.connected().stream()
                .filter(network -> network.isSingleAddress() ? network.equals(lan) : network.overlaps(lan))
                .toList();
        if (lan.contains(here.self().nodeIp()) || local.stream().anyMatch(network -> network.contains(lan))) {
            return Lan.Use.CONNECTED;
        }
        if (here.rules().lans().accepted().stream().noneMatch(accepted -> accepted.contains(lan))) {
            return Lan.Use.NOT_ACCEPTED;
        }
        return local.isEmpty() ? Lan.Use.ROUTED : Lan.Use.COVERS_LOCAL;
    }
}
