package io.onlink.linux.rtnetlink;

import static io.onlink.linux.Namespace.feed;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.linux.Namespace;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
class BridgePortTest {
    @Test
    void portsHaveTheAddressesOfTheirContainers() throws Exception {
        Namespace.inside(() -> {
            assertThat(BridgePort.of("mybr0")).isEmpty();
            Process container = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
            try {
                assertThat(container.getInputStream().read()).isEqualTo('\n');
                feed("ip -batch -", """
                        link add mybr0 type bridge
                        link set far master mybr0
                        link add veth1 mtu 1446 master mybr0 type veth peer name eth0 netns %s
                        """.formatted(container.pid()));
                feed("nsenter -n -t " + container.pid() + " ip -batch -", """
                        address add 10.42.1.2/24 dev eth0
                        address add fd42:1::2/64 dev eth0
                        address add fe80::2/64 dev eth0
                        address add 192.0.2.1/32 dev lo
                        """);
                assertThat(BridgePort.of("mybr0"))
                        .containsExactlyInAnyOrder(
                                new BridgePort("far", 1500, List.of()),
                                new BridgePort("veth1", 1446, List.of(Ip.parse("10.42.1.2"), Ip.parse("fd42:1::2"))));
            } finally {
                container.destroy();
            }
        });
    }
}
