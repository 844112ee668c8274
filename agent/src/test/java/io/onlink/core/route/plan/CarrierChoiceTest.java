package io.onlink.core.route.plan;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Feature;
import io.onlink.linux.Namespace;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
class CarrierChoiceTest {
    private static final String TUNNEL = "10.42.2.0/24 via 172.16.165.244 dev tunl1 onlink";
    private static final String TRYING =
            TUNNEL + "\n10.42.2.0/24 via 172.16.165.244 dev eth0 src 10.42.1.0 metric 2000";
    private static final String DIRECT = """
            10.42.2.0/24 via 172.16.165.244 dev eth0 src 10.42.1.0
            10.42.2.0/24 via 172.16.165.244 dev tunl1 metric 2000 onlink""";

    @Test
    void betterCarrierWaitsForItsProbes() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto")) {
                assertThat(a.routes()).isEqualTo(TRYING);
                assertThat(a.probes("direct", Trial.FAILS).routes()).isEqualTo(TRYING);
                assertThat(a.probes("direct", Trial.PASSES).routes()).isEqualTo(DIRECT);
            }
        });
    }

    @Test
    void failingCarrierStaysUntilAnotherPasses() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto")) {
                a.probes("direct", Trial.PASSES).pass();
                assertThat(a.probes("direct", Trial.FAILS).routes()).isEqualTo(DIRECT);
                assertThat(a.probes("ipip", Trial.PASSES).routes()).isEqualTo(TRYING);
            }
        });
    }

    @Test
    void restartKeepsTheCarrier() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto")) {
                a.probes("direct", Trial.PASSES).pass();
                assertThat(a.start("--direct auto")
                                .probes("ipip", Trial.PASSES)
                                .pass()
                                .applied())
                        .isEmpty();
                assertThat(a.start("").routes()).isEqualTo(TUNNEL);
            }
        });
    }

    /** Any router at its node IP would answer a packet without a tunnel. */
    @Test
    void absentHostIsNeverAskedDirectly() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto")) {
                assertThat(a.probes("direct", Trial.PASSES).routes()).isEqualTo(DIRECT);
                a.absent = true;
                assertThat(a.routes()).isEqualTo("10.42.2.0 via 172.16.165.244 dev tunl1 onlink");
            }
        });
    }

    @Test
    void peerBehindARouterUsesTheTunnel() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto")) {
                a.probes("direct", Trial.PASSES).pass();
                run("ip route add 172.16.165.244 via 172.16.165.1");
                assertThat(a.routes()).isEqualTo(TUNNEL);
            }
        });
    }

    @Test
    void peerWithoutFeaturesGetsOnlyTheTunnel() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto")) {
                a.peerFeatures = Set.of();
                a.blocked = true;
                assertThat(a.routes()).isEqualTo(TUNNEL);
            }
        });
    }

    @Test
    void encryptedPeerIsNeverDirect() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto")) {
                a.peerFeatures.add(Feature.ENCRYPT);
                a.encrypted = true;
                assertThat(a.start("--direct auto --encrypt prefer")
                                .probes("direct", Trial.PASSES)
                                .routes())
                        .isEqualTo(TUNNEL + " mtu lock 1446 advmss 1406");
                assertThat(a.pass().workloadMtu()).isEqualTo(1446);
            }
        });
    }

    @Test
    void pairThatPrefersEncryptionStaysDirectUntilItSendsEsp() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto --encrypt prefer")) {
                a.peerFeatures.addAll(Set.of(Feature.ENCRYPT, Feature.PLAIN_IN_PRIVATE));
                assertThat(a.probes("direct", Trial.PASSES).routes()).isEqualTo(DIRECT);
                assertThat(a.start("--direct auto --encrypt require")
                                .probes("direct", Trial.PASSES)
                                .routes())
                        .isEqualTo(TUNNEL);
            }
        });
    }

    @Test
    void foreignLinkWithOurNameStaysUntouched() throws Exception {
        inside(() -> {
            try (CarrierHost a = new CarrierHost(Namespace.TUNNEL).start("--direct auto")) {
                run("ip link add ol-i-b type bridge");
                String before = run("ip address show ol-i-b");
                assertThat(a.start("--links per-peer").pass().failures().get(0).toString())
                        .contains("another link has this name");
                assertThat(run("ip route show proto 114")).isEqualTo(TUNNEL);
                assertThat(run("ip address show ol-i-b")).isEqualTo(before);
            }
        });
    }
}
