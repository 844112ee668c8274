package io.onlink.feature.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.feature.access.Policies;
import io.onlink.feature.workload.Network;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scenario dns gives such files to a real dnsmasq. */
class ResolverFilesTest {
    private static final Peer A = host("A", 1, true);

    private static Peer host(String name, int number, boolean dns) {
        return new Peer(
                new NodeName(name),
                new Ipv4(number),
                List.of(Prefix.parse("10.0.0.0/8").subnet(24, number)),
                0,
                dns ? Set.of(Feature.DNS, Feature.BRIDGE) : Set.of());
    }

    private static ResolverFiles files(Peer... peers) {
        Network network = new Network("mybr0", A.subnets(), List.of(), 1440, true, true, true, true);
        return ResolverFiles.of(A, network, "tunl0", List.of(peers), HostNames.lines(A, List.of(peers), List::of));
    }

    @Test
    void onlyPeersWithANameServerAreAsked() {
        ResolverFiles files = files(host("b", 2, true), host("c", 3, false));

        assertThat(files.hosts().lines())
                .containsExactly(
                        "10.0.1.1 a.onlink", "10.0.2.1 b.onlink", "10.0.3.0 c.onlink", "10.0.1.0 tunl0.a.onlink");
        assertThat(files.servers().lines())
                .containsExactly("server=/b.onlink/10.0.2.0", "rev-server=10.0.2.0/24,10.0.2.0");
        assertThat(ResolverFiles.parse(files.json())).isEqualTo(files);
    }

    @ParameterizedTest
    @ValueSource(strings = {"db.b", "db.a", ".b", "b.", ".", "B"})
    void memberCannotAnswerForTheNamesOfAnother(String name) {
        ResolverFiles files = files(host("b", 2, true), host(name, 66, true));

        assertThat(files.hosts() + files.servers()).doesNotContain("10.0.66.");
    }

    @Test
    void memberIsNotAskedForAHostBelowItsName() {
        assertThat(files(host("internal", 66, true), host("b.internal", 2, true))
                        .ambiguous())
                .containsExactly("b.internal.onlink");
    }

    @Test
    void guestsGetTheUpperHalfWithoutTheBroadcastAddress() {
        assertThat(files().settings()).contains("dhcp-range=10.0.1.128,10.0.1.254,255.255.255.0,", "option:mtu,1440");
    }

    @Test
    void joinAmongManyPeersNeedsAReloadButNoRestart() {
        Peer[] peers = IntStream.rangeClosed(2, 5002)
                .mapToObj(i -> host("h" + i, i, true))
                .toArray(Peer[]::new);
        ResolverFiles before = files(Arrays.copyOf(peers, 5000));

        assertThat(files(peers).stamp()).startsWith(before.settingsStamp()).isNotEqualTo(before.stamp());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | 10.42.0.0/15,fd42::/15  | 42.10.in-addr.arpa 43.10.in-addr.arpa 2.4.d.f.ip6.arpa 3.4.d.f.ip6.arpa
            false | 10.0.0.0/8,fd42::/16    | 1.42.10.in-addr.arpa
            """)
    void reverseLookupsStayInTheMeshOnlyForItsOwnAddresses(boolean exclusive, String overlay, String zones)
            throws ConfigException {
        Config config = Policies.config("overlay-cidr=" + overlay);
        List<String> found = ReverseZones.of(
                config, Policies.peer("a", 1, "10.42.1.0/24"), exclusive ? config.overlay() : List.of());

        assertThat(found).containsExactly(zones.split(" ", -1));
        assertThat(ResolverFiles.parse(files().with(found).json()).settings())
                .contains("local=/" + found.get(0) + "/\n");
    }
}
