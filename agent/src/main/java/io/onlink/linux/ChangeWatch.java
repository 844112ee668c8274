package io.onlink.linux;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.TcUapi;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Says whether a periodic check has to run again, because nftables, a route, a routing rule or IPv6 forwarding has changed. It has no thread, and does
 * not read what the notifications say. One thread at a time.
 */
public final class ChangeWatch implements AutoCloseable {
    /** Some facts change without a notification, such as the number of tracked connections. */
    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The kernel takes its least size. An overflow says as much as a notification. */
    private static final int BUFFER_BYTES = 1;

    /** During an endless series of changes, the rest is read in the next call. */
    private static final int MAX_READS = 64;

    private final List<NetlinkSocket> sockets = new ArrayList<>();
    private final LibC.Block ignored = new LibC.Block(1);
    private long dueAt;

    private final List<Integer> routeGroups;
    private final boolean watchesNftables;

    public ChangeWatch() {
        this(
                List.of(
                        Uapi.RTNLGRP_IPV4_ROUTE,
                        Uapi.RTNLGRP_IPV4_RULE,
                        Uapi.RTNLGRP_IPV6_ROUTE,
                        Uapi.RTNLGRP_IPV6_RULE,
                        Uapi.RTNLGRP_IPV6_NETCONF),
                true);
    }

    private ChangeWatch(List<Integer> routeGroups, boolean watchesNftables) {
        this.routeGroups = routeGroups;
        this.watchesNftables = watchesNftables;
    }

    /** Returns a watch that looks only at the links, their qdiscs and their filters. */
    public static ChangeWatch ofLinks() {
        return new ChangeWatch(List.of(Uapi.RTNLGRP_LINK, TcUapi.RTNLGRP_TC), false);
    }

    /**
     * Whether anything may have changed since the last call. That is true for the first call, which subscribes in the calling thread's
     * network namespace. It stays true while the kernel refuses a subscription, and it is true at least once a minute.
     *
     * @param known whether the caller knows of a change itself
     * @param now nanoseconds of a monotonic clock
     */
    public boolean isDue(boolean known, long now) {
        boolean due = known || sockets.isEmpty() || now - dueAt >= 0;
        for (NetlinkSocket socket : sockets) {
            for (int i = 0; i < MAX_READS && socket.receive(ignored, Uapi.MSG_DONTWAIT) != -Errno.EAGAIN; i++) {
                due = true;
            }
        }
        if (sockets.isEmpty()) {
            subscribe();
        }
        dueAt = due ? now + LONGEST_NANOS : dueAt;
        return due;
    }

    private void subscribe() {
        try {
            NetlinkSocket routes = NetlinkSocket.open(BUFFER_BYTES);
            sockets.add(routes);
            for (int group : routeGroups) {
                routes.join(group);
            }
            if (watchesNftables) {
                NetlinkSocket filters = NetlinkSocket.open(Uapi.NETLINK_NETFILTER, BUFFER_BYTES);
                sockets.add(filters);
                filters.join(NftUapi.NFNLGRP_NFTABLES);
            }
        } catch (KernelException e) {
            close();
        }
    }

    @Override
    public void close() {
        sockets.forEach(NetlinkSocket::close);
        sockets.clear();
    }
}
