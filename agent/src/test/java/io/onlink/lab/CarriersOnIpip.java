package io.onlink.lab;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Feature;
import io.onlink.core.route.plan.CarrierHost;
import io.onlink.core.route.plan.Trial;
import io.onlink.linux.model.Change;

/** The links and routes of each carrier on a kernel that has them. {@code lab/scenarios/packets} sends the packets. */
public final class CarriersOnIpip {
    private static final String TUNNEL = "10.42.2.0/24 via 172.16.165.244 dev tunl0 onlink";
    private static final String IPV6 = "--subnet fd42:1::/64 ";

    private CarriersOnIpip() {}

    public static void main(String[] args) throws Exception {
        // The kernel does not load this module by itself. It may also be built in.
        new ProcessBuilder("modprobe", "-q", "fou").start().waitFor();
        inside(() -> {
            try (CarrierHost a = new CarrierHost("tunl0")) {
                udpFallback(a);
                ipv6(a);
                linkForEachPeer(a);
                assertThat(a.leave()).isEmpty();
                assertThat(run("ip link show group 114") + run("ip route show table all proto 114"))
                        .isEmpty();
            }
        });
    }

    private static void udpFallback(CarrierHost a) throws Exception {
        a.blocked = true;
        assertThat(a.start("").routes()).isEqualTo(TUNNEL + "\n10.42.2.0/24 dev ol-u-b metric 2000");
        run("ip link set ol-u-b type ipip encap fou encap-sport auto encap-dport 5117");
        assertThat(a.pass().applied()).map(Change::toString).first().asString().startsWith("ip link set ol-u-b");
        assertThat(run("ip -d link show ol-u-b")).contains("encap-sport 55117");
        a.blocked = false;
        assertThat(a.probes("ipip", Trial.FAILS).probes("udp", Trial.PASSES).routes())
                .startsWith("10.42.2.0/24 dev ol-u-b\n");
        assertThat(a.probes("ipip", Trial.PASSES).routes()).startsWith(TUNNEL + "\n");
        assertThat(a.probes("ipip", Trial.STABLE).routes()).isEqualTo(TUNNEL);
        a.seconds += 10;
        a.pass();
        assertThat(run("ip fou show") + run("ip link show group 114")).isEqualTo("port 5117 ipproto 4");
        a.seconds += 350;
        a.pass();
        assertThat(run("ip fou show")).isEmpty();
    }

    private static void ipv6(CarrierHost a) throws Exception {
        String route =
                "fd42:2::/64 encap ip id 0 src 172.16.165.33 dst 172.16.165.244 ttl 64 tos 0 dev ol-gre6 metric 1024";
        assertThat(a.start(IPV6 + "--ttl 64").routes()).isEqualTo(TUNNEL + "\n" + route);
        assertThat(run("ip tunnel show tunl0")).contains("ttl 64");
        a.encrypted = true;
        assertThat(a.routes()).endsWith(route + " mtu lock 1442 advmss 1382");
        a.encrypted = false;
        assertThat(a.start(IPV6 + "--ttl 64 --udp always --bridge mybr0").routes())
                .endsWith(route + " mtu lock 1472 advmss 1412");
    }

    private static void linkForEachPeer(CarrierHost a) throws Exception {
        a.start("--udp always").probes("udp", Trial.PASSES).pass();
        assertThat(a.start("--links per-peer").pass().failures()).isEmpty();
        assertThat(a.routes()).isEqualTo("10.42.2.0/24 dev ol-i-b");
        for (int key = 7; key <= 8; key++) {
            assertThat(a.start(IPV6 + "--links per-peer --mode gre --key " + key)
                            .probes("gre", Trial.PASSES)
                            .routes())
                    .contains("10.42.2.0/24 dev ol-k-b\n", "fd42:2::/64 dev ol-k-b metric 1024");
            assertThat(run("ip -d link show ol-k-b")).contains("mtu 1472", "okey 0.0.0." + key);
        }
        assertThat(a.start(IPV6 + "--links per-peer --mode sit")
                        .probes("sit", Trial.PASSES)
                        .routes())
                .contains(TUNNEL, "fd42:2::/64 dev ol-s-b metric 1024");
        a.peerFeatures.add(Feature.TRIAL_SOURCES);
        assertThat(a.routes()).containsPattern("fd42:2::ffff:ffff:ffff:ff84 .* dev ol-gre6 metric 2000");
        a.start(IPV6 + "--links per-peer --mode sit --encrypt require").probes("sit", Trial.PASSES);
        assertThat(a.routes()).contains("dev ol-gre6").doesNotContain("ol-s-b");
        a.encrypted = true;
        assertThat(a.start("--links per-peer --mode vti --encrypt prefer")
                        .probes("vti", Trial.PASSES)
                        .routes())
                .startsWith("10.42.2.0/24 dev ol-v-b mtu lock 1446");
    }
}
