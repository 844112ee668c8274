package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.control.Survey.Host;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.Report;
import io.onlink.feature.report.ReportCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows settings from a host's configuration through its report to {@code onlink members}. */
class SharedSettingsTest {
    private static Config config(String settings) throws ConfigException {
        Map<String, String> flags = new LinkedHashMap<>();
        for (String setting : ("subnet=auto overlay-cidr=10.42.0.0/16 bridge=mybr0 " + settings).split(" +", 0)) {
            flags.put(setting.split("=", 2)[0], "--" + setting);
        }
        return FreshHost.reader().read(List.copyOf(flags.values()), Map.of());
    }

    private static Map<String, String> reported(String settings) throws ConfigException {
        return MeshWide.of(config(settings), Keyring.INSECURE, Optional.empty());
    }

    private static byte[] sent(Map<String, String> settings) {
        String text = "x".repeat(Report.MAX_TEXT);
        return ReportCodec.encode(new Report(0, text, text, settings, Set.of(), 0, 0, 0, List.of(), true, 0, text));
    }

    private static Report received(Map<String, String> settings) {
        return new ReportCodec().decode(sent(settings), 0).orElseThrow();
    }

    /** The hosts h1, h2 and so on, which have reported these settings. */
    private static Survey mesh(List<Map<String, String>> hosts) {
        return new Survey(
                IntStream.rangeClosed(1, hosts.size())
                        .mapToObj(number -> Host.reporting(member(number), received(hosts.get(number - 1))))
                        .toList(),
                true,
                List.of());
    }

    private static MemberStatus member(int number) {
        return member(number, "0.9.0");
    }

    private static MemberStatus member(int number, String version) {
        return new MemberStatus(
                new NodeName("h" + number),
                HostAddress.of(Ipv4.parse("192.0.2." + number)),
                MemberStatus.Kind.ALIVE,
                number,
                List.of(),
                version,
                Set.of(),
                0,
                Optional.empty());
    }

    private static List<String> comparison(Survey survey) {
        return MembersPage.text(survey)
                .lines()
                .filter(line -> line.matches("(differs|varies) .*"))
                .map(line -> line.replaceAll(" +", " "))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            udp=always | udp=never | to use the value of h2, run on h1: onlink set udp=never
            names=false | service-hosts=db@w* | to use the value of h2, run on h1: onlink set 'service-hosts=db@w*'
            encrypt=require | encrypt=prefer | to use the value of h2, run on h1: onlink set encrypt=prefer
            """)
    void fixGivesTheValueOfMostHosts(String odd, String usual, String fix) throws Exception {
        assertThat(fixes(reported(odd), reported(usual), reported(usual))).containsExactly(fix);
    }

    /** Returns a host of this version with these flags, or one of 0.8.0 that reports these lines. */
    private static Host host(int number, String version, String settings) throws ConfigException {
        byte[] bytes;
        if (version.equals("0.8.0")) {
            bytes = io.onlink.proto.v1.Report.newBuilder()
                    .setSettings(settings.replace(' ', '\n'))
                    .build()
                    .toByteArray();
        } else {
            Config config =
                    FreshHost.reader().read(List.of(("--config=/dev/null " + settings).split(" ", 0)), Map.of());
            bytes = ReportCodec.encode(new Report(
                    0, "", "", MeshWide.settings(config), MeshWide.defaults(config), 0, 0, 0, List.of(), true, 0, ""));
        }
        return Host.reporting(
                member(number, version), new ReportCodec().decode(bytes, 0).orElseThrow());
    }

    private static List<String> lines(Host... hosts) {
        return MembersPage.text(new Survey(List.of(hosts), true, List.of()))
                .lines()
                .filter(line -> line.matches("(differs|varies|fix) .*"))
                .map(line -> line.replaceAll(" +", " "))
                .toList();
    }

    @Test
    void namedValueWinsOverAnyNumberOfDefaults() throws Exception {
        assertThat(lines(
                        host(1, "0.9.0", "--seed=192.0.2.1 --udp=always"),
                        host(2, "0.9.0", "--seed=192.0.2.1"),
                        host(3, "0.9.0", "--seed=192.0.2.1")))
                .containsExactly(
                        "differs udp: always on h1; auto on h2, h3",
                        "fix to use the value of h1, run on h2, h3: onlink set udp=always");
    }

    @Test
    void defaultsOfDifferentVersionsRaiseNothing() throws Exception {
        String old =
                "overlay-cidr=10.0.0.0/8,100.64.0.0/10,172.16.0.0/12,192.168.0.0/16,fc00::/7 min-prefix-length=48,8"
                        + " accept-keys=false http=local wireguard=never relay=off forward-rules=false udp=auto";

        assertThat(lines(host(1, "0.9.0", "--subnet=10.50.1.0/24"), host(2, "0.8.0", old), host(3, "0.8.0", old)))
                .isEmpty();
        assertThat(lines(
                        host(1, "0.9.0", "--subnet=10.50.1.0/24"),
                        host(2, "0.8.0", old.replace("relay=off", "relay=auto"))))
                .contains("fix to use the value of h2, run on h1: onlink set relay=auto");
    }

    @Test
    void agentOf080SeesOnlyNamedValues() throws Exception {
        byte[] sent = ReportCodec.encode(
                host(1, "0.9.0", "--seed=192.0.2.1 --udp=always").report().orElseThrow());

        assertThat(io.onlink.proto.v1.Report.parseFrom(sent).getSettings()).isEqualTo("udp=always");
    }

    @Test
    void rangesAroundFixedSubnetsAreCompared() throws Exception {
        assertThat(lines(host(1, "0.9.0", "--subnet=10.50.1.0/24"), host(2, "0.9.0", "--subnet=10.5.2.0/24")))
                .contains("differs overlay-cidr: 10.5.0.0/16 on h2; 10.50.0.0/16 on h1")
                .noneMatch(line -> line.contains("onlink set"));
    }

    @Test
    void fixChoosesNoValueWithoutAMajority() throws Exception {
        assertThat(fixes(reported("udp=always"), reported(""), reported("udp=off")))
                .containsExactly("no value of udp has a majority; choose one,"
                        + " and give it to 'onlink set' on the hosts that lack it");
    }

    /** The host that differs must not copy its rules to all others by accident, so the user chooses the source. */
    @ParameterizedTest
    @CsvSource({"shared-rules=false", "shared-rules=true access=count allow=b:all"})
    void rulesHaveOneFix(String odd) throws Exception {
        Map<String, String> usual = reported("shared-rules=true access=enforce allow=a:all");

        assertThat(fixes(reported(odd), usual, usual))
                .containsExactly("on a host with the right access rules, run 'onlink set shared-rules=true',"
                        + " and then the line that it prints");
    }

    @Test
    void fixRemovesTheLastRuleToo() throws Exception {
        Map<String, String> usual = reported("shared-rules=true access=enforce");

        assertThat(fixes(reported("shared-rules=true access=enforce allow=a:all"), usual, usual))
                .contains("if allow=none is right, run 'onlink unset allow' on the other hosts");
    }

    @Test
    void noFixTurnsEncryptionOffOrSetsAnUnknownKey() throws Exception {
        assertThat(fixes(reported("encrypt=prefer"), reported(""), reported("")))
                .isEmpty();
        assertThat(fixes(Map.of("new", "1"), Map.of("new", "2"), Map.of("new", "2")))
                .isEmpty();
    }

    @Test
    void fixHasNoListThatWasCut() throws Exception {
        Map<String, String> usual = reported("service-hosts=" + list("s%d@host"));

        assertThat(fixes(reported(""), usual, usual))
                .containsExactly(
                        "'onlink config service-hosts' on h2 shows its value; give that to 'onlink set' on h1");
    }

    private static List<String> fixes(Map<String, String> h1, Map<String, String> h2, Map<String, String> h3) {
        return MembersPage.text(mesh(List.of(h1, h2, h3)))
                .lines()
                .filter(line -> line.startsWith("fix "))
                .map(line -> line.substring("fix".length()).strip())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            udp=always                          | udp=auto                            | udp
            shared-rules=true allow=a:all       | shared-rules=true allow=b:all       | allow
            shared-rules=true                   | shared-rules=false                  | shared-rules
            shared-rules=true allow=a:all,b:all | shared-rules=true allow=b:all,a:all | ''
            allow=a:all                         | allow=b:all                         | ''
            mtu=1400                            | mtu=1300                            | ''
            """)
    void hashesDifferWhereMembersSaysSo(String one, String other, String differing) throws Exception {
        Map<String, Long> ours = Comparison.hashes(reported("access=count " + one));
        Map<String, Long> theirs = Comparison.hashes(reported("access=count " + other));

        ours.keySet().retainAll(theirs.keySet());
        ours.entrySet().removeAll(theirs.entrySet());
        assertThat(String.join(" ", ours.keySet())).isEqualTo(differing);
        assertThat(theirs).doesNotContainKeys("mesh keys");
    }

    /** Agents of all later versions must export the same hash for the same value. */
    @Test
    void hashOfAValueIsFixed() throws Exception {
        assertThat(Comparison.hashes(reported(""))).containsEntry("udp", 3_005_871L);
    }

    @Test
    void hostsWithOtherServiceHostsDiffer() throws Exception {
        Survey survey = mesh(List.of(reported("service-hosts=db@web-1"), reported(""), reported("")));

        assertThat(comparison(survey)).containsExactly("differs service-hosts: db@web-1 on h1; none on h2, h3");
        assertThat(MembersPage.json(survey)).contains("\"differences\":{\"service-hosts\":", "\"variations\":{}");
    }

    @ParameterizedTest
    @CsvSource({
        "accept-lans=192.168.75.0/24, none",
        "bridge=br1, mybr0",
        "dns=true, false",
        "forward-rules=true, auto",
        "gossip-port=6000, 5114",
        "masquerade=false, true",
        "mtu=1400, auto",
        "overlay-unreachable=false, true",
        "pmtudisc=true, auto",
        "subnet=auto/26, auto",
        "tos=0xb8, 0x00",
        "tos=inherit, 0x00",
        "ttl=64, inherit",
        "udp-ports=16, 1"
    })
    void settingThatActsOnOneHostOnlyVaries(String setting, String usual) throws Exception {
        Survey survey = mesh(List.of(reported(setting), reported(""), reported("")));

        assertThat(comparison(survey))
                .containsExactly("varies " + setting.replace("=", ": ") + " on h1; " + usual + " on h2, h3");
        assertThat(MembersPage.json(survey))
                .contains("\"differences\":{}", "\"variations\":{\"" + setting.split("=", 2)[0] + "\":");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            service-hosts=DB.onlink@a,ca@b       | service-hosts=ca@b,db@a
            accept-lans=10.9.0.0/16,10.8.0.0/16  | accept-lans=10.8.0.0/16,10.9.0.0/16
            accept-lans=fd00:0::/64              | accept-lans=FD00::/64
            tos=0                                | tos=0x00
            tos=0xB8                             | tos=0xb8
            subnet=auto/24                       | subnet=auto
            subnet=10.42.1.0/24                  | subnet=10.42.2.0/24
            authority=/a grant=/g                | authority=/b grant=/h
            """)
    void spellingsAndValuesOfOneHostAreNoDifference(String one, String other) throws Exception {
        assertThat(comparison(mesh(List.of(reported(one), reported(other))))).isEmpty();
    }

    @Test
    void hostThatDoesNotReportASettingIsNotNamed() throws Exception {
        Map<String, String> fewer = reported("");
        fewer.keySet().removeAll(List.of("service-hosts", "dns", "mtu"));

        assertThat(comparison(mesh(List.of(reported("service-hosts=db@a dns=true mtu=1400"), fewer))))
                .isEmpty();
    }

    @Test
    void manyValuesOfOneSettingAreOnlyCounted() throws Exception {
        List<Map<String, String>> hosts = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            hosts.add(reported("bridge=br" + i));
        }

        assertThat(comparison(mesh(hosts)))
                .containsExactly("varies bridge: 9 values; 'onlink members --json' lists them");
    }

    @Test
    void longestListsFitAndDifferInTheirLastValue() throws Exception {
        String lists = "shared-rules=true access=count allow=" + list("h%d:all") + " accept-lans="
                + list("172.16.%d.0/24") + " overlay-cidr=" + list("10.%d.0.0/16") + " service-hosts="
                + list("s%d@" + "h".repeat(63));
        Map<String, String> one = reported(lists + ",z@a");

        assertThat(sent(one)).hasSizeLessThan(ReportCodec.maxBytes(0));
        assertThat(received(one).settings()).isEqualTo(one);
        assertThat(comparison(mesh(List.of(one, reported(lists + ",z@b")))))
                .singleElement()
                .asString()
                .startsWith("differs service-hosts: ");
    }

    @Test
    void differentJoinTokensAreNoMistake() throws Exception {
        Map<String, String> one = Map.of(Report.TOKENS, "63c1dd95 web-*");

        assertThat(received(one).settings()).isEqualTo(one);
        assertThat(comparison(mesh(List.of(one, Map.of(Report.TOKENS, "4a8d8134 job-*")))))
                .isEmpty();
    }

    /** A longer report needs a TCP connection, so a large mesh would open thousands of them. */
    @Test
    void reportWithAProblemAndLongRulesFitsADatagram() throws Exception {
        Map<String, String> settings =
                reported("shared-rules=true access=count allow=" + list("h%d:all") + " service-hosts=" + list("s%d@h"));
        String problem = "x".repeat(Report.MAX_TEXT);

        assertThat(ReportCodec.encode(
                        new Report(1, "code", problem, settings, Set.of(), 0, 0, 0, List.of(), true, 0, "")))
                .hasSizeLessThan(1200);
    }

    private static String list(String format) {
        return IntStream.range(0, 63).mapToObj(format::formatted).collect(Collectors.joining(","));
    }
}
