package io.onlink.core.gossip;

import io.atomix.cluster.Member;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Converts Atomix members to a {@link MembershipSnapshot}. */
final class SnapshotBuilder {
    private static final Comparator<Advertisement> BY_NAME = (one, other) -> {
        int names = one.name().compareTo(other.name());
        return names != 0 ? names : Long.compare(one.boot(), other.boot());
    };

    private SnapshotBuilder() {}

    /**
     * Builds the list of the live and the departed members that gossip hands to the loop. It may contain several agents
     * with the same name; {@code core.mesh} decides between them.
     *
     * @param left the hexadecimal secrets with which departed members have proven their leave, by boot id
     * @param complete whether this node has received a complete member list, or has nobody to ask
     * @param before the live members of the last snapshot. Their order saves most of the sorting
     */
    static MembershipSnapshot of(
            Collection<Member> members, Map<Long, String> left, boolean complete, List<Advertisement> before) {
        List<Advertisement> alive = new ArrayList<>();
        List<Advertisement> doubtful = new ArrayList<>();
        List<MembershipSnapshot.Malformed> malformed = new ArrayList<>();
        for (Member member : members) {
            if (member instanceof GossipMember other) {
                Advertisement advertisement = other.advertisement;
                if (advertisement == null) {
                    malformed.add(new MembershipSnapshot.Malformed(other.text(), other.malformed));
                } else {
                    (other.alwaysSuspected ? doubtful : alive).add(advertisement);
                }
            }
        }
        doubtful.removeIf(advert -> hasMoved(advert, alive));
        alive.addAll(doubtful);
        Set<Advertisement> added = Collections.newSetFromMap(new IdentityHashMap<>(alive.size()));
        added.addAll(alive);
        List<Advertisement> sorted = new ArrayList<>(alive.size());
        for (Advertisement advert : before) {
            if (added.remove(advert)) {
                sorted.add(advert);
            }
        }
        sorted.addAll(added);
        sorted.sort(BY_NAME);
        malformed.sort((a, b) -> a.member().compareTo(b.member()));
        return new MembershipSnapshot(sorted, left.keySet(), malformed, complete, left);
    }

    /**
     * Returns whether the host of {@code advert} has a run in {@code alive} with the same subnets at another address.
     * Then {@code advert} is from an ended run, which restarting agents keep passing on as a suspect. It must get no
     * routes.
     */
    private static boolean hasMoved(Advertisement advert, List<Advertisement> alive) {
        return alive.stream()
                .anyMatch(other -> other.name().equals(advert.name())
                        && !other.nodeIp().equals(advert.nodeIp())
                        && other.established()
                        && other.subnets().equals(advert.subnets()));
    }
}
