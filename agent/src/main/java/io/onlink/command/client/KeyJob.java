package io.onlink.command.client;

import io.onlink.base.error.ExitException;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.status.JobLines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A job for the agent that concerns the mesh key or the members. A change takes two jobs. The first job ends with a
 * statement of what would change, and the second job gets the authority's signature of that statement.
 *
 * @param words the request, as {@code KeysApi} describes it
 * @param statement a regular expression that the statement must match, so that the agent cannot get a signature for
 *     another order than the user has given
 */
public record KeyJob(String words, String statement) {
    private static final String ROTATION = "rotate .+|" + JobLines.HOSTS_ARE_GONE;

    private static final Duration POLL = Duration.ofMillis(50);

    /** The result of a finished job. {@code statement} describes the change that the job has planned, if any. */
    public record Result(UUID id, Optional<String> statement, String error) {
        public Result orThrow() throws ExitException {
            if (!error.isEmpty()) {
                throw new ExitException(1, error);
            }
            return this;
        }
    }

    /** The part of a job's transcript that one poll has fetched. {@code lines} counts the lines of this part. */
    public record News(
            int lines, List<String> output, List<String> errors, Optional<String> statement, boolean ended) {}

    public static KeyJob list(boolean json) {
        return new KeyJob("list/" + (json ? "json" : "text"), "");
    }

    public static KeyJob planRotation(boolean force, boolean signs) {
        return new KeyJob((force ? "plan/force" : "plan/rotate") + signing(signs), ROTATION);
    }

    public static KeyJob rotate(UUID plan, String approval) {
        return new KeyJob("rotate/" + plan + "/" + approval, "");
    }

    public static KeyJob planRemoval(NodeName host, boolean signs) {
        return new KeyJob("describe/" + host + signing(signs), "remove " + Pattern.quote(host.text()) + " .+");
    }

    /** Returns the job that removes a host. Unless the mesh key is kept, the job also plans the rotation. */
    public static KeyJob remove(NodeName host, boolean keepKey, boolean force, String approval) {
        return new KeyJob(
                "remove/" + host + (keepKey ? "/keep/" : force ? "/force/" : "/rotate/") + approval,
                keepKey ? "" : ROTATION);
    }

    /** Returns the job that hands a signed removal to the agent. */
    public static KeyJob revoke(Removal removal) {
        return new KeyJob("revoke/" + removal.toString().replace(' ', '/'), "");
    }

    /** Returns the job that lists the hosts to forget: by default, all gone hosts. */
    public static KeyJob planForgetting(List<NodeName> hosts, boolean signs) {
        if (hosts.isEmpty()) {
            return new KeyJob("gone" + signing(signs), "forget .+");
        }
        String named = hosts.stream().map(host -> Pattern.quote(host.text())).collect(Collectors.joining("|"));
        return new KeyJob(
                "gone/" + hosts.stream().map(NodeName::text).collect(Collectors.joining(",")) + signing(signs),
                "forget [0-9]+ (?:(?:" + named + ")(?:,|$))++");
    }

    public static KeyJob forget(UUID plan, String approval) {
        return new KeyJob("forget/" + plan + "/" + approval, "");
    }

    /** Starts this job, and passes each line of its output on until the job ends. */
    public Result run(AgentClient agent, Consumer<String> output) throws ExitException {
        JobClient jobs = new JobClient(agent);
        UUID id = jobs.start(this);
        List<String> errors = new ArrayList<>();
        Optional<String> proposed = Optional.empty();
        for (int position = 0; ; LockSupport.parkNanos(POLL.toNanos())) {
            News news = jobs.news(this, id, position);
            position += news.lines;
            errors.addAll(news.errors);
            proposed = proposed.or(news::statement);
            news.output.forEach(output);
            if (news.ended) {
                return new Result(id, proposed, String.join("\n", errors));
            }
        }
    }

    private static String signing(boolean signs) {
        return "/" + (signs ? "signed" : KnownNode.NONE);
    }

    News news(String page, boolean ended) {
        return new News(
                (int) page.lines().count(),
                lines(page, JobLines.OUTPUT).toList(),
                lines(page, JobLines.ERROR).toList(),
                lines(page, JobLines.STATEMENT).findFirst().map(text -> Answers.checked(text, statement)),
                ended);
    }

    private static Stream<String> lines(String page, char kind) {
        return page.lines().filter(line -> line.indexOf(kind) == 0).map(line -> line.substring(1));
    }
}
