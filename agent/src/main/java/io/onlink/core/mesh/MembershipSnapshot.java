package io.onlink.core.mesh;

import io.onlink.base.key.NodeKey;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot has everything that gossip knows about the members at one time.
 *
 * @param alive the advertisements of all other members that gossip considers alive, suspects included; several
 *     members may have the same name
 * @param left the boot ids of the members that have announced their leave
 * @param malformed the members whose advertisement could not be decoded
 * @param complete whether another member has sent its complete member list, or there is no other seed to ask
 * @param leaveTokens the secrets that members have revealed to prove their leaves, by boot id, in hexadecimal
 */
public record MembershipSnapshot(
        List<Advertisement> alive,
        Set<Long> left,
        List<Malformed> malformed,
        boolean complete,
        Map<Long, String> leaveTokens) {
    /** This empty snapshot is used until gossip delivers its first snapshot. */
    public static final MembershipSnapshot NONE = new MembershipSnapshot(List.of(), Set.of(), List.of(), false);

    public MembershipSnapshot {
        alive = List.copyOf(alive);
        left = Set.copyOf(left);
        malformed = List.copyOf(malformed);
        leaveTokens = Map.copyOf(leaveTokens);
    }

    /** Creates a snapshot in which no member has revealed the secret that proves its leave. */
    public MembershipSnapshot(List<Advertisement> alive, Set<Long> left, List<Malformed> malformed, boolean complete) {
        this(alive, left, malformed, complete, Map.of());
    }

    /** Returns whether the sender of this advertisement has left the mesh, with a valid proof if it has a node key. */
    public boolean provesLeave(Advertisement claim) {
        return provesLeave(claim.boot(), claim.key());
    }

    /**
     * Returns whether the agent with this boot id has announced that it leaves the mesh. An agent with a node key must
     * also have revealed the secret from which its boot id is derived.
     */
    public boolean provesLeave(long boot, Optional<NodeKey> key) {
        if (!left.contains(boot)) {
            return false;
        }
        return key.isEmpty() || key.get().bootOf(HexFormat.of().parseHex(leaveTokens.getOrDefault(boot, ""))) == boot;
    }

    /**
     * This member has sent an advertisement that cannot be decoded.
     *
     * @param member gossip's name for the member, printable and at most 128 characters
     * @param reason what is wrong with the advertisement
     */
    public record Malformed(String member, String reason) {}
}
