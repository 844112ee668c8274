package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.status.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InvitationPageTest {
    private static final Ipv4 SELF = Ipv4.parse("172.16.0.1");

    /** This node first, so that the mesh can be joined before others have. A silent peer is no seed. */
    @Test
    void seedsAreLiveMembers() throws Exception {
        assertThat(page(0))
                .isEqualTo("seed=172.16.0.1\noverlay-cidr=10.50.0.0/16\nwireguard=auto\nkey-file=/etc/onlink/key\n");
        assertThat(page(9, "--gossip-port=6000", "--bridge=br7", "--mtu=1400", "--authority=/a", "--grant=/g"))
                .isEqualTo("""
                        seed=172.16.0.1:6000
                        seed=172.16.0.3:6000
                        seed=172.16.0.4:6000
                        seed=172.16.0.5:6000
                        overlay-cidr=10.50.0.0/16
                        gossip-port=6000
                        mtu=1400
                        bridge=br7
                        wireguard=auto
                        key-file=/etc/onlink/key
                        authority=/a
                        """);
        assertThat(page(0, "--insecure")).contains("\ninsecure=true\n").doesNotContain("key-file");
    }

    @Test
    void namesOfSeedsOutlastTheMembers() throws Exception {
        assertThat(page(0, "--seed=mesh.example.net,172.16.0.1,localhost,172.16.0.9:6000"))
                .startsWith("seed=172.16.0.1\nseed=mesh.example.net\noverlay");
    }

    /** h7 is short-lived, and h8 is in this host's private network. */
    @Test
    void onlyLastingHostsAreSeeds() throws Exception {
        assertThat(page(9, "--ephemeral", "--seed=172.16.0.7,172.16.0.8"))
                .startsWith("seed=203.0.113.8\nseed=172.16.0.8\nseed=172.16.0.3\n")
                .doesNotContain("172.16.0.1\n", "172.16.0.7", "ephemeral");
        assertThat(page(0, "--ephemeral")).as("no host lasts").startsWith("seed=172.16.0.1\n");
    }

    @Test
    void addressOfBindIsASeed() throws Exception {
        assertThat(page(0, "--bind=172.16.9.1")).startsWith("seed=172.16.9.1\n");
    }

    @Test
    void httpIsSharedIfItFitsAllHosts() throws Exception {
        assertThat(page(0, "--http=node-ip:9115")).contains("\nhttp=node-ip:9115\n");
        assertThat(page(0, "--http=172.16.0.1:5115") + page(0, "--http=0.0.0.0:5115"))
                .doesNotContain("http");
    }

    @Test
    void onlySomeDefaultsArePassedOn() throws Exception {
        assertThat(page(0, "--subnet=auto", "--forward-rules=false").lines())
                .filteredOn(line -> !line.matches("(seed|key-file)=.*"))
                .containsExactly("overlay-cidr=10.50.0.0/16", "bridge=mybr0", "forward-rules=false", "wireguard=auto");
    }

    @Test
    void rangeAroundAFixedSubnetIsNotPassedOn() throws Exception {
        Config config = FreshHost.reader().read(List.of("--config=/dev/null", "--subnet=192.168.200.0/24"), Map.of());

        assertThat(InvitationPage.shared(config)).containsExactly("wireguard=auto");
    }

    @Test
    void carriersAndSubnetSizesAreShared() throws Exception {
        assertThat(page(
                                0,
                                "--subnet=auto,auto/80",
                                "--overlay-cidr=fd42::/48",
                                "--encrypt=prefer",
                                "--ttl=64",
                                "--bridge=br7",
                                "--cni=/cni")
                        .lines())
                .contains("subnet=auto", "subnet=auto/80", "overlay-cidr=fd42::/48", "encrypt=prefer", "ttl=64")
                .doesNotContain("cni=/cni");
    }

    @Test
    void overlayWithOtherServersStaysReachableOnNewHosts() throws Exception {
        assertThat(page(0, "--overlay-unreachable=false")).contains("overlay-unreachable=false");
        assertThat(page(0)).doesNotContain("overlay-unreachable");
    }

    private static String page(int peers, String... more) throws Exception {
        List<String> flags = new ArrayList<>(List.of("--config=/dev/null", "--overlay-cidr=10.50.0.0/16"));
        flags.addAll(List.of(more));
        Map<String, String> environment = Map.of("ONLINK_SUBNET", "10.50.1.0/24", "ONLINK_NODE_NAME", "a");
        List<Peer> others = IntStream.range(2, 2 + peers)
                .mapToObj(i -> new Peer(
                        new NodeName("h" + i),
                        Ipv4.parse("172.16.0." + i),
                        List.of(Prefix.parse("10.50." + i + ".0/24")),
                        0,
                        i == 7 ? Set.of(Feature.EPHEMERAL) : Set.of()))
                .toList();
        Status status = new Status(
                true,
                true,
                0,
                0,
                0,
                new PeerView(others, List.of()),
                () -> 0,
                List.of(),
                0,
                true,
                Map.of(new NodeName("h2"), Silence.UNDERLAY));
        NodeStatus.Builder node = new NodeStatus.Builder(new NodeStatus.Self("a", SELF, List.of(), "", "off"), false);
        Statuses.loop(status, null).describe(node);
        return InvitationPage.text(
                FreshHost.reader().read(flags, environment),
                node.build(),
                Map.of(Ipv4.parse("172.16.0.8"), Ipv4.parse("203.0.113.8")));
    }

    @Test
    void rulesAreSharedOnlyOnRequest() throws Exception {
        assertThat(page(0, "--access=enforce", "--allow=web-*:tcp/80")).doesNotContain("access", "allow");
        assertThat(page(0, "--access=enforce", "--allow=web-*:tcp/80", "--shared-rules=true"))
                .contains("access=enforce\nallow=web-*:tcp/80\nshared-rules=true\n");
    }
}
