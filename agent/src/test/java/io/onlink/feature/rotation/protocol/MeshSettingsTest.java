package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.member.Registers;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.AuthorityKey;
import io.onlink.feature.meshsettings.MeshValues;
import io.onlink.feature.meshsettings.ModelSettings;
import io.onlink.feature.meshsettings.SettingsChange;
import io.onlink.feature.meshsettings.SettingsChange.Mode;
import io.onlink.feature.meshsettings.SettingsLine;
import io.onlink.feature.meshsettings.SettingsPage;
import io.onlink.feature.meshsettings.SettingsState;
import io.onlink.feature.rotation.protocol.SettingsMesh.Command;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code onlink set --all} among hosts with the real protocol, on a virtual clock. */
class MeshSettingsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String WEB = "web-*:tcp/80";
    private static final MeshValues REQUIRE = MeshValues.NONE.with(Setting.ENCRYPT, List.of("require"));

    private SettingsMesh hosts = new SettingsMesh(1, 5, Optional.empty(), true);

    private Command allow(int host, String rule) {
        return hosts.ended(hosts.allow(hosts.host(host), rule, Mode.SAFE));
    }

    private Config config(int host) {
        return hosts.of(hosts.host(host)).config();
    }

    private void restart(int host, String flags) {
        hosts.flags.put(hosts.host(host), flags);
        hosts.host(host).start();
        hosts.mesh.run(Duration.ofSeconds(5));
    }

    @Test
    void meshWithoutSettingsSendsNothingAndOneWithThemFallsSilent() {
        hosts.mesh.join(hosts.mesh.firstKey);
        hosts.mesh.run(MINUTE);
        assertThat(hosts.mesh.wire).isEmpty();

        assertThat(allow(0, WEB).output).isEqualTo("6 of 6 hosts follow it\n");
        hosts.mesh.run(Duration.ofSeconds(5));
        hosts.mesh.wire.clear();
        hosts.mesh.run(MINUTE.multipliedBy(10));
        assertThat(hosts.mesh.wire).isEmpty();
    }

    @Test
    void hostThatWasOffOrIsNewFollowsAlthoughTheAuthorHasGone() {
        hosts.host(4).running = false;
        hosts.mesh.run(MINUTE);
        Command command = allow(0, WEB);
        assertThat(command.status).isZero();
        assertThat(command.output).contains("4 of 5 hosts follow it", "e: is silent");
        hosts.host(0).running = false;

        hosts.host(4).start();
        ModelSettings newcomer = hosts.of(hosts.mesh.join(hosts.mesh.firstKey));
        assertThat(newcomer.waitsIfAMemberHasSettings()).isTrue();
        hosts.mesh.run(Duration.ofSeconds(5));

        assertThat(hosts.lines()).hasSize(1);
        assertThat(newcomer.waitsIfAMemberHasSettings()).isFalse();
        hosts.host(4).side = 1;
        restart(4, "");
        assertThat(config(4).text(Setting.ALLOW)).isEqualTo(WEB);
        assertThat(config(4).isSet(Setting.ALLOW)).isFalse();
    }

    @Test
    void hostKeepsWhatItNames() {
        restart(1, "--access=enforce");
        restart(2, "--encrypt=prefer");
        assertThat(allow(0, WEB).output).isEqualTo("4 of 5 hosts follow it\n  b: keeps its own access and allow\n");
        hosts.ended(hosts.set(hosts.host(0), REQUIRE.with(Setting.ACCESS, List.of("off")), Mode.SAFE));

        assertThat(config(1).access()).isEqualTo(Config.AccessMode.ENFORCE);
        assertThat(config(1).allow()).isEmpty();
        assertThat(config(1).encrypt()).isEqualTo(Config.Encrypt.REQUIRE);
        assertThat(config(2).encrypt()).isEqualTo(Config.Encrypt.PREFER);
        assertThat(hosts.of(hosts.host(2)).status()).contains("names encrypt itself", "onlink unset encrypt");
    }

    @Test
    void valuesThatThisReleaseCannotReadOpenNothingAndArePassedOn() {
        MeshValues later =
                new MeshValues(Map.of("access", "strict", "allow", "sctp!," + WEB, "encrypt", "off", "new", "1"));
        hosts.ended(hosts.set(hosts.host(0), later, Mode.SAFE));

        assertThat(config(1).access()).isEqualTo(Config.AccessMode.ENFORCE);
        assertThat(config(1).text(Setting.ALLOW)).isEqualTo(WEB);
        assertThat(config(1).encrypt()).isEqualTo(Config.Encrypt.AUTO);
        assertThat(hosts.of(hosts.host(1)).line().orElseThrow().values()).isEqualTo(later);
        assertThat(hosts.of(hosts.host(1)).status()).contains("cannot read all");
    }

    @Test
    void oneRiskRefusesTheChangeEverywhereAndADryRunChangesNothing() {
        assertThat(hosts.ended(hosts.allow(hosts.host(0), WEB, Mode.DRY)).output)
                .contains("5 of 5 hosts would follow");
        hosts.of(hosts.host(3)).risks = List.of("it would cut a connection");
        Command refused = allow(0, "z:all");
        assertThat(refused.status).isOne();
        assertThat(refused.output).contains("d: it would cut a connection", "Nothing was changed on any host");
        assertThat(hosts.lines()).containsExactly(Optional.empty());

        assertThat(hosts.ended(hosts.allow(hosts.host(1), WEB, Mode.FORCE)).status)
                .isZero();
        assertThat(hosts.of(hosts.host(3)).line().orElseThrow().serial()).isOne();
    }

    @Test
    void requireWaitsForAllPairsAndEndsItsTrialAfterARefusal() {
        ModelSettings slow = hosts.of(hosts.host(2));
        slow.checksUntilEncrypted = 1000;
        assertThat(hosts.ended(hosts.set(hosts.host(0), REQUIRE, Mode.SAFE)).output)
                .contains("c: encrypt=require would cut off");
        hosts.mesh.run(Duration.ofSeconds(2));
        assertThat(hosts.mesh.hosts).noneMatch(host -> hosts.of(host).isTrying);

        slow.checksUntilEncrypted = 20;
        assertThat(hosts.ended(hosts.set(hosts.host(0), REQUIRE, Mode.SAFE)).status)
                .isZero();
        assertThat(slow.checksUntilEncrypted).isNegative();
    }

    @Test
    void hostWithSharedRulesOrAnOldAgentFailsTheCommand() {
        restart(1, "--shared-rules=true");
        hosts.mesh.passengers = host -> new NoPassenger();
        restart(2, "");

        Command command = allow(0, WEB);

        assertThat(command.status).isOne();
        assertThat(command.output).contains("3 of 5", "b: has shared-rules: true", "c: its agent is too old");
    }

    @Test
    void minorityNeedsForceAndItsChangeCanLose() {
        hosts.host(0).side = 1;
        hosts.mesh.run(MINUTE);
        assertThat(allow(0, "a:all").output).contains("only 1 of 5 permanent hosts answer (missing: b, c");
        assertThat(hosts.ended(hosts.allow(hosts.host(0), "a:all", Mode.FORCE)).status)
                .isZero();
        allow(1, WEB);
        allow(1, "b:all");
        hosts.host(0).side = 0;
        hosts.mesh.run(Duration.ofSeconds(10));

        assertThat(config(0).text(Setting.ALLOW)).isEqualTo(WEB + ",b:all");
    }

    @Test
    void ephemeralHostsNeedNoForceAndReportACompetingChangeUntilAUserHasSeenIt() {
        for (int host = 0; host < 5; host++) {
            restart(host, "--ephemeral=true");
            hosts.host(host).claim =
                    hosts.host(host).claim.featuring(Set.of(Feature.TAKES_SETTINGS, Feature.EPHEMERAL));
        }
        hosts.mesh.hosts.forEach(ModelHost::look);
        hosts.mesh.hosts.forEach(ModelHost::spread);
        hosts.host(0).side = 1;
        hosts.mesh.run(MINUTE);
        assertThat(allow(0, "a:all").status).isZero();
        assertThat(List.of(allow(1, WEB).status, allow(1, "b:all").status)).containsOnly(0);
        hosts.host(0).side = 0;
        hosts.mesh.run(MINUTE);
        restart(0, "--ephemeral=true");
        assertThat(losers()).containsExactly(hosts.host(0));
        assertThat(hosts.of(hosts.host(0)).status()).contains("change 1 ", "allow loses a:all");

        Command refused = allow(2, "c:all");
        assertThat(refused.status).isOne();
        assertThat(refused.output).contains("a: change 1 ", "allow loses a:all", "Nothing was changed");
        assertThat(losers()).hasSize(1);
        assertThat(allow(2, "c:all").status).isZero();
        assertThat(losers()).isEmpty();
    }

    @Test
    void ephemeralHostWhoseAgentIsStoppedIsNoVoter() {
        hosts = new SettingsMesh(1, 2, Optional.empty(), false);
        restart(0, "--ephemeral=true");
        ModelHost stopped = hosts.host(1);
        stopped.claim = stopped.claim.featuring(Set.of(Feature.TAKES_SETTINGS, Feature.EPHEMERAL));
        stopped.running = false;
        hosts.host(0).look();
        Registers.pass(hosts.host(0).register(), List.of(stopped.claim), Set.of(stopped.name));

        Command command = allow(0, WEB);

        assertThat(command.output).contains("b: is silent");
        assertThat(command.status).isZero();
    }

    @Test
    void secondLossDoesNotHideTheFirst() {
        List.of(0, 1, 2).forEach(host -> hosts.host(host).side = host + 1);
        hosts.mesh.run(MINUTE);
        List.of(0, 1, 2).forEach(host -> hosts.ended(hosts.allow(hosts.host(host), "h" + host + ":all", Mode.FORCE)));
        hosts.host(1).side = 1;
        hosts.mesh.run(MINUTE);
        hosts.mesh.hosts.forEach(host -> host.side = 0);
        hosts.mesh.run(MINUTE);
        restart(0, "");

        assertThat(hosts.of(hosts.host(0)).status()).contains("loses h0:all", "loses h1:all");
        assertThat(allow(4, WEB).output)
                .contains("loses h0:all", "loses h1:all")
                .as("a loss is described by the line that has won, not by the draft")
                .doesNotContain(WEB);
        assertThat(SettingsState.parse(hosts.of(hosts.host(4)).state() + "\n").lost())
                .hasSize(2)
                .allMatch(loss -> loss.text().matches(".*loses h[01]:all.*"));
        assertThat(allow(4, WEB).status).isZero();
        assertThat(losers()).isEmpty();
    }

    @Test
    void newestLossIsReportedWhenTheListOfLossesIsFull() {
        ModelSettings host = hosts.of(hosts.host(0));
        for (int serial = 1; serial <= 10; serial++) {
            MeshValues values = MeshValues.NONE.with(Setting.ALLOW, List.of("h" + serial + ":all"));
            SettingsLine rival = new SettingsLine(serial, 1, host.state().key(), List.of(), values, "-");
            Order.Builder order =
                    Order.newBuilder().setStep(Order.Step.SETTINGS).setSettings(rival.toString());
            host.orders.handle(order.build(), hosts.host(1).name, Receipt.newBuilder());
        }

        assertThat(host.status()).contains("loses h9:all", "loses h2:all").doesNotContain("loses h1:all");
    }

    private List<ModelHost> losers() {
        return hosts.mesh.hosts.stream()
                .filter(host -> hosts.of(host).status().contains("competing change"))
                .toList();
    }

    @Test
    void lossThatAUserHasAcceptedIsNotReportedAgainByAHostThatWasOff() {
        List.of(0, 1).forEach(host -> hosts.host(host).side = 1);
        hosts.mesh.run(MINUTE);
        hosts.ended(hosts.allow(hosts.host(0), "a:all", Mode.FORCE));
        List.of(WEB, "b:all").forEach(rule -> allow(2, rule));
        hosts.host(0).side = 0;
        hosts.mesh.run(MINUTE);

        Command repeated = new Command();
        ModelSettings author = hosts.of(hosts.host(2));
        hosts.run(
                hosts.host(2),
                SettingsPage.issue(author.line().orElseThrow(), Mode.SAFE),
                repeated,
                () -> repeated.status = 0);
        assertThat(hosts.ended(repeated).status).isOne();
        assertThat(repeated.output).contains("allow loses a:all", "run the command again");
        assertThat(author.state().kind()).isEqualTo(SettingsState.Kind.CONTESTED);
        assertThat(hosts.ended(hosts.set(hosts.host(2), author.state().values(), Mode.SAFE)).status)
                .isZero();
        hosts.host(1).side = 0;
        hosts.mesh.run(MINUTE);

        assertThat(hosts.lines()).hasSize(1);
        assertThat(losers()).isEmpty();
    }

    @Test
    void hostThatHasMissedMoreChangesThanALineListsSaysThatItCannotTell() {
        hosts = new SettingsMesh(1, 1, Optional.empty(), true);
        List<SettingsLine> lines = new ArrayList<>();
        for (int change = 1; change <= 250; change++) {
            hosts.ended(hosts.set(
                    hosts.host(0), MeshValues.NONE.with(Setting.ALLOW, List.of("a:tcp/" + change)), Mode.SAFE));
            lines.add(hosts.of(hosts.host(0)).line().orElseThrow());
        }
        Order newest = Order.newBuilder()
                .setStep(Order.Step.SETTINGS)
                .setSettings(lines.get(249).toString())
                .build();
        for (SettingsLine old : lines) {
            ModelSettings back = new ModelSettings(
                    config(0),
                    new ArrayList<>(List.of(old.toString(), old.key())),
                    hosts.mesh.firstKey,
                    Optional.empty(),
                    () -> {});
            back.orders.handle(newest, hosts.host(0).name, Receipt.newBuilder());
            assertThat(back.state().serial()).isEqualTo(251);
            assertThat(back.status()).doesNotContain("competing");
            assertThat(back.status().contains("may be lost")).isEqualTo(old.serial() < 50);
        }
    }

    @Test
    void lossIsReportedHoweverManyChangesTheWinnerHasMade() {
        hosts.host(0).side = 1;
        hosts.mesh.run(MINUTE);
        hosts.ended(hosts.allow(hosts.host(0), "a:all", Mode.FORCE));
        for (int change = 1; change <= 210; change++) {
            hosts.ended(hosts.set(
                    hosts.host(1), MeshValues.NONE.with(Setting.ALLOW, List.of("b:tcp/" + change)), Mode.SAFE));
        }
        hosts.host(0).side = 0;
        hosts.mesh.run(MINUTE);

        assertThat(hosts.of(hosts.host(0)).status()).contains("may be lost", "loses a:all");
        assertThat(allow(1, WEB).output).contains("may be lost", "loses a:all");
        assertThat(allow(1, WEB).status).isZero();
        assertThat(hosts.of(hosts.host(0)).status()).doesNotContain("may be lost");
    }

    @Test
    void lineOfACommandThatWasCutOffReplacesNoLaterChangeAfterRestarts() {
        SettingsState state = hosts.of(hosts.host(0)).state();
        SettingsLine draft = state.draft(REQUIRE);
        hosts.run(hosts.host(0), SettingsPage.check(state, draft, Mode.SAFE), new Command(), () -> {
            hosts.host(0).side = 1;
            hosts.run(hosts.host(0), SettingsPage.issue(draft, Mode.SAFE), new Command(), () -> {});
        });
        hosts.mesh.run(MINUTE);
        for (int host = 1; host < 5; host++) {
            restart(host, "");
        }
        assertThat(hosts.lines()).containsExactlyInAnyOrder(Optional.of(draft), Optional.empty());

        assertThat(hosts.of(hosts.host(1)).state().kind()).isEqualTo(SettingsState.Kind.CONTESTED);
        assertThat(allow(1, WEB).status).isZero();
        hosts.host(0).side = 0;
        hosts.mesh.run(MINUTE);
        assertThat(hosts.mesh.hosts)
                .allMatch(host -> hosts.of(host).config().text(Setting.ALLOW).equals(WEB));
    }

    @Test
    void newHostCountsThePermanentHostsThatOnlyItsPeersKnow() {
        List.of(0, 1, 2).forEach(host -> hosts.host(host).running = false);
        hosts.mesh.run(MINUTE);
        hosts.mesh.join(hosts.mesh.firstKey);
        hosts.mesh.run(MINUTE);
        assertThat(allow(5, WEB).output).contains("only 3 of 6 permanent hosts that d knows answer");
    }

    @Test
    void newHostThatLosesItsMajorityAfterTheDraftFails() {
        List.of(0, 1).forEach(host -> hosts.host(host).running = false);
        hosts.mesh.run(MINUTE);
        ModelHost author = hosts.mesh.join(hosts.mesh.firstKey);
        hosts.mesh.run(MINUTE);
        SettingsState state = hosts.of(author).state();
        SettingsLine draft = state.draft(REQUIRE);
        Command command = new Command();
        hosts.run(author, SettingsPage.check(state, draft, Mode.SAFE), command, () -> {
            hosts.host(2).side = 1;
            author.look();
            hosts.run(author, SettingsPage.issue(draft, Mode.SAFE), command, () -> command.status = 0);
        });

        assertThat(hosts.ended(command).output).contains("follow it", "only 3 of 6 permanent hosts");
        assertThat(command.status).isOne();
    }

    @Test
    void numbersOfAnUnsignedLineLeaveRoomForTheAuthority() {
        String key = hosts.mesh.firstKey.fingerprints().get(0);
        SettingsLine line = new SettingsLine(SettingsLine.LASTING, 1, key, List.of(), REQUIRE, "-");
        SettingsLine draft = new SettingsLine(SettingsLine.LASTING + 1, 1, key, List.of(), MeshValues.NONE, "-");
        AuthorityKey.Files files = AuthorityKey.generate();
        Optional<Authority> authority = Optional.of(Authority.parse(files.publicPem()));

        ModelSettings host = new ModelSettings(
                config(0),
                new ArrayList<>(List.of(line.toString(), key, draft.toString())),
                hosts.mesh.firstKey,
                authority,
                () -> {});

        SettingsLine next = host.state().draft(REQUIRE);
        String signed = next.signed(AuthorityKey.parse(files.privatePem()).approve(next.statement()))
                .toString();
        host.orders.handle(
                Order.newBuilder()
                        .setStep(Order.Step.SETTINGS)
                        .setSettings(signed)
                        .build(),
                hosts.host(1).name,
                Receipt.newBuilder());

        assertThat(next.serial()).isLessThan(SettingsLine.LASTING);
        assertThat(host.state().kind()).isEqualTo(SettingsState.Kind.VALID);
    }

    @Test
    void draftOfAnOrphanBlocksNoChangeInItsNewMesh() {
        List.of(WEB, "b:all", "c:all").forEach(rule -> allow(0, rule));
        Keyring other = Keyring.of(List.of(MeshKey.parse(MeshKey.newText(hosts.mesh.random))));
        for (int host = 0; host < 5; host++) {
            hosts.host(host).file = other;
            restart(host, "");
        }
        ModelHost newcomer = hosts.mesh.join(other);
        hosts.mesh.run(MINUTE);
        assertThat(hosts.ended(hosts.set(newcomer, REQUIRE, Mode.SAFE)).output)
                .contains("gives way; it sets access, allow: access=", "c:all", "Nothing was changed");
        assertThat(hosts.ended(hosts.set(newcomer, REQUIRE, Mode.SAFE)).status).isZero();
        assertThat(losers()).isEmpty();
    }

    @Test
    void hostThatCannotStoreTheDraftOrTheLineFailsTheCommand() {
        hosts.of(hosts.host(3)).hasRoomOnDisk = false;
        hosts.of(hosts.host(3)).risks = List.of("it would cut a connection");
        assertThat(allow(0, WEB).output)
                .contains("d: it cannot store the change", "d: it would cut a connection", "Nothing was changed");

        Command forced = hosts.ended(hosts.allow(hosts.host(0), WEB, Mode.FORCE));
        assertThat(forced.status).isOne();
        assertThat(forced.output).contains("4 of 5 hosts follow it", "d: it cannot store the change");
        assertThat(config(3).text(Setting.ALLOW)).isEqualTo(WEB);
    }

    @Test
    void draftWithTheLastAttemptBlocksNoForcedChange() {
        SettingsState state = hosts.of(hosts.host(4)).state();
        SettingsLine last = new SettingsLine(1, 999_999_999, state.key(), List.of(), REQUIRE, "-");
        hosts.run(hosts.host(4), SettingsPage.check(state, last, Mode.SAFE), new Command(), () -> {});
        hosts.mesh.run(MINUTE);
        assertThat(allow(0, WEB).output).contains(SettingsChange.RIVAL);

        hosts.ended(hosts.allow(hosts.host(0), WEB, Mode.FORCE));
        assertThat(config(4).text(Setting.ALLOW)).isEqualTo(WEB);
        assertThat(allow(0, "b:all").status).isZero();
    }

    @Test
    void removalEndsTheBlockadeByTheLastAttempt() {
        SettingsLine last = new SettingsLine(1, 999_999_999, "ffffffff", List.of(), REQUIRE, "-");
        String job = SettingsPage.check(hosts.of(hosts.host(4)).state(), last, Mode.SAFE);
        hosts.run(hosts.host(4), job, new Command(), () -> {});
        hosts.mesh.run(MINUTE);
        assertThat(allow(0, WEB).status).isOne();

        hosts.host(0).remove(hosts.host(4), Coordinator.Then.ROTATE);
        hosts.mesh.run(MINUTE);

        // A refused draft with the last attempt would block the next one.
        hosts.of(hosts.host(1)).risks = List.of("it would cut a connection");
        assertThat(allow(0, "z:all").status).isOne();
        hosts.of(hosts.host(1)).risks = List.of();
        assertThat(allow(0, WEB).status).isZero();
    }

    @Test
    void hostThatAnswersSlowlyCannotProlongTheCheck() {
        ModelHost slow = hosts.host(4);
        hosts.of(slow).checksUntilEncrypted = Integer.MAX_VALUE;
        hosts.mesh.drops = frame ->
                frame.from().equals(slow) && Duration.ofNanos(hosts.mesh.now()).toSeconds() % 5 != 0;

        Command command = hosts.set(hosts.host(0), REQUIRE, Mode.SAFE);
        hosts.mesh.run(Duration.ofSeconds(45));

        assertThat(command.status).isOne();
    }

    @Test
    void removalOfAHostEndsItsObjection() {
        hosts.of(hosts.host(4)).checksUntilEncrypted = Integer.MAX_VALUE;
        Command command = hosts.set(hosts.host(0), REQUIRE, Mode.SAFE);
        hosts.mesh.run(Duration.ofSeconds(2));

        hosts.host(0).remove(hosts.host(4), Coordinator.Then.KEEP);

        assertThat(hosts.ended(command).status).isZero();
    }

    @Test
    void hostThatHasMissedTheFirstChangeCannotConfirmThatThereIsNone() {
        SettingsState missed = hosts.of(hosts.host(4)).state();
        hosts.host(4).side = 1;
        hosts.mesh.run(MINUTE);
        allow(0, WEB);
        hosts.host(4).side = 0;
        hosts.host(4).look();
        Command command = hosts.ended(hosts.issue(hosts.host(4), missed, missed.draft(MeshValues.NONE), Mode.SAFE));
        assertThat(command.output).contains("Nothing was changed");
        assertThat(config(4).text(Setting.ALLOW)).isEqualTo(WEB);
    }

    @Test
    void numbersOfAnotherMeshBlockNoChange() {
        List.of(WEB, "b:all", "c:all").forEach(rule -> allow(0, rule));
        Keyring other = Keyring.of(List.of(MeshKey.parse(MeshKey.newText(hosts.mesh.random))));
        ModelHost stranger = hosts.mesh.join(other);
        hosts.ended(hosts.set(stranger, REQUIRE, Mode.FORCE));
        hosts.host(4).file = other;
        hosts.host(4).start();
        assertThat(hosts.of(hosts.host(4)).state().serial())
                .as("an orphan counts")
                .isEqualTo(4);

        hosts.mesh.run(MINUTE);
        assertThat(hosts.of(hosts.host(4)).state())
                .extracting(SettingsState::serial, SettingsState::attempt)
                .containsExactly(2L, 1);
        assertThat(hosts.ended(hosts.allow(stranger, WEB, Mode.FORCE)).output)
                .contains("follow it")
                .doesNotContain("may replace");
    }

    @Test
    void lineThatWouldGrowWhenItIsPassedOnIsRefused() {
        String longest = "x".repeat(32768);

        assertThat(SettingsLine.read("settings 1 1 4810b00d - " + longest + " -"))
                .isEmpty();
        assertThat(SettingsLine.read("settings 1 1 4810b00d - " + longest.substring(1) + "= -"))
                .isPresent();
    }

    /** The two authors do not reach each other, but each of them reaches a majority. */
    @Test
    void twoChangesAtOnceNeverBothSucceedUnlessBothStay() {
        int succeeded = 0;
        for (int seed = 0; seed < 20; seed++) {
            hosts = new SettingsMesh(seed, 3, Optional.empty(), true);
            hosts.mesh.drops =
                    frame -> !frame.from().equals(hosts.host(2)) && !frame.to().equals(hosts.host(2));

            Command first = hosts.allow(hosts.host(0), "a:all", Mode.SAFE);
            hosts.mesh.run(Duration.ofMillis(hosts.mesh.random.nextInt(12_000)));
            Command second = hosts.allow(hosts.host(1), "b:all", Mode.SAFE);
            hosts.mesh.run(MINUTE);
            for (Command command : List.of(first, second)) {
                // The silent rival alone makes the command fail, so only the warning counts here.
                if (command.output.contains("follow it") && !command.output.contains("may replace")) {
                    succeeded++;
                    assertThat(config(2).text(Setting.ALLOW))
                            .as("seed %d", seed)
                            .contains(command.equals(first) ? "a:all" : "b:all");
                }
            }
        }
        assertThat(succeeded).isPositive();
    }

    @Test
    void removalEndsTheBlockadeByTheLargestSerial() {
        allow(0, WEB);
        SettingsState state = hosts.of(hosts.host(4)).state();
        hosts.ended(hosts.issue(
                hosts.host(4),
                state,
                new SettingsLine(SettingsLine.MAX_SERIAL, 1, state.key(), List.of(), state.values(), "-"),
                Mode.FORCE));
        assertThat(hosts.of(hosts.host(0)).state().serial()).isGreaterThan(SettingsLine.MAX_SERIAL);

        hosts.host(0).remove(hosts.host(4), Coordinator.Then.ROTATE);
        hosts.mesh.run(MINUTE);
        hosts.host(4).running = false;

        assertThat(hosts.host(0).jobs)
                .anyMatch(job -> job.from(0).lines().toString().contains("review them: access=enforce allow=" + WEB));
        assertThat(allow(1, "b:all").status).isZero();
        assertThat(config(3).text(Setting.ALLOW)).isEqualTo(WEB + ",b:all");
    }

    @Test
    void removalAsksForAReviewOfNoValuesWithAnInventedSignature() {
        allow(0, WEB);
        hosts.host(4).approve = statement -> "0".repeat(128);
        assertThat(hosts.ended(hosts.set(hosts.host(4), MeshValues.NONE, Mode.FORCE)).status)
                .isZero();

        hosts.host(0).remove(hosts.host(4), Coordinator.Then.KEEP);
        hosts.mesh.run(MINUTE);

        assertThat(hosts.host(0).jobs)
                .anyMatch(job -> job.from(0).lines().toString().contains("review them: none is set"));
    }

    @Test
    void lateReceiptOfARemovedHostChangesNothing() {
        ModelHost thief = hosts.host(4);
        hosts.mesh.drops = frame -> frame.from().equals(thief);
        hosts.ended(hosts.allow(hosts.host(0), WEB, Mode.FORCE));
        hosts.mesh.drops = frame -> frame.from().equals(thief) || frame.to().equals(thief);
        hosts.set(thief, MeshValues.NONE, Mode.FORCE);
        hosts.host(0).remove(thief, Coordinator.Then.KEEP);
        runUntil(() -> config(4).allow().isEmpty(), Duration.ofSeconds(15));

        hosts.mesh.drops = frame -> false;
        hosts.mesh.run(MINUTE);

        assertThat(List.of(0, 1, 2, 3))
                .allMatch(host -> config(host).text(Setting.ALLOW).equals(WEB));
    }

    @Test
    void lineOfAnotherMeshStaysInForceButDoesNotSpread() {
        allow(0, WEB);
        Keyring other = Keyring.of(List.of(MeshKey.parse(MeshKey.newText(hosts.mesh.random))));
        ModelHost stranger = hosts.mesh.join(other);
        hosts.host(4).file = other;
        restart(4, "");
        hosts.mesh.run(MINUTE);

        assertThat(config(4).text(Setting.ALLOW)).isEqualTo(WEB);
        assertThat(hosts.of(hosts.host(4)).status()).contains("another key", "onlink set --all access=enforce");
        assertThat(hosts.of(stranger).line()).isEmpty();
        assertThat(hosts.ended(hosts.set(stranger, REQUIRE, Mode.SAFE)).output).contains("hosts that e knows");
        hosts.ended(hosts.set(stranger, REQUIRE, Mode.FORCE));
        assertThat(config(4).access()).isEqualTo(Config.AccessMode.OFF);
    }

    @Test
    void withGrantsOnlyTheNewestSignedLineCounts() {
        AuthorityKey.Files files = AuthorityKey.generate();
        AuthorityKey key = AuthorityKey.parse(files.privatePem());
        hosts = new SettingsMesh(1, 3, Optional.of(Authority.parse(files.publicPem())), true);
        hosts.host(0).approve = key::approve;
        allow(0, WEB);
        SettingsLine older = hosts.of(hosts.host(0)).line().orElseThrow();
        assertThat(allow(0, "b:all").status).isZero();
        Set<Optional<SettingsLine>> newest = hosts.lines();

        assertThat(allow(1, "x:all").output).contains("has an authority");
        SettingsLine draft = hosts.of(hosts.host(1)).state().draft(REQUIRE);
        for (SettingsLine line : List.of(
                older, draft, draft.signed(key.approve(draft.draftStatement())), draft.signed(older.approval()))) {
            Order.Builder offer =
                    Order.newBuilder().setStep(Order.Step.SETTINGS).setSettings(line.toString());
            Order.Builder check = Order.newBuilder()
                    .setStep(Order.Step.CHECK_SETTINGS)
                    .setSettings(newest.iterator().next().orElseThrow().toString())
                    .setDraft(draft.toString());
            for (Order.Builder order : List.of(offer, check)) {
                Receipt.Builder receipt = Receipt.newBuilder();
                hosts.of(hosts.host(2)).orders.handle(order.build(), hosts.host(1).name, receipt);
                assertThat(receipt.getRefusal()).isNotEmpty();
            }
        }
        assertThat(hosts.lines()).isEqualTo(newest);
        assertThat(hosts.of(hosts.host(2)).isTrying).isFalse();

        // The line becomes an orphan, but it still outranks the older one.
        ModelSettings moved = hosts.of(hosts.host(2));
        moved.keysChanged(Keyring.of(List.of(MeshKey.parse(MeshKey.newText(hosts.mesh.random)))));
        moved.orders.handle(
                Order.newBuilder()
                        .setStep(Order.Step.SETTINGS)
                        .setSettings(older.toString())
                        .build(),
                hosts.host(1).name,
                Receipt.newBuilder());
        assertThat(moved.config().text(Setting.ALLOW)).isEqualTo(WEB + ",b:all");
    }

    @Test
    void newAuthorityOpensNoHost() {
        Keyring keys = hosts.mesh.firstKey;
        AuthorityKey.Files old = AuthorityKey.generate();
        MeshValues values =
                MeshValues.NONE.with(Setting.ACCESS, List.of("enforce")).with(Setting.SERVICE_HOSTS, List.of("db@*"));
        SettingsLine line = new SettingsLine(7, 1, keys.fingerprints().get(0), List.of(), values, "-");
        List<String> file = List.of(
                line.signed(AuthorityKey.parse(old.privatePem()).approve(line.statement()))
                        .toString(),
                line.key());
        Config own = config(0);

        ModelSettings before =
                new ModelSettings(own, file, keys, Optional.of(Authority.parse(old.publicPem())), () -> {});
        ModelSettings after = new ModelSettings(
                own,
                file,
                keys,
                Optional.of(Authority.parse(AuthorityKey.generate().publicPem())),
                () -> {});

        assertThat(before.config().serviceHosts()).hasSize(1);
        assertThat(after.config().serviceHosts()).isEmpty();
        assertThat(after.config().access()).isEqualTo(Config.AccessMode.ENFORCE);
        assertThat(after.line()).isEmpty();
        assertThat(after.pass()).contains(Feature.HAS_SETTINGS);
        assertThat(after.state().serial()).isEqualTo(8);
        assertThat(after.status()).contains("its authority has not signed");
    }

    @Test
    void noChangeWithTheStatusZeroIsLostAmongPartitionsRestartsAndRotations() {
        int succeeded = 0;
        for (int seed = 0; seed < Integer.getInteger("settings.seeds", 12); seed++) {
            hosts = new SettingsMesh(seed, 5, Optional.empty(), true);
            ModelMesh mesh = hosts.mesh;
            mesh.loss = seed % 3 * 0.1;
            Map<String, Command> commands = new HashMap<>();
            for (int step = 0; step < 30; step++) {
                ModelHost host = hosts.host(mesh.random.nextInt(5));
                switch (mesh.random.nextInt(10)) {
                    case 0, 1 -> host.side = mesh.random.nextInt(2);
                    case 2 -> mesh.hosts.forEach(one -> one.side = 0);
                    case 3 -> host.start();
                    case 4 -> host.rotate(false);
                    default -> commands.put("h" + step + ":all", hosts.allow(host, "h" + step + ":all", Mode.SAFE));
                }
                mesh.run(Duration.ofMillis(mesh.random.nextInt(mesh.random.nextBoolean() ? 300 : 15_000)));
            }
            mesh.loss = 0;
            mesh.hosts.forEach(one -> one.side = 0);
            mesh.run(MINUTE.multipliedBy(2));

            assertThat(hosts.lines()).as("seed %d", seed).hasSize(1);
            commands.values().removeIf(command -> command.status != 0);
            succeeded += commands.size();
            assertThat(config(0).allow().stream().map(Object::toString).toList())
                    .as("seed %d", seed)
                    .containsAll(commands.keySet());
        }
        assertThat(succeeded).isGreaterThan(12);
    }

    @Test
    @Tag("slow")
    void changeReachesAThousandHostsWithinTwoSecondsAndAfterAPartitionWithinThirty() {
        hosts = new SettingsMesh(1, 1000, Optional.empty(), false);
        hosts.allow(hosts.host(0), WEB, Mode.SAFE);
        runUntil(() -> hosts.of(hosts.host(0)).line().isPresent(), MINUTE);
        runUntil(() -> hosts.lines().size() == 1, Duration.ofSeconds(2));

        hosts.mesh.hosts.forEach(host -> host.side = hosts.mesh.random.nextInt(5) / 3);
        hosts.host(0).side = 0;
        hosts.mesh.hosts.forEach(ModelHost::look);
        hosts.mesh.run(Duration.ofSeconds(5));
        assertThat(allow(0, "b:all").status).isZero();
        assertThat(hosts.lines()).hasSize(2);
        hosts.mesh.hosts.forEach(host -> host.side = 0);
        hosts.mesh.hosts.forEach(ModelHost::look);
        runUntil(() -> hosts.lines().size() == 1, Duration.ofSeconds(30));
    }

    private void runUntil(BooleanSupplier done, Duration limit) {
        long began = hosts.mesh.now();
        while (!done.getAsBoolean()) {
            assertThat(Duration.ofNanos(hosts.mesh.now() - began)).isLessThan(limit);
            hosts.mesh.run(Duration.ofMillis(20));
        }
    }
}
