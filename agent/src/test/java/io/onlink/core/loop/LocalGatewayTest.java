package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.control.Statuses;
import io.onlink.core.mesh.Claims;
import org.junit.jupiter.api.Test;

/** A peer claims the node IP 172.17.0.1. Many hosts have that address on docker0. */
class LocalGatewayTest {
    @Test
    void peersWithOurAddressAreRefused() throws InterruptedException {
        DrivenAgent driven = new DrivenAgent(0);
        driven.kernel.hand("ip address add 172.17.0.1/16 dev eth0");
        driven.kernel.refuse("10.42.9.0/24"); // Linux says "Nexthop has invalid gateway"
        driven.events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24 @1\nm 172.17.0.1 10.42.9.0/24 @2"));
        driven.step(0.1);
        assertThat(driven.status().ready()).as(Statuses.text(driven.status())).isTrue();
        assertThat(driven.status().view().rejections()).hasSize(1);
    }
}
