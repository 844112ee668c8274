package io.onlink.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Origin;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.command.client.LiveStatus;
import io.onlink.control.StatusJson;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.PeerStatus;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.AuthorityKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RisksTest {
    private static Config config(String flags) throws ConfigException {
        return FreshHost.reader()
                .read(
                        Stream.of(flags.split(" ")).map(flag -> "--" + flag).toList(),
                        Map.of(
                                "ONLINK_CONFIG",
                                "/dev/null",
                                "ONLINK_NODE_NAME",
                                "a",
                                "ONLINK_SUBNET",
                                "auto",
                                "ONLINK_OVERLAY_CIDR",
                                "10.42.0.0/16"));
    }

    /** The mesh has the peer b. The word says what else is true of it, or names the carrier in use. */
    private static Risks.Mesh mesh(String word) {
        Advertisement b = new Advertisement(
                new NodeName("b"),
                new Run(1, 1, 5114, "0", Optional.empty()),
                new Claim(
                        Ipv4.parse("192.0.2.2"),
                        List.of(Prefix.parse("10.42.200.0/24")),
                        1,
                        GrantToken.NONE,
                        true,
                        Reservations.NONE),
                new Capabilities(
                        word.equals("old")
                                ? Set.of()
                                : Set.of(
                                        Feature.KEY_EXCHANGE,
                                        word.equals("strict") ? Feature.ENCRYPT_REQUIRED : Feature.ENCRYPT),
                        Attachment.NONE));
        boolean alone = word.equals("alone");
        return new Risks.Mesh(
                List.of(Prefix.parse("10.42.1.0/24")),
                alone ? List.of() : List.of(b),
                word.equals("off") ? List.of(new NodeName("c")) : List.of(),
                alone ? Set.of() : Set.of(word),
                !word.equals("stopped"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            encrypt=off      | encrypt=prefer                      | off       |
            encrypt=auto     | encrypt=require                     | ipip      |
            encrypt=off      | encrypt=require                     | alone     |
            encrypt=off      | encrypt=require                     | strict    |
            encrypt=auto     | encrypt=require                     | old       | would cut off b; upgrade
            encrypt=auto     | encrypt=require                     | stopped   | only a running agent
            encrypt=prefer   | encrypt=require                     | off       | hosts that are off: c
            encrypt=require  | encrypt=off                         | strict    |
            subnet=auto      | overlay-cidr=10.42.0.0/16,fd42::/48 | off       |
            subnet=auto      | overlay-cidr=10.42.0.0/17           | ipip      | networks of b
            subnet=auto      | overlay-cidr=fd42::/48              | alone     | would lose 10.42.1.0/24
            subnet=auto      | subnet=10.42.1.0/24 bridge=mybr0 masquerade | ipip |
            subnet=auto      | subnet=10.42.1.0/24                 | ipip      | workloads on mybr0 would lose
            relay=auto       | relay=repair                        | relay     | only for a path that has worked
            subnet=auto      | subnet=auto/25                      | ipip      | would lose 10.42.1.0/24
            subnet=auto      | min-prefix-length=24                | off       | hosts that are off: c
            subnet=auto      | authority=/a grant=/g               | ipip      | not granted the claims of b
            subnet=auto      | gossip-port=6000                    | ipip      | no safe order
            subnet=auto      | bind=127.0.0.1                      | ipip      | gossip would listen
            public-ip=auto   | public-ip=198.51.100.1              | ipip      | another address
            public-ip=shared wireguard=auto relay=auto | public-ip=auto | ipip | another address
            subnet=auto      | public-ip=auto                      | ipip      |
            bridge=mybr0     | bridge=none                         | alone     | workloads on mybr0
            lan=10.9.0.0/24  | lan=none                            | ipip      | a LAN
            wireguard=auto   | wireguard=never                     | wireguard | depends on wireguard
            wireguard=auto   | wireguard=never                     | ipip      |
            udp=auto         | probe=false                         | udp       | depends on udp
            relay=auto       | relay=auto relay-limit=0            | relaying  | depends on relaying
            masquerade=true  | masquerade=false                    | alone     | connections to the outside
            forward-rules=true | forward-rules=false               | alone     | FORWARD policy
            links=per-peer mode=gre key=1 | links=per-peer mode=gre key=2 | gre | two GRE keys
            """)
    void changeIsJudgedByTheMesh(String before, String after, String mesh, String risk) throws ConfigException {
        Risks risks = new Risks(
                config(before),
                config(after),
                Optional.of(Authority.parse(AuthorityKey.generate().publicPem())));

        String found = Stream.concat(risks.certain(mesh(mesh)).stream(), risks.present(mesh(mesh)).stream())
                .map(Risk::toString)
                .collect(Collectors.joining());

        if (risk == null) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found).contains(risk);
        }
    }

    private static Risks.Mesh meshWithAHome() {
        Advertisement home = KeyedClaim.of("b 192.168.1.10 10.42.2.0/24", NodeKeyPair.generate(new SplittableRandom(1)))
                .atHome("home", "198.19.0.2")
                .signed();
        return new Risks.Mesh(List.of(), List.of(home), List.of(), Set.of("wireguard"), true);
    }

    @Test
    void hostBehindSharedNatMayJoinNeighboursButNotLeaveThem() throws ConfigException {
        Config near = config("public-ip=shared wireguard=auto relay=auto private-network=home");
        Config apart = config("public-ip=shared wireguard=auto relay=auto private-network=other");

        assertThat(new Risks(apart, near, Optional.empty()).certain(meshWithAHome()))
                .isEmpty();
        assertThat(new Risks(near, apart, Optional.empty()).certain(meshWithAHome()))
                .singleElement()
                .asString()
                .contains("another address");
    }

    @Test
    void hostBehindSharedNatCannotUseTheTunnelInstead() throws ConfigException {

        assertThat(new Risks(config("wireguard=auto"), config("wireguard=never"), Optional.empty())
                        .present(meshWithAHome()))
                .extracting(Risk::text)
                .containsExactly(
                        "traffic depends on wireguard now; hosts behind shared NAT need it, so there is no safe order");
    }

    /** The JSON of an agent that relays for others, and reaches b through a relay. */
    private static LiveStatus live(boolean silent) {
        Peer b = new Peer(new NodeName("b"), Ipv4.parse("192.0.2.2"), List.of(Prefix.parse("10.42.2.0/24")));
        NodeStatus.Builder status = new NodeStatus.Builder(Statuses.A, true);
        status.view(new PeerView(List.of(b), List.of()), true, silent ? Map.of(b.name(), Silence.REACHABLE) : Map.of());
        status.route(
                b.name(), new PeerStatus.Route(Family.IPV4, "relay via c", "ol-relay", "", 1400, Optional.empty()));
        status.paths(
                List.of(new PathStatus(
                        b.name(), Ip.parse("fd42::"), PathVerdict.OK, "ok", true, 1, 0, 1400, "udp+esp")),
                "");
        status.fact("relay", "any text");
        return LiveStatus.parse(StatusJson.status(status.build()), StatusJson.paths(status.build()));
    }

    @Test
    void carriersInUseComeFromTheJson() {
        assertThat(live(false).carriers()).containsOnly("relay", "udp", "relaying");
    }

    @ParameterizedTest
    @CsvSource({
        "node-name=b, has the name b",
        "subnet=10.42.2.128/25, b has 10.42.2.0/24",
        "node-ip=192.0.2.2, b has the address",
        "public-ip=192.0.2.2, b has the address",
        "bind=127.0.0.1, no peer can reach"
    })
    void clashWithARunningPeerIsCertain(String change, String reason) throws ConfigException {
        assertThat(Risks.clashes(config("subnet=auto"), config(change), live(false)))
                .singleElement()
                .asString()
                .contains(reason);
        assertThat(Risks.clashes(config("subnet=auto"), config(change), live(true)))
                .isEmpty();
    }

    @Test
    void firstStepsDoNotComeFromTheWordsOfAMessage() throws ConfigException {
        List<Risk> told = List.of(Risk.Kind.ENCRYPTION.of("b is plain; first run on all hosts: onlink reset --yes"));
        String gre = "links=per-peer mode=gre key=";
        List<Risk> known = new Risks(config(gre + 1), config(gre + 2), Optional.empty()).certain(mesh("gre"));

        assertThat(told).extracting(Risk::kind).containsExactly(Risk.Kind.ENCRYPTION);
        assertThat(Risk.firstSteps(told)).isEmpty();
        assertThat(Risk.firstSteps(known)).containsExactly(List.of("unset", "key"));
        assertThat(Risk.firstSteps(List.of(known.get(0), told.get(0)))).isEmpty();
    }

    @Test
    void agentCannotNameADirectoryThatRootOpensForIt() {
        Config.Effective told = new Config.Effective(Setting.CNI, "/etc/cron.d", Origin.flag("--cni"));
        assertThat(new SettingsInUse(Optional.empty(), List.of(told), true).mayOpenCni())
                .isFalse();
        assertThat(new SettingsInUse(Optional.empty(), List.of(), true).mayOpenCni())
                .isTrue();
    }
}
