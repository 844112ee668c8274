package io.onlink.core.gossip.transport;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Limits the inbound TCP connections of gossip and their memory. The methods that return a list return the connections
 * that the caller has to close.
 *
 * <p>A connection is pending until a member's packet has come over it. Only the gossip thread uses this class.
 */
final class ConnectionLimits {
    /** The most inbound TCP connections not yet authenticated. The oldest from an unknown address closes first. */
    static final int MAX_PENDING = 64;

    /** The most inbound TCP connections from one address that have not yet carried a member's packet. */
    static final int MAX_PENDING_PER_ADDRESS = 8;

    /** The most authenticated inbound TCP connections, one per member. Beyond it, the oldest is closed. */
    static final int MAX_MEMBERS = 512;

    /** The most bytes of partly received packets on all inbound TCP connections. They may take twice that memory. */
    static final int MAX_INCOMPLETE_BYTES = 4 << 20;

    /**
     * Where an inbound TCP connection comes from that has not yet carried a member's packet.
     *
     * @param known whether a member has this address; such connections are closed last when there are too many
     */
    private record Source(InetAddress address, boolean known) {}

    /** The inbound connections that have carried no member's packet yet. All maps here are ordered oldest first. */
    private final Map<Channel, Source> pending = new LinkedHashMap<>();

    private final Map<Long, Channel> members = new LinkedHashMap<>();

    /** How many bytes of a partly received packet each connection holds. Connections without one have no entry. */
    private final Map<Channel, Integer> incomplete = new LinkedHashMap<>();

    private long incompleteBytes;

    /**
     * Adds an inbound connection that is not yet authenticated; {@code known} says whether a member has its address.
     * Returns the connections that exceed a limit and must be closed, which may include the new one.
     */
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

    /**
     * Notes that an inbound connection belongs to the member with this boot id. Returns the connection to close, if
     * any: that member's previous one, or the oldest of all members' if there are too many.
     */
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

    /**
     * Notes how many bytes of a partly received packet a connection holds. Returns the connections to close to stay
     * within the memory limit, which may include this one.
     */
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

    /** Stops counting a closed connection and its buffered bytes against the limits. */
    void remove(Channel channel) {
        updateIncomplete(channel, 0);
        pending.remove(channel);
        members.values().remove(channel);
    }
}
