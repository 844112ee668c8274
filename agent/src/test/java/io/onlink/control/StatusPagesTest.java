package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Peers;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Progress;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.path.PingPage;
import io.onlink.feature.path.probe.Pings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One status in a pipe, on a terminal and as JSON. The JSON is documented: fields may be added, but not changed. */
class StatusPagesTest {
    private static final Problem ESP_DROPPED = Code.FIREWALL_INPUT
            .error("a rule drops ESP")
            .run("to allow this", "nft insert rule ip f i ip protocol 50 accept");

    private final List<Peer> peers = new ArrayList<>();
    private final List<PathStatus> paths = new ArrayList<>();
    private NodeStatus.Builder status = node("off");

    private static NodeStatus.Builder node(String encrypt) {
        return new NodeStatus.Builder(
                new NodeStatus.Self("a", Ipv4.parse("192.0.2.1"), Statuses.A.subnets(), "0.9.0", encrypt), true);
    }

    private NodeName peer(String name, String carrier, PathVerdict verdict) {
        int number = peers.size() + 2;
        Prefix subnet = Prefix.parse("10." + (42 + number / 256) + "." + number % 256 + ".0/24");
        Peer peer = new Peer(
                new NodeName(name),
                Ipv4.parse("192.0." + (2 + number / 256) + "." + number % 256),
                List.of(subnet),
                0,
                Set.of());
        boolean up = verdict == PathVerdict.OK;
        peers.add(peer);
        paths.add(new PathStatus(
                peer.name(),
                subnet.base(),
                verdict,
                verdict.label(),
                up,
                up ? 412_345 : 0,
                up ? 0.03 : 1,
                up ? 1480 : 0,
                carrier));
        status.route(peer.name(), new PeerStatus.Route(Family.IPV4, carrier, "tunl0", "", 1480, Optional.empty()));
        return peer.name();
    }

    private NodeStatus build() {
        status.view(new PeerView(peers, List.of()), true, Map.of());
        status.paths(paths, "");
        return status.build();
    }

    private String terminal() {
        return StatusTable.text(build(), StatusTable.USUAL_COLUMNS).replaceAll("\u001b\\[[0-9;]*m", "");
    }

    private String verdict() {
        return StatusPage.text(build()).lines().findFirst().orElseThrow();
    }

    @Test
    void checkAmongThousandsOfPeersShowsOnlyTheVerdictAndItsCauses() {
        status.problem(ESP_DROPPED);
        IntStream.range(0, 1000).forEach(i -> peer("h" + i, "ipip", PathVerdict.OK));
        assertThat(StatusPage.brief(build())).isEqualTo(StatusPage.text(build()));

        peer("one-more", "ipip", PathVerdict.OK);
        assertThat(StatusPage.brief(build()).lines().map(line -> line.split(" ", -1)[0]))
                .containsExactly("status", "problem", "fix");
    }

    @Test
    void healthyMesh() {
        peer("b", "ipip", PathVerdict.OK);
        peer("web-1", "udp", PathVerdict.OK);
        status.fact("filter", "nftables");
        status.fact("view", "complete");
        assertThat(StatusPage.text(build())).isEqualTo("""
                status    ok: a (192.0.2.1, 10.42.1.0/24) reaches 2 of 2 peers; traffic is not encrypted
                filter    nftables
                view      complete
                peer      b      192.0.2.2  10.42.2.0/24
                peer      web-1  192.0.2.3  10.42.3.0/24
                carrier   b      ipip  rtt 0.4 ms
                carrier   web-1  udp   rtt 0.4 ms
                """);
        assertThat(terminal()).isEqualTo("""
                ok: a (192.0.2.1, 10.42.1.0/24) reaches 2 of 2 peers; traffic is not encrypted

                PEER   ADDRESS    SUBNETS       PING       CARRIER  ROUND TRIP  STATE
                b      192.0.2.2  10.42.2.0/24  10.42.2.0  ipip     0.4 ms      ok
                web-1  192.0.2.3  10.42.3.0/24  10.42.3.0  udp      0.4 ms      ok

                guard     nftables
                """);
        assertThat(StatusTable.text(build(), StatusTable.USUAL_COLUMNS)).startsWith("\u001b[32mok\u001b[0m: ");
    }

    @Test
    void joinNamesTheSubnetsOfBothFamilies() {
        List<Prefix> subnets = List.of(Prefix.parse("10.50.25.0/24"), Prefix.parse("fd42:0:0:1900::/64"));
        status = new NodeStatus.Builder(new NodeStatus.Self("a", Ipv4.ANY, subnets, "", "off"), true);
        status.fact("subnet", "10.42.1.0/24, fd42:0:0:1900::/64 (auto)");
        peer("b", "ipip", PathVerdict.OK);
        assertThat(StatusPage.joined(build()))
                .isEqualTo("connected to 1 other host; this host has the subnet 10.50.25.0/24, fd42:0:0:1900::/64");
    }

    @Test
    void joinIsNotConnectedWhileAVpnTakesPackets() {
        peer("b", "ipip", PathVerdict.OK);
        assertThat(Stream.of(Optional.<Boolean>empty(), Optional.of(false), Optional.of(true))
                        .map(forwards ->
                                ProgressPage.of(build(), List.of(), forwards).stage()))
                .containsExactly(Progress.Stage.WORKING, Progress.Stage.UNANSWERED, Progress.Stage.CONNECTED);
    }

    @Test
    void joinCountsNoPeerThatDoesNotAnswer() {
        peer("b", "ipip", PathVerdict.OK);
        peer("c", "ipip", PathVerdict.PROTOCOL_4_DROPPED);
        assertThat(StatusPage.joined(build())).isEqualTo("connected to 1 other host");
    }

    @Test
    void oneCauseComesFirstWithItsCommand() {
        status = node("require");
        NodeName b = peer("b", "ipip", PathVerdict.NO_KEYS);
        peers.replaceAll(peer -> Peers.with(peer, PairMode.REQUIRE));
        status.problem(Code.NO_KEYS.error("b: waiting for keys").about(b));
        status.problem(Code.NOT_ENCRYPTED.error("ESP does not pass").about(b));
        status.problem(ESP_DROPPED);
        assertThat(StatusPage.text(build())).isEqualTo("""
                status    1 problem: a (192.0.2.1, 10.42.1.0/24) reaches 0 of 1 peer; traffic is blocked to 1 peer
                problem   a rule drops ESP
                fix       to allow this: nft insert rule ip f i ip protocol 50 accept
                peer      b  192.0.2.2  10.42.2.0/24
                carrier   b  ipip  rtt -
                host      a rule drops ESP; to allow this: nft insert rule ip f i ip protocol 50 accept
                path      b 10.42.2.0 rtt - loss 100% mtu -: no_keys
                """);
        assertThat(build().ready()).isTrue();
    }

    @Test
    void largeMeshIsSummarizedOnATerminal() {
        IntStream.range(0, 200).forEach(i -> peer("h" + i, i < 30 ? "udp" : "ipip", PathVerdict.OK));
        for (int i = 0; i < 4; i++) {
            status.problem(
                    Code.NO_TUNNEL.error("x" + i + " is blocked").about(peer("x" + i, "ipip", PathVerdict.ONE_WAY)));
        }
        assertThat(terminal()).isEqualTo("""
                4 problems: a (192.0.2.1, 10.42.1.0/24) reaches 200 of 204 peers; traffic is not encrypted
                problem   x0 is blocked (and 3 more like it; see 'onlink status --json')

                PEER  ADDRESS      SUBNETS         PING         CARRIER  ROUND TRIP  STATE
                x0    192.0.2.202  10.42.202.0/24  10.42.202.0  ipip     -           one way
                x1    192.0.2.203  10.42.203.0/24  10.42.203.0  ipip     -           one way
                x2    192.0.2.204  10.42.204.0/24  10.42.204.0  ipip     -           one way
                x3    192.0.2.205  10.42.205.0/24  10.42.205.0  ipip     -           one way
                170 more peers: ok by ipip
                30 more peers: ok by udp
                'onlink paths' lists all

                """);
        assertThat(StatusPage.text(build()).lines().filter(line -> line.startsWith("peer ")))
                .hasSize(204);
    }

    @Test
    void verdictSaysWhichTrafficIsEncrypted() {
        status = node("prefer");
        status.encryption(
                peer("b", "ipip+esp", PathVerdict.OK),
                new PairStatus(PairStatus.Kind.ENCRYPTED, "", 60, true, PairStatus.Keys.TRANSPORT));
        assertThat(verdict()).endsWith("reaches 1 of 1 peer; traffic is encrypted");
        peer("c", "ipip", PathVerdict.NOT_PROBED);
        assertThat(verdict())
                .endsWith("(1 not measured); traffic is encrypted to 1 peer, plain to 1 on the private network");
    }

    @Test
    void verdictNamesPlainTextOnAPublicPath() {
        status = node("auto");
        assertThat(verdict()).endsWith("has no peers; traffic is encrypted if an address is public");

        Peer far = new Peer(new NodeName("far"), Ipv4.parse("198.51.100.2"), List.of(Prefix.parse("10.42.9.0/24")));
        peers.add(Peers.with(far, PairMode.PREFER));
        assertThat(verdict()).endsWith("; traffic is plain to 1 peer on a public path");
    }

    @Test
    void hostThatIsNotReadyIsNeverOk() {
        status.readyIf(false);
        status.problem(Code.OVERLAY.note("a note"));
        assertThat(verdict()).startsWith("status    1 problem: ");
    }

    @Test
    void jsonHasSelfProblemsPeersAndLines() {
        status.encryption(
                peer("b", "gre+esp", PathVerdict.OK),
                new PairStatus(PairStatus.Kind.ENCRYPTED, "", 60, true, PairStatus.Keys.TRANSPORT));
        status.problem(Code.FORWARDING.error("a \"b\"\n\u001b c").run("run", "true"));
        assertThat(StatusJson.status(build()).replace('"', '\''))
                .startsWith("{'ready':true,"
                        + "'self':{'name':'a','node_ip':'192.0.2.1','subnets':['10.42.1.0/24'],"
                        + "'version':'0.9.0','encrypt':'off'},"
                        + "'problems':[{'code':'forwarding','severity':'error','peer':'','text':'a \\'b\\'?? c','advice':'run','command':'true'}],"
                        + "'peers':[{'name':'b','node_ip':'192.0.2.2','subnets':['10.42.2.0/24'],'silent':false,'encryption':'encrypted',"
                        + "'encrypted_since':'1970-01-01T00:01:00Z','carrier':'gre+esp','reachable':true,"
                        + "'rtt_ms':0.412}],"
                        + "'lines':[{'label':'status',")
                .endsWith("{'label':'host','text':'a \\'b\\'?? c; run: true'}]}\n");
        assertThat(StatusJson.paths(build())).contains("gre+esp", "\"encrypted\"", "1970-01-01T00:01:00Z");
    }

    @Test
    void unmeasuredValuesOfAPathAreLeftOut() {
        assertThat(StatusJson.paths(build())).isEqualTo("[]\n");
        peer("b", "ipip", PathVerdict.OK);
        peer("c", "ipip", PathVerdict.NOT_PROBED);
        assertThat(StatusJson.paths(build())).isEqualTo("""
                [{"peer":"b","address":"10.42.2.0","verdict":"ok","text":"ok","loss":0.03,"rtt_ms":0.412,"carrier":"ipip","mtu":1480},
                {"peer":"c","address":"10.42.3.0","verdict":"not_probed","text":"not_probed","carrier":"ipip"}]
                """);
    }

    @Test
    void pathsSayWhyThereAreNone() {
        assertThat(StatusPage.paths(status.build())).isEqualTo("not probing: the agent is starting\n");
        assertThat(StatusPage.paths(build())).isEqualTo("no other hosts yet\n");
    }

    @Test
    void pathsAreATableOnATerminal() {
        peer("b", "ipip", PathVerdict.OK);
        peer("web-1", "udp", PathVerdict.OK);
        NodeStatus all = build();

        assertThat(StatusTable.paths(all.only(all.peer("web-1.onlink").orElseThrow())))
                .isEqualTo("""
                PEER   TUNNEL ADDRESS  CARRIER  ROUND TRIP  LOSS  MTU   STATE
                web-1  10.42.3.0       udp      0.4 ms      3%    1480  ok
                """);
    }

    @ParameterizedTest
    @CsvSource({"fd42:2::/64, 0", "10.99.2.0/24, 1"})
    void ipv6OfAPeerIsOnlyANote(String subnet, long errors) {
        PeerView view = new PeerView(
                List.of(),
                List.of(new Rejection(
                        "b", Rejection.Reason.OUTSIDE_OVERLAY, "outside", List.of(Prefix.parse(subnet)))));
        Status after = new Status(true, true, 0, 0, 0, view, () -> 0, List.of(), 0, true, Map.of());

        assertThat(Statuses.of(Statuses.loop(after, null)).errors()).isEqualTo(errors);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''        | 200 10.42.1.1
            a         | 200 10.42.1.1
            a.example | 200 10.42.2.0
            web       | 200 10.42.3.0
            192.0.2.3 | 200 10.42.3.0
            192.0.2.1 | 200 10.42.1.1
            db        | 400 several names begin that way; give one of db.east, db.west
            """)
    void uniqueFirstLabelFindsItsHost(String word, String answer) {
        Stream.of("a.example", "web.example", "db.east", "db.west").forEach(name -> peer(name, "ipip", PathVerdict.OK));

        Response response = PingPage.address(build(), word, true);

        assertThat(response.status() + " " + response.body().strip()).isEqualTo(answer);
    }

    /** B has IPv6 and a LAN. C and D are in two homes, with the same private address. D and E share a router. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            10.42.2.0       | 200 b (
            10.42.2.77      | 200 b (
            10.42.2.0/24    | 200 b (
            192.0.2.2       | 200 b (
            fd42:2::1       | 200 b (
            FD42:2:0::/64   | 200 b (
            192.168.1.0/24  | 200 b (
            192.168.1.200   | 200 b (
            192.168.1.11    | 200 e (
            203.0.113.3     | 200 c (
            192.168.1.10    | 400 several hosts have that address; give one of the names c, d
            203.0.113.4     | 400 several hosts have that address; give one of the names d, e
            10.42.2.0/23    | 400 several hosts have that address; give one of the names b, c
            10.42.1.1       | 400 10.42.1.1 is this host; give the name of a peer
            10.42.1.0/24    | 400 10.42.1.0/24 is this host; give the name of a peer
            192.0.2.1       | 400 192.0.2.1 is this host; give the name of a peer
            10.42.9.1       | 400 this host has no peer '10.42.9.1'; 'onlink members' lists all hosts
            10.42.2         | 400 this host has no peer '10.42.2'; 'onlink members' lists all hosts
            """)
    void pingAcceptsEveryAddressThatStatusPrints(String word, String answer) {
        peer("b", "ipip", PathVerdict.OK);
        peers.replaceAll(one -> one.withSubnets(List.of(Prefix.parse("10.42.2.0/24"), Prefix.parse("fd42:2::/64")))
                .withLanRoutes(List.of(Prefix.parse("192.168.1.0/25"), Prefix.parse("192.168.1.128/25"))));
        status.behindRouter(Ipv4.parse("203.0.113.3"), List.of(peerAtHome("c", "192.168.1.10")));
        status.behindRouter(
                Ipv4.parse("203.0.113.4"), List.of(peerAtHome("d", "192.168.1.10"), peerAtHome("e", "192.168.1.11")));

        Response response = PingPage.ping(
                        build(),
                        word,
                        (peer, family) -> CompletableFuture.completedStage(new Pings.Result(Pings.Kind.REPLY, 1)))
                .toCompletableFuture()
                .join();

        assertThat(response.status() + " " + response.body()).startsWith(answer);
    }

    private NodeName peerAtHome(String name, String privateIp) {
        NodeName added = peer(name, "wireguard", PathVerdict.OK);
        Peer peer = peers.remove(peers.size() - 1);
        SharedNat nat = new SharedNat(false, Optional.of(Ipv4.parse(privateIp)), false, false);
        peers.add(
                new Peer(added, peer.nodeIp(), peer.subnets(), 0, Set.of(), 0, List.of(), nat, false, PairMode.PLAIN));
        return added;
    }

    @Test
    void jsonHasTheRoundTripOfEachPathThatPasses() {
        peer("b", "ipip", PathVerdict.OK);
        peer("c", "ipip", PathVerdict.PROTOCOL_4_DROPPED);

        assertThat(StatusJson.status(build())).containsOnlyOnce("rtt_ms").containsPattern("\"rtt_ms\": ?0.412");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            REPLY   | 200 | b (10.42.2.0) by udp: 2.5 ms, MTU 1480
            REFUSED | 200 | b (10.42.2.0) by udp: its kernel answers, but its agent does not; MTU 1480
            LOST    | 504 | b (10.42.2.0) by udp: no answer within 3 s
            """)
    void pingShowsTheFreshResult(Pings.Kind kind, int code, String line) {
        peer("b", "udp", PathVerdict.OK);

        assertThat(PingPage.ping(
                        build(),
                        "b",
                        (peer, family) -> CompletableFuture.completedStage(new Pings.Result(kind, 2_500_000))))
                .isCompletedWithValue(Response.text(code, line));
    }

    @Test
    void pingIpAndStatusShowTheSameAddress() {
        NodeName name = peer("b", "ipip", PathVerdict.OK);
        peers.replaceAll(one -> new Peer(name, one.nodeIp(), one.subnets(), 0, Set.of(Feature.BRIDGE)));

        assertThat(terminal()).contains(" 10.42.2.1 ");
        assertThat(PingPage.address(build(), "b", false).body()).isEqualTo("10.42.2.1\n");
        assertThat(PingPage.ping(
                        build(),
                        "b",
                        (peer, family) -> CompletableFuture.completedStage(new Pings.Result(Pings.Kind.REPLY, 1))))
                .isCompletedWithValueMatching(reply -> reply.body().startsWith("b (10.42.2.1) "));
    }

    private static String rowsOf(String screen) {
        return StatusTable.plain(screen).split("\n\n", -1)[1].strip();
    }

    @Test
    void cloudNamesLoseTheirDomainOnlyInANarrowTerminal() {
        peer("ip-172-31-20-113.eu-central-1.compute.internal", "ipip+esp", PathVerdict.OK);
        peer("a.example", "ipip+esp", PathVerdict.OK);

        assertThat(rowsOf(terminal())).isEqualTo("""
                PEER              ADDRESS    SUBNETS       PING       CARRIER   ROUND TRIP  STATE
                ip-172-31-20-113  192.0.2.2  10.42.2.0/24  10.42.2.0  ipip+esp  0.4 ms      ok
                a.example         192.0.2.3  10.42.3.0/24  10.42.3.0  ipip+esp  0.4 ms      ok""");
        assertThat(StatusTable.text(build(), 120)).contains("compute.internal");
    }

    @ParameterizedTest
    @ValueSource(ints = {80, 100, 120})
    void longestNameFitsTheTerminal(int columns) {
        peer("gke-" + "x".repeat(54) + "-7f3k", "wireguard", PathVerdict.PROTOCOL_4_DROPPED);

        for (String screen :
                List.of(StatusTable.text(build(), columns), StatusTable.watch(build(), columns, Map.of()))) {
            assertThat(rowsOf(screen).lines()).allMatch(line -> line.length() <= columns);
            assertThat(rowsOf(screen)).contains("gke-", "-7f3k", "wireguard", "no tunnel packets");
        }
    }

    @Test
    void watchShowsTheTrafficSinceTheLastReading() {
        peer("b", "ipip", PathVerdict.OK);
        peer("c", "ipip", PathVerdict.OK);
        Ipv4 b = peers.get(0).nodeIp();
        Ipv4 c = peers.get(1).nodeIp();
        GuardCounts.Traffic start = new GuardCounts.Traffic(1, 500, 1, 500);
        // The counters of c start again.
        TrafficRates rates = new TrafficRates(List.of(
                        Map.of(b, start, c, start),
                        Map.of(b, new GuardCounts.Traffic(2, 1500, 2, 25_000_500), c, GuardCounts.Traffic.NONE))
                .iterator()::next);

        assertThat(rates.at(0)).isEmpty();
        assertThat(rowsOf(StatusTable.watch(build(), 80, rates.at(2_000_000_000L))))
                .isEqualTo("""
                PEER  ADDRESS    PING       CARRIER  ROUND TRIP        SENT    RECEIVED  STATE
                b     192.0.2.2  10.42.2.0  ipip     0.4 ms      100.0 Mb/s    4.0 kb/s  ok
                c     192.0.2.3  10.42.3.0  ipip     0.4 ms               -           -  ok""");
    }

    @Test
    void watchOfALargeMeshBeginsWithFaultsAndTraffic() {
        for (int i = 0; i < 30; i++) {
            peer("h" + i, "ipip", i == 29 ? PathVerdict.ONE_WAY : PathVerdict.OK);
        }

        String screen = StatusTable.watch(build(), 100, Map.of(peers.get(25).nodeIp(), new TrafficRates.Rate(1, 1)));

        assertThat(rowsOf(screen)).containsSubsequence("h29 ", "h25 ", "h0 ", "10 more peers: ok by ipip");
    }
}
