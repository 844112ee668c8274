package io.onlink.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SharedAddressesTest {
    private static final String C = "c 192.0.2.3 10.42.3.0/24";
    private static final String D = "d 192.0.2.3 10.42.4.0/24";

    private final SharedAddresses report = new SharedAddresses(Claims.one("a 192.0.2.1"), Statuses.history());

    /** At that second, gossip hears these hosts. The host {@code replaced} loses its routes, unless it is empty. */
    private void hear(int second, String hosts, String replaced) {
        List<Advertisement> alive = Claims.of(hosts);
        Map<NodeName, Departure> departed = replaced.isEmpty()
                ? Map.of()
                : Map.of(new NodeName(replaced), new Departure(Departure.Cause.REPLACED, 0));
        report.follow(
                new PassReport.News(alive, alive, List.of(), Set.of(), OptionalLong.empty(), departed, List.of()),
                TimeUnit.SECONDS.toNanos(second));
    }

    private List<Problem> at(int second) {
        return report.problems(TimeUnit.SECONDS.toNanos(second));
    }

    private void alternate() {
        hear(0, C, "");
        hear(100, D, "c");
        hear(120, C, "d");
        hear(140, D, "c");
    }

    @Test
    void hostsThatAlternateAreOneProblemThatHidesTheirPaths() {
        alternate();
        List<Problem> all = new ArrayList<>(at(141));
        all.add(Code.GUARD_DROPS.error("drops from c").about("c"));
        all.add(Code.NO_TUNNEL.error("no tunnel to d").about("d"));
        all.add(Code.NO_TUNNEL.error("no tunnel to b").about("b"));

        assertThat(Problem.causesAmong(all))
                .map(Problem::text)
                .containsExactly("these running hosts have the same address 192.0.2.3: c, d", "no tunnel to b");
    }

    @Test
    void successorOfADeadHostIsNoProblem() {
        hear(0, C, "");
        hear(100, D, "c");
        hear(135, D, "");
        assertThat(at(140)).isEmpty();
    }

    @Test
    void problemLastsWhileAnArpEntryHidesOneHost() {
        alternate();
        hear(230, D, "");
        assertThat(at(230)).isNotEmpty();
    }

    @Test
    void problemEndsAfterOneHostIsOff() {
        alternate();
        assertThat(at(319)).isNotEmpty();
        assertThat(at(321)).isEmpty();
    }

    @Test
    void problemEndsAtOnceWithAnotherAddress() {
        alternate();
        hear(145, D + "\nc 192.0.2.9 10.42.3.0/24", "");
        assertThat(at(145)).isEmpty();
    }
}
