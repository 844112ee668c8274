package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.onlink.Seeded;
import io.onlink.base.error.Suggestions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ValueParserTest {
    private static final Map<String, Function<String, Object>> PARSERS = Map.ofEntries(
            Map.entry("name", ValueParser::nodeName),
            Map.entry("node-ip", ValueParser::nodeIp),
            Map.entry("listen", ValueParser::listenAddress),
            Map.entry("port", ValueParser::port),
            Map.entry("mtu", ValueParser::mtu),
            Map.entry("link", ValueParser::linkName),
            Map.entry("peers", ValueParser::peerSeries),
            Map.entry("time", ValueParser::duration),
            Map.entry("dir", ValueParser::absolute),
            Map.entry("run-dir", ValueParser::runDir),
            Map.entry("boolean", ValueParser::bool));

    @ParameterizedTest
    @CsvSource({
        "port, 1, 1",
        "port, 65535, 65535",
        "port, 005114, 5114",
        "mtu, auto, OptionalInt.empty",
        "mtu, 68, OptionalInt[68]",
        "mtu, 65508, OptionalInt[65508]",
        "peers, auto, 128",
        "peers, 0, 0",
        "peers, 10000, 10000",
        "time, 1000ms, PT1S",
        "time, 1s, PT1S",
        "time, 60m, PT1H",
        "time, 1h, PT1H",
        "time, 3600000ms, PT1H",
        "link, tunl0, tunl0",
        "link, fifteen-letters, fifteen-letters",
        "listen, 0.0.0.0, 0.0.0.0",
        "listen, 127.0.0.1, 127.0.0.1",
        "boolean, true, true",
        "dir, /var/lib/../lib/onlink, /var/lib/../lib/onlink",
    })
    void limitsAreAccepted(String parser, String text, String value) {
        assertThat(PARSERS.get(parser).apply(text)).hasToString(value);
    }

    @ParameterizedTest
    @CsvSource({
        "port, 0, is not a port",
        "port, 65536, is not a port",
        "port, 9999999, is not a port",
        "port, +80, is not a port",
        "port, 0x50, is not a port",
        "mtu, 67, is neither auto nor 68 to 65508 bytes",
        "mtu, 65509, is neither auto nor 68 to 65508 bytes",
        "mtu, AUTO, is neither auto nor 68 to 65508 bytes",
        "time, 999ms, is not between 1s and 1h",
        "time, 0s, is not between 1s and 1h",
        "time, 61m, is not between 1s and 1h",
        "time, 99999999h, is not between 1s and 1h",
        "time, 60, is not a time such as",
        "time, 1.5s, is not a time such as",
        "time, 1 s, is not a time such as",
        "time, 123456789s, is not a time such as",
        "link, sixteen-letters1, is not an interface name",
        "link, .., is not an interface name",
        "link, a/b, is not an interface name",
        "link, '', is not an interface name",
        "name, a b, is not 1 to 63 characters",
        "node-ip, 127.0.0.1, is not an address that peers can reach",
        "node-ip, 0.0.0.0, is not an address that peers can reach",
        "node-ip, 224.0.0.1, is not an address that peers can reach",
        "listen, 224.0.0.1, is not an address to listen on",
        "boolean, yes, is neither true nor false",
        "boolean, TRUE, is neither true nor false",
        "dir, var/lib, is not an absolute path",
    })
    void valuesBeyondTheLimitsAreRefused(String parser, String text, String why) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PARSERS.get(parser).apply(text))
                .withMessageStartingWith("'" + text + "' " + why);
    }

    @Test
    void longRunDirectoryIsRefused() {
        String longest = "/" + "r".repeat(94);
        assertThat(ValueParser.runDir(longest)).isEqualTo(Path.of(longest));
        assertThatIllegalArgumentException().isThrownBy(() -> ValueParser.runDir(longest + "r"));
        assertThatIllegalArgumentException().isThrownBy(() -> ValueParser.runDir("/" + "\u00e9".repeat(48)));
    }

    @Test
    void durationsHaveUnits() {
        assertThat(ValueParser.duration("1500ms")).isEqualTo(Duration.ofMillis(1500));
        assertThat(ValueParser.duration("5m")).isEqualTo(Duration.ofMinutes(5));
    }

    @ParameterizedTest
    @CsvSource({
        "b,                     b:5114",
        "b:7000,                b:7000",
        "172.16.165.33,         172.16.165.33:5114",
        "seed-1.example.org.,   seed-1.example.org.:5114",
        "_onlink._tcp.example,  _onlink._tcp.example:5114",
        "127.0.0.1:1,           127.0.0.1:1",
    })
    void seedIsAnAddressOrAName(String text, String seed) {
        assertThat(Seed.parse(text)).hasToString(seed);
        assertThat(Seed.parse(text).address().isPresent()).isEqualTo(text.matches("[0-9].*"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', neither an IPv4 address nor a DNS name",
        "-b, neither an IPv4 address nor a DNS name",
        "b..c, neither an IPv4 address nor a DNS name",
        "b:, is not a port",
        "b:0, is not a port",
        "[::1]:5114, IPv6 is not supported",
        "::1, IPv6 is not supported",
        "1.2.3, is not an IPv4 address",
        "host.7, neither an IPv4 address nor a DNS name",
        "256.1.1.1, is not an IPv4 address",
        "0.0.0.0, cannot be the address of a node",
        "255.255.255.255, cannot be the address of a node",
    })
    void invalidSeedsAreRefused(String text, String why) {
        assertThatIllegalArgumentException().isThrownBy(() -> Seed.parse(text)).withMessageContaining(why);
    }

    @ParameterizedTest
    @CsvSource({
        "gossip-prot, ; did you mean gossip-port?",
        "subnets,     ; did you mean subnet?",
        "htpp,        ; did you mean http?",
        "zzzzzz,      ''",
        "nexthop,     ; did you mean nexthops?",
    })
    void similarKeyIsSuggested(String given, String suggestion) {
        List<String> keys = new ArrayList<>();
        for (Setting setting : Setting.values()) {
            keys.add(setting.key());
        }
        assertThat(Suggestions.suggest(given, keys)).isEqualTo(suggestion);
        assertThat(Suggestions.suggest("x".repeat(100_000), keys)).isEmpty();
    }

    @Test
    void distanceIsLimitedByTheLongerName() {
        Seeded.cases(500, random -> {
            String[] words = new String[2];
            for (int i = 0; i < 2; i++) {
                StringBuilder word = new StringBuilder();
                for (int n = random.nextInt(8); n > 0; n--) {
                    word.append((char) ('a' + random.nextInt(3)));
                }
                words[i] = word.toString();
            }
            int distance = Suggestions.distance(words[0], words[1]);
            assertThat(distance == 0).isEqualTo(words[0].equals(words[1]));
            assertThat(distance)
                    .isBetween(
                            Math.abs(words[0].length() - words[1].length()),
                            Math.max(words[0].length(), words[1].length()));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE_NAME", "GOSSIP_PORT", "TUNNEL", "MTU", "HOLD", "LOG_LEVEL", "IP_FORWARD", "SUBNET"})
    void firstSourceWithTheSettingWins(Setting setting, @TempDir Path directory) throws ConfigException {
        Map<Setting, List<String>> values = Map.of(
                Setting.NODE_NAME, List.of("n1", "n2", "n3"),
                Setting.GOSSIP_PORT, List.of("7001", "7002", "7003"),
                Setting.TUNNEL, List.of("t1", "t2", "t3"),
                Setting.MTU, List.of("1401", "1402", "1403"),
                Setting.HOLD, List.of("11s", "12s", "13s"),
                Setting.LOG_LEVEL, List.of("error", "warn", "debug"),
                Setting.IP_FORWARD, List.of("true", "false", "true"),
                Setting.SUBNET, List.of("10.42.1.0/24", "10.42.2.0/24", "10.42.3.0/24"));
        List<String> three = values.get(setting);
        for (int sources = 1; sources < 8; sources++) {
            Reading reading = new Reading(directory);
            Map<String, String> winner = new LinkedHashMap<>();
            boolean isSubnet = setting == Setting.SUBNET;
            List<String> flags = new ArrayList<>(isSubnet ? List.of() : List.of("--subnet", "10.42.9.0/24"));
            if ((sources & 1) != 0) {
                Collections.addAll(flags, setting.flag(), three.get(0));
                winner.put("flag " + setting.flag(), three.get(0));
            }
            if ((sources & 2) != 0) {
                reading.variable(setting.variable(), three.get(1));
                winner.put("environment " + setting.variable(), three.get(1));
            }
            boolean file = (sources & 4) != 0;
            reading.file(file ? setting.key() + ": " + three.get(2) + "\n" : "");
            if (file) {
                winner.put("onlink.yaml line 1", three.get(2));
            }
            Map.Entry<String, String> first = winner.entrySet().iterator().next();
            assertThat(reading.flags(flags).listing())
                    .as("sources %d", sources)
                    .contains(setting.key() + ": " + first.getValue() + "  # " + first.getKey());
        }
    }
}
