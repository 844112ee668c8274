package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.MeshKey;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Lists the addresses that have lately sent gossip with a mesh key that a rotation has retired. Anyone who has seen old
 * gossip can forge such packets. So the list is short, and serves only to inform the user, by the status and an alert.
 */
public final class RetiredKeyUsers {
    static final int MAX_ADDRESSES = 8;

    /** An address stays listed this long after its last packet. A host with a retired key sends within a minute. */
    static final Duration EXPIRY = Duration.ofMinutes(2);

    private static final class Use {
        int keyId;
        long at;
    }

    private final Map<InetAddress, Use> users = new HashMap<>();

    /** The ids by which packet headers name the mesh keys that rotations have retired, sorted for binary search. */
    private volatile int[] retired = {};

    /** Sets which mesh keys count as retired, by their fingerprints of 8 hex digits. Any thread may call this. */
    public void retired(List<String> fingerprints) {
        retired = fingerprints.stream()
                .filter(one -> one.matches("[0-9a-f]{8}"))
                .mapToInt(HexFormat::fromHexDigits)
                .sorted()
                .toArray();
    }

    boolean isRetired(int keyId) {
        return Arrays.binarySearch(retired, keyId) >= 0;
    }

    /** Records the sender of a rejected packet if its mesh key is retired. {@code now} is {@link System#nanoTime}. */
    synchronized void packet(InetAddress source, int keyId, long now) {
        if (!isRetired(keyId)) {
            return;
        }
        if (!users.containsKey(source)) {
            expire(now);
        }
        if (users.size() < MAX_ADDRESSES || users.containsKey(source)) {
            Use use = users.computeIfAbsent(source, any -> new Use());
            use.keyId = keyId;
            use.at = now;
        }
    }

    /** Stops reporting this address as a user of a retired mesh key, because it has opened a valid session. */
    synchronized void cured(InetAddress source) {
        users.remove(source);
    }

    private void expire(long now) {
        users.values().removeIf(use -> now - use.at >= EXPIRY.toNanos());
    }

    /** Maps each recent user of a retired mesh key to that key's fingerprint. Any thread may call this. */
    public synchronized Map<Ipv4, String> current(long now) {
        expire(now);
        Map<Ipv4, String> all = new TreeMap<>();
        users.forEach((address, use) -> all.put(Ip.of(address.getAddress()).v4(), MeshKey.fingerprint(use.keyId)));
        return all;
    }
}
