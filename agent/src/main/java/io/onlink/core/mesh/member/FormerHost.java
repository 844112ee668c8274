package io.onlink.core.mesh.member;

/**
 * A host without routes that the mesh does not wait for: it is short-lived, has left, or was forgotten. It may still
 * have the mesh key, so {@code onlink remove} needs its record.
 *
 * @param lostAt when the host was lost, in seconds since 1970. It is 0 if a rotation need not consider the host,
 *     because the host has left or was removed, or the mesh key has changed since
 */
public record FormerHost(KnownNode node, long lostAt) {
    /** Parses a line of the state file {@code former}, or throws {@link IllegalArgumentException}. */
    public static FormerHost parse(String line) {
        int end = line.lastIndexOf(' ');
        return new FormerHost(
                KnownNode.parse(line.substring(0, Math.max(0, end))), Long.parseLong(line.substring(end + 1)));
    }

    /** Returns this record as a line of the state file {@code former}, in ASCII. */
    @Override
    public String toString() {
        return node + " " + lostAt;
    }
}
