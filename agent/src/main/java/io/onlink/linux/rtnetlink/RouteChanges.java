package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Family;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.Uapi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Applies changes of routes and nexthop objects in batches. The sequence number tells which change an error belongs to.
 *
 * <p>The kernel continues with a batch after an error. So a change that depends on an earlier one is sent only after
 * that one is confirmed.
 *
 * <p>When the kernel frees a route, it drops the packets of local senders that have looked it up and still wait for the
 * CPU ({@code rt_fibinfo_free_cpus}). So a new route goes in front of the old one where that is possible, and the old
 * one stays for a moment.
 */
final class RouteChanges {
    private static final int ADD = Uapi.NLM_F_CREATE | Uapi.NLM_F_EXCL;
    private static final int PREPEND = Uapi.NLM_F_CREATE;
    private static final int APPEND = Uapi.NLM_F_CREATE | Uapi.NLM_F_APPEND;
    private static final int REPLACE = Uapi.NLM_F_CREATE | Uapi.NLM_F_REPLACE;

    /** A route stays this long behind its replacement, which covers several time slices of the scheduler. */
    private static final Duration OVERLAP = Duration.ofMillis(50);

    private final NetlinkConnection connection;
    private final Map<Route, Deque<RouteMessage>> altered;
    private final Map<Long, Long> groups;
    private final Map<String, Integer> indexes;
    private final int oif;
    private final List<Failure> failures;

    /** The changes written since the last flush, in the order of their messages. */
    private final List<Change> pending = new ArrayList<>();

    /** Nexthop objects that are still in use, because the kernel rejected the replacement of a route. */
    private final Set<Long> keptNexthops = new HashSet<>();

    /** The replacements whose new route goes in front of the old one. */
    private final Set<Change.ReplaceRoute> prepended = new HashSet<>();

    /** The replacements whose new route exists, and whose old route must be deleted. */
    private final List<Change.ReplaceRoute> replaced = new ArrayList<>();

    /** Whether a pending change replaces a route. */
    private boolean replacing;

    private @Nullable MessageWriter writer;

    /**
     * One foreign route for each nexthop object that foreign routes use. Read before the first deletion of an object.
     */
    private @Nullable Map<Long, RouteMessage> foreignUsers;

    /** Whether {@link #foreignUsers} covers all links. Altered nexthop objects may lead to any link. */
    private boolean foreignUsersOfAllLinks;

    RouteChanges(NetlinkConnection connection, KernelDump last, int oif, List<Failure> failures) {
        this.connection = connection;
        this.altered = last.altered();
        this.groups = last.groups();
        this.indexes = last.indexes();
        this.oif = oif;
        this.failures = failures;
    }

    static boolean handles(Change change) {
        return change instanceof Change.AddRoute
                || change instanceof Change.ReplaceRoute
                || change instanceof Change.DeleteRoute
                || change instanceof Change.SetUnreachable
                || change instanceof Change.AddNexthop
                || change instanceof Change.ReplaceNexthop
                || change instanceof Change.DeleteNexthop;
    }

    /** Finds the replacements that can take effect while their old route exists. It must precede {@link #add}. */
    void prepare(List<Change> changes) throws KernelException {
        for (Change change : changes) {
            if (change instanceof Change.ReplaceRoute replace && canPrepend(replace)) {
                prepended.add(replace);
            }
        }
    }

    /**
     * A deletion takes the first route that matches, so the link or the MTU must tell the two routes apart. And the old
     * route must be the one in use, so that a foreign route in front of it keeps its place. Before Linux 5.18, the
     * deletion of a plain route reads beyond the end of a route with a nexthop object that comes first.
     */
    private boolean canPrepend(Change.ReplaceRoute replace) throws KernelException {
        Route old = replace.before();
        if (!coexist(replace)
                || !old.intact()
                || (old.nexthop() == 0 && replace.after().nexthop() != 0)
                || (linkOf(old) == linkOf(replace.after())
                        && old.mtu() == replace.after().mtu())) {
            return false;
        }
        RouteMessage.requestMatch(connection.request(), old.dst().base());
        return connection.ask(RouteMessage::decode, RouteMessage::isUnreachable).values().stream()
                .anyMatch(used -> used.dst().equals(old.dst()) && used.protocol() == Route.PROTOCOL);
    }

    void add(Change change) throws KernelException {
        if (change instanceof Change.DeleteNexthop delete) {
            String reason = reasonToKeep(delete.nexthop());
            if (!reason.isEmpty()) {
                failures.add(new NetlinkError(Errno.EBUSY, reason).toFailure(change));
                return;
            }
        }
        if (writer == null) {
            writer = connection.request();
        }
        write(writer, change);
        pending.add(change);
        replacing |= change instanceof Change.ReplaceRoute;
        if (writer.count() >= NetlinkConnection.BATCH) {
            flush();
        }
    }

    /** Sends the pending changes, and then deletes the old routes whose replacement exists. */
    void finish() throws KernelException {
        flush();
        if (replaced.isEmpty()) {
            return;
        }
        long end = System.nanoTime() + (Collections.disjoint(replaced, prepended) ? 0 : OVERLAP.toNanos());
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
        for (int first = 0; first < replaced.size(); first += NetlinkConnection.BATCH) {
            deleteReplaced(replaced.subList(first, Math.min(replaced.size(), first + NetlinkConnection.BATCH)));
        }
        replaced.clear();
    }

    /** Sends the pending changes and waits for the kernel's answers. */
    private void flush() throws KernelException {
        if (pending.isEmpty()) {
            return;
        }
        Map<Integer, NetlinkError> errors = connection.execute(message -> null);
        int known = failures.size();
        if (!errors.isEmpty() || replacing) {
            evaluate(errors);
        }
        List<Failure> conflicts = List.copyOf(failures.subList(known, failures.size()));
        pending.clear();
        replacing = false;
        writer = null;
        for (Failure failure : conflicts) {
            if (failure.foreign() && failure.change() instanceof Change.AddRoute add && appendToEqual(add.route())) {
                failures.remove(failure);
            }
        }
    }

    /**
     * A foreign route that leads through the tunnel to the same host is no conflict: it is from the mesh that Onlink replaces. Our route
     * goes behind it, so that its deletion loses no packet. Returns whether our route exists now.
     */
    private boolean appendToEqual(Route route) throws KernelException {
        if (!route.via().isTunnel()
                || KernelDump.lookUp(connection, route.dst().base()).values().stream()
                        .noneMatch(
                                found -> found.oif() == oif && route.gateway().equals(found.gateway()))) {
            return false;
        }
        writeRoute(connection.request(), APPEND, route);
        return connection.execute(message -> null).isEmpty();
    }

    /** Records the failures of the pending changes, and the replacements whose old route must be deleted. */
    private void evaluate(Map<Integer, NetlinkError> errors) {
        for (int index = 0; index < pending.size(); index++) {
            Change change = pending.get(index);
            NetlinkError error = errors.get(index);
            if (error != null && !isAlreadyGone(change, error.errno())) {
                failures.add(error.toFailure(change));
            }
            if (change instanceof Change.ReplaceRoute replace && coexist(replace)) {
                // EEXIST: the new route exists already.
                if (error == null || error.errno() == Errno.EEXIST) {
                    replaced.add(replace);
                } else {
                    keptNexthops.add(replace.before().nexthop());
                }
            }
        }
    }

    private void deleteReplaced(List<Change.ReplaceRoute> batch) throws KernelException {
        MessageWriter to = connection.request();
        batch.forEach(replace -> kernelRoute(replace.before()).writeDelete(to));
        connection.execute(message -> null).forEach((index, error) -> {
            if (error.errno() != Errno.ESRCH) {
                failures.add(error.toFailure(batch.get(index)));
            }
        });
    }

    /**
     * Explains why a nexthop object cannot be deleted: something still uses it and would be deleted too. Empty if it
     * can be.
     */
    private String reasonToKeep(Nexthop nexthop) throws KernelException {
        if (replacing || !replaced.isEmpty()) {
            finish();
        }
        if (keptNexthops.contains(nexthop.id())) {
            return "a route still uses it, because the kernel rejected its replacement";
        }
        Long group = groups.get(nexthop.id());
        if (group != null) {
            // The group would lose this path. Without any path, the kernel deletes the group and its routes.
            return "the foreign nexthop group " + group + " contains it; delete that group first";
        }
        RouteMessage user = foreignUser(nexthop);
        return user == null
                ? ""
                : "the foreign route " + user.dst() + " (protocol " + user.protocol() + ", table " + user.table()
                        + ") uses it and would be deleted too; delete that route first";
    }

    /**
     * A foreign route through the nexthop object, or null. The kernel would silently delete it together with the
     * object. Our own dumps do not contain foreign routes.
     */
    private @Nullable RouteMessage foreignUser(Nexthop nexthop) throws KernelException {
        Map<Long, RouteMessage> known = foreignUsers;
        if (known == null || (!nexthop.intact() && !foreignUsersOfAllLinks)) {
            flush();
            foreignUsersOfAllLinks = !nexthop.intact();
            known = findForeignUsers(foreignUsersOfAllLinks ? 0 : oif);
            foreignUsers = known;
        }
        return known.get(nexthop.id());
    }

    private Map<Long, RouteMessage> findForeignUsers(int device) throws KernelException {
        RouteMessage.requestDumpOfAll(connection.request(), device);
        NetlinkConnection.Answer<RouteMessage> routes = connection.dump(
                Uapi.RTM_NEWROUTE, message -> OwnershipMark.isManaged(message) ? null : RouteMessage.decode(message));
        Map<Long, RouteMessage> found = new HashMap<>();
        routes.orThrow("list the foreign routes").forEach(route -> found.putIfAbsent(route.nexthop(), route));
        return found;
    }

    /** Whether the error says that the object to be deleted does not exist. */
    private static boolean isAlreadyGone(Change change, int errno) {
        return switch (errno) {
            case Errno.ESRCH -> change instanceof Change.DeleteRoute || change instanceof Change.SetUnreachable;
            case Errno.ENOENT -> change instanceof Change.DeleteNexthop;
            default -> false;
        };
    }

    private void write(MessageWriter to, Change change) {
        if (change instanceof Change.AddRoute add) {
            writeRoute(to, add.route().standby() ? APPEND : ADD, add.route());
        } else if (change instanceof Change.ReplaceRoute replace) {
            writeRoute(
                    to, prepended.contains(replace) ? PREPEND : coexist(replace) ? APPEND : REPLACE, replace.after());
        } else if (change instanceof Change.DeleteRoute delete) {
            kernelRoute(delete.route()).writeDelete(to);
        } else if (change instanceof Change.SetUnreachable set) {
            RouteMessage.writeUnreachable(to, set, oif);
        } else if (change instanceof Change.AddNexthop add) {
            NexthopMessage.write(to, ADD, add.nexthop(), oif);
        } else if (change instanceof Change.ReplaceNexthop replace) {
            NexthopMessage.write(to, REPLACE, replace.after(), oif);
        } else if (change instanceof Change.DeleteNexthop delete) {
            NexthopMessage.writeDelete(to, delete.nexthop().id());
        }
    }

    /**
     * Returns whether the new route is added beside the old one.
     * NLM_F_REPLACE replaces the first route with that destination and metric, which may be a foreign one. IPv6 has no
     * other way: it refuses to append a route that differs only in its MTU.
     */
    private static boolean coexist(Change.ReplaceRoute replace) {
        return replace.after().dst().family() == Family.IPV4;
    }

    /** The index of the route's link. Without the link it is one that the kernel refuses. */
    private int linkOf(Route route) {
        return route.via().isTunnel() ? oif : indexes.getOrDefault(route.via().link(), Integer.MAX_VALUE);
    }

    private void writeRoute(MessageWriter to, int flags, Route route) {
        if (route.nexthop() == 0) {
            RouteMessage.writePlain(to, flags, route, linkOf(route));
        } else {
            RouteMessage.writeThrough(to, flags, route);
        }
    }

    /**
     * The kernel's route for a route of the model. If there are several, each call returns the next, so that all get
     * deleted.
     */
    private RouteMessage kernelRoute(Route route) {
        Deque<RouteMessage> found = altered.get(route);
        if (found == null || found.isEmpty()) {
            return RouteMessage.of(route, linkOf(route));
        }
        RouteMessage first = found.removeFirst();
        found.addLast(first);
        return first;
    }
}
