package io.onlink.feature.carrier;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.GuardRule;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.Way;
import io.onlink.feature.carrier.CarrierKind.Needs;
import io.onlink.linux.model.Neighbours;
import io.onlink.linux.model.Via;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plain routes to peers on the same link. They cannot be encrypted, so a pair that prefers encryption keeps them only
 * until it sends ESP.
 *
 * @param source the tunnel's address. The host's own connections keep it when the peer moves to another carrier
 */
record Direct(Ipv4 source, Neighbours neighbours) implements Carrier {
    private static final Format FORMAT = new Format(2, "direct", 0, Set.of(Family.IPV4), Optional.empty());

    static final CarrierKind KIND = new CarrierKind(
            FORMAT,
            "`direct: auto`",
            Needs.NOTHING,
            config -> config.carriers().direct() == CarrierSettings.Direct.AUTO,
            host -> host.links()
                    .subnet(Family.IPV4)
                    .map(subnet -> new Direct(subnet.tunnelAddress().v4(), host.neighbours())));

    @Override
    public Format format() {
        return FORMAT;
    }

    @Override
    public Set<Feature> features() {
        return Set.of(Feature.DIRECT);
    }

    @Override
    public boolean needsNeighbour() {
        return true;
    }

    @Override
    public String setting() {
        return "direct: auto";
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        // An agent of 0.8.0 that prefers encryption refuses direct packets from every peer that offers ESP.
        boolean refuses = peer.features().contains(Feature.ENCRYPT)
                && Collections.disjoint(peer.features(), Set.of(Feature.PLAIN_IN_PRIVATE, Feature.PREFERS_ENCRYPTION));
        if (!peer.features().contains(Feature.DIRECT) || refuses || facts.encrypted(peer.nodeIp())) {
            return Optional.empty();
        }
        return neighbours.linkTo(peer.nodeIp()).map(link -> Way.of(this, peer.nodeIp(), Via.gateway(link, source)));
    }

    /** Allows all peers with this carrier, wherever they are: a peer may see a change of the topology first. */
    @Override
    public List<GuardRule> guardRules(Plan plan) {
        Set<Ipv4> senders = new HashSet<>();
        plan.peers().stream()
                .filter(one -> one.sendsPlainText() && one.peer().features().contains(Feature.DIRECT))
                .forEach(one -> senders.addAll(one.endpoints()));
        plan.kept().routes().stream()
                .filter(route -> route.via().form() == Via.Form.GATEWAY)
                .forEach(route -> senders.add(route.gateway()));
        return List.of(new GuardRule.WithoutTunnel(senders));
    }
}
