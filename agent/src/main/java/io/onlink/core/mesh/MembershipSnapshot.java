package io.onlink.core.mesh;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Everything that gossip knows about the members at one time.
 *
 * @param alive advertisements of all members that gossip considers alive, suspects included, without this node; several may
 *     have the same name
 * @param left boot ids of members that have announced their leave
 * @param malformed members whose advertisement could not be decoded
 * @param complete whether another member has sent its complete member list, or there is no other seed to ask
 * @param leaveTokens of those that have left, by boot id, in hexadecimal
 */
public record MembershipSnapshot(
        List<Advertisement> alive,
        Set<Long> left,
        List<Malformed> malformed,
        boolean complete,
        Map<Long, String> leaveTokens) {
    /** Before the first news. */
    public static final MembershipSnapshot NONE = new MembershipSnapshot(List.of(), Set.of(), List.of(), false);

    public MembershipSnapshot {
        alive = List.copyOf(alive);
        left = Set.copyOf(left);
        malformed = List.copyOf(malformed);
        leaveTokens = Map.copyOf(leaveTokens);
    }

    /** Without leave tokens. */
    public MembershipSnapshot(List<Advertisement> alive, Set<Long> left, List<Malformed> malformed, boolean complete) {
        this(alive, left, malformed, complete, Map.of());
    }

    /** Whether this run has left. If it has a node key, the token must be the one that its boot id was made from. */
    public boolean provesLeave(Advertisement run) {
        return left.contains(run.boot())
                && run.key()
                        .map(key -> key.bootOf(HexFormat.of().parseHex(leaveTokens.getOrDefault(run.boot(), "")))
                                == run.boot())
                        .orElse(true);
    }

    /**
     * A member with an invalid advertisement.
     *
     * @param member gossip's name for it, printable and at most 128 characters
     * @param reason what is wrong with the advertisement
     */
    public record Malformed(String member, String reason) {}
}
