package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the runs that have ended because a later run of the same host has started. Only one agent can listen at an
 * address, and a node key signs a higher generation at each start. So gossip can drop the earlier run without
 * suspecting it first.
 *
 * <p>The same node key must have signed both claims, and they must have the same address.
 */
final class EarlierRuns {
    private EarlierRuns() {}

    /**
     * Returns the boot ids of the members that a later run of the same host has replaced. That later run may be this
     * node: {@code self} is its advertisement, including its node key, and {@code here} is its gossip address.
     */
    static List<Long> among(Collection<GossipMember> members, Advertisement self, Contact here) {
        Map<Contact, List<GossipMember>> byAddress = new HashMap<>();
        for (GossipMember member : members) {
            byAddress
                    .computeIfAbsent(member.held.contact().anyBoot(), any -> new ArrayList<>(1))
                    .add(member);
        }
        List<Long> ended = new ArrayList<>();
        byAddress.forEach((address, runs) -> {
            boolean own = address.equals(here.anyBoot());
            for (GossipMember run : own || runs.size() > 1 ? runs : List.<GossipMember>of()) {
                if (own ? ends(self, run) : runs.stream().anyMatch(later -> ends(later, run))) {
                    ended.add(run.held.boot());
                }
            }
        });
        return ended;
    }

    private static boolean ends(GossipMember later, GossipMember run) {
        return later.advertisement != null && later.isReachable() && ends(later.advertisement, run) && later.isSigned();
    }

    /**
     * Returns whether {@code later} comes from a later start of the same host, and so ends {@code run}. If only {@code
     * run} advertises a seniority, the result is false: {@code run} must stay until the later run has copied that
     * value.
     */
    private static boolean ends(Advertisement later, GossipMember run) {
        Advertisement earlier = run.advertisement;
        return earlier != null
                && later.generation() > earlier.generation()
                && later.name().equals(earlier.name())
                && later.key().equals(earlier.key())
                && (later.seniority() != 0 || earlier.seniority() == 0)
                && run.isSigned();
    }
}
