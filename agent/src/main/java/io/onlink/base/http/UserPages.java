package io.onlink.base.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Selects the agent's HTTP pages that every local user may read, and limits the rate of those that send packets. They
 * serve {@code status}, {@code members}, {@code paths}, {@code services}, {@code ping} and {@code ip}.
 */
public final class UserPages {
    /** The pages that ask no other host. As in {@link Endpoint#path}, a final slash stands for all pages below it. */
    private static final Set<String> LOCAL = Set.of(
            "/v1/status",
            "/v1/status?brief",
            "/v1/status.json",
            "/v1/table/",
            "/v1/watch/",
            "/v1/check",
            "/v1/mesh-settings",
            "/v1/ip/",
            "/v1/services",
            "/v1/services.json",
            "/v1/paths",
            "/v1/paths.tty",
            "/v1/paths.json",
            "/v1/paths/to/",
            "/v1/paths.tty/to/",
            "/v1/paths.json/to/");

    private static final Set<String> OF_OTHER_HOSTS = Set.of(
            "/v1/status/",
            "/v1/status.tty/",
            "/v1/status.json/",
            "/v1/check/",
            "/v1/members",
            "/v1/members.json",
            "/v1/paths/all",
            "/v1/paths.json/all");

    private static final String PING = "/v1/ping/";

    /**
     * The least mean time between two pings of users, and between two of their queries to other agents, in nanoseconds.
     * Peers answer five queries a second.
     */
    private static final long PINGS_APART = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long QUESTIONS_APART = TimeUnit.MILLISECONDS.toNanos(500);

    /** Nanoseconds that each member adds to {@link #QUESTIONS_APART}, because a query may go to all members. */
    private static final long FOR_EACH_MEMBER = TimeUnit.MILLISECONDS.toNanos(5);

    /** The most open queries of users to other agents: half the agent's limit, so that root can always ask. */
    private static final int OPEN_QUESTIONS = 2;

    private static final int OPEN_PINGS = 16;

    private UserPages() {}

    /** Whether an ordinary user may get this page. */
    public static boolean has(String page) {
        String parent = page.substring(0, page.lastIndexOf('/') + 1);
        return Stream.of(page, parent)
                .anyMatch(path -> LOCAL.contains(path) || OF_OTHER_HOSTS.contains(path) || path.equals(PING));
    }

    /**
     * Returns the endpoints that ordinary users may call, with rate limits on those that send packets. {@code members}
     * supplies the size of the mesh.
     */
    public static List<Endpoint> among(List<Endpoint> all, IntSupplier members, LongSupplier clock) {
        Limit pings = new Limit(OPEN_PINGS, () -> PINGS_APART, clock);
        Limit questions =
                new Limit(OPEN_QUESTIONS, () -> QUESTIONS_APART + FOR_EACH_MEMBER * members.getAsInt(), clock);
        return all.stream()
                .filter(one -> one.method().equals("GET") && has(one.path()))
                .map(one -> LOCAL.contains(one.path()) ? one : (one.path().equals(PING) ? pings : questions).on(one))
                .toList();
    }

    /** Limits the rate and the number of open requests. Only the thread of the users' HTTP server uses this class. */
    private static final class Limit {
        private final List<CompletableFuture<Response>> open = new ArrayList<>();
        private final int most;
        private final LongSupplier cost;
        private final LongSupplier clock;
        private final Budget budget;

        Limit(int most, LongSupplier cost, LongSupplier clock) {
            this.most = most;
            this.cost = cost;
            this.clock = clock;
            this.budget = new Budget(clock.getAsLong());
        }

        Endpoint on(Endpoint page) {
            return new Endpoint(page.method(), page.path(), false, argument -> {
                open.removeIf(CompletableFuture::isDone);
                if (open.size() >= most || budget.untilDue(clock.getAsLong()) > 0) {
                    return CompletableFuture.completedStage(Response.text(
                            429, "the users of this host ask other hosts too often; try again later, or as root"));
                }
                budget.spend(cost.getAsLong(), clock.getAsLong());
                CompletableFuture<Response> answer =
                        page.respond().apply(argument).toCompletableFuture();
                open.add(answer);
                return answer;
            });
        }
    }
}
