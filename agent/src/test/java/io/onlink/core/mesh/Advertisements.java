package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.grant.GrantToken;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Advertisements in a mesh without an authority. */
public final class Advertisements {
    private Advertisements() {}

    public static Advertisement of(
            NodeName name,
            long boot,
            long generation,
            Ipv4 nodeIp,
            int gossipPort,
            List<Prefix> subnets,
            long seniority,
            String version) {
        return new Advertisement(
                name,
                new Run(boot, generation, gossipPort, version, Optional.empty()),
                new Claim(nodeIp, subnets, seniority, GrantToken.NONE, false, Reservations.NONE),
                new Capabilities(Set.of(Feature.BASELINE), Attachment.NONE));
    }
}
