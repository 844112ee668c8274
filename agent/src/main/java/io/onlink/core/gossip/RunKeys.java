package io.onlink.core.gossip;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.swim.Bytes;
import java.util.random.RandomGenerator;

/**
 * The secrets of one run.
 *
 * @param leaveToken the run reveals it when it leaves
 */
public record RunKeys(NodeKeyPair node, Bytes leaveToken) {
    /** For a new run. Outside of tests, the generator must be a secure one. */
    public static RunKeys of(NodeKeyPair node, RandomGenerator random) {
        return new RunKeys(node, newToken(random));
    }

    static Bytes newToken(RandomGenerator random) {
        byte[] token = new byte[Bytes.TOKEN_LENGTH];
        random.nextBytes(token);
        return Bytes.of(token);
    }

    /** It follows from the token, so a signed advertisement vouches for that too. */
    public long boot() {
        return node.key().bootOf(leaveToken.toArray());
    }
}
