package io.onlink.observe.history;

import io.onlink.core.status.Problem;
import java.util.List;

/** The problems of one part of the agent. {@link ProblemBook} writes them to log and history. Any thread. */
public final class ProblemLog {
    private final ProblemBook book;
    private volatile List<Problem> current = List.of();

    public ProblemLog(History history) {
        this.book = history.problems();
    }

    /** As of the last update. */
    public List<Problem> current() {
        return current;
    }

    /** Replaces the problems. One whose text changes ends and begins again. */
    public synchronized void update(List<Problem> now) {
        if (!now.equals(current)) {
            List<Problem> copy = List.copyOf(now);
            book.update(this, copy);
            current = copy;
        }
    }
}
