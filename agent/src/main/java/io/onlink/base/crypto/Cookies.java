package io.onlink.base.crypto;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Stateless handshake cookies, as in DTLS (RFC 9147 section 5.1). An agent that returns a cookie has received our
 * CHALLENGE at its address, and we did not have to remember it.
 */
final class Cookies {
    /** A cookie is valid for 30 to 60 seconds: until the end of the period after the one in which it was made. */
    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final KeyParameter key;

    /** Takes the two halves of a random SipHash key. */
    Cookies(long k0, long k1) {
        key = SipHash.key(
                ByteBuffer.allocate(2 * Long.BYTES).putLong(k0).putLong(k1).array());
    }

    /** The cookie for the agent with this boot id at this address. */
    long make(long boot, InetAddress address, long now) {
        return hash(boot, address, Math.floorDiv(now, PERIOD_NANOS));
    }

    boolean isValid(long cookie, long boot, InetAddress address, long now) {
        long period = Math.floorDiv(now, PERIOD_NANOS);
        return cookie == hash(boot, address, period) || cookie == hash(boot, address, period - 1);
    }

    private long hash(long boot, InetAddress address, long period) {
        byte[] octets = address.getAddress();
        byte[] input = ByteBuffer.allocate(2 * Long.BYTES + octets.length)
                .putLong(boot)
                .putLong(period)
                .put(octets)
                .array();
        return SipHash.hash(key, input, input.length);
    }
}
