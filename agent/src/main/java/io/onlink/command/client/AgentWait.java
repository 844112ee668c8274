package io.onlink.command.client;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ip;
import io.onlink.command.system.Service;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Progress;
import io.onlink.core.status.Progress.Stage;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Waits until the agent of a new host is in the mesh, and says what it waits for. */
public final class AgentWait {
    /** The usual limit for steps that depend on other hosts. The fallback to the UDP carrier needs about 20 s. */
    public static final Duration PATIENCE = Duration.ofSeconds(45);
    /** The limit for steps that depend only on this host, such as the agent's start. It suits a very slow host. */
    private static final Duration SLOW = Duration.ofMinutes(5);

    private static final Duration RETRY = Duration.ofMillis(250);
    private static final Duration QUIET = Duration.ofSeconds(3);
    private static final int PING_MILLIS = 1000;
    private static final int MAX_CAUSES = 3;

    private final AgentClient client;
    private final PrintStream out;
    private final Duration patience;
    private final Predicate<Duration> ended;

    /** Creates a waiter. {@code ended} gets how long the agent has not answered, and says whether it has failed. */
    public AgentWait(AgentLocation agent, PrintStream out, Duration patience, Predicate<Duration> ended) {
        this.client = AgentClient.at(agent);
        this.out = out;
        this.patience = patience;
        this.ended = ended;
    }

    /**
     * Returns when the agent is ready and, with {@code needsPeer}, a packet has passed through the tunnel.
     *
     * @throws ExitException with the cause if that does not happen
     */
    public void await(boolean needsPeer) throws ExitException {
        long start = System.nanoTime();
        Progress now = firstAnswer(start);
        // A host that starts slowly also exchanges keys and probes slowly.
        long limit = patience.toNanos() + 2 * (System.nanoTime() - start);
        Set<String> told = new HashSet<>(Set.of(""));
        long since = System.nanoTime();
        while (!isDone(now, needsPeer)) {
            if (now.stage().compareTo(Stage.ALONE) < 0 && told.add(now.text())) {
                out.println(now.text());
            }
            long time = System.nanoTime();
            since = now.stage() == Stage.WORKING ? time : since;
            if (time - since > limit || time - start > SLOW.toNanos() + limit) {
                throw ExitException.unavailable("not connected; the agent keeps trying\n" + causes(now));
            }
            LockSupport.parkNanos(RETRY.toNanos());
            Optional<Progress> next = client.progress();
            now = next.isPresent() ? next.get() : firstAnswer(start);
        }
        out.println(
                now.stage() == Stage.UNANSWERED
                        ? "the agent runs, and has not confirmed a path to a peer yet; see 'onlink status'"
                        : now.text());
    }

    /** Polls {@code objections} each second until the list is empty or the limit has passed. Returns the last list. */
    public static <T> List<T> untilNone(Supplier<List<T>> objections, Duration limit) {
        long start = System.nanoTime();
        List<T> last = objections.get();
        while (!last.isEmpty() && System.nanoTime() - start < limit.toNanos()) {
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            last = objections.get();
        }
        return last;
    }

    /** Polls the condition each second, and returns whether it became true within the limit. */
    public static boolean until(BooleanSupplier condition, Duration limit) {
        return untilNone(() -> condition.getAsBoolean() ? List.of() : List.of(false), limit)
                .isEmpty();
    }

    private Progress firstAnswer(long start) throws ExitException {
        boolean told = false;
        long silentSince = System.nanoTime();
        while (true) {
            Optional<Progress> progress = client.progress();
            if (progress.isPresent()) {
                return progress.get();
            }
            if (ended.test(Duration.ofNanos(System.nanoTime() - silentSince))) {
                throw ExitException.unavailable("the agent does not start" + Service.lastError());
            }
            long waited = System.nanoTime() - start;
            if (waited > SLOW.toNanos()) {
                throw ExitException.unavailable("the agent is still starting; run 'onlink status' later");
            }
            if (!told && waited > QUIET.toNanos()) {
                told = true;
                out.println("waiting for the agent to start");
            }
            LockSupport.parkNanos(Math.max(RETRY.toNanos(), waited / 10));
        }
    }

    private static boolean isDone(Progress progress, boolean needsPeer) {
        return switch (progress.stage()) {
            case WORKING, WAITING -> false;
            case UNANSWERED, ALONE -> !needsPeer;
            case UNTESTED -> !needsPeer || progress.peers().stream().anyMatch(AgentWait::answers);
            case CONNECTED -> true;
        };
    }

    private static boolean answers(Ip peer) {
        try {
            return InetAddress.getByAddress(peer.bytes()).isReachable(PING_MILLIS);
        } catch (IOException e) {
            return false;
        }
    }

    private String causes(Progress last) {
        String causes = Problem.causesAmong(client.problems()).stream()
                .limit(MAX_CAUSES)
                .map(one -> (one.isNote() ? "note      " : "problem   ")
                        + one.text()
                        + (one.fix().isEmpty() ? "" : "\nfix       " + one.fix()))
                .collect(Collectors.joining("\n"));
        if (last.stage() == Stage.ALONE) {
            return ("problem   no other host has joined; the seeds of the invitation may be this host itself\nfix"
                            + "       compare 'seed' and 'node-ip' in 'onlink config' on both hosts\n"
                            + causes)
                    .strip();
        }
        return causes.isEmpty() ? "problem   no packet has passed through the tunnel; see 'onlink status'" : causes;
    }
}
