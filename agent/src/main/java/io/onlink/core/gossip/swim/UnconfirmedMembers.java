package io.onlink.core.gossip.swim;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Members that this node has not heard of since a long pause of its own process. They may have died or left meanwhile, and a
 * member that joined later cannot know that. So this node probes them, and does not tell others about them until they are
 * confirmed or declared dead.
 */
final class UnconfirmedMembers {
    private final Set<Long> boots = new LinkedHashSet<>();
    private final Set<Long> probed = new HashSet<>();
    private long since;
    private long until = Timing.NEVER;

    /**
     * After a long pause of this process, marks the {@code present} members as unconfirmed, except this node, whose
     * boot id is {@code self}.
     */
    void afterLongStall(long now, long self, Collection<Member> present) {
        present.forEach(member -> boots.add(member.boot()));
        boots.remove(self);
        probed.clear();
        since = now;
        until = now + Timing.UNCONFIRMED;
    }

    /** Returns whether a long pause of this process has just ended, so that the messages being read may be stale. */
    boolean isCatchingUp(long now) {
        return until != Timing.NEVER && now - since < Timing.CATCH_UP;
    }

    /**
     * Confirms the member with this boot id, because it was heard or reported alive. While this node {@link
     * #isCatchingUp}, the news may be from before the pause, so the member becomes unconfirmed instead.
     */
    void heard(long now, long boot) {
        if (isCatchingUp(now)) {
            boots.add(boot);
        } else {
            boots.remove(boot);
        }
    }

    /**
     * Confirms all members, because another member has the same member list as this node. It does nothing in the first
     * 2 s after a long pause of this process, because that member may have been paused too.
     */
    void sameViewElsewhere(long now) {
        if (now - since >= Timing.SETTLING) {
            boots.clear();
        }
    }

    /**
     * Returns up to {@code max} boot ids of members to probe because they were not heard of since a long pause of this
     * process. It returns each only once, and none in the first 2 s after the pause.
     */
    List<Long> takeDue(long now, int max) {
        if (isOver(now) || now - since < Timing.SETTLING) {
            return List.of();
        }
        List<Long> due =
                boots.stream().filter(boot -> !probed.contains(boot)).limit(max).toList();
        probed.addAll(due);
        return due;
    }

    boolean contains(long now, long boot) {
        return !isOver(now) && boots.contains(boot);
    }

    boolean any(long now) {
        return !isOver(now) && !boots.isEmpty();
    }

    private boolean isOver(long now) {
        if (Timing.due(until, now)) {
            boots.clear();
            until = Timing.NEVER;
        }
        return until == Timing.NEVER;
    }
}
