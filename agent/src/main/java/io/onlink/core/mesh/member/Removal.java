package io.onlink.core.mesh.member;

import java.util.Optional;

/**
 * The result of {@code onlink remove}.
 *
 * @param approval the authority's signature of the {@link #statement} in hexadecimal, or {@link KnownNode#NONE}
 */
public record Removal(KnownNode node, String approval) {
    public Removal {
        if (!approval.matches("-|[0-9a-f]{128}")) {
            throw new IllegalArgumentException("a removal has an invalid signature");
        }
    }

    /** The opposite of {@link #toString}; throws {@link IllegalArgumentException}. */
    public static Removal parse(String line) {
        int end = line.lastIndexOf(' ');
        return new Removal(KnownNode.parse(line.substring(0, Math.max(0, end))), line.substring(end + 1));
    }

    /** What the authority signs. */
    public static String statement(KnownNode node) {
        return "remove " + node;
    }

    /**
     * Whether a claim is that host's: it has its name and its key. The node IP stands in for a missing key. If the host had a grant, the
     * name also needs a grant that names a new key.
     */
    public boolean covers(KnownNode other) {
        Optional<?> key = node.key();
        return node.name().equals(other.name())
                && ((key.equals(other.key())
                                && (key.isPresent() || node.nodeIp().equals(other.nodeIp())))
                        || (node.grant() != KnownNode.Granted.NO && other.grant() == KnownNode.Granted.ANY_KEY));
    }

    /** Whether both cover the same claims. */
    public boolean isSameAs(Removal other) {
        return covers(other.node) && node.key().equals(other.node.key()) && node.grant() == other.node.grant();
    }

    /** One line of ASCII. */
    @Override
    public String toString() {
        return node + " " + approval;
    }
}
