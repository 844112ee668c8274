package io.onlink.feature.fastpath;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.linux.bpf.BpfFilters.Port;
import io.onlink.linux.bpf.BpfFilters.TcUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementTest {
    private static final Port CARD = new Port(2, "eth0", "", 0, true, false);
    private static final Port TUNNEL = new Port(3, "tunl0", "ipip", 0, false, false);
    private static final Port BRIDGE = new Port(4, "mybr0", "bridge", 0, true, false);
    private static final Port CONTAINER = new Port(5, "veth5", "veth", 4, true, true);
    private static final List<Port> LINKS = List.of(
            CARD,
            TUNNEL,
            BRIDGE,
            CONTAINER,
            new Port(6, "vnet0", "tun", 4, true, false),
            new Port(7, "to-another-bridge", "veth", 4, true, false),
            new Port(8, "on-docker0", "veth", 20, true, true),
            new Port(9, "wg0", "wireguard", 0, false, false),
            new Port(10, "dummy0", "dummy", 0, true, false));

    private static Placement with(Port link, TcUse use) {
        return Placement.of(LINKS, Map.of(link.index(), use), "eth0", "tunl0", "mybr0");
    }

    private static TcUse qdisc(String kind) {
        return new TcUse(Set.of(kind), true, 0, false);
    }

    @Test
    void onlyContainersOnTheBridgeGetThePrograms() {
        assertThat(with(CONTAINER, new TcUse(Set.of(), true, 2, false)))
                .isEqualTo(new Placement(Optional.of(CARD), "", List.of(CONTAINER), List.of()));
    }

    @Test
    void containerWithAQdiscOrAFilterStaysOnTheNormalPath() {
        for (TcUse use : List.of(qdisc("tbf"), qdisc("ingress"), new TcUse(Set.of(), true, 2, true))) {
            assertThat(with(CONTAINER, use))
                    .isEqualTo(new Placement(Optional.of(CARD), "", List.of(), List.of("veth5")));
        }
    }

    @Test
    void queuesAndFiltersOfTheUplinkAreNoObstacle() {
        assertThat(with(CARD, new TcUse(Set.of("mq", "fq"), true, 0, true)).veths())
                .containsExactly(CONTAINER);
    }

    @Test
    void obstacleNamesItsLink() {
        assertThat(with(CARD, qdisc("ingress")).obstacle()).startsWith("eth0 has the qdisc ingress");
        assertThat(with(TUNNEL, qdisc("htb")).obstacle()).startsWith("another program uses tc on tunl0");
        assertThat(with(BRIDGE, new TcUse(Set.of(), true, 0, true)).obstacle())
                .startsWith("another program uses tc on mybr0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wg0", "dummy0", ""})
    void nodeIpMustBeOnEthernet(String uplink) {
        assertThat(Placement.of(LINKS, Map.of(), uplink, "tunl0", "mybr0"))
                .isEqualTo(Placement.blocked("the node IP is on no Ethernet link"));
    }
}
