package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingErrorsTest {
    private static final String SUBNET = "--subnet 10.42.1.0/24 ";

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    --mtu 67               | mtu: '67' is neither auto nor 68 to 65508 bytes (flag --mtu)
                    --mtu 65509            | mtu: '65509' is neither auto nor 68 to 65508 bytes (flag --mtu)
                    --mtu 0x5dc            | mtu: '0x5dc' is neither auto nor 68 to 65508 bytes (flag --mtu)
                    --mtu                  | mtu: has no value (flag --mtu)
                    --mtu=                 | mtu: has an empty value; remove the setting to use its default (auto) (flag --mtu)
                    --mtu 1400 --mtu 1480  | mtu: is given 2 times, as 1400 and 1480 (flag --mtu)
                    --mut 1400             | mut: this command has no such flag; did you mean --mtu? (flag --mut)
                    --sede b               | sede: this command has no such flag; did you mean --seed? (flag --sede)
                    --gossip-prot=5114     | gossip-prot: this command has no such flag; did you mean --gossip-port? (flag --gossip-prot)
                    --colour on            | colour: this command has no such flag (flag --colour)
                    -mtu 1400              | mtu: this command has no such flag; did you mean --mtu? (flag -mtu)
                    start                  | start: is not expected here; settings are given as --key value, lists as --key a,b (argument)
                    --node-name a/b        | node-name: 'a/b' is not 1 to 63 characters of A-Z a-z 0-9 . _ - (flag --node-name)
                    --node-ip 127.0.0.1    | node-ip: '127.0.0.1' is not an address that peers can reach: it is loopback, multicast or reserved (flag --node-ip)
                    --node-ip 224.0.0.5    | node-ip: '224.0.0.5' is not an address that peers can reach: it is loopback, multicast or reserved (flag --node-ip)
                    --node-ip eth0         | node-ip: 'eth0' is not an IPv4 address such as 172.16.165.33 (flag --node-ip)
                    --bind 224.0.0.5       | bind: '224.0.0.5' is not an address to listen on (flag --bind)
                    --gossip-port 0        | gossip-port: '0' is not a port, 1 to 65535 (flag --gossip-port)
                    --http 5115            | http: '5115' is neither address:port, such as 127.0.0.1:5115 or \
                    node-ip:5115, nor auto or off (flag --http)
                    --http host:5115       | http: 'host' is not an IPv4 address such as 172.16.165.33 (flag --http)
                    --http 127.0.0.1:x     | http: 'x' is not a port, 1 to 65535 (flag --http)
                    --seed b:              | seed: '' is not a port, 1 to 65535 (flag --seed)
                    --seed b:70000         | seed: '70000' is not a port, 1 to 65535 (flag --seed)
                    --seed [::1]:5114      | seed: '[::1]:5114' is not host:port; IPv6 is not supported (flag --seed)
                    --seed 172.16.165.300  | seed: '172.16.165.300' is not an IPv4 address such as 172.16.165.33 (flag --seed)
                    --seed 0.0.0.0         | seed: 0.0.0.0 cannot be the address of a node (flag --seed)
                    --seed no_.-such       | seed: 'no_.-such' is neither an IPv4 address nor a DNS name (flag --seed)
                    --seed 10.42.1.7       | seed: 10.42.1.7 is in this node's subnet 10.42.1.0/24; give the seed's node IP (flag --seed)
                    --subnet 10.42.2.1/24  | subnet: 10.42.2.1/24 has host bits set; did you mean 10.42.2.0/24? (flag --subnet)
                    --subnet 10.42.2.0     | subnet: '10.42.2.0' is not an IPv4 prefix such as 10.42.1.0/24 (flag --subnet)
                    --subnet 10.42.2.0/33  | subnet: a prefix length of 33 is not between 0 and 32 (flag --subnet)
                    --subnet 10.42.1.0/25  | subnet: 10.42.1.0/25 overlaps subnet 10.42.1.0/24 (flag --subnet)
                    --subnet 10.42.1.0/24  | subnet: 10.42.1.0/24 overlaps subnet 10.42.1.0/24 (flag --subnet)
                    --subnet 127.0.0.0/8   | subnet: 127.0.0.0/8 contains addresses that no host can have: 0/8, loopback, multicast or reserved (flag --subnet)
                    --subnet 8.8.8.0/24 --overlay-cidr 10.0.0.0/8 | subnet: 8.8.8.0/24 is outside \
                    overlay-cidr 10.0.0.0/8 (flag --subnet)
                    --overlay-cidr 10.0.0.0/40 | overlay-cidr: a prefix length of 40 is not between 0 and 32 (flag --overlay-cidr)
                    --overlay-cidr 10.43.0.0/16 | subnet: 10.42.1.0/24 is outside overlay-cidr 10.43.0.0/16 (flag --subnet)
                    --node-ip 10.42.1.9    | subnet: 10.42.1.0/24 contains the node IP 10.42.1.9, which must be outside the overlay; to offer that network, use the setting lan (flag --subnet)
                    --bind 10.42.1.9       | subnet: 10.42.1.0/24 contains the bind address 10.42.1.9, which must be outside the overlay (flag --subnet)
                    --tunnel sixteen-letters0 | tunnel: 'sixteen-letters0' is not an interface name: 1 to 15 characters of A-Z a-z 0-9 . _ - (flag --tunnel)
                    --tunnel ..            | tunnel: '..' is not an interface name: 1 to 15 characters of A-Z a-z 0-9 . _ - (flag --tunnel)
                    --bridge my/br         | bridge: 'my/br' is not an interface name: 1 to 15 characters of A-Z a-z 0-9 . _ - (flag --bridge)
                    --bridge off           | bridge: 'off' is neither an interface name, such as mybr0, nor none (flag --bridge)
                    --seed none,b          | seed: 'none' cannot be combined with other values (flag --seed)
                    --bridge tunl0         | bridge: 'tunl0' is the tunnel (flag --bridge)
                    --http 0.0.0.0:5114    | http: port 5114 is also the gossip port; change one of them (flag --http)
                    --bind 0.0.0.0 --http 127.0.0.1:5114 | http: port 5114 is also the gossip port; change one of them (flag --http)
                    --node-ip 172.16.165.33 --http 172.16.165.33:5114 | http: port 5114 is also the gossip port; change one of them (flag --http)
                    --guard iptables       | guard: 'iptables' is not auto or nftables or tc or off (flag --guard)
                    --nexthops always      | nexthops: 'always' is not auto or never (flag --nexthops)
                    --hold 500ms           | hold: '500ms' is not between 1s and 1h (flag --hold)
                    --hold 61m             | hold: '61m' is not between 1s and 1h (flag --hold)
                    --hold 60              | hold: '60' is not a time such as 1500ms, 60s, 5m or 1h (flag --hold)
                    --resync 1d            | resync: '1d' is not a time such as 1500ms, 60s, 5m or 1h (flag --resync)
                    --on-stop die          | on-stop: 'die' is not stay or leave or leave-on-poweroff (flag --on-stop)
                    --ip-forward maybe     | ip-forward: 'maybe' is neither true nor false (flag --ip-forward)
                    --run-dir run          | run-dir: 'run' is not an absolute path (flag --run-dir)
                    --state-dir run        | state-dir: 'run' is not an absolute path (flag --state-dir)
                    --log-format xml       | log-format: 'xml' is not text or json (flag --log-format)
                    --log-level trace      | log-level: 'trace' is not error or warn or info or debug (flag --log-level)
                    --config /no/such      | config: does not exist (/no/such)
                    --config /             | config: cannot be read: Is a directory (/)
                    """)
    void wrongFlagIsOneProblem(String flags, String line) {
        assertThat(reading().flags(SUBNET + flags).problems()).containsExactly(line);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    subnet: 10.42.1.0/24\\nmtu: 67      | mtu: '67' is neither auto nor 68 to 65508 bytes (onlink.yaml line 2)
                    subnet: 10.42.1.0/24\\nmtu:         | mtu: has an empty value; remove the setting to use its default (auto) (onlink.yaml line 2)
                    subnet: 10.42.1.0/24\\nmut: 1400    | mut: no such setting; did you mean mtu? (onlink.yaml line 2)
                    subnet: 10.42.1.0/24\\nMTU: 1400    | MTU: no such setting; did you mean mtu? (onlink.yaml line 2)
                    subnet: 10.42.1.0/24\\nconfig: x    | config: can be given only as a flag or in the environment (onlink.yaml line 2)
                    subnet: 10.42.1.0/24\\nmtu: [1400]  | mtu: takes one value, not a list or mapping (onlink.yaml line 2)
                    subnet: 10.42.1.0/24\\nseed: {a: b} | seed: takes a value or a list of values, not a mapping (onlink.yaml line 2)
                    subnet:\\n - 10.42.1.0/24\\n - 10.42.2.1/24 | subnet: 10.42.2.1/24 has host bits set; did you mean 10.42.2.0/24? (onlink.yaml line 3)
                    subnet: 10.42.1.0/24\\nsubnet: 10.42.2.0/24 | subnet: is already set at onlink.yaml line 1 (onlink.yaml line 2)
                    subnet: 10.42.1.0/24\\n[a, b]: 1    | config: contains a key that is not a name (onlink.yaml line 2)
                    subnet: [[10.42.1.0/24]]            | config: may contain only keys with values or lists of values (onlink.yaml line 1)
                    subnet: &a 10.42.1.0/24\\nseed: *a  | config: has a YAML alias, which Onlink does not read; write the value in its place. A rule that begins with * needs quotes: "*:udp/53" (onlink.yaml line 2)
                    subnet                              | config: is not a list of 'key: value' lines (onlink.yaml line 1)
                    - subnet                            | config: is not a list of 'key: value' lines (onlink.yaml line 1)
                    """)
    void problemsInTheFileHaveALineNumber(String file, String line) {
        assertThat(reading().file(file.replace("\\n", "\n")).problems()).containsExactly(line);
    }

    @Test
    void invalidYamlIsTheOnlyProblem() {
        assertThat(reading()
                        .file("mtu: 1400\nsubnet: [10.42.1.0/24\nhold: 60s\n")
                        .problems())
                .containsExactly("config: is not YAML: expected ',' or ']', but got : (onlink.yaml line 2)");
    }

    @ParameterizedTest
    @CsvSource({
        "'mtu: 1400\nsubnet 10.42.1.0/24\nhold: 60s\n', 2",
        "'mtu: 1400\nnode-name: \"b\nhold: 60s\n', 2",
        "'mtu: 1400\nhold: a: b\n', 2",
        "'mtu: 1400\nhold: 60s\n- b\n', 3",
    })
    void invalidYamlIsReportedWithTheRightLine(String file, int line) {
        assertThat(reading().file(file).problems())
                .singleElement()
                .asString()
                .startsWith("config: is not YAML: ")
                .endsWith(" (onlink.yaml line " + line + ")");
    }

    @Test
    void longValuesAreShortened() {
        assertThat(reading().flags(SUBNET + "--hold " + "x".repeat(5000)).problems())
                .singleElement()
                .asString()
                .startsWith("hold: 'xxx")
                .endsWith("xxx' is not a time such as 1500ms, 60s, 5m or 1h (flag --hold)")
                .hasSizeLessThan(350);
    }

    @Test
    void fileHasOneYamlDocument() {
        assertThat(reading().file("mtu: 1400\n---\nmtu: 1401\n").problems())
                .containsExactly("config: is not YAML: but found another document (onlink.yaml line 2)");
    }

    /** A comment in a legacy encoding is harmless. */
    @Test
    void valuesMustBeUtf8() {
        String file = "# f\u00fcnf\nsubnet: 10.42.1.0/24\n";
        assertThat(reading().file(file.getBytes(StandardCharsets.ISO_8859_1)).problems())
                .isEmpty();
        file += "node-name: f\u00fcnf\n";
        assertThat(reading().file(file.getBytes(StandardCharsets.ISO_8859_1)).problems())
                .containsExactly("node-name: 'f<U+FFFD>nf' contains a character that is not UTF-8;"
                        + " save the text as UTF-8 (onlink.yaml line 3)");
    }

    @Test
    void fileHasAtMost64Kib() {
        assertThat(reading().file("#".repeat(65537)).problems())
                .containsExactly("config: is longer than 65536 bytes (onlink.yaml)");
        assertThat(reading().file("#".repeat(65536)).flags(SUBNET).problems()).isEmpty();
    }

    @Test
    void deepNestingIsRefused() {
        assertThat(reading().file("[".repeat(65536)).problems())
                .containsExactly("config: may contain only keys with values or lists of values (onlink.yaml line 1)");
    }

    @Test
    void unknownAndEmptyVariablesAreReported() {
        Reading reading =
                reading().flags(SUBNET).variable("ONLINK_GOSIP_PORT", "1").variable("ONLINK_BRIDGE", "");
        assertThat(reading.variable("ONLINK_FOO", "x").problems())
                .containsExactly(
                        "ONLINK_FOO: no such setting (environment ONLINK_FOO)",
                        "ONLINK_GOSIP_PORT: no such setting; did you mean ONLINK_GOSSIP_PORT?"
                                + " (environment ONLINK_GOSIP_PORT)",
                        "bridge: has an empty value; remove the setting to use its default (mybr0 with"
                                + " subnet: auto, otherwise none)"
                                + " (environment ONLINK_BRIDGE)");
    }

    @Test
    void missingSubnetIsReported() {
        assertThat(reading().problems())
                .containsExactly("subnet: missing; name a --seed to get a free subnet, or give the network behind"
                        + " this host, such as --subnet 10.42.1.0/24");
    }

    @Test
    void emptySubnetListIsReported() {
        assertThat(reading().file("subnet: []\n").problems())
                .containsExactly("subnet: missing; name a --seed to get a free subnet, or give the network behind"
                        + " this host, such as --subnet 10.42.1.0/24"
                        + " (onlink.yaml line 1)");
    }

    @Test
    void hostNamedLocalhostNeedsANodeName() {
        assertThat(reading().hostName("localhost").flags(SUBNET).problems())
                .containsExactly("node-name: the host name is not set or is localhost; set --node-name");
        assertThat(reading().hostName("x".repeat(64)).flags(SUBNET).problems())
                .containsExactly("node-name: the host name '" + "x".repeat(64)
                        + "' has 64 characters, but a node name has at most 63; set --node-name");
        assertThat(reading().flags(SUBNET + "--node-name b").problems()).isEmpty();
    }

    @Test
    void bridgeNeedsAnAddressInTheSubnet() {
        assertThat(reading().flags("--subnet 10.42.1.0/31 --bridge mybr0").problems())
                .containsExactly("bridge: subnet 10.42.1.0/31 has no address for a bridge; use a /30 or shorter"
                        + " (flag --bridge)");
        assertThat(reading().flags("--subnet 10.42.1.0/30 --bridge mybr0").problems())
                .isEmpty();
    }

    @Test
    void listsHaveALimit() {
        String subnets = numbered("10.42.%d.0/24", 65);
        assertThat(reading().flags("--subnet " + subnets).problems())
                .containsExactly("subnet: has 65 values, more than 64 (flag --subnet)");
        assertThat(reading().flags(SUBNET + "--seed " + numbered("seed%d", 257)).problems())
                .containsExactly("seed: has 257 values, more than 256 (flag --seed)");
        assertThat(reading().flags("--subnet " + numbered("10.42.%d.0/24", 64)).problems())
                .isEmpty();
    }

    private static String numbered(String format, int count) {
        return String.join(
                ",", IntStream.range(0, count).mapToObj(format::formatted).toList());
    }

    @Test
    void longRunDirectoryIsReported() {
        assertThat(reading().flags(SUBNET + "--run-dir /" + "r".repeat(94)).problems())
                .isEmpty();
        assertThat(reading().flags(SUBNET + "--run-dir /" + "r".repeat(95)).problems())
                .containsExactly("run-dir: '/" + "r".repeat(95)
                        + "' has 96 bytes; the path of a unix socket leaves room for 95 (flag --run-dir)");
    }

    @Test
    void allProblemsAreReportedAtOnce() {
        Reading reading = reading()
                .file("subnet: 10.42.1.5/24\nhodl: 60s\ntunnel: tunl0\n")
                .variable("ONLINK_RESYNC", "never")
                .flags("--mut 1400 --bridge tunl0 --gossip-port 5114x --bind 10.42.1.1 --log-level=loud");
        assertThat(reading.problems())
                .containsExactly(
                        "mut: this command has no such flag; did you mean --mtu? (flag --mut)",
                        "hodl: no such setting; did you mean hold? (onlink.yaml line 2)",
                        "subnet: 10.42.1.5/24 has host bits set; did you mean 10.42.1.0/24? (onlink.yaml line 1)",
                        "gossip-port: '5114x' is not a port, 1 to 65535 (flag --gossip-port)",
                        "resync: 'never' is not a time such as 1500ms, 60s, 5m or 1h (environment ONLINK_RESYNC)",
                        "log-level: 'loud' is not error or warn or info or debug (flag --log-level)",
                        "bridge: 'tunl0' is the tunnel (flag --bridge)");
    }

    @Test
    void problemsAreOneLineOfPrintableText() {
        assertThat(reading()
                        .flags(List.of("--subnet=10.42.1.0/24", "--node-ip=1\n2\u001b[31m"))
                        .problems())
                .containsExactly(
                        "node-ip: '1<U+000A>2<U+001B>[31m' is not an IPv4 address such as 172.16.165.33 (flag --node-ip)");
    }

    private Reading reading() {
        return new Reading(directory);
    }
}
