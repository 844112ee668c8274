package io.onlink.linux.rtnetlink;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
class Ipv6ForwardingTest {
    /** Sends a router advertisement from fe80::1 with a lifetime of 1800 s (RFC 4861 section 4.2). */
    private static final String ROUTER = """
            import socket
            s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
            s.bind(("far", 0))
            s.send(bytes.fromhex("333300000001 020000000001 86dd 60000000 0010 3a ff"
                "fe800000000000000000000000000001 ff020000000000000000000000000001"
                "8600 3527 4000 0708 00000000 00000000"))
            """;

    @Test
    void defaultRouteFromARouterSurvivesForwarding() throws Exception {
        inside(() -> {
            run("ip link add mybr0 type bridge");
            await().pollInSameThread().atMost(Duration.ofSeconds(60)).until(() -> {
                Namespace.feed("python3 -", ROUTER);
                return !run("ip -6 route show default").isEmpty();
            });
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.apply(List.of(new Change.EnableIpv6Forwarding("mybr0"))))
                        .isEmpty();
                assertThat(kernel.dump().ipv6Forwarding()).isTrue();
            }
            assertThat(run("ip -6 route show default")).startsWith("default via fe80::1 dev tunl1 proto ra");
            assertThat(run("sysctl -n net.ipv6.conf.mybr0.accept_ra")).isEqualTo("1");
        });
    }
}
