package io.onlink.observe.history;

import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The problems of one part of the agent. Writes log and history when one begins or ends. Any thread. */
public final class ProblemLog {
    /** Lines of one kind from one update. The rest is logged as a number. */
    private static final int MAX_LINES = 16;

    private static final Set<Code> SEVERE = EnumSet.of(Code.LOOP_HANGS, Code.WRONG_KEY, Code.KEY_FILE, Code.ISOLATED);

    /** These have a kind of history event of their own. */
    private static final Set<Code> RECORDED = EnumSet.of(Code.ISOLATED, Code.ROUTE_CONFLICT);

    private static final Logger LOG = LoggerFactory.getLogger(ProblemLog.class);

    private final History history;
    private volatile List<Problem> current = List.of();

    public ProblemLog(History history) {
        this.history = history;
    }

    /** As of the last update. */
    public List<Problem> current() {
        return current;
    }

    /** Replaces the problems. One whose text changes ends and begins again. */
    public synchronized void update(List<Problem> now) {
        write(now, current, false);
        write(current, now, true);
        current = List.copyOf(now);
    }

    private void write(List<Problem> these, List<Problem> without, boolean ended) {
        Set<Problem> news = new LinkedHashSet<>(these);
        without.forEach(news::remove);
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
