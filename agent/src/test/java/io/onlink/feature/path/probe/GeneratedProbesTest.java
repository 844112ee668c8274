package io.onlink.feature.path.probe;

import static io.onlink.Seeded.pick;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.Seeded;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A fault in a timer ends the agent, so no packet may leave the prober in a state that causes one. */
class GeneratedProbesTest {
    private static final List<Ip> ADDRESSES = List.of(Ipv4.parse("10.42.2.0"), Ipv4.parse("10.42.3.0"));
    private static final Target PEER = Targets.of(new NodeName("b"), ADDRESSES, true, true, Ipv4.parse("192.0.2.2"), 0);

    @Test
    void noPacketMakesALaterTimerFail() {
        Seeded.cases(Integer.getInteger("probe.seeds", 100), random -> {
            long now = 0;
            Prober prober = new Prober(random, now);
            prober.peers(List.of(PEER), pick(random, 68, 576, 1480, 65515), now);
            int passing = random.nextInt(2000);
            for (int step = 0; step < 300; step++) {
                now = Math.max(now, prober.next());
                for (ProbeRequest probe : prober.tick(now)) {
                    assertThat(probe.size()).isBetween(Packet.SMALL, Prober.MAX_SIZE);
                    if (probe.size() <= passing) {
                        prober.received(
                                probe.to(),
                                new Packet(
                                        true,
                                        probe.size(),
                                        0,
                                        prober.packet(probe).run(),
                                        probe.number()),
                                now);
                    }
                }
                Ip from = ADDRESSES.get(random.nextInt(2));
                int number = pick(random, 0, -1, -2, MtuSearch.FLOOR, Integer.MAX_VALUE, random.nextInt(2000));
                switch (random.nextInt(30)) {
                    case 0 -> prober.portClosed(from, now);
                    case 1 -> prober.heardThere(PEER.name(), now);
                    case 2, 3, 4 -> prober.tooBig(from, number, now);
                    case 5, 6 -> prober.received(from, new Packet(false, 65535, number & 0xffff, number, number), now);
                    case 7 -> passing = number;
                    default -> assertThat(prober.paths(now)).hasSize(1);
                }
            }
        });
    }
}
