package io.onlink.core.mesh;

import java.util.Optional;

/**
 * The part of an {@link Advertisement} that describes the agent's process, from its start to its end.
 *
 * @param boot the boot id, which identifies the run; never 0
 * @param generation grows with each start of the node's agent, so that peers can tell which run is the latest
 * @param gossipPort TCP and UDP, 1 to 65535
 * @param version of the agent, for display; up to {@value #MAX_VERSION_LENGTH} printable ASCII characters
 * @param identity the node key and its signature; empty in a claim that names no node key, as in an old stored view
 */
public record Run(long boot, long generation, int gossipPort, String version, Optional<Identity> identity) {
    public static final int MAX_VERSION_LENGTH = 64;

    /** Throws an {@link IllegalArgumentException} if the boot id, gossip port or version of the node is invalid. */
    void check(NodeName name) {
        if (boot == 0) {
            throw new IllegalArgumentException("boot id 0 of node " + name + " is reserved");
        }
        if (gossipPort < 1 || gossipPort > 65535) {
            throw new IllegalArgumentException("gossip port " + gossipPort + " of node " + name + " is not 1 to 65535");
        }
        if (version.length() > MAX_VERSION_LENGTH || !version.chars().allMatch(c -> c > 0x20 && c < 0x7f)) {
            throw new IllegalArgumentException("version text of node " + name + " is too long or not plain text");
        }
    }

    Run withGeneration(long number) {
        return new Run(boot, number, gossipPort, version, identity);
    }

    Run withIdentity(Identity key) {
        return new Run(boot, generation, gossipPort, version, Optional.of(key));
    }

    /** Returns whether this run counts as the later one: its generation is higher, or in a tie its boot id. */
    boolean supersedes(Run other) {
        return generation != other.generation
                ? Long.compareUnsigned(generation, other.generation) > 0
                : Long.compareUnsigned(boot, other.boot) > 0;
    }

    /**
     * Returns whether an advertisement with this run may replace one with {@code other}. It must be from a later run,
     * or from the same run with at least the same revision. The same revision is allowed, because the stored copy may
     * lack fields that an older version of Onlink did not know.
     */
    public boolean follows(Run other) {
        return boot == other.boot ? revision() >= other.revision() : supersedes(other);
    }

    private long revision() {
        return identity.map(Identity::revision).orElse(0L);
    }

    /** Returns whether the agent is of release 0.8, which has one wish for encryption for all its peers. */
    public boolean isOfRelease08() {
        return version.startsWith("0.8.");
    }
}
