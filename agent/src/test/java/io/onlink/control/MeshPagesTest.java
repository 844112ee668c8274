package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Survey.Host;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.MemberStatus.Kind;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.Report;
import io.onlink.core.status.Report.PeerPath;
import io.onlink.feature.report.ReportCodec;
import io.onlink.feature.report.Requests;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** {@code onlink members}, {@code onlink paths --all} and {@code /targets}. */
class MeshPagesTest {
    private static final Set<Feature> PREFER = Set.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT);
    private static final Map<String, String> USUAL = Map.of("mesh keys", "aa");

    /** The host "h" and a number. */
    private static MemberStatus member(int number, Kind kind, Set<Feature> features, int httpPort) {
        return new MemberStatus(
                new NodeName("h" + number),
                HostAddress.of(Ipv4.parse("192.0.2." + number)),
                kind,
                number,
                List.of(Prefix.parse("10.42." + number + ".0/24")),
                "0.9.0",
                features,
                httpPort,
                Optional.empty());
    }

    private static MemberStatus dead(int number) {
        return MemberStatus.of(new DeadHost(
                new NodeName("h" + number),
                Ipv4.parse("192.0.2." + number),
                5115,
                Instant.parse("2026-01-31T12:00:00Z")));
    }

    private static Host host(
            int number,
            Set<Feature> features,
            Map<String, String> settings,
            int encrypted,
            String problem,
            PeerPath... paths) {
        Report report = new Report(
                problem.isEmpty() ? 0 : 1,
                "",
                problem,
                settings,
                Set.of(),
                2,
                1,
                encrypted,
                List.of(paths),
                true,
                0,
                "");
        return Host.reporting(member(number, Kind.ALIVE, features, 5115), report);
    }

    private static Host missing(MemberStatus member) {
        return Host.missing(member, Optional.empty(), true, "no reply");
    }

    private static PeerPath path(String peer, PathVerdict verdict, boolean up) {
        return new PeerPath(peer, verdict.label(), up, "ipip", verdict.label());
    }

    private static Survey mesh(Host... hosts) {
        return new Survey(List.of(hosts), true, List.of());
    }

    @Test
    void membersHasARowForEachKindOfHost() {
        assertThat(MembersPage.text(mesh(
                        host(1, PREFER, USUAL, 2, ""),
                        host(2, PREFER, Map.of("mesh keys", "bb,aa"), 1, "IP forwarding is off"),
                        host(3, PREFER, USUAL, 2, ""),
                        missing(member(4, Kind.ALIVE, Set.of(), 0)),
                        missing(member(5, Kind.ALIVE, PREFER, 0)),
                        missing(member(6, Kind.SILENT, PREFER, 0)),
                        missing(dead(7)))))
                .isEqualTo("""
                NAME  ADDRESS    SUBNETS       VERSION  STATE      ENCRYPTION  PROBLEM
                h1    192.0.2.1  10.42.1.0/24  0.9.0    ok         prefer:2/2  -
                h2    192.0.2.2  10.42.2.0/24  0.9.0    problem    prefer:1/2  IP forwarding is off
                h3    192.0.2.3  10.42.3.0/24  0.9.0    ok         prefer:2/2  -
                h4    192.0.2.4  10.42.4.0/24  0.9.0    no-answer  off         no reply
                h5    192.0.2.5  10.42.5.0/24  0.9.0    no-answer  prefer      no reply
                h6    192.0.2.6  10.42.6.0/24  0.9.0    silent     prefer      -
                h7    192.0.2.7  -             -        dead       -           its routes were removed at 2026-01-31T12:00:00Z

                differs   encrypt: off on h4; prefer on h1, h2, h3, h5, h6
                differs   mesh keys: bb,aa on h2; aa on h1, h3
                encrypt   require is not safe: it would cut off h4; upgrade Onlink there, or load xfrm_user
                """);
    }

    @Test
    void statusSaysWhyAHostCannotBeAsked() {
        assertThat(MeshApi.whyNotAsked("h7", dead(7)))
                .isEqualTo(Response.text(504, "h7 is dead: its routes were removed at 2026-01-31T12:00:00Z"));
        assertThat(MeshApi.whyNotAsked("h6", member(6, Kind.SILENT, PREFER, 0)))
                .isEqualTo(Response.text(504, "the agent of h6 is silent; run 'onlink status' on 192.0.2.6"));
        assertThat(MeshApi.whyNotAsked("h4", member(4, Kind.CHOOSING, Set.of(), 0)))
                .isEqualTo(Response.text(409, "h4 has no subnet yet; run 'onlink status' there"));
    }

    @Test
    void requireIsSafeOnlyIfEveryPairEncrypts() {
        Host good = host(1, PREFER, USUAL, 2, "");
        Host unanswered = missing(member(2, Kind.ALIVE, PREFER, 0));
        Host silent = missing(member(3, Kind.SILENT, PREFER, 0));

        assertThat(MembersPage.json(mesh(good, unanswered))).contains("\"require\":{\"safe\":\"yes\",\"hosts\":[]}");
        assertThat(MembersPage.json(mesh(good, unanswered, silent)))
                .contains("{\"safe\":\"unknown\",\"hosts\":[\"h2\",\"h3\"]}");
        assertThat(MembersPage.json(new Survey(List.of(good), false, List.of())))
                .contains("\"safe\":\"unknown\"");
        assertThat(MembersPage.json(mesh(good, host(2, PREFER, USUAL, 1, ""))))
                .contains("{\"safe\":\"no\",\"hosts\":[\"h2\"]}");
        assertThat(MembersPage.text(mesh(host(1, Set.of(Feature.ENCRYPT_REQUIRED), USUAL, 2, ""))))
                .endsWith("all hosts require encryption\n");
        assertThat(MembersPage.text(mesh(
                        host(1, Set.of(Feature.ENCRYPT_REQUIRED), USUAL, 2, ""),
                        missing(member(2, Kind.DEAD, PREFER, 0)))))
                .contains("all live hosts require encryption\n");
    }

    @Test
    void hostWithoutEspHasTheSettingOfItsReport() {
        Set<Feature> noEsp = Set.of(Feature.WIREGUARD, Feature.KEY_EXCHANGE);
        Map<String, String> prefer = Map.of("encrypt", "prefer");
        Host usual = host(1, PREFER, prefer, 2, "");
        Survey byWireGuard = mesh(usual, host(2, noEsp, prefer, 2, ""));

        assertThat(MembersPage.text(byWireGuard)).doesNotContain("off").contains("require is safe");
        assertThat(MembersPage.json(byWireGuard)).doesNotContain("off");
        assertThat(MembersPage.text(mesh(usual, host(2, noEsp, prefer, 0, ""))))
                .contains("prefer:0/2", "some traffic of h2 is not encrypted; to encrypt all traffic, run 'onlink set");
        assertThat(MembersPage.text(mesh(host(1, noEsp, prefer, 0, ""), host(2, noEsp, prefer, 0, ""))))
                .contains("run 'onlink unset encrypt' on h1, h2, and then 'onlink set --all encrypt=require'");
        assertThat(MembersPage.text(mesh(usual, host(2, PREFER, prefer, 1, "traffic with h1 is blocked"))))
                .contains("not all pairs of h2 encrypt; first follow 'onlink status' there")
                .doesNotContain("encrypt=require");
        assertThat(MembersPage.text(mesh(usual, host(2, Set.of(Feature.WIREGUARD), prefer, 0, ""))))
                .contains("it would cut off h2; upgrade Onlink there, or load xfrm_user");
    }

    @Test
    void smallMeshGetsAMatrix() {
        assertThat(PairsPage.text(mesh(
                        host(
                                1,
                                PREFER,
                                USUAL,
                                0,
                                "",
                                path("h2", PathVerdict.OK, true),
                                path("h3", PathVerdict.LOSSY, true)),
                        host(2, PREFER, USUAL, 0, "", path("h1", PathVerdict.NOT_PROBED, false)),
                        missing(member(3, Kind.ALIVE, Set.of(), 0)),
                        missing(dead(4)))))
                .isEqualTo("""
                        1  2  3
                  1 h1  - ok  ~
                  2 h2  ?  - NO
                  3 h3  ?  ?  -

                ok: packets pass; ~: some pass; NO: none pass; ?: not known. The row is the sender.

                path      h1 to h3: lossy
                path      h2 to h3: h2 does not know that host
                no-answer h3
                dead      h4
                paths     2 pass, 2 are bad; 2 of 3 hosts answered
                """);
    }

    @Test
    void pathToAHostThatRefusesTheSubnetDoesNotBlameAFirewall() {
        Survey survey = mesh(
                host(1, PREFER, USUAL, 0, "", path("h2", PathVerdict.PROTOCOL_4_DROPPED, false)),
                host(2, PREFER, USUAL, 0, "", PeerPath.unrouted("h1", "its claim is refused")));

        assertThat(PairsPage.text(survey)).contains("h1 to h2: h2 has no route back, and says: its claim is refused");
        assertThat(PairsPage.json(survey)).doesNotContain("protocol_4_dropped");
    }

    @Test
    void largeMeshGetsOnlyItsBadPaths() {
        List<Host> hosts = IntStream.rangeClosed(1, 200)
                .mapToObj(number -> Host.reporting(
                        member(number, Kind.ALIVE, PREFER, 0),
                        new Report(
                                0,
                                "",
                                "",
                                USUAL,
                                Set.of(),
                                number == 8 ? 150 : 199,
                                number == 7 ? 196 : number == 8 ? 150 : 199,
                                0,
                                number == 7 ? List.of(path("h9", PathVerdict.ONE_WAY, false)) : List.of(),
                                false,
                                number == 7 ? 3 : 0,
                                "")))
                .toList();

        assertThat(PairsPage.text(new Survey(hosts, true, List.of()))).isEqualTo("""
                path      h7 to h9: one_way
                more      51 bad paths of h7, h8; see 'onlink status NAME'
                paths     39748 pass, 52 are bad; 200 of 200 hosts answered
                """);
        assertThat(PairsPage.json(new Survey(hosts, true, List.of())))
                .contains("\"bad_only\":true", "{\"name\":\"h7\",\"state\":\"ok\",\"omitted\":2}");
    }

    @Test
    void targetsAreTheHostsThatServeMetrics() {
        List<MemberStatus> members = List.of(
                member(1, Kind.SELF, PREFER, 9115),
                member(2, Kind.ALIVE, PREFER, 0),
                member(3, Kind.SILENT, Set.of(), 9115),
                member(4, Kind.REFUSED, PREFER, 5115),
                dead(5));

        assertThat(TargetsPage.json(members)).isEqualTo("""
                [{"targets":["192.0.2.1:9115"],"labels":{"instance":"h1"}},
                {"targets":["192.0.2.3:9115"],"labels":{"instance":"h3"}},
                {"targets":["192.0.2.5:5115"],"labels":{"instance":"h5"}}]
                """);
        assertThat(TargetsPage.source(members).body())
                .startsWith("http://192.0.2.1:9115/targets\nPrometheus will not find h2;");
        assertThat(TargetsPage.source(List.of(member(1, Kind.SELF, PREFER, 0))).status())
                .isEqualTo(409);
    }

    @Test
    void statusOfAnotherHostCannotControlTheTerminal() {
        byte[] page = "a\u001b]0;title\u0007\r\u009b2J\u202e\u2028\nb \u00e4\n".getBytes(StandardCharsets.UTF_8);

        assertThat(Requests.Page.values())
                .allSatisfy(kind ->
                        assertThat(MeshApi.response(kind, page).body()).isEqualTo("a?]0;title???2J??\nb \u00e4\n"));
    }

    @Test
    void orderOfPrefixesMakesNoDifference() throws Exception {
        assertThat(meshWide("fd42:0::/48,10.42.0.0/16"))
                .isEqualTo(meshWide("10.42.0.0/16,fd42::/48"))
                .isNotEqualTo(meshWide("10.42.0.0/16"));
        String many = IntStream.range(0, 40)
                .mapToObj(i -> "10." + (42 + i) + ".0.0/16")
                .collect(Collectors.joining(","));
        assertThat(meshWide(many + ",192.168.1.0/24")).isNotEqualTo(meshWide(many + ",192.168.2.0/24"));
    }

    private static Map<String, String> meshWide(String overlay) throws ConfigException {
        Config config =
                FreshHost.reader().read(List.of("--subnet=10.42.1.0/24", "--overlay-cidr=" + overlay), Map.of());
        return MeshWide.of(config, Keyring.INSECURE, Optional.empty());
    }

    @Test
    void hostsThatAreOffMakeRequireUncertain() {
        Survey survey = new Survey(List.of(host(1, PREFER, USUAL, 2, ""), missing(dead(4))), true, List.of("h9"));

        assertThat(MembersPage.json(survey)).contains("{\"safe\":\"unknown\",\"hosts\":[\"h4\",\"h9\"]}");
    }

    @Test
    void hostOnWireGuardIsNotCalledCutOff() {
        assertThat(MembersPage.text(
                        mesh(host(1, Set.of(Feature.ENCRYPT_REQUIRED), USUAL, 2, ""), host(2, Set.of(), USUAL, 2, ""))))
                .contains("require is safe");
    }

    @Test
    void reportCannotAddAHostToTheRollout() {
        Report sent = new Report(
                0, "", "", Map.of("names", "x\rh9\t192.0.2.9\tnames=y"), Set.of(), 0, 0, 0, List.of(), true, 0, "");
        Report received = new ReportCodec().decode(ReportCodec.encode(sent), 0).orElseThrow();

        assertThat(MembersPage.settings(mesh(
                        Host.reporting(member(2, Kind.ALIVE, PREFER, 0), received),
                        Host.reporting(member(3, Kind.REFUSED, PREFER, 0), received),
                        missing(dead(4)))))
                .isEqualTo("h2\t192.0.2.2\tnames=x\th9?192.0.2.9?names=y\nh3\nh4\n");
    }
}
