package io.onlink.base.crypto;

import java.net.InetAddress;
import java.util.Arrays;

/**
 * Limits the packets that need an answer or a new key, with a token bucket for each source address and packet type.
 *
 * <p>Types have separate buckets, so that replayed HELLOs with a member's forged address do not use up the tokens for
 * the CHALLENGEs that this member sends. The table has a fixed size: sources with the same hash share a bucket.
 */
final class RateLimiter {
    /** Tokens per second. */
    static final int RATE = 50;

    /** Capacity of a bucket. */
    static final int BURST = 100;

    private static final int BUCKETS = 1024;

    private final TokenBucket[] buckets = new TokenBucket[BUCKETS];
    private final int salt;

    /** Takes a random salt, so that an attacker cannot choose an address that shares a bucket with a member. */
    RateLimiter(int salt, long now) {
        this.salt = salt;
        Arrays.setAll(buckets, i -> new TokenBucket(RATE, BURST, now));
    }

    /** Takes a token for a packet of this type from this source, if there is one. Allocates nothing. */
    boolean allow(InetAddress source, SealedPacket.Type type, long now) {
        int hash = ((source.hashCode() ^ salt) * 31 + type.code) * 0x9e3779b1;
        return buckets[hash >>> 22].take(now);
    }
}
