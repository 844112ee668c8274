package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Worker;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Listens for kernel notifications about changes by other programs, on its own daemon thread.
 *
 * <p>It reports only that something changed. The new state must come from a dump, because the kernel sends no
 * notification for routes that it deletes together with their link or nexthop object.
 */
public final class KernelMonitor implements AutoCloseable {
    /** Room for 10,000 notifications, in bytes. The kernel doubles it. */
    private static final int SOCKET_BUFFER_BYTES = 8 * 1024 * 1024;

    private static final int RECEIVE_BYTES = 64 * 1024;

    /** Datagrams read before the listener is called, so that it is called during an endless series of changes too. */
    private static final int MAX_BATCH = 10_000;

    /** {@code sizeof(struct pollfd)}. The first entry is the socket, the second the event that stops the thread. */
    private static final int POLLFD_BYTES = 8;

    private static final int REVENTS_OFFSET = 6;

    // These are from linux/netconf.h.
    private static final int NETCONFMSG_BYTES = 4;
    private static final int NETCONFA_FORWARDING = 2;
    private static final int NETCONFA_RP_FILTER = 3;

    /** Delay after an error until the socket is opened again. */
    private static final int REOPEN_DELAY_MILLIS = 1000;

    private final Source source;
    private final int stopEvent;
    private final IntPredicate isOwnPort;
    private final Listener listener;
    private final LibC.Block receiveBuffer = new LibC.Block(RECEIVE_BYTES);
    private final LibC.Block fds = new LibC.Block(2 * POLLFD_BYTES);
    private final LibC.Block eventValue = new LibC.Block(Long.BYTES);
    private NetlinkSocket socket;
    private final Filter filter;
    private final Thread thread;
    private final LongAdder overruns = new LongAdder();
    private volatile boolean closed;

    /** Destinations where a foreign route conflicts with one of ours. */
    private volatile Set<Prefix> watched = Set.of();

    private volatile List<Ipv4> nodeIps = List.of();

    /** Our routes can lead into these ranges. Until they are known, they can lead anywhere. */
    private volatile @Nullable List<Prefix> ranges;

    private final ContainerPorts ports = new ContainerPorts();
    private boolean portsChanged;

    /** Called on the monitor's thread. Implementations must return quickly. */
    public interface Listener {
        /**
         * Called after another program changed a link, an address, a nexthop object, a default route or one of our
         * routes.
         */
        void changed();

        /** Called after a container has got or lost a port of a bridge, which is no reason for {@link #changed}. */
        default void portsChanged() {}

        /** Called after notifications were lost. Anything may have changed. */
        void overrun();

        /**
         * Called when the kernel confirms a change that this agent made to a route. Comes before {@link #changed}.
         *
         * @param there whether the route was added, not deleted
         */
        default void echoed(Prefix dst, boolean there) {}

        /**
         * Called for each change that {@link #changed} reports, before it.
         *
         * @param dst destination of the changed route; null if something else changed
         * @param port netlink port ID of the program that made the change, usually its process ID; 0 for the kernel
         */
        default void touched(@Nullable Prefix dst, int port) {}

        /**
         * Called when notifications cannot be received. {@link #overrun} follows as soon as they can be received again.
         */
        void failed(String reason);
    }

    /** Opens a socket that is subscribed to notifications. */
    public interface Source {
        NetlinkSocket open() throws KernelException;
    }

    /** Decides whether a notification is reported. */
    public interface Filter {
        boolean test(MessageReader message) throws NetlinkException;
    }

    private KernelMonitor(
            Source source, int stopEvent, IntPredicate isOwnPort, Listener listener, @Nullable Filter filter)
            throws KernelException {
        this.filter = filter == null ? this::isRelevant : filter;
        this.thread = Worker.thread(filter == null ? "kernel-monitor" : "guard-monitor", this::run);
        this.source = source;
        this.socket = source.open();
        this.stopEvent = stopEvent;
        this.isOwnPort = isOwnPort;
        this.listener = listener;
    }

    /**
     * Starts monitoring routes, links, addresses and nexthop objects in the calling thread's network namespace.
     *
     * @param kernel the connection whose own changes are not reported as foreign
     */
    public static KernelMonitor start(LinuxKernel kernel, Listener listener) throws KernelException {
        return start(port -> port == kernel.port(), listener, SOCKET_BUFFER_BYTES);
    }

    static KernelMonitor start(IntPredicate isOwnPort, Listener listener, int receiveBuffer) throws KernelException {
        return start(isOwnPort, listener, () -> open(receiveBuffer));
    }

    static KernelMonitor start(IntPredicate isOwnPort, Listener listener, Source source) throws KernelException {
        return start(isOwnPort, listener, source, null);
    }

    /**
     * Starts monitoring another netlink family.
     *
     * @param isOwnPort whether a netlink port ID belongs to this agent
     * @param filter selects the notifications to report; null for the ones about routes and links
     */
    public static KernelMonitor start(IntPredicate isOwnPort, Listener listener, Source source, @Nullable Filter filter)
            throws KernelException {
        int stopEvent = LibC.eventfd();
        if (stopEvent < 0) {
            throw NetlinkSocket.exception("create an eventfd", stopEvent);
        }
        try {
            KernelMonitor monitor = new KernelMonitor(source, stopEvent, isOwnPort, listener, filter);
            monitor.thread.start();
            return monitor;
        } catch (KernelException e) {
            LibC.close(stopEvent);
            throw e;
        }
    }

    static NetlinkSocket open(int receiveBuffer) throws KernelException {
        NetlinkSocket socket = NetlinkSocket.open(receiveBuffer);
        try {
            socket.join(Uapi.RTNLGRP_LINK);
            socket.join(Uapi.RTNLGRP_IPV4_IFADDR);
            socket.join(Uapi.RTNLGRP_IPV4_ROUTE);
        } catch (KernelException e) {
            socket.close();
            throw e;
        }
        // IPv4 forwarding of a link was switched. Since Linux 3.8.
        socket.option(Uapi.SOL_NETLINK, Uapi.NETLINK_ADD_MEMBERSHIP, Uapi.RTNLGRP_IPV4_NETCONF);
        socket.option(Uapi.SOL_NETLINK, Uapi.NETLINK_ADD_MEMBERSHIP, Uapi.RTNLGRP_IPV6_IFADDR);
        socket.option(Uapi.SOL_NETLINK, Uapi.NETLINK_ADD_MEMBERSHIP, Uapi.RTNLGRP_IPV6_ROUTE);
        // Nexthop objects exist since Linux 5.3.
        socket.option(Uapi.SOL_NETLINK, Uapi.NETLINK_ADD_MEMBERSHIP, Uapi.RTNLGRP_NEXTHOP);
        return socket;
    }

    private void run() {
        try {
            boolean open = true;
            while (!closed) {
                try {
                    if (!open) {
                        socket = source.open();
                        open = true;
                        ports.clear();
                        listener.overrun();
                    }
                    listen();
                } catch (KernelException e) {
                    open = false;
                    socket.close();
                    listener.failed(e.text());
                    pause();
                }
            }
        } finally {
            socket.close();
            LibC.close(stopEvent);
        }
    }

    private void pause() {
        fds.buffer.putInt(POLLFD_BYTES, stopEvent).putShort(POLLFD_BYTES + 4, (short) Uapi.POLLIN);
        fds.buffer.putInt(0, -1); // poll(2) ignores negative descriptors
        LibC.poll(fds, 2, REOPEN_DELAY_MILLIS);
    }

    private void listen() throws KernelException {
        fds.buffer.putInt(0, socket.fd()).putShort(4, (short) Uapi.POLLIN);
        fds.buffer.putInt(POLLFD_BYTES, stopEvent).putShort(POLLFD_BYTES + 4, (short) Uapi.POLLIN);
        while (!closed) {
            int ready = LibC.poll(fds, 2, -1);
            if (ready < 0 && ready != -Errno.EINTR) {
                throw NetlinkSocket.exception("wait for the kernel's notifications", ready);
            }
            if (!closed && ready > 0 && fds.buffer.getShort(REVENTS_OFFSET) != 0) {
                drain();
            }
        }
    }

    /** Reads up to {@link #MAX_BATCH} datagrams, then calls the listener once. */
    private void drain() throws KernelException {
        boolean changed = false;
        boolean overrun = false;
        int length = socket.receive(receiveBuffer, Uapi.MSG_DONTWAIT);
        for (int read = 1; length != -Errno.EAGAIN && !closed; read++) {
            if (length < 0 && length != -Errno.ENOBUFS) {
                throw NetlinkSocket.exception("read the kernel's notifications", length);
            }
            try {
                overrun |= length < 0 || length > RECEIVE_BYTES;
                changed |= length > 0
                        && length <= RECEIVE_BYTES
                        && hasForeignChange(new MessageReader(receiveBuffer.buffer, length));
            } catch (NetlinkException e) {
                // An unreadable notification may have been about anything, so treat it as lost.
                overrun = true;
            }
            if (read == MAX_BATCH) {
                break;
            }
            length = socket.receive(receiveBuffer, Uapi.MSG_DONTWAIT);
        }
        if (overrun) {
            overruns.increment();
            ports.clear();
            listener.overrun();
        } else if (changed) {
            listener.changed();
        } else if (portsChanged) {
            listener.portsChanged();
        }
        portsChanged = false;
    }

    private boolean hasForeignChange(MessageReader message) throws NetlinkException {
        boolean changed = false;
        while (message.next()) {
            if (isOwnPort.test(message.port())) {
                reportConfirmation(message);
            } else if (filter.test(message)) {
                boolean route = message.type() == Uapi.RTM_NEWROUTE || message.type() == Uapi.RTM_DELROUTE;
                listener.touched(route ? RouteMessage.destination(message) : null, message.port());
                changed = true;
            }
        }
        return changed;
    }

    private void reportConfirmation(MessageReader message) throws NetlinkException {
        boolean added = message.type() == Uapi.RTM_NEWROUTE;
        if ((added || message.type() == Uapi.RTM_DELROUTE)
                && OwnershipMark.isManaged(message)
                && RouteMessage.isUnicast(message)) {
            listener.echoed(RouteMessage.destination(message), added);
        }
    }

    /** How many times notifications were lost or unreadable. */
    public long overruns() {
        return overruns.sum();
    }

    /** Also reports the deletion of foreign routes to these destinations. Can be called from any thread. */
    public void watch(Set<Prefix> destinations) {
        watched = Set.copyOf(destinations);
    }

    private boolean isRelevant(MessageReader message) throws NetlinkException {
        return switch (message.type()) {
            case Uapi.RTM_NEWLINK, Uapi.RTM_DELLINK -> {
                boolean port = ports.isAboutPort(message);
                portsChanged |= port;
                yield !port;
            }
            case Uapi.RTM_NEWNETCONF -> !announcesNewLink(message);
            case Uapi.RTM_NEWNEXTHOP, Uapi.RTM_DELNEXTHOP -> true;
            case Uapi.RTM_NEWADDR, Uapi.RTM_DELADDR -> isRelevantAddress(message);
            // If another program replaces our route, the kernel announces only the new route, with that program's
            // protocol.
            case Uapi.RTM_NEWROUTE ->
                OwnershipMark.isManaged(message)
                        || RouteMessage.isDefault(message)
                        || leadsToNodeIp(message)
                        || mayReplaceOurRoute(message);
            // A new default route changes the gateway, which no peer may claim.
            case Uapi.RTM_DELROUTE ->
                OwnershipMark.isManaged(message)
                        || RouteMessage.isDefault(message)
                        || removesWatchedRoute(message)
                        || leadsToNodeIp(message);
            default -> false;
        };
    }

    /** A new link gets all its settings in one message, and is announced itself. A change has only one setting. */
    private static boolean announcesNewLink(MessageReader message) throws NetlinkException {
        return message.attributes(NETCONFMSG_BYTES).find(NETCONFA_FORWARDING)
                && message.attributes(NETCONFMSG_BYTES).find(NETCONFA_RP_FILTER);
    }

    /** Reports a replaced route only if its destination overlaps these ranges. Any thread may call this. */
    public void watchReplacementsIn(List<Prefix> routed) {
        ranges = List.copyOf(routed);
    }

    private boolean mayReplaceOurRoute(MessageReader message) throws NetlinkException {
        List<Prefix> routed = ranges;
        return RouteMessage.isMain(message)
                && (message.flags() & Uapi.NLM_F_REPLACE) != 0
                && (routed == null || routed.stream().anyMatch(RouteMessage.destination(message)::overlaps));
    }

    /** Each router advertisement renews IPv6 addresses, so only their removal counts. */
    private static boolean isRelevantAddress(MessageReader message) throws NetlinkException {
        Ip address = AddressMessage.decode(message).local();
        return address instanceof Ipv4 || (message.type() == Uapi.RTM_DELADDR && address.isUnicast());
    }

    /** Also reports all changes of routes to these addresses. Can be called from any thread. */
    public void watchRoutesTo(List<Ipv4> addresses) {
        nodeIps = List.copyOf(addresses);
    }

    private boolean leadsToNodeIp(MessageReader message) throws NetlinkException {
        return !nodeIps.isEmpty() && nodeIps.stream().anyMatch(RouteMessage.destination(message)::contains);
    }

    private boolean removesWatchedRoute(MessageReader message) throws NetlinkException {
        Set<Prefix> destinations = watched;
        return !destinations.isEmpty()
                && RouteMessage.isMain(message)
                && destinations.contains(RouteMessage.decode(message).dst());
    }

    /** Stops the thread and waits for it, at most 5 seconds. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        // Write before setting the flag: the thread closes the event's descriptor when it ends, and the number may be
        // reused.
        eventValue.buffer.putLong(0, 1);
        LibC.write(stopEvent, eventValue, Long.BYTES);
        closed = true;
        try {
            if (Thread.currentThread() != thread) {
                thread.join(TimeUnit.SECONDS.toMillis(5));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
