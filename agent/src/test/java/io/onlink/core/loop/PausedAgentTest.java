package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.member.Reachability;
import org.junit.jupiter.api.Test;

/** The agent is paused, as by SIGSTOP or {@code docker pause}, while a peer restarts. */
class PausedAgentTest {
    private static final String B_AND_C = "b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24";

    private final DrivenAgent driven = new DrivenAgent(0);

    @Test
    void aPauseBeyondTheHoldRemovesNoRoute() throws InterruptedException {
        hold(0);
        pauseAgent(70);
    }

    @Test
    void holdsThatEndDuringAPauseAreExtended() throws InterruptedException {
        hold(57);
        pauseAgent(6);
    }

    /** The agent of b is silent for so long, and its host answers. */
    private void hold(int seconds) throws InterruptedException {
        driven.events.gossip(Claims.alive(B_AND_C));
        driven.step(0);
        driven.events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"));
        driven.step(1);
        Advertisement b = Claims.one("b 172.16.165.244 10.42.2.0/24");
        driven.events.answered(b.name(), b.boot(), Reachability.UNDERLAY);
        driven.step(0.1);
        for (int i = 0; i < seconds; i++) {
            driven.events.answered(b.name(), b.boot(), Reachability.UNDERLAY);
            driven.step(1);
        }
    }

    private void pauseAgent(int seconds) throws InterruptedException {
        String before = driven.kernel.toString();
        assertThat(before).contains("10.42.2.0/24 via 172.16.165.244 ");

        driven.pause(seconds);
        assertThat(driven.kernel).hasToString(before);
        driven.events.gossip(Claims.alive(B_AND_C));
        driven.step(2);
        assertThat(driven.kernel).hasToString(before);
        assertThat(driven.reports)
                .allSatisfy(report -> assertThat(report.news().departed()).isEmpty());
    }
}
