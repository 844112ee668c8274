package io.onlink.feature.subnet;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Membership;
import io.onlink.core.mesh.Advertisement;
import java.util.Set;

/** This membership has no other members, and sends nothing. */
public final class NoGossip implements Membership {
    @Override
    public void start() {}

    @Override
    public void advertise(Advertisement self) {}

    @Override
    public Set<Ipv4> seeds() {
        return Set.of();
    }

    @Override
    public void leave() {}

    @Override
    public void close() {}
}
