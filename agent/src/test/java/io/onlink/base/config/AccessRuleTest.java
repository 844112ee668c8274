package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.feature.access.Policies;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessRuleTest {
    @ParameterizedTest
    @CsvSource({
        "Web-*:TCP/5432@db-*, Web-*:tcp/5432@db-*",
        "*:udp/53-53@*, *:udp/53",
        "10.50.1.2:icmp, 10.50.1.2/32:icmp",
        "FD42::2:all@fd42:1::/64, fd42::2/128:all@fd42:1::/64",
        "web-*:5432/tcp, web-*:tcp/5432",
        "fd42::2:53-54/UDP@db, fd42::2/128:udp/53-54@db",
        "42:tcp/1-65535, 42:tcp/1-65535"
    })
    void ruleHasOneSpelling(String given, String plain) throws ConfigException {
        assertThat(Policies.config("allow=" + given + "," + plain).allow())
                .singleElement()
                .hasToString(plain);
    }

    @Test
    void onlyTheTargetCanBeAServiceWithTheLongestName() throws ConfigException {
        String name = "s".repeat(63);

        assertThat(Policies.config("allow=web:tcp/80@" + name + ".onlink").allow())
                .singleElement()
                .satisfies(rule -> assertThat(rule.to().service()).contains(name));
        assertThatThrownBy(() -> Policies.config("allow=web:tcp/80,443@" + name + ".onlink"))
                .hasMessageContaining("each port needs its own rule");
        assertThatThrownBy(() -> AccessRule.parse("web:all@s" + name + ".onlink"))
                .hasMessageContaining("1 to 63 characters");
        assertThatThrownBy(() -> AccessRule.parse(name + ".onlink:all")).hasMessageContaining("1 to 63 characters");
        assertThatThrownBy(() -> AccessRule.parse("web:all@\u212a.onlink")).hasMessageContaining("1 to 63 characters");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            web                        | needs a source and a port
            web:5432                   | is not tcp/N
            web:tcp                    | is not tcp/N
            web:tcp/0                  | is not a port
            web:tcp/1-65536            | is not a port
            web:tcp/9-8                | lower port
            :all                       | neither a prefix nor a name
            web:all@                   | neither a prefix nor a name
            web-?:all                  | neither a prefix nor a name
            10.50.*:all                | is not an IPv4 address
            10.50.1.2/24:all           | did you mean 10.50.1.0/24
            10.50.1.0/24:all@fd42::/64 | mixes IPv4 and IPv6
            """)
    void errorNamesThePlaceAndShowsACorrectRule(String rule, String reason) {
        assertThat(errors("access: count\nallow:\n  - ops:all\n  - '" + rule + "'\n"))
                .contains("line 4", reason, "web-*:tcp/5432@db-*");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            allow: ops:all               | has no effect without access
            allow:;  - web-*: tcp/5432   | remove that space
            allow: web-*: tcp/5432       | remove that space
            allow: "web-*: tcp/5432"     | without a space
            allow: web-*:tcp/80,443      | its own rule: web-*:tcp/80,web-*:tcp/443
            allow: [a:udp/53,tcp/53@db]  | its own rule: a:udp/53@db,a:tcp/53@db
            allow: a:tcp/1@b,2@c         | its own rule: a:tcp/1@b,a:tcp/2@c
            allow: "a:tcp/1,b: tcp/2"    | it needs a source and a port
            access: on                   | is not off or count or enforce
            access: count;guard: tc      | needs the packet guard of nftables
            access: enforce;guard: off   | needs the packet guard of nftables
            allow:;  - *:udp/53          | needs quotes
            allow:;  - *-prod:all        | needs quotes
            """)
    void settingsThatProtectNothingAreRefused(String lines, String reason) {
        assertThat(errors(lines.replace(';', '\n'))).contains(reason);
    }

    @Test
    void listStaysWithAccessOffAndHasALimit() throws ConfigException {
        assertThat(Policies.config("access=false guard=off allow=" + "a:all,".repeat(64))
                        .access())
                .isEqualTo(Config.AccessMode.OFF);
        assertThat(errors("access: count\nallow: " + "a:all,".repeat(65))).contains("more than 64");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--acess=enforce", "--access=on", "--config=/nowhere", "--state-dir=", "--tunnel=a/b"})
    void bootDoesNotGuessWhatItNeeds(String flag) {
        assertThatThrownBy(() -> ConfigReader.atBoot(List.of(flag), Map.of("ONLINK_CONFIG", "/dev/null")))
                .isInstanceOf(ConfigException.class);
    }

    private static String errors(String file) {
        try {
            ConfigReader.ofContent(
                    Path.of("/onlink.yaml"),
                    file.getBytes(StandardCharsets.UTF_8),
                    Map.of("ONLINK_SUBNET", "10.42.1.0/24", "ONLINK_NODE_NAME", "a"));
            return "";
        } catch (ConfigException e) {
            return e.problems().toString();
        }
    }

    @Test
    void patternMatchesAsInAShell() {
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            String pattern = word(random, "aA.**");
            String name = word(random, "aA.");
            assertThat(AccessRule.Hosts.parse(pattern).covers(name))
                    .as("%s and %s", pattern, name)
                    .isEqualTo(name.matches(pattern.replace(".", "[.]").replace("*", ".*")));
        }
    }

    private static String word(Random random, String letters) {
        return random.ints(random.nextInt(1, 7), 0, letters.length())
                .mapToObj(at -> letters.substring(at, at + 1))
                .collect(Collectors.joining());
    }
}
