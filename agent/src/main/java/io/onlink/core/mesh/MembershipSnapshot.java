package io.onlink.core.mesh;

import io.onlink.base.key.NodeKey;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot has everything that gossip knows about the members at one time. A boot id identifies one run of an agent.
 *
 * @param alive the advertisements of all other members that gossip considers alive or only suspects of failure; several
 *     members may have the same name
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

    /**
     * Returns whether the sender of the advertisement {@code advert} has announced that it leaves the mesh. A sender
     * with its own key pair (node key) must also have proven that the announcement is authentic.
     */
    public boolean provesLeave(Advertisement advert) {
        return provesLeave(advert.boot(), advert.key());
    }

    /**
     * Returns whether the agent process with the id {@code boot} has announced that it leaves the mesh. If the agent
     * has a public key ({@code key}), it must also have revealed the secret from which that id is derived.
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
