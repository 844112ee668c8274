package io.onlink.feature.grants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrantReportTest {
    private static final AuthorityKey.Files FILES = AuthorityKey.generate();

    /** B has the subnet 10.42.2.0/24, and C has 10.42.3.0/24. */
    @ParameterizedTest
    @CsvSource({
        "10.42.2.0/24, 10.42.3.0/24, false, []",
        "10.42.0.0/16, 10.42.3.0/24, false, [b]",
        "10.42.2.0/23, 10.42.2.0/23, false, '[b, c]'",
        "10.42.2.0/23, 10.42.2.0/23, true, []"
    })
    void grantIsTooWideIfItCoversAnotherHost(String ofB, String ofC, boolean shortLived, String expected) {
        assertThat(GrantReport.tooWide(
                        Authority.parse(FILES.publicPem()),
                        List.of(member("b", 2, ofB, shortLived), member("c", 3, ofC, shortLived))))
                .hasToString(expected);
    }

    @Test
    void statusNotesAnAuthorityThatWasDeletedAfterTheStart(@TempDir Path etc) throws Exception {
        String successor = AuthorityKey.generate().publicPem();
        Path file = Files.writeString(etc.resolve("authority.pub"), FILES.publicPem() + successor);
        Config config = new ConfigReader()
                .read(List.of("--subnet=10.42.2.0/24", "--authority=" + file, "--grant=/dev/null"), Map.of());
        GrantReport report = new GrantReport(
                () -> config, Authority.parse(Files.readString(file)), member("b", 2, "10.42.2.0/24", false));
        assertThat(notes(report)).isEmpty();

        Files.writeString(file, successor);

        assertThat(notes(report))
                .singleElement(STRING)
                .contains("still accepts the grants of the authority "
                        + Authority.parse(FILES.publicPem()).fingerprints().get(0) + ",");
    }

    private static List<String> notes(GrantReport report) {
        NodeStatus.Builder status =
                new NodeStatus.Builder(new NodeStatus.Self("b", Ipv4.ANY, List.of(), "", "off"), true);
        report.describe(status);
        return status.build().causes().stream().map(Problem::text).toList();
    }

    private static Advertisement member(String name, int number, String granted, boolean shortLived) {
        NodeKeyPair keys = NodeKeyPair.generate(new SplittableRandom(number));
        Ipv4 address = Ipv4.parse("192.0.2." + number);
        Grant grant = new Grant(
                name,
                List.of(address),
                List.of(Prefix.parse(granted)),
                Optional.of(keys.key().fingerprint()));
        return KeyedClaim.of(name + " " + address + " 10.42." + number + ".0/24", keys)
                .grant(AuthorityKey.parse(FILES.privatePem()).sign(grant))
                .features(shortLived ? Set.of(Feature.EPHEMERAL) : Set.of())
                .signed();
    }
}
