package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.MeshKey;
import io.onlink.core.status.Problem;
import java.net.InetAddress;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about hosts that send gossip with a mesh key that this host does not have. For a metric, it also counts such
 * packets from each member's address.
 *
 * <p>The cause is usually a rotation that the host has missed. The source addresses may be forged, so they are logged
 * at a limited rate and have no other effect.
 */
final class UnknownKeyLog {
    /** Packets with an unknown mesh key are counted for at most this many member addresses. Others are ignored. */
    static final int MAX_MEMBERS = 256;

    /** At most this many warnings a minute name a member that uses an unknown mesh key. The metric names them all. */
    static final int MAX_LOGGED = 8;

    private static final Logger LOG = LoggerFactory.getLogger(UnknownKeyLog.class);

    /** The least time between two warnings about one member's unknown mesh key. All non-members share one limit. */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A member's count of packets with an unknown mesh key is dropped after this long without such a packet. */
    private static final long EXPIRY_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final class Count {
        final LongAdder packets = new LongAdder();
        volatile long lastPacketAt;
        long loggedAt;
    }

    final RetiredKeyUsers retired = new RetiredKeyUsers();
    private final Map<InetAddress, Count> members = new ConcurrentHashMap<>();

    /** The start of the current minute of the log's rate limit. The fields from here on are the gossip thread's. */
    private long minuteStart;

    private int logged;

    private boolean strangerLogged;
    private long strangerLoggedAt;

    /** Counts and logs a packet with an unknown mesh key from a member's address. Runs on the gossip thread. */
    void member(InetAddress source, int keyId, long now) {
        if (retired.isRetired(keyId)) {
            // A retired key has a metric of its own, which leaves out the hosts that were removed on purpose.
            stranger(source, keyId, now);
            return;
        }
        Count count = members.get(source);
        if (count == null) {
            if (members.size() >= MAX_MEMBERS) {
                removeExpired(now);
            }
            if (members.size() >= MAX_MEMBERS) {
                return;
            }
            count = new Count();
            count.loggedAt = now - LOG_INTERVAL_NANOS;
            count.lastPacketAt = now;
            members.put(source, count);
        }
        count.lastPacketAt = now;
        count.packets.increment();
        if (now - count.loggedAt >= LOG_INTERVAL_NANOS && mayLog(now)) {
            count.loggedAt = now;
            LOG.warn(
                    "member {} uses key {}, {} (packets rejected: {})",
                    source.getHostAddress(),
                    MeshKey.fingerprint(keyId),
                    explain(keyId),
                    count.packets.sum());
        }
    }

    /**
     * Logs a packet with an unknown mesh key from an address that is no member's, once a minute for all such addresses.
     * It allocates memory only for that log line. Only the gossip thread calls this.
     */
    void stranger(InetAddress source, int keyId, long now) {
        if (!strangerLogged || now - strangerLoggedAt >= LOG_INTERVAL_NANOS) {
            strangerLogged = true;
            strangerLoggedAt = now;
            LOG.warn(
                    "unknown host {} uses key {}, {}",
                    source.getHostAddress(),
                    MeshKey.fingerprint(keyId),
                    explain(keyId));
        }
    }

    private String explain(int keyId) {
        return retired.isRetired(keyId)
                ? "which is retired; if that is a host of yours, 'onlink status' there says how to invite it"
                : "which this host does not have; 'onlink status' on the host with the wrong key says how to invite"
                        + " it. " + Problem.COPY_KEY;
    }

    private void removeExpired(long now) {
        members.values().removeIf(count -> now - count.lastPacketAt >= EXPIRY_NANOS);
    }

    private boolean mayLog(long now) {
        if (logged == 0 || now - minuteStart >= LOG_INTERVAL_NANOS) {
            minuteStart = now;
            logged = 0;
        }
        if (logged > MAX_LOGGED) {
            return false;
        }
        logged++;
        if (logged > MAX_LOGGED) {
            LOG.warn("more members use keys that this host does not have; the metric onlink_gossip_unknown_key_total"
                    + " names them");
        }
        return logged <= MAX_LOGGED;
    }

    /**
     * Returns the number of packets with an unknown mesh key, by the sending member's IP. Any thread may call this.
     *
     * @param now the time by {@link System#nanoTime}
     */
    Map<String, Long> counts(long now) {
        removeExpired(now);
        Map<String, Long> counts = new TreeMap<>();
        members.forEach((address, count) -> counts.put(address.getHostAddress(), count.packets.sum()));
        return counts;
    }
}
