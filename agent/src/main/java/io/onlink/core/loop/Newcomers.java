package io.onlink.core.loop;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.claim.LocalClaim;
import io.onlink.core.mesh.member.MemberTable;
import java.util.List;

/** Tells each newcomer whether this host objects to the subnet that it wants. The loop calls it in each pass. */
public interface Newcomers {
    /**
     * Tells the newcomers whose wanted subnets are free that this host agrees. Returns the objections: the subnets that
     * this host's advertisement must show as taken.
     *
     * @param own holds this host's advertisement and subnets
     * @param adverts the advertisements of all other hosts
     * @param routed the peers that this host routes to
     * @param complete whether gossip has learned all members
     * @param now the time in nanoseconds of a monotonic clock
     */
    List<Held> answer(
            MemberTable members,
            LocalClaim own,
            List<Advertisement> adverts,
            List<Peer> routed,
            boolean complete,
            long now);
}
