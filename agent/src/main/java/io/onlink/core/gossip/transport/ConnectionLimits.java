package io.onlink.core.gossip.transport;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Limits the inbound TCP connections and their memory. The methods that return a list return the connections that the
 * caller has to close.
 *
 * <p>A connection is pending until a member's packet has come over it. Only the gossip thread uses this class.
 */
final class ConnectionLimits {
    /** The maximum number of pending connections. The oldest is closed first, preferably from an unknown address. */
    static final int MAX_PENDING = 64;

    /** Maximum number of pending connections from one address. */
    static final int MAX_PENDING_PER_ADDRESS = 8;

    /** Maximum number of connections from members. There is one for each member. */
    static final int MAX_MEMBERS = 512;

    /** Maximum number of bytes of incomplete packets on all connections. Buffers may be twice as large. */
    static final int MAX_INCOMPLETE_BYTES = 4 << 20;

    /**
     * The source of a pending connection.
     *
     * @param known whether a member has this address
     */
    private record Source(InetAddress address, boolean known) {}

    /** The connections that have carried no member's packet yet. This map and the next two are ordered oldest first. */
    private final Map<Channel, Source> pending = new LinkedHashMap<>();

    private final Map<Long, Channel> members = new LinkedHashMap<>();

    /** Bytes of the incomplete packet of each connection that has one. */
    private final Map<Channel, Integer> incomplete = new LinkedHashMap<>();

    private long incompleteBytes;

    /** Adds a new connection as pending. Returns the connections to close, which may include the new one. */
    List<Channel> addPending(Channel channel, InetAddress address, boolean known) {
        List<Channel> sameAddress = pending(source -> source.address.equals(address));
        pending.put(channel, new Source(address, known));
        List<Channel> excess = new ArrayList<>();
        if (sameAddress.size() >= MAX_PENDING_PER_ADDRESS) {
            excess.add(sameAddress.get(0));
        } else if (pending.size() > MAX_PENDING) {
            List<Channel> unknown = pending(source -> !source.known);
            excess.add(unknown.isEmpty() ? pending.keySet().iterator().next() : unknown.get(0));
        }
        excess.forEach(pending::remove);
        return excess;
    }

    private List<Channel> pending(Predicate<Source> filter) {
        return pending.entrySet().stream()
                .filter(entry -> filter.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Assigns a pending connection to a member. Returns what to close: its previous one, or the oldest if full. */
    List<Channel> addMember(Channel channel, long boot) {
        pending.remove(channel);
        Channel replaced = members.remove(boot);
        List<Channel> excess = new ArrayList<>();
        if (replaced != null) {
            excess.add(replaced);
        } else if (members.size() >= MAX_MEMBERS) {
            Long oldestBoot = members.keySet().iterator().next();
            Channel oldest = members.remove(oldestBoot);
            if (oldest != null) {
                excess.add(oldest);
            }
        }
        members.put(boot, channel);
        return excess;
    }

    /** Sets the length of a connection's incomplete packet, or 0. Returns the connections to close, maybe this one. */
    List<Channel> setIncomplete(Channel channel, int bytes) {
        updateIncomplete(channel, bytes);
        List<Channel> excess = new ArrayList<>();
        while (incompleteBytes > MAX_INCOMPLETE_BYTES) {
            Channel oldest = incomplete.keySet().iterator().next();
            updateIncomplete(oldest, 0);
            excess.add(oldest);
        }
        return excess;
    }

    private void updateIncomplete(Channel channel, int bytes) {
        Integer before = bytes > 0 ? incomplete.put(channel, bytes) : incomplete.remove(channel);
        incompleteBytes += bytes - (before == null ? 0 : before);
    }

    /** Removes a closed connection. */
    void remove(Channel channel) {
        updateIncomplete(channel, 0);
        pending.remove(channel);
        members.values().remove(channel);
    }
}
