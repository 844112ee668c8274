package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Via;
import java.util.Optional;
import java.util.Set;

/** The default carrier: IPIP (RFC 2003) through one tunnel link for all peers. Every agent can receive it. */
public final class SharedIpip implements Carrier {
    public static final Format FORMAT =
            new Format(1, "ipip", LinkPlan.OVERHEAD, Set.of(Family.IPV4), Optional.of(Outer.IPIP));

    @Override
    public Format format() {
        return FORMAT;
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        return Optional.of(Way.of(this, peer.nodeIp(), Via.TUNNEL));
    }

    @Override
    public boolean needsTrial() {
        return false;
    }
}
