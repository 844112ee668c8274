package io.onlink.observe.history;

import io.onlink.base.inet.Prefix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the program that changed one of our routes. The kernel names the netlink port of a change. A process's first
 * socket has its process ID as port (man 7 netlink).
 *
 * <p>Any thread. Times are nanoseconds of one monotonic clock.
 */
public final class ChangeAttribution {
    /** Destinations that are remembered. The oldest is dropped first. */
    static final int MAX_CHANGES = 1024;

    /** A change can explain differences that are found within this time. */
    private static final long EXPLAINS = TimeUnit.SECONDS.toNanos(10);

    /** Many changes often come from one process, so its name is looked up once a second at most. */
    private static final long NAME_CACHED = TimeUnit.SECONDS.toNanos(1);

    private final Path proc;
    private final Map<Prefix, ForeignChange> byDestination = new LinkedHashMap<>();

    /** The last change of a link or nexthop object, which may have removed routes too. */
    private @Nullable ForeignChange other;

    private @Nullable ForeignChange lastLookup;

    private static final class ForeignChange {
        private final Program program;
        private final long at;
        private long explainsUntil;

        ForeignChange(Program program, long at) {
            this.program = program;
            this.at = at;
            this.explainsUntil = at + EXPLAINS;
        }
    }

    /**
     * The program behind a change.
     *
     * @param port netlink port, as an unsigned number
     * @param command name of the process with that ID; empty if it has ended or is hidden
     */
    public record Program(long port, String command) {
        @Override
        public String toString() {
            return command.isEmpty() ? "process " + port + " (ended or hidden)" : command + " (pid " + port + ")";
        }
    }

    /** Looks up processes in /proc. */
    public ChangeAttribution() {
        this(Path.of("/proc"));
    }

    ChangeAttribution(Path proc) {
        this.proc = proc;
    }

    /**
     * Records a change by another program.
     *
     * @param dst destination of the route; null for a link or nexthop object
     */
    public synchronized void changed(@Nullable Prefix dst, int port, long now) {
        ForeignChange change = new ForeignChange(program(port, now), now);
        if (dst == null) {
            other = change;
            return;
        }
        byDestination.remove(dst);
        byDestination.put(dst, change);
        if (byDestination.size() > MAX_CHANGES) {
            byDestination.remove(byDestination.keySet().iterator().next());
        }
    }

    private Program program(int port, long now) {
        long id = Integer.toUnsignedLong(port);
        ForeignChange known = lastLookup;
        if (known == null || known.program.port() != id || now - known.at > NAME_CACHED) {
            known = new ForeignChange(new Program(id, command(port)), now);
            lastLookup = known;
        }
        return known.program;
    }

    /** Negative ports belong to further sockets of a process and are no process ID. */
    private String command(int port) {
        if (port <= 0) {
            return "";
        }
        try {
            return Files.readString(proc.resolve(port + "/comm")).strip().replaceAll("[^\\x20-\\x7e]", "?");
        } catch (IOException ended) {
            return "";
        }
    }

    /**
     * The program that changed the route to this destination or, if none is known, a link or nexthop object. A change
     * explains only differences that are found at the same time.
     *
     * <p>Empty for port 0. That is the kernel, also on behalf of {@code ip link set down} and {@code sysctl}.
     */
    public synchronized Optional<Program> of(@Nullable Prefix dst, long now) {
        ForeignChange route = dst == null ? null : byDestination.get(dst);
        ForeignChange change = route == null || now - route.explainsUntil > 0 ? other : route;
        if (change == null || now - change.explainsUntil > 0) {
            return Optional.empty();
        }
        change.explainsUntil = now;
        return change.program.port() == 0 ? Optional.empty() : Optional.of(change.program);
    }
}
