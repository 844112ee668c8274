package io.onlink.observe.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.onlink.core.state.StateDirectory;
import io.onlink.observe.history.HistoryEvent.What;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class HistoryTest {
    private final History history = new History(InstantSource.fixed(Instant.parse("2026-01-02T03:04:05.250Z")));

    @Test
    void anEmptyHistorySaysSo() {
        assertThat(history.text()).isEqualTo("no changes yet\n");
        assertThat(history.json()).isEqualTo("[]\n");
    }

    @Test
    void entriesAreLinesAndObjects() {
        history.add(What.JOINED, "b", "peer b joined", Map.of("node_ip", "172.16.165.244"));
        history.add(What.REFUSED, "c", "a \"b\"\\\n", Map.of());
        assertThat(history.text()).isEqualTo("""
                2026-01-02T03:04:05Z  peer b joined
                2026-01-02T03:04:05Z  a "b"\\

                """);
        assertThat(history.json()).isEqualTo("""
                [{"number":1,"time":"2026-01-02T03:04:05.250Z","change":"joined","peer":"b","text":"peer b joined",\
                "details":{"node_ip":"172.16.165.244"}},
                {"number":2,"time":"2026-01-02T03:04:05.250Z","change":"refused","peer":"c","text":"a \\"b\\"\\\\\\u000a",\
                "details":{}}]
                """);
    }

    @Test
    void theHistoryIsBounded() {
        for (int i = 0; i < 300; i++) {
            history.add(What.JOINED, "b", "n".repeat(5000), Map.of("subnets", "s".repeat(5000)));
        }
        assertThat(history.entries()).hasSize(256);
        assertThat(history.entries().get(0).number()).isEqualTo(45);
        assertThat(history.entries()).allMatch(entry -> entry.text().length() == 512);
        assertThat(history.entries())
                .allMatch(entry -> entry.details().getOrDefault("subnets", "").length() == 512);
        assertThat(history.json().length()).isLessThan(512 * 1024);
    }

    @Test
    void entriesAreLoggedWithKeysAndValues() {
        Logger logger = (Logger) LoggerFactory.getLogger(History.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(ch.qos.logback.classic.Level.INFO);
        try {
            history.addAndLog(What.DIED, "b", "peer b died", Map.of("node_ip", "172.16.165.244"));
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
        assertThat(lines.list).singleElement().satisfies(line -> {
            assertThat(line.getFormattedMessage()).isEqualTo("peer b died");
            assertThat(line.getKeyValuePairs())
                    .extracting(pair -> pair.key + "=" + pair.value)
                    .containsExactly("change=died", "peer=b", "node_ip=172.16.165.244");
        });
    }

    private static History storedIn(StateDirectory state) {
        History stored = new History(InstantSource.fixed(Instant.parse("2026-01-02T03:04:05.250Z")));
        stored.keepIn(state);
        return stored;
    }

    @Test
    void historySurvivesARestart(@TempDir Path state) {
        History first;
        try (StateDirectory disk = StateDirectory.ofAgent(state)) {
            first = storedIn(disk);
            for (int i = 0; i < 300; i++) {
                first.add(What.REPAIRED, "", "a b\n100 % grün+", Map.of("command", ""));
            }
        }
        // On a slow disk, the write of the history file can finish after StateDirectory.close() has returned, so the
        // test polls.
        History second = await().until(
                        () -> storedIn(StateDirectory.of(state)),
                        read -> !read.entries().isEmpty());
        assertThat(second.entries()).hasSize(256).isEqualTo(first.entries());
        second.add(What.LEFT, "b", "peer b left", Map.of());
        assertThat(second.entries())
                .hasSize(256)
                .last()
                .extracting(HistoryEvent::number)
                .isEqualTo(301L);
    }

    @Test
    void lineOfTheFirstFormatIsRead() {
        assertThat(HistoryEvent.parse("7 1767323045250 JOINED b peer+b+joined node_ip 192.0.2.2"))
                .isEqualTo(new HistoryEvent(
                        7,
                        Instant.parse("2026-01-02T03:04:05.250Z"),
                        What.JOINED,
                        "b",
                        "peer b joined",
                        Map.of("node_ip", "192.0.2.2")));
    }

    @Test
    void unusableFileCostsOnlyTheStoredHistory(@TempDir Path state) throws IOException {
        Files.createDirectories(state.resolve("history/in-the-way"));
        StateDirectory disk = StateDirectory.of(state);
        History stored = storedIn(disk);
        stored.add(What.LEFT, "b", "peer b left", Map.of());
        assertThat(stored.text()).contains("peer b left");
        assertThat(disk.problem().orElseThrow().isNote()).isTrue();
    }
}
