package io.onlink.feature.guard.nft;

import static io.onlink.feature.guard.rules.Tables.table;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.GuardRule;
import io.onlink.core.route.plan.Plan;
import io.onlink.feature.guard.GuardBackend;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.CarrierTable;
import io.onlink.feature.guard.rules.GuardReconciler;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes the carriers' table to this kernel's nf_tables and reads it with nft(8). */
@Tag("netns")
class NftCarriersTest {
    private static final GuardRule WHOLE_PROBES =
            new GuardRule.WholeProbes(Set.of(Ipv4.parse("10.99.0.2")), Set.of("ol-wg"));
    private static final Set<GuardRule> RULES = Set.of(
            new GuardRule.Shared(Outer.GRE, 24, Family.IPV6, "ol-gre6"),
            new GuardRule.Shared(Outer.FOU, 28, Family.IPV4, ""),
            new GuardRule.PeerLink("ol-g-b", Ipv4.parse("10.99.0.2")),
            WHOLE_PROBES,
            new GuardRule.WithoutTunnel(Set.of()));
    private static final CarrierTable ALL = new CarrierTable(
            RULES,
            table(
                    "10.42.1.0/24,fd42:1::/64",
                    "10.99.0.2 . 10.42.2.0/24",
                    "10.99.0.2 . 10.42.3.0/32",
                    "10.99.0.2 . fd42:2::/64"));

    private interface Body {
        void run(NftGuard guard) throws Exception;
    }

    private static void inside(Body body) throws Exception {
        Namespace.inside(() -> {
            try (NftGuard guard = NftGuard.open("tunl0")) {
                body.run(guard);
            }
        });
    }

    private static boolean nextRunFinds(CarrierTable table) throws KernelException {
        try (NftGuard other = NftGuard.open("tunl0")) {
            return other.hasCarriers(table);
        }
    }

    private static void pass(GuardReconciler reconciler, Set<GuardRule> rules) throws KernelException {
        Plan plan = new Plan(List.of(), Map.of(), Plan.EMPTY.kept(), Set.of(), rules);
        reconciler.ensure(plan);
        reconciler.widen(plan);
        reconciler.narrow(plan);
    }

    private static GuardReconciler ipv6Only(NftGuard guard) {
        return new GuardReconciler(guard, List.of(Prefix.parse("fd42:1::/64")), found -> {});
    }

    @Test
    void chainsThatCountDirectRoutesComeWithTheFirstOne() throws Exception {
        inside(guard -> {
            guard.replaceCarriers(ALL);
            guard.replaceCarriers(new CarrierTable(
                    Set.of(new GuardRule.WithoutTunnel(Set.of(Ipv4.parse("10.99.0.2")))), ALL.addresses()));
            assertThat(Namespace.run("nft list ruleset"))
                    .contains("ip saddr @direct4 ip saddr & 0.0.0.0 == @received_from accept")
                    .contains("ip daddr @direct4 ip daddr & 0.0.0.0 == @sent_to accept");
        });
    }

    @Test
    void rulesetMatchesTheReferenceFile() throws Exception {
        inside(guard -> {
            guard.replaceCarriers(ALL);
            // nft 1.1 wraps lines elsewhere, and prints these numbers in hexadecimal.
            assertThat(Namespace.run("nft list ruleset").replace("0x3fff == 0x2000", "16383 == 8192"))
                    .isEqualToNormalizingWhitespace(Files.readString(Path.of("src/test/resources/guard/carriers.nft"))
                            .strip());
            assertThat(nextRunFinds(ALL)).isTrue();
        });
    }

    @Test
    void savedRulesetLoadsAgain() throws Exception {
        inside(guard -> {
            Set<GuardRule> rules = new HashSet<>(RULES);
            rules.add(new GuardRule.Authenticated("ol-wg"));
            rules.add(new GuardRule.PeerLink("ol-g-long~1", Ipv4.parse("10.99.0.2")));
            for (GuardRule rule : rules) {
                for (GuardTable addresses : List.of(ALL.addresses(), GuardTable.EMPTY)) {
                    guard.replaceCarriers(new CarrierTable(Set.copyOf(List.of(rule, WHOLE_PROBES)), addresses));
                    String saved = Namespace.run("nft list ruleset");
                    Namespace.feed("nft -f -", "flush ruleset\n" + saved + "\n");
                    assertThat(Namespace.run("nft list ruleset"))
                            .hasLineCount((int) saved.lines().count());
                }
            }
        });
    }

    @Test
    void changesByOtherProgramsAreRepairedOnce() throws Exception {
        inside(guard -> {
            GuardReconciler reconciler = ipv6Only(guard);
            pass(reconciler, RULES);
            String intact = Namespace.run("nft list chain inet onlink check-source");
            long repairs = 0;
            for (String change : List.of(
                    "flush ruleset",
                    "delete table inet onlink",
                    "add table inet onlink { flags dormant; }",
                    "flush chain inet onlink check-source",
                    "insert rule inet onlink inner accept",
                    "add rule inet onlink link-ol-g-b ip saddr { 10.1.1.1, 10.2.2.2 } accept",
                    "add counter inet onlink extra",
                    "add chain inet onlink extra",
                    "add chain inet onlink inner { policy drop; }",
                    "add element inet onlink own6 { fd99::/64 }",
                    "delete element inet onlink links { ol-gre6 }")) {
                Namespace.run("nft " + change);
                pass(reconciler, RULES);
                Namespace.run("nft add table inet other" + repairs);
                pass(reconciler, RULES);
                repairs++;
                assertThat(reconciler.state().repairs()).as(change).isEqualTo(repairs);
                assertThat(Namespace.run("nft list chain inet onlink check-source"))
                        .isEqualTo(intact);
            }
        });
    }

    @Test
    void restartDoesNotRewriteTheTable() throws Exception {
        inside(guard -> {
            pass(ipv6Only(guard), RULES);
            String withHandles = Namespace.run("nft -a list chain inet onlink inner");
            try (NftGuard next = NftGuard.open("tunl0")) {
                pass(ipv6Only(next), RULES);
            }
            assertThat(Namespace.run("nft -a list chain inet onlink inner")).isEqualTo(withHandles);
        });
    }

    @Test
    void everyChangeKeepsTheTable() throws Exception {
        List<GuardTable> meshes = List.of(
                ALL.addresses(),
                GuardTable.EMPTY,
                table(
                        "10.42.0.0/23",
                        "10.99.0.2 . 10.42.2.0/25",
                        "10.99.0.3 . 10.42.2.0/23",
                        "10.99.0.3 . fd42:2::/64"));
        List<GuardRule> rules = new ArrayList<>(RULES);
        rules.sort(Comparator.comparing(GuardRule::toString));
        Random random = new Random(21);
        inside(guard -> {
            guard.replaceCarriers(ALL);
            for (int i = 0; i < 40; i++) {
                Collections.shuffle(rules, random);
                CarrierTable next = new CarrierTable(
                        Set.copyOf(rules.subList(0, 1 + random.nextInt(rules.size()))),
                        meshes.get(random.nextInt(meshes.size())));
                String before = tableHandle();
                guard.replaceCarriers(next);
                assertThat(nextRunFinds(next)).as("%s", next).isTrue();
                assertThat(tableHandle()).as("%s", next).isEqualTo(before);
            }
        });
    }

    private static String tableHandle() throws Exception {
        return Namespace.run("nft -a list table inet onlink")
                .lines()
                .findFirst()
                .orElseThrow();
    }

    @Test
    void noRulesLeaveNoTable() throws Exception {
        inside(guard -> {
            GuardReconciler reconciler = ipv6Only(guard);
            pass(reconciler, RULES);
            pass(reconciler, Set.of());
            assertThat(Namespace.run("nft list tables")).isEqualTo("table ip onlink");
            assertThat(reconciler.state().repairs()).isZero();
        });
    }

    @Test
    void cleanupFindsTheTableWithoutTheOther() throws Exception {
        inside(guard -> {
            guard.replaceCarriers(ALL);
            assertThat(GuardBackend.removeAll("tunl0")).isTrue();
            assertThat(Namespace.run("nft list ruleset")).isEmpty();
        });
    }

    @Test
    void holdsThreeThousandPeersWithAllRules() throws Exception {
        Set<GuardRule> rules = new HashSet<>(RULES);
        List<AllowedSource> pairs = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            Ipv4 peer = Ipv4.parse("192.168." + (100 + i / 100) + "." + (100 + i % 100));
            rules.add(new GuardRule.PeerLink("ol-g-" + i, peer));
            pairs.add(new AllowedSource(peer, Prefix.parse("10." + i / 256 + "." + i % 256 + ".0/24")));
            pairs.add(new AllowedSource(peer, Prefix.parse("fd43:" + i + "::/64")));
        }
        CarrierTable many =
                new CarrierTable(rules, GuardTable.of(pairs, ALL.addresses().own()));
        inside(guard -> {
            guard.replaceCarriers(ALL);
            guard.replaceCarriers(many);
            assertThat(nextRunFinds(many)).isTrue();
            guard.replaceCarriers(ALL);
            assertThat(nextRunFinds(ALL)).isTrue();
        });
    }
}
