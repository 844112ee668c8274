package io.onlink.observe.history;

import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * This class has the problems of all parts of the agent, and writes log and history when one begins or ends. A problem
 * that another one explains is written only if it outlasts that cause. Any thread may use it.
 */
final class ProblemBook {
    /** One update writes this many lines of each kind. The rest is logged as a number. */
    private static final int MAX_LINES = 16;

    private static final Set<Code> SEVERE = EnumSet.of(Code.LOOP_HANGS, Code.WRONG_KEY, Code.KEY_FILE, Code.ISOLATED);

    /** These have a kind of history event of their own. */
    private static final Set<Code> RECORDED = EnumSet.of(Code.ISOLATED, Code.ROUTE_CONFLICT);

    private static final Logger LOG = LoggerFactory.getLogger(ProblemLog.class);

    private final History history;
    private final Map<ProblemLog, List<Problem>> byPart = new LinkedHashMap<>();
    private final Set<Problem> written = new LinkedHashSet<>();

    ProblemBook(History history) {
        this.history = history;
    }

    synchronized void update(ProblemLog part, List<Problem> now) {
        byPart.put(part, now);
        Set<Problem> all = new LinkedHashSet<>();
        byPart.values().forEach(all::addAll);
        Set<Problem> causes = Set.copyOf(Problem.causesAmong(all));
        List<Problem> begun = all.stream()
                .filter(one -> causes.contains(one) && !written.contains(one))
                .toList();
        List<Problem> ended = written.stream().filter(one -> !all.contains(one)).toList();
        written.retainAll(all);
        written.addAll(begun);
        write(begun, false);
        write(ended, true);
    }

    private void write(Collection<Problem> news, boolean ended) {
        for (Problem problem : news.stream().limit(MAX_LINES).toList()) {
            String text = ended ? "resolved: " + problem.text() : problem.toString();
            Level level = SEVERE.contains(problem.code()) ? Level.ERROR : Level.WARN;
            LOG.atLevel(ended || problem.isNote() ? Level.INFO : level).log("{}", text);
            if (!problem.isNote() && !RECORDED.contains(problem.code())) {
                history.add(
                        ended ? HistoryEvent.What.RESOLVED : HistoryEvent.What.PROBLEM,
                        problem.subject(),
                        text,
                        Map.of("code", problem.code().label()));
            }
        }
        if (news.size() > MAX_LINES) {
            LOG.info(
                    "and {} more {}",
                    news.size() - MAX_LINES,
                    ended ? "are resolved" : "problems; see 'onlink status'");
        }
    }
}
