package io.onlink.feature.access;

import static io.onlink.feature.access.Policies.PEERS;
import static io.onlink.feature.access.Policies.config;
import static io.onlink.feature.access.Policies.flow;
import static io.onlink.feature.access.Policies.policy;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.ConfigException;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Peers;
import io.onlink.core.status.Problem;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AccessNotesTest {
    private static List<String> denials(String settings, boolean full, Stream<String> flows) throws ConfigException {
        return AccessControl.denials(
                        new DenialLog(flows.map(Policies::flow).toList(), full), policy(settings), Senders.of(PEERS))
                .stream()
                .map(Problem::toString)
                .toList();
    }

    @Test
    void eachMissingRuleIsNamedOnce() throws ConfigException {
        assertThat(denials("allow=ops:all", false, """
                10.42.5.2  10.42.1.2      tcp/5432
                fd42:5::2  fd42:1::2      tcp/5432
                10.42.4.2  10.42.1.2      tcp/22
                10.42.2.0  10.42.11.0     udp/5116
                10.42.3.0  10.42.11.0     udp/7
                10.42.4.2  192.168.75.20  icmp
                172.17.0.2 10.42.1.1      udp/5116
                """.lines()))
                .containsExactly(
                        "denied 172.17.0.2 to 10.42.1.1 udp/5116; to allow it, run on db-1: onlink set allow+=172.17.0.2/32:udp/5116@db-1",
                        "denied guest (10.42.5.2) to 10.42.1.2 tcp/5432; to allow it, run on db-1: onlink set allow+=guest:tcp/5432@db-1",
                        "denied ops (10.42.4.2) to 192.168.75.20 icmp; to allow it, run on db-1: onlink set allow+=ops:icmp@192.168.75.20/32",
                        "denied web-2 (10.42.3.0) to 10.42.11.0 udp/7; to allow it, run on db-1: onlink set allow+=web-2:udp/7@db-1");
    }

    @Test
    void portScanHidesNoOtherHost() throws ConfigException {
        Stream<String> scan = IntStream.rangeClosed(1, 100).mapToObj(port -> "10.42.5.2 10.42.1.2 tcp/" + port);
        List<String> notes =
                denials("access=count", false, Stream.concat(scan, Stream.of("10.42.2.2 10.42.1.2 tcp/80")));
        assertThat(notes).hasSize(6).first().asString().startsWith("enforce would deny web-1 ");
        assertThat(notes).last().asString().startsWith("enforce would deny 96 more");
        assertThat(denials("access=count", true, Stream.of()))
                .singleElement()
                .asString()
                .contains("is full");
    }

    @Test
    void memberCannotPutAnAddressIntoTheAdvice() throws ConfigException {
        assertThat(policy("allow=none").ruleFor(flow("10.42.5.2 10.42.1.2 icmp"), sender("10.9.9.9")))
                .hasToString("10.42.5.2/32:icmp@db-1");
    }

    @Test
    void rulesWithoutAHostAreNamed() throws ConfigException {
        String right = "allow=web-*:all,db-*:all,ops:all@web-*,172.17.0.0/16:all,x:all@guest";
        assertThat(AccessControl.unmatched(policy(right), PEERS)).isEmpty();
        assertThat(AccessControl.unmatched(policy(right + ",Web-*:all,ops:all@bd-*"), PEERS)
                        .map(Problem::text))
                .contains("no host matches Web-*:all, ops:all@bd-*");
    }

    @Test
    void oneNoteSaysWhatAHostileMemberCanDo() throws ConfigException {
        String grants = " authority=/a grant=/g";
        Peer plain = new Peer(new NodeName("b"), Ipv4.parse("192.0.2.2"), List.of());
        Peer strict = Peers.with(plain, PairMode.REQUIRE);
        assertThat(AccessControl.weakness(config("encrypt=auto" + grants), List.of(strict)))
                .isEmpty();
        assertThat(AccessControl.weakness(config("encrypt=auto" + grants), List.of(strict, plain)))
                .asString()
                .contains("require")
                .doesNotContain("grants");
        assertThat(AccessControl.weakness(config("encrypt=require"), List.of(strict)))
                .asString()
                .contains("grants")
                .doesNotContain("require");
    }

    @Test
    void advisedRuleNamesAServiceWithTheLongestName() throws Exception {
        String name = "s".repeat(63);
        AccessPolicy policy = policy("allow=none").with(List.of(new Instance(name, List.of(Ip.parse("10.42.1.2")))));

        assertThat(policy.ruleFor(flow("10.42.5.2 10.42.1.2 icmp"), sender("web")))
                .hasToString("web:icmp@" + name + ".onlink");
    }

    @Test
    void refusedOfferOpensNothing() throws Exception {
        AccessPolicy policy = policy("authority=/a grant=/g allow=ops:all@db.onlink,ops:all@ca.onlink")
                .with(List.of(
                        new Instance("db", List.of(Ip.parse("10.42.1.2"))),
                        new Instance("ca", List.of(Ip.parse("10.42.1.3")))));

        assertThat(policy.forKernel()).hasToString("[ops:all@10.42.1.2/32]");
    }

    @Test
    void adviceNamesTheGroupOfAShortLivedHost() throws ConfigException {
        AccessPolicy policy = policy("allow=none");
        Flow flow = flow("10.42.5.2 10.42.1.2 icmp");
        assertThat(policy.ruleFor(flow, sender("web-7d2b3892", Feature.EPHEMERAL)))
                .hasToString("web-*:icmp@db-1");
        assertThat(policy.ruleFor(flow, sender("web-20270105"))).hasToString("web-20270105:icmp@db-1");
        assertThat(policy.ruleFor(flow, sender("7d2b3892", Feature.EPHEMERAL))).hasToString("7d2b3892:icmp@db-1");
    }

    private static Senders sender(String name, Feature... features) {
        List<Prefix> subnets = List.of(Prefix.parse("10.42.5.0/24"));
        return Senders.of(List.of(new Peer(new NodeName(name), Ipv4.parse("192.0.2.5"), subnets, 0, Set.of(features))));
    }
}
