package io.onlink.feature.fastpath;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.guard.rules.GuardCounts.Traffic;
import io.onlink.linux.model.LinkCounters;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FastTrafficTest {
    private static final Ipv4 PEER = Ipv4.parse("192.0.2.2");

    private final FastTraffic traffic = new FastTraffic(new LinkCounters(500, 0, 0, 0, 0, 0, 0, 0, 0, 0));

    /** Returns the tunnel's received packets, given the link's counter and the present peer's fast packets. */
    private double scrape(long normal, long fast) {
        Readings all = new Readings();
        all.set(Metric.TUNNEL_RECEIVE_PACKETS, (double) normal);
        traffic.addTo(all, Map.of(PEER, new Traffic(fast, 0, 0, 0)));
        assertThat(all.get(Metric.TUNNEL_TRANSMIT_PACKETS)).isEmpty();
        return all.get(Metric.TUNNEL_RECEIVE_PACKETS).orElseThrow();
    }

    @Test
    void restartOfTheAgentLooksLikeAResetAndNotLikeABurst() {
        assertThat(scrape(502, 5)).isEqualTo(7);
        assertThat(scrape(510, 105)).isEqualTo(115);
    }

    @Test
    void newLinkDoesNotLowerTheSum() {
        assertThat(scrape(510, 1000)).isEqualTo(1010);
        assertThat(scrape(3, 1000)).isEqualTo(1013);
    }

    @Test
    void formerPeerStaysInTheTotal() {
        assertThat(scrape(500, 70)).isEqualTo(70);
        traffic.addFormerPeer(new Traffic(70, 0, 0, 0));
        assertThat(scrape(500, 1)).isEqualTo(71);
    }
}
