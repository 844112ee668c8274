package io.onlink.feature.path;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import io.onlink.feature.path.fallback.Fallbacks;
import io.onlink.feature.path.fallback.PathMessage;
import io.onlink.feature.path.fallback.RelayPolicy;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** The agent around the paths of host a. Its gossip answers no ping. */
class QuietAgent implements PathIo, Membership {
    int passes;
    int unanswered;

    static PathSettings settings(String tunnel) {
        Prefix subnet = Prefix.parse("10.42.1.0/24");
        return new PathSettings(
                new Fallbacks.Self(
                        new NodeName("a"),
                        NodeKeyPair.generate(new Random(0)).wireGuard(),
                        Optional.of(subnet.tunnelAddress().v4()),
                        Set.of(Feature.AVOIDS_FRAGMENTS, Feature.WIREGUARD, Feature.UDP),
                        false,
                        RelayPolicy.always()),
                List.of(subnet),
                tunnel,
                PathSettings.Ipsec.WORKS);
    }

    @Override
    public void passSoon() {
        passes++;
    }

    @Override
    public Membership gossip() {
        return this;
    }

    @Override
    public void ping(Advertisement peer) {
        unanswered++;
    }

    @Override
    public int unansweredPings(Advertisement peer) {
        return unanswered;
    }

    @Override
    public Set<Ipv4> seeds() {
        return Set.of();
    }

    @Override
    public void send(Advertisement to, PathMessage message, Attempt attempt) {}

    @Override
    public void tell(Advertisement peer, FrameType news) {}

    @Override
    public void authenticated(Ipv4 nodeIp) {}

    @Override
    public void readDrops() {}

    @Override
    public void works(NodeName peer) {}

    @Override
    public void report(List<Problem> problems) {}

    @Override
    public void start() {}

    @Override
    public void advertise(Advertisement self) {}

    @Override
    public void leave() {}

    @Override
    public void close() {}
}
