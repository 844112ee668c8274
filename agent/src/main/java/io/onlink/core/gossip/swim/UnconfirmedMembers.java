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

    /** Marks all present members except this node as unconfirmed, after a long pause of this process. */
    void afterLongStall(long now, long self, Collection<Member> present) {
        present.forEach(member -> boots.add(member.boot()));
        boots.remove(self);
        probed.clear();
        since = now;
        until = now + Timing.UNCONFIRMED;
    }

    /** Returns whether a long pause has just ended, so that the messages being read may be out of date. */
    boolean isCatchingUp(long now) {
        return until != Timing.NEVER && now - since < Timing.CATCH_UP;
    }

    /** Confirms a member that was heard or reported alive. While {@link #isCatchingUp}, marks it as unconfirmed. */
    void heard(long now, long boot) {
        if (isCatchingUp(now)) {
            boots.add(boot);
        } else {
            boots.remove(boot);
        }
    }

    /**
     * Confirms all members, because another member has the same member list. That counts only {@link Timing#SETTLING}
     * after the pause, because the other member may have been paused too, and have heard nothing yet.
     */
    void sameViewElsewhere(long now) {
        if (now - since >= Timing.SETTLING) {
            boots.clear();
        }
    }

    /** Returns up to {@code max} unconfirmed members to probe, each once, from {@link Timing#SETTLING} on. */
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
