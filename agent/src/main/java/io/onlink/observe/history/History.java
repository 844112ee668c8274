package io.onlink.observe.history;

import io.onlink.base.http.Json;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Recent changes on this node, for {@code onlink history}. Any thread. */
public final class History {
    /** Entries that are kept. The oldest is dropped first. */
    public static final int MAX_ENTRIES = 256;

    private static final Logger LOG = LoggerFactory.getLogger(History.class);

    private final InstantSource clock;
    private final Deque<HistoryEvent> entries = new ArrayDeque<>();
    private volatile ProblemBook problems = new ProblemBook(this);
    private long number;
    private @Nullable ListFile<HistoryEvent> file;

    /** The clock is for display only. */
    public History(InstantSource clock) {
        this.clock = clock;
    }

    /** Forgets the problems of the last run in this process, so that they explain none of the next run. */
    public void beginRun() {
        problems = new ProblemBook(this);
    }

    ProblemBook problems() {
        return problems;
    }

    /** Continues the history of earlier runs, and stores each later entry. Call it before the first entry. */
    public synchronized void keepIn(StateDirectory state) {
        file = ListFile.history(state, HistoryEvent::parse);
        entries.addAll(file.last());
        number = entries.isEmpty() ? 0 : entries.getLast().number();
    }

    /**
     * Adds an entry that the caller has logged.
     *
     * @param peer the peer it is about; empty if none
     * @param details facts by key, in order, for log collectors
     */
    public void add(HistoryEvent.What what, String peer, String text, Map<String, String> details) {
        append(what, peer, text, details);
    }

    /** Adds an entry and logs it, with its details as keys and values. */
    public void addAndLog(HistoryEvent.What what, String peer, String text, Map<String, String> details) {
        HistoryEvent entry = append(what, peer, text, details);
        LoggingEventBuilder line = LOG.atInfo().addKeyValue("change", what.word());
        if (!peer.isEmpty()) {
            line = line.addKeyValue("peer", peer);
        }
        for (Map.Entry<String, String> detail : entry.details().entrySet()) {
            line = line.addKeyValue(detail.getKey(), detail.getValue());
        }
        line.log("{}", entry.text());
    }

    private synchronized HistoryEvent append(
            HistoryEvent.What what, String peer, String text, Map<String, String> details) {
        HistoryEvent entry = new HistoryEvent(++number, clock.instant(), what, peer, text, details);
        entries.addLast(entry);
        if (entries.size() > MAX_ENTRIES) {
            entries.removeFirst();
        }
        if (file != null) {
            file.keep(entries());
        }
        return entry;
    }

    /** The oldest first. */
    public synchronized List<HistoryEvent> entries() {
        return List.copyOf(entries);
    }

    /** One line for each entry, the oldest first. */
    public String text() {
        List<HistoryEvent> all = entries();
        return all.isEmpty()
                ? "no changes yet\n"
                : all.stream().map(History::line).collect(Collectors.joining());
    }

    private static String line(HistoryEvent entry) {
        return entry.at().truncatedTo(ChronoUnit.SECONDS) + "  " + entry.text() + "\n";
    }

    /** A JSON array with one object a line, the oldest first (RFC 8259). */
    public String json() {
        return Json.lines(entries().stream().map(History::object).toList());
    }

    private static Map<String, Object> object(HistoryEvent entry) {
        return Json.object(
                "number", entry.number(),
                "time", entry.at().truncatedTo(ChronoUnit.MILLIS),
                "change", entry.what().word(),
                "peer", entry.peer(),
                "text", entry.text(),
                "details", entry.details());
    }
}
