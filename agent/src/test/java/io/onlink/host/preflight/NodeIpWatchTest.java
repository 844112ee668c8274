package io.onlink.host.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeIpWatchTest {
    private static final Dump ANY = new Dump(List.of(), Table.EMPTY, Set.of(), false, true);
    private static final Ipv4 OTHER = Ipv4.parse("192.0.2.5");

    private Optional<Ipv4> found = Optional.of(OTHER);
    private int checks;
    private final NodeIpWatch watch = new NodeIpWatch((dump, heard) -> found, false, () -> checks++);

    private Optional<Ipv4> checkAfter(Duration time) {
        return watch.check(ANY, true, time.toNanos());
    }

    @Test
    void answerThroughALateRouteDoesNotConfirmTheOldAddress() {
        NodeIpWatch member = new NodeIpWatch((dump, heard) -> found.filter(any -> !heard), false, () -> {});
        assertThat(member.check(ANY, true, 0)).isEmpty();
        assertThat(member.check(ANY, true, NodeIpWatch.SETTLED.toNanos())).contains(OTHER);
    }

    @Test
    void newHostMovesAtOnceUntilItHasJoined() {
        NodeIpWatch fresh = new NodeIpWatch((dump, heard) -> found, true, () -> {});
        assertThat(fresh.check(ANY, true, 0)).contains(OTHER);
        found = Optional.empty();
        assertThat(fresh.check(ANY, true, 1)).isEmpty();
        found = Optional.of(OTHER);
        assertThat(fresh.check(ANY, true, 2)).isEmpty();
    }

    @Test
    void shortLossOfTheNodeIpIsIgnored() {
        assertThat(checkAfter(Duration.ofSeconds(100))).isEmpty();
        assertThat(checkAfter(Duration.ofSeconds(104))).isEmpty();
        found = Optional.empty();
        assertThat(checkAfter(Duration.ofSeconds(105))).isEmpty();
        found = Optional.of(OTHER);
        assertThat(checkAfter(Duration.ofSeconds(106))).isEmpty();
        assertThat(checks).isEqualTo(2);
    }

    @Test
    void aLastingNodeIpChangeIsReported() {
        assertThat(checkAfter(Duration.ofSeconds(-3))).isEmpty();
        assertThat(checks).isEqualTo(1);
        assertThat(checkAfter(Duration.ofSeconds(2))).contains(OTHER);
    }
}
