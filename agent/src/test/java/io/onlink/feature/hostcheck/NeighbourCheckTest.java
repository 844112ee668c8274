package io.onlink.feature.hostcheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.core.status.Problem;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.NeighbourTable;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The scenario notifications fills a real table. */
class NeighbourCheckTest {
    private final NeighbourCheck check = new NeighbourCheck();

    private List<Problem> after(int seconds, int limit, long overflows) {
        check.follow(
                List.of(new NeighbourTable(Family.IPV4, limit, overflows)),
                Duration.ofSeconds(seconds).toNanos());
        return check.problems();
    }

    @Test
    void overflowIsReportedForTwoMinutesOrUntilTheLimitRises() {
        assertThat(after(0, 1024, 7)).as("overflows before the start").isEmpty();
        assertThat(after(30, 1024, 8))
                .map(Problem::command)
                .containsExactly(
                        "sysctl -w net.ipv4.neigh.default.gc_thresh3=4096 net.ipv4.neigh.default.gc_thresh2=2048");
        assertThat(after(149, 1024, 8)).hasSize(1);
        assertThat(after(150, 1024, 8)).isEmpty();
        assertThat(after(180, 1024, 9)).hasSize(1);
        assertThat(after(190, 4096, 20)).isEmpty();
    }

    @Test
    @Tag("netns")
    void namespaceSeesBothTables() throws Exception {
        Namespace.inside(() -> assertThat(NeighbourTable.read())
                .filteredOn(table -> table.limit() > 0)
                .map(NeighbourTable::family)
                .containsExactly(Family.IPV4, Family.IPV6));
    }
}
