package io.onlink.feature.path;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import io.onlink.feature.path.fallback.Fallbacks;
import java.util.List;

/** The agent around {@link Paths}. Production has {@link PathSubsystem}, the simulation a model. No call may wait, or call {@link Paths}. */
public interface PathIo extends Fallbacks.Sender {
    /** Asks for a pass, because the {@link Paths#table} has changed. */
    void passSoon();

    /** Gossip, for direct pings and for the load of this host. */
    Membership gossip();

    /** Sends {@link FrameType#HEARD} or {@link FrameType#UNANSWERED} to a peer, by gossip. */
    void tell(Advertisement advert, FrameType news);

    /** A probe from this node IP had a valid MAC, so its sender has a mesh key. */
    void authenticated(Ipv4 nodeIp);

    /** Asks what the packet guard has dropped lately. The answer comes to {@link Paths#dropped}. */
    void readDrops();

    /** The path to this peer has become ok. */
    void works(NodeName peer);

    /** Takes the current problems, and logs those that are new or gone. */
    void report(List<Problem> problems);
}
