package io.onlink.core.gossip.swim;

/**
 * How many suspicions this node has had since it started, including those that were refuted.
 *
 * @param own suspicions that began because this node's own probe failed
 * @param reported suspicions that began because another member reported them
 * @param declaredDead suspicions that ended with the member declared dead
 */
public record SuspicionStats(long own, long reported, long declaredDead) {
    public static final SuspicionStats NONE = new SuspicionStats(0, 0, 0);

    SuspicionStats plusOwn() {
        return new SuspicionStats(own + 1, reported, declaredDead);
    }

    SuspicionStats plusReported() {
        return new SuspicionStats(own, reported + 1, declaredDead);
    }

    SuspicionStats plusDeclaredDead() {
        return new SuspicionStats(own, reported, declaredDead + 1);
    }
}
