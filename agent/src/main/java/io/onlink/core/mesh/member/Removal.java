package io.onlink.core.mesh.member;

import java.util.Optional;

/**
 * The record that {@code onlink remove} has taken a host out of the mesh.
 *
 * @param approval the authority's signature of the text {@code remove NODE} in hexadecimal; "-" if there is none
 */
public record Removal(KnownNode node, String approval) {
    public Removal {
        if (!approval.matches("-|[0-9a-f]{128}")) {
            throw new IllegalArgumentException("a removal has an invalid signature");
        }
    }

    /** Parses a removal from a line with the node and the signature, or throws {@link IllegalArgumentException}. */
    public static Removal parse(String line) {
        int end = line.lastIndexOf(' ');
        return new Removal(KnownNode.parse(line.substring(0, Math.max(0, end))), line.substring(end + 1));
    }

    /** Returns the text that the authority signs to approve the removal of {@code node}. */
    public static String statement(KnownNode node) {
        return "remove " + node;
    }

    /**
     * Returns whether this removal bars {@code other} from the mesh. That host must have the removed host's name and
     * node key, or its name and node IP if neither has a key. If the removed host had a grant, the name alone is enough
     * when the grant of {@code other} is valid for any node key.
     */
    public boolean covers(KnownNode other) {
        Optional<?> key = node.key();
        return node.name().equals(other.name())
                && ((key.equals(other.key())
                                && (key.isPresent() || node.nodeIp().equals(other.nodeIp())))
                        || (node.grant() != KnownNode.Granted.NO && other.grant() == KnownNode.Granted.ANY_KEY));
    }

    /** Returns whether both removals exclude the same hosts from the mesh. Their signatures may differ. */
    public boolean isSameAs(Removal other) {
        return covers(other.node) && node.key().equals(other.node.key()) && node.grant() == other.node.grant();
    }

    /** Returns the removed node and the approval as one line of ASCII, which {@link #parse} reads. */
    @Override
    public String toString() {
        return node + " " + approval;
    }
}
