package io.onlink.core.mesh;

import io.onlink.base.key.NodeKey;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Everything that gossip knows about the members at one time.
 *
 * @param alive the advertisements of all other members that are alive or suspect; several may have the same name
 * @param left the boot ids of the members that have announced that they leave the mesh
 * @param malformed the members whose advertisement could not be decoded
 * @param complete whether another member has sent its complete member list, or there is no other seed to ask
 * @param leaveTokens by boot id, the hexadecimal secret that a leaving member has revealed to prove that its
 *     announcement is not forged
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

    /** Creates a snapshot without leave tokens, the secrets with which members prove that they have really left. */
    public MembershipSnapshot(List<Advertisement> alive, Set<Long> left, List<Malformed> malformed, boolean complete) {
        this(alive, left, malformed, complete, Map.of());
    }

    /** Returns whether the sender of {@code advert} has announced that it leaves the mesh, and has proven that. */
    public boolean provesLeave(Advertisement advert) {
        return provesLeave(advert.boot(), advert.key());
    }

    /**
     * Returns whether the run {@code boot} has announced that it leaves the mesh, and has revealed its leave token,
     * the secret from which its boot id is derived. A run without a node key cannot prove its leave.
     */
    public boolean provesLeave(long boot, Optional<NodeKey> key) {
        if (!left.contains(boot)) {
            return false;
        }
        return key.isPresent() && key.get().bootOf(HexFormat.of().parseHex(leaveTokens.getOrDefault(boot, ""))) == boot;
    }

    /**
     * A member whose advertisement cannot be decoded.
     *
     * @param member gossip's name for the member, printable and at most 128 characters
     * @param reason what is wrong with the advertisement
     */
    public record Malformed(String member, String reason) {}
}
