package io.onlink.core.gossip.swim;

/** A 64-bit hash that is the same on every node, so that all can order members alike and compare member lists. */
final class Hash64 {
    private Hash64() {}

    /** Hashes a number with the finalizer of SplitMix64 (Steele, Lea, Flood 2014). No two numbers collide. */
    static long of(long number) {
        long z = number + 0x9e3779b97f4a7c15L;
        z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}
