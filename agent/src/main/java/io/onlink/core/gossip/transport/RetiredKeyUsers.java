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
 * The addresses that have lately sent packets with the id of a retired mesh key. Anyone who has seen old gossip can forge such packets. So
 * the list is short, and its only effect is a note.
 */
public final class RetiredKeyUsers {
    static final int MAX_ADDRESSES = 8;

    /** A host that is kept out tries again at least once a minute. */
    static final Duration EXPIRY = Duration.ofMinutes(2);

    private static final class Use {
        int keyId;
        long at;
    }

    private final Map<InetAddress, Use> users = new HashMap<>();

    /** Ascending. */
    private volatile int[] retired = {};

    /** Sets the fingerprints of the retired keys. Any thread. */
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

    /** Takes a packet with an unknown key. Times are by {@link System#nanoTime}. */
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

    /** This address has shown a present key. */
    synchronized void cured(InetAddress source) {
        users.remove(source);
    }

    private void expire(long now) {
        users.values().removeIf(use -> now - use.at >= EXPIRY.toNanos());
    }

    /** The fingerprint that each address uses. Any thread. */
    public synchronized Map<Ipv4, String> current(long now) {
        expire(now);
        Map<Ipv4, String> all = new TreeMap<>();
        users.forEach((address, use) -> all.put(Ip.of(address.getAddress()).v4(), MeshKey.fingerprint(use.keyId)));
        return all;
    }
}
