package io.onlink.observe.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.Code;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemLogTest {
    private final History history = new History(InstantSource.system());
    private final ProblemLog host = new ProblemLog(history);
    private final ProblemLog paths = new ProblemLog(history);

    private List<String> lines() {
        return history.entries().stream().map(HistoryEvent::text).toList();
    }

    @Test
    void consequenceIsWrittenOnlyIfItOutlastsItsCause() {
        host.update(List.of(Code.NODE_IP.error("no address")));
        paths.update(List.of(
                Code.NO_TUNNEL.error("b fails").about("b"),
                Code.NO_TUNNEL.error("c fails").about("c")));
        paths.update(List.of(Code.NO_TUNNEL.error("c fails").about("c")));
        assertThat(lines()).containsExactly("no address");

        host.update(List.of());
        paths.update(List.of());
        assertThat(lines()).containsExactly("no address", "c fails", "resolved: no address", "resolved: c fails");
    }

    @Test
    void causeOfTheLastRunHidesNothing() {
        host.update(List.of(Code.NODE_IP.error("no address")));
        history.beginRun();
        new ProblemLog(history).update(List.of(Code.NO_SEED.error("no seed")));
        assertThat(lines()).containsExactly("no address", "no seed");
    }
}
