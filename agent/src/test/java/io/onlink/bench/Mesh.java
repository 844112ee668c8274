package io.onlink.bench;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.claim.PeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A generated mesh; each peer has its own gateway and /24 subnet: peer 1 is 172.16.0.1 with 10.0.1.0/24. */
final class Mesh {
    private static final int GATEWAYS = Ipv4.parse("172.16.0.0").bits();
    private static final int SUBNETS = Ipv4.parse("10.0.0.0").bits();

    /** This host, with the youngest claim, like an agent that has just started. */
    static final Advertisement SELF = advertisement("self", "172.31.0.1", "10.255.0.0/24", 0);

    private static final LocalConstraints HERE = new LocalConstraints(
            SELF,
            ClaimPolicies.of(List.of(Prefix.parse("10.0.0.0/8")), 8, Optional.empty()),
            Set.of(),
            Set.of(),
            Set.of());

    private Mesh() {}

    /** The advertisements of that many peers. */
    static List<Advertisement> advertisements(int peers) {
        List<Advertisement> all = new ArrayList<>(peers);
        for (int i = 1; i <= peers; i++) {
            all.add(advertisement("node-" + i, new Ipv4(GATEWAYS + i).toString(), subnet(i) + "/24", i));
        }
        return all;
    }

    /** The same advertisements, but the last peer has a new node IP. */
    static List<Advertisement> moved(List<Advertisement> all) {
        List<Advertisement> moved = new ArrayList<>(all);
        Advertisement last = moved.remove(moved.size() - 1);
        String subnet = last.subnets().get(0).toString();
        moved.add(advertisement(last.name().text(), "172.30.0.1", subnet, last.seniority()));
        return moved;
    }

    /** The peers that the agent would admit. */
    static PeerView admit(List<Advertisement> claims) {
        return PeerView.of(HERE, claims);
    }

    /** The commands for {@code ip -batch} that add the same plain routes. */
    static List<String> commands(int peers, String tunnel) {
        List<String> commands = new ArrayList<>(peers);
        for (int i = 1; i <= peers; i++) {
            commands.add("route add " + subnet(i) + "/24 via " + new Ipv4(GATEWAYS + i) + " dev " + tunnel
                    + " proto 114 onlink");
        }
        return commands;
    }

    private static Ipv4 subnet(int peer) {
        return new Ipv4(SUBNETS + (peer << 8));
    }

    private static Advertisement advertisement(String name, String nodeIp, String subnet, long seniority) {
        List<Prefix> subnets = List.of(Prefix.parse(subnet));
        return Advertisements.of(new NodeName(name), 1, 1, Ipv4.parse(nodeIp), 5114, subnets, seniority, "bench");
    }
}
