package io.onlink.feature.guard.nft;

import static io.onlink.feature.guard.rules.Tables.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardDiff;
import io.onlink.feature.guard.rules.GuardReconciler;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.GuardedHost;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.feature.guard.rules.Tables;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftBatch;
import io.onlink.linux.nft.NftUapi;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * These tests write the guard (the packet filter for tunnel traffic) to the running kernel's nf_tables, and read it
 * back with nft(8).
 */
@Tag("netns")
class NftGuardTest {
    private static final GuardTable TWO = table("10.42.1.0/24", "10.99.0.2 . 10.42.2.0/24", "10.99.0.3 . 10.42.3.0/24");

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

    private static String ruleset() throws Exception {
        return Namespace.run("nft list ruleset");
    }

    /** Reads the nftables table that filters tunnel traffic. A new netlink connection avoids any cached state. */
    private static InstalledGuard fresh() throws KernelException {
        try (NftGuard other = NftGuard.open("tunl0")) {
            return other.read();
        }
    }

    @Test
    void rulesetMatchesTheReferenceFile() throws Exception {
        inside(guard -> {
            guard.apply(new GuardChange.Rewrite(TWO));
            try (var in = Objects.requireNonNull(NftGuardTest.class.getResourceAsStream("/guard/onlink.nft"))) {
                assertThat(ruleset())
                        .isEqualToNormalizingWhitespace(new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
            }
            assertThat(fresh()).isEqualTo(InstalledGuard.intact(TWO));
            assertThat(guard.counts(true).dropped()).containsOnlyKeys(DropReason.values());
        });
    }

    @Test
    void probeAndRemovalLeaveRulesetUnchanged() throws Exception {
        inside(guard -> {
            Namespace.run("nft add table ip onlink2");
            Namespace.run("nft add chain ip onlink2 c");
            String before = ruleset();
            guard.probe();
            assertThat(ruleset()).isEqualTo(before);
            guard.remove();
            guard.apply(new GuardChange.Rewrite(TWO));
            assertThat(ruleset()).isNotEqualTo(before);
            guard.remove();
            assertThat(ruleset()).isEqualTo(before);
            assertThat(guard.read()).isEqualTo(InstalledGuard.ABSENT);
        });
    }

    @Test
    void updateKeepsTheTable() throws Exception {
        inside(guard -> {
            guard.apply(new GuardChange.Rewrite(TWO));
            String handle = Namespace.run("nft -a list table ip onlink")
                    .lines()
                    .findFirst()
                    .orElseThrow();
            GuardTable then = table(
                    "10.42.1.0/24,10.43.0.0/16,255.255.255.0/24",
                    "10.99.0.2 . 10.42.2.0/25",
                    "10.99.0.2 . 10.42.9.1/32",
                    "10.99.0.4 . 0.0.0.0/0");
            guard.apply(GuardDiff.narrow(guard.read().table(), then));
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(then));
            assertThat(fresh()).isEqualTo(InstalledGuard.intact(then));
            guard.apply(GuardDiff.narrow(then, TWO));
            assertThat(fresh()).isEqualTo(InstalledGuard.intact(TWO));
            assertThat(Namespace.run("nft -a list table ip onlink")).startsWith(handle);
        });
    }

    /** The test saves the rules as {@code nft list ruleset} prints them, and loads them as nftables.service does. */
    @Test
    void savedRulesetLoadsAndIsAdopted() throws Exception {
        inside(guard -> {
            for (GuardTable table : List.of(
                    GuardTable.EMPTY,
                    TWO,
                    table(
                            "10.42.1.0/24,10.43.0.0/16",
                            "10.99.0.2 . 10.42.2.0/24",
                            "10.99.0.2 . 10.42.9.1/32",
                            "10.99.0.3 . 10.42.3.7/32",
                            "10.99.0.4 . 0.0.0.0/0",
                            "10.99.0.5 . 192.0.0.0/2",
                            "10.99.0.5 . 10.0.0.0/9"))) {
                guard.apply(new GuardChange.Rewrite(table));
                Namespace.run("nft add element ip onlink strays { 192.0.2.1 . 0x1 }");
                String saved = ruleset();
                Namespace.run("nft flush ruleset");
                Namespace.feed("nft -f -", saved);
                assertThat(fresh()).as(saved).isEqualTo(InstalledGuard.intact(table));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.42.1.0/24", "10.42.1.0/25", "10.42.0.0/16"})
    void savedRulesOfAHostAreAdoptedToo(String subnet) throws Exception {
        inside(guard -> {
            guard.fitTo(new GuardedHost(Optional.of(Prefix.parse(subnet)), Optional.of("mybr0"), false));
            guard.apply(new GuardChange.Rewrite(TWO));
            Namespace.feed("nft -f -", "flush ruleset\n" + ruleset());
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(TWO));
        });
    }

    /** Rewriting the whole nftables table would lose packets and reset its drop counters. */
    @Test
    void savedTableWithOtherRulesIsUpdatedInPlace() throws Exception {
        inside(guard -> {
            try (var in = Objects.requireNonNull(getClass().getResourceAsStream("/guard/onlink-99ede2ba.nft"))) {
                String saved = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                Namespace.feed("nft -f -", saved.replaceFirst("packets 0", "packets 7"));
            }
            new GuardReconciler(guard, TWO.own(), found -> {}).ensure(Plan.EMPTY);
            assertThat(fresh()).isEqualTo(InstalledGuard.intact(TWO));
            assertThat(guard.counts(false).dropped()).containsEntry(DropReason.NESTED, 7L);
        });
    }

    @Test
    void foreignChangesAreDetectedAndRepaired() throws Exception {
        List<String> tampering = List.of(
                "nft flush chain ip onlink inner",
                "nft flush chain ip onlink from-tunnel",
                "nft insert rule ip onlink outer accept",
                "nft add chain ip onlink more",
                "nft delete rule ip onlink sent handle " + "SENT",
                "nft add table ip onlink { flags dormant; }",
                "nft add element ip onlink peers { 10.99.0.9 }",
                "nft delete element ip onlink sent_to { 10.99.0.2 }",
                "nft delete element ip onlink received_from { 10.99.0.2 }",
                "nft add chain ip onlink inner { policy drop; }",
                "nft add rule ip onlink from-10.99.0.2 accept",
                "nft flush chain ip onlink from-10.99.0.3",
                "nft delete element ip onlink senders { 10.99.0.2 }",
                "nft add element ip onlink own { 10.50.0.1-10.50.0.6 }");
        inside(guard -> {
            for (String command : tampering) {
                guard.apply(new GuardChange.Rewrite(TWO));
                assertThat(guard.read()).isEqualTo(InstalledGuard.intact(TWO));
                String handle = Namespace.run("nft -a list chain ip onlink sent")
                        .replaceAll("(?s).*sent_to # handle ([0-9]+).*", "$1");
                Namespace.feed("nft -f -", command.replace("nft ", "").replace("SENT", handle) + "\n");
                assertThat(guard.read()).as(command).isEqualTo(InstalledGuard.ALTERED);
            }
            Namespace.run("nft flush ruleset");
            assertThat(guard.read()).isEqualTo(InstalledGuard.ABSENT);
            guard.apply(new GuardChange.Rewrite(TWO));
            Namespace.run("nft add element ip onlink own { 10.50.0.0/16 }");
            assertThat(guard.read().table().own()).hasToString("[10.42.1.0/24, 10.50.0.0/16]");
        });
    }

    @Test
    void watchReportsOnlyForeignChanges() throws Exception {
        inside(guard -> {
            AtomicInteger calls = new AtomicInteger();
            try (Guard.Watch watch = guard.watch(calls::incrementAndGet)) {
                assertThat(watch).isNotNull();
                guard.apply(new GuardChange.Rewrite(TWO));
                guard.apply(GuardDiff.narrow(TWO, GuardTable.EMPTY));
                Namespace.run("nft add table ip other");
                Namespace.run("nft delete table ip other");
                assertThat(calls).hasValue(0);
                Namespace.run("nft flush chain ip onlink inner");
                await().untilAtomic(calls, org.hamcrest.Matchers.greaterThan(0));
                assertThat(calls).hasValue(1);
                Namespace.run("nft flush ruleset");
                await().untilAtomic(calls, org.hamcrest.Matchers.greaterThan(1));
            }
        });
    }

    @Test
    void readSucceedsWhileOtherTablesChange() throws Exception {
        inside(guard -> {
            GuardTable many = Tables.ofPeers(10_000);
            guard.apply(new GuardChange.Rewrite(many));
            AtomicBoolean enough = new AtomicBoolean();
            try (NetlinkConnection other =
                    new NetlinkConnection(() -> NetlinkConnection.connect(Uapi.NETLINK_NETFILTER))) {
                CompletableFuture<Integer> changes = CompletableFuture.supplyAsync(() -> change(other, enough));
                for (int i = 0; i < 5; i++) {
                    assertThat(guard.read()).isEqualTo(InstalledGuard.intact(many));
                }
                enough.set(true);
                assertThat(changes.get(Patience.SECONDS, TimeUnit.SECONDS)).isGreaterThan(5);
            }
        });
    }

    /** Creates and deletes an unrelated nftables table until {@code enough} is set. Returns how often it did so. */
    private static int change(NetlinkConnection connection, AtomicBoolean enough) {
        int times = 0;
        try {
            while (!enough.get()) {
                NftBatch batch = new NftBatch(connection.request(), NftUapi.NFPROTO_IPV4, "other");
                batch.delete();
                connection.execute(batch.end(), message -> null);
                times++;
            }
        } catch (KernelException e) {
            throw new IllegalStateException(e);
        }
        return times;
    }

    @Test
    void failedUpdateChangesNothing() throws Exception {
        inside(guard -> {
            guard.apply(new GuardChange.Rewrite(TWO));
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(TWO));
            GuardTable one = table("10.42.1.0/24", "10.99.0.3 . 10.42.3.0/24");
            GuardChange change = GuardDiff.narrow(TWO, one);
            Namespace.run("nft delete element ip onlink senders { 10.99.0.2 }");
            String before = ruleset();
            assertThatThrownBy(() -> guard.apply(change))
                    .isInstanceOf(KernelException.class)
                    .hasMessage("cannot update the packet guard in nf_tables: ENOENT, no such object");
            assertThat(ruleset()).isEqualTo(before);
        });
    }

    @Test
    void tooManyElementsAreRejected() throws Exception {
        inside(guard -> {
            guard.apply(new GuardChange.Rewrite(TWO));
            assertThatThrownBy(() -> guard.apply(new GuardChange.Rewrite(Tables.ofPeers(4800, 64))))
                    .isInstanceOf(KernelException.class)
                    .hasMessageStartingWith(
                            "cannot write the packet guard: its peers and subnets need 15 MiB, more than the 12 MiB");
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(TWO));
        });
    }

    @Test
    void hundredThousandPrefixesFitOneTransaction() throws Exception {
        inside(guard -> {
            GuardTable many = Tables.ofPeers(400, 250);
            guard.apply(new GuardChange.Rewrite(many));
            assertThat(fresh()).isEqualTo(InstalledGuard.intact(many));
            guard.apply(GuardDiff.narrow(many, GuardTable.EMPTY));
            guard.apply(GuardDiff.narrow(GuardTable.EMPTY, many));
            assertThat(fresh()).isEqualTo(InstalledGuard.intact(many));
        });
    }
}
