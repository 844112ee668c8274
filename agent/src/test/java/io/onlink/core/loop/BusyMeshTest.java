package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.member.Reachability;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Hosts join a mesh of 1,000 in a stream, so the loop may run one pass in about 0.7 s. */
class BusyMeshTest {
    private final DrivenAgent driven = new DrivenAgent(0, true);
    private int hosts = 1000;

    private String lines(int first) {
        return IntStream.range(first, hosts)
                .mapToObj(i -> "n%d 172.20.%d.%d 10.42.%2$d.%3$d/32".formatted(i, i / 250 + 2, i % 250 + 1))
                .collect(Collectors.joining("\n"));
    }

    private MembershipSnapshot withOneMore() {
        hosts++;
        return Claims.alive(lines(0));
    }

    private void join(long eventAt) throws InterruptedException {
        driven.events.gossip(withOneMore(), eventAt, eventAt);
        driven.step(0);
    }

    private int routes() {
        return driven.status().routesInstalled();
    }

    @BeforeEach
    void firstJoinsGetTheirRoutesAtOnce() throws InterruptedException {
        for (int i = 0; i < 4; i++) {
            driven.events.gossip(withOneMore());
            driven.step(0.01);
            assertThat(routes()).isEqualTo(hosts);
        }
    }

    @Test
    void furtherSnapshotsWaitOnlyForAShortRestAndCountFromTheFirst() throws InterruptedException {
        join(11);
        join(22);
        assertThat(driven.reports).hasSize(4);
        assertThat(driven.idleSeconds()).isBetween(0.01, 0.03);

        driven.step(0.03);
        assertThat(routes()).isEqualTo(hosts);
        assertThat(driven.lastReport().trigger()).isEqualTo(Trigger.EVENT);
        assertThat(driven.lastReport().news().eventAt()).hasValue(11);
    }

    @Test
    void deathsBetweenTwoSnapshotsShareAPass() throws InterruptedException {
        List<Advertisement> all = withOneMore().alive();
        List<Advertisement> dead = all.subList(0, 2);
        driven.events.gossip(Claims.alive(lines(2)));
        driven.step(0);
        driven.step(0.03);
        assertThat(routes()).isEqualTo(hosts);

        for (Advertisement host : dead) {
            driven.events.answered(host.name(), host.boot(), Reachability.NO_ANSWER);
            driven.step(0.1);
        }
        assertThat(driven.reports).hasSize(5);
        driven.step(0.5);
        assertThat(driven.reports).hasSize(6);
        assertThat(driven.lastReport().news().departed())
                .containsOnlyKeys(dead.get(0).name(), dead.get(1).name());
    }

    @Test
    void newPathOrRuleDoesNotWait() throws InterruptedException {
        driven.events.pathsChanged();
        driven.step(0);
        assertThat(driven.reports).hasSize(5);
    }

    @Test
    void changesByOtherProgramsDoNotDelayALoneJoin() throws InterruptedException {
        driven.step(10);
        for (int i = 0; i < 5; i++) {
            driven.events.kernelChanged();
            driven.step(0);
        }
        join(0);
        assertThat(routes()).isEqualTo(hosts);
    }

    @Test
    void repairDoesNotWait() throws InterruptedException {
        join(0);
        driven.kernel.deleteRoute("10.42.2.1/32");
        driven.events.overrun();
        driven.step(0);
        assertThat(driven.kernel.toString()).containsPattern("(?m)^10.42.2.1[ /]");
        assertThat(driven.lastReport().overrun()).isTrue();
    }
}
