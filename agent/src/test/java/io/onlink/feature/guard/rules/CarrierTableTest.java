package io.onlink.feature.guard.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.GuardRule;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CarrierTableTest {
    private static final String NEIGHBOUR = "172.16.0.2";

    private static AllowedSource from(String nodeIp, String subnet) {
        return new AllowedSource(Ipv4.parse(nodeIp), Prefix.parse(subnet));
    }

    private static CarrierTable table(AllowedSource... sources) {
        return new CarrierTable(
                Set.of(new GuardRule.WithoutTunnel(Set.of(Ipv4.parse(NEIGHBOUR)))),
                GuardTable.of(List.of(sources), List.of()));
    }

    @Test
    void neighbourNeedsNoTunnelWhileAnOldRouteLeadsElsewhere() {
        CarrierTable table = table(
                from(NEIGHBOUR, "10.42.2.0/24"),
                from("172.16.0.250", "10.42.2.0/24"),
                from("192.0.2.3", "10.42.3.0/24"));

        assertThat(table.tunnelOnly()).containsExactly(Prefix.parse("10.42.3.0/24"));
    }

    @Test
    void widerRouteToANeighbourExemptsNoOtherPeer() {
        CarrierTable table = table(from(NEIGHBOUR, "10.42.0.0/16"), from("192.0.2.3", "10.42.3.0/24"));

        assertThat(table.tunnelOnly()).containsExactly(Prefix.parse("10.42.3.0/24"));
    }
}
