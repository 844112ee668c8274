package io.onlink.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.Seeded;
import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.LogLines;
import io.onlink.base.thread.InputFaults;
import io.onlink.control.Statuses;
import io.onlink.core.gossip.GeneratedMembers;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.linux.Namespace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Generated advertisements go through the decoder, whole passes and a restart. {@code -Dadvertisements.rounds=N} tries
 * more. Where the kernel lacks the links of a carrier, they are planned and guarded but get no routes.
 */
@Tag("netns")
class BadAdvertisementsTest {
    private static final String ANY_SUBNET = " --overlay-cidr 0.0.0.0/0,::/0";
    private static final String IPV6 = " --subnet fd42:1::/64";
    private static final Grants GRANTS = Grants.of("ours");
    private static final Advertisement GOOD = new Advertisement(
            new NodeName("b"),
            new Run(2, 1, 5114, "test", Optional.empty()),
            new Claim(
                    Ipv4.parse("172.16.165.244"),
                    List.of(Prefix.parse("10.42.2.0/24")),
                    1,
                    GRANTS.token("b 172.16.165.244 10.42.2.0/24"),
                    true,
                    Reservations.NONE),
            new Capabilities(Set.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT), Attachment.NONE));

    @TempDir
    private Path state;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--direct auto --udp always" + IPV6 + ANY_SUBNET,
                "--encrypt require" + IPV6 + ANY_SUBNET,
                "--links per-peer",
                "--links per-peer --mode gre" + IPV6,
                "--links per-peer --mode sit" + IPV6,
                "--links per-peer --mode vti --encrypt prefer",
                "--authority /unread --grant /unread"
            })
    void goodPeerKeepsItsRoute(String flags) throws Exception {
        String all = "--node-name a --subnet 10.42.1.0/24 --config /dev/null --tunnel " + Namespace.TUNNEL
                + " --state-dir " + state + " " + flags;
        Config config = FreshHost.reader().read(List.of(all.split(" ", -1)), Map.of());
        long faults = InputFaults.GOSSIP.count();
        try (LogLines log = new LogLines("io.onlink")) {
            Namespace.inside(() -> {
                Namespace.feed("ip -batch -", """
                        link add eth0 up type veth peer name switch
                        link set switch up
                        address add 172.16.165.33/24 dev eth0
                        route add default via 172.16.165.1
                        """);
                for (int round = 0; round < Integer.getInteger("advertisements.rounds", 1); round++) {
                    Seeded.only((long) flags.hashCode() + round, random -> runAndRestart(config, random));
                }
            });
            assertThat(log.taken()).noneMatch(line -> line.startsWith("WARN some metrics keep their last values"));
        }
        assertThat(InputFaults.GOSSIP.count()).isEqualTo(faults);
    }

    private static void runAndRestart(Config config, Random random) throws Exception {
        GeneratedMembers members = new GeneratedMembers(random);
        try (WiredAgent agent = start(config, random)) {
            for (int change = 0; change < 3; change++) {
                agent.hear(members.beside(GOOD, 40));
                assertRouted(agent.pass());
            }
        }
        Namespace.run("ip route flush proto 114");
        try (WiredAgent agent = start(config, random)) {
            assertRouted(agent.pass());
        }
    }

    private static WiredAgent start(Config config, Random random) throws Exception {
        return new WiredAgent(
                config,
                config.authority().map(file -> GRANTS.authority()),
                GRANTS.token("a 172.16.165.33 10.42.1.0/24"),
                random);
    }

    private static void assertRouted(PassReport report) throws Exception {
        assertThat(report.result().failures())
                .as("refused for another reason than a missing kind of link")
                .allMatch(failure -> failure.errno().matches("EOPNOTSUPP|ENODEV"));
        assertThat(Namespace.run("ip route show 10.42.2.0/24 proto 114"))
                .as(() -> Statuses.text(report.status()))
                .matches("10.42.2.0/24 (via 172.16.165.244 dev tunl1|dev ol-i-b).*");
    }
}
