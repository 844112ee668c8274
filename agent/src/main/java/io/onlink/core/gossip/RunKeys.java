package io.onlink.core.gossip;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.swim.Bytes;
import java.util.random.RandomGenerator;

/**
 * The secrets with which one run signs its advertisements and proves its leave.
 *
 * @param leaveToken a random secret that the run reveals when it leaves, to prove that the leave is its own
 */
public record RunKeys(NodeKeyPair node, Bytes leaveToken) {
    /** Creates the secrets of a new run, with a new leave token. Outside of tests, {@code random} must be secure. */
    public static RunKeys of(NodeKeyPair node, RandomGenerator random) {
        return new RunKeys(node, newToken(random));
    }

    static Bytes newToken(RandomGenerator random) {
        byte[] token = new byte[Bytes.TOKEN_LENGTH];
        random.nextBytes(token);
        return Bytes.of(token);
    }

    /** Returns this run's boot id, a hash of node key and leave token. Peers check a revealed token against it. */
    public long boot() {
        return node.key().bootOf(leaveToken.toArray());
    }
}
