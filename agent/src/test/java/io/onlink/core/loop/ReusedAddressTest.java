package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.member.Reachability;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A node has the address that another node had, as happens with orchestrators and DHCP. */
class ReusedAddressTest {
    private static final Advertisement B = Claims.one("b 172.16.165.244 10.42.2.0/24 @1");
    private static final Advertisement C = Claims.one("c 172.16.165.245 10.42.3.0/24 @2");

    private final DrivenAgent driven = new DrivenAgent(0);

    private void alive(Advertisement... members) throws InterruptedException {
        driven.events.gossip(new MembershipSnapshot(List.of(members), Set.of(), List.of(), true));
        driven.step(0.1);
    }

    /** The hosts at these addresses answer each probe for so long. */
    private void answerFor(int seconds, Advertisement... members) throws InterruptedException {
        for (int i = 0; i < seconds; i++) {
            for (Advertisement member : members) {
                driven.events.answered(member.name(), member.boot(), Reachability.UNDERLAY);
            }
            driven.step(1);
        }
    }

    private static Advertisement fresh(Advertisement was, String nodeIp) {
        return Advertisements.of(
                was.name(), was.boot() + 2, 1, Ipv4.parse(nodeIp), 5114, was.subnets(), was.seniority(), "test");
    }

    /** The host of b is gone. Its address belongs to a new host, which answers the probes for b. */
    @Test
    void newHostMayReuseADeadHostsAddress() throws InterruptedException {
        Advertisement d = Claims.one("d 172.16.165.244 10.42.4.0/24 @3");
        alive(B, C);
        alive(B, C, d);
        alive(C, d);
        answerFor(12, B);
        assertThat(driven.kernel.toString()).isEqualTo("""
                        10.42.3.0/24 via 172.16.165.245 dev tunl0 proto onlink onlink
                        10.42.4.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink
                        """);
    }

    /** All hosts are recreated without their disks, and each has the address of another. */
    @Test
    void nodesMaySwapTheirAddresses() throws InterruptedException {
        Advertisement b = fresh(B, "172.16.165.245");
        Advertisement c = fresh(C, "172.16.165.244");
        alive(B.ranked(7, 1), C.ranked(7, 2));
        alive(b, c);
        answerFor(12, B, C);
        assertThat(driven.kernel.toString()).isEqualTo("""
                        10.42.2.0/24 via 172.16.165.245 dev tunl0 proto onlink onlink
                        10.42.3.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink
                        """);
    }
}
