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
 * The addresses that have lately sent packets with the id of a retired mesh key. Anyone who has seen old gossip can
 * forge such packets. So the list is short, and serves only to inform the user.
 */
public final class RetiredKeyUsers {
    static final int MAX_ADDRESSES = 8;

    /** How long an address stays listed after its last packet. A rejected host retries at least once a minute. */
    static final Duration EXPIRY = Duration.ofMinutes(2);

    private static final class Use {
        int keyId;
        long at;
    }

    private final Map<InetAddress, Use> users = new HashMap<>();

    /** The ids of the retired mesh keys, in ascending order. */
    private volatile int[] retired = {};

    /** Sets the fingerprints of the retired mesh keys. Any thread may call this. */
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

    /** Lists the source of a rejected packet if its key is retired. {@code now} is by {@link System#nanoTime}. */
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

    /** Removes an address from the list, because it has opened a session with a current mesh key. */
    synchronized void cured(InetAddress source) {
        users.remove(source);
    }

    private void expire(long now) {
        users.values().removeIf(use -> now - use.at >= EXPIRY.toNanos());
    }

    /** Returns the fingerprint of the retired key that each listed address uses. Any thread may call this. */
    public synchronized Map<Ipv4, String> current(long now) {
        expire(now);
        Map<Ipv4, String> all = new TreeMap<>();
        users.forEach((address, use) -> all.put(Ip.of(address.getAddress()).v4(), MeshKey.fingerprint(use.keyId)));
        return all;
    }
}
