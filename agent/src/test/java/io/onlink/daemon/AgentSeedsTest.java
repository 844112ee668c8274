package io.onlink.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.DrivenAgent;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.Rejection;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Seeds given by name. No claim may cover the address of a seed. */
class AgentSeedsTest {
    private final DrivenAgent driven = new DrivenAgent(0);

    @Test
    void aSubnetThatContainsASeedIsRefused() throws InterruptedException {
        driven.seeds = Set.of(Ipv4.parse("10.42.9.9"));
        driven.events.gossip(Claims.alive("m 172.16.165.66 10.42.9.0/24 @1\nb 10.42.9.9 10.42.2.0/24 @2"));
        driven.step(0.1);
        assertThat(driven.kernel.toString()).isEmpty();
        assertThat(driven.status().view().rejections())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("subnets")
                .contains(new Rejection(
                        "m",
                        Rejection.Reason.UNDERLAY,
                        "10.42.9.0/24 contains 10.42.9.9, which is this host, a gateway or a seed"));
    }

    @Test
    void routesOverResolvedSeedsAreRemoved() throws InterruptedException {
        driven.events.gossip(Claims.alive("m 172.16.165.66 10.42.9.0/24 @1\nb 10.42.9.9 10.42.2.0/24 @2"));
        driven.step(0.1);
        assertThat(driven.kernel.toString()).startsWith("10.42.9.0/24 via 172.16.165.66");
        driven.seeds = Set.of(Ipv4.parse("10.42.9.9"));
        driven.step(30);
        assertThat(driven.kernel.toString()).isEmpty();
    }

    @Test
    void dnsAloneRemovesNoRoute() throws InterruptedException {
        driven.seeds = Set.of(Ipv4.parse("10.42.9.1"), Ipv4.parse("172.16.165.66"));
        driven.events.gossip(Claims.alive("m 172.16.165.66 10.42.9.0/24"));
        driven.step(0.1);
        assertThat(driven.kernel.toString())
                .isEqualTo("10.42.9.0/24 via 172.16.165.66 dev tunl0 proto onlink onlink\n");
    }
}
