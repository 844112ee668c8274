package io.onlink.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.Registers;
import io.onlink.core.status.Problem;
import io.onlink.observe.metrics.Scrapes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RosterTest {
    private static final String B = "b 192.0.2.2 10.42.2.0/24";
    private static final String C = "c 192.0.2.3 10.42.3.0/24";

    @TempDir
    Path state;

    private Instant now = Instant.parse("2026-01-31T12:00:00Z");
    private HostRegister register;
    private Roster roster;

    @BeforeEach
    void start() {
        register = Registers.in(state, () -> now);
        roster = new Roster(Claims.one("a 192.0.2.1 10.42.1.0/24"), register, false, () -> false, true);
    }

    private String pass(String alive, String known) {
        Registers.hear(register, Claims.of(known));
        roster.afterPass(Reports.of(
                Status.STARTING,
                new PassReport.News(
                        Claims.of(alive),
                        Claims.of(known),
                        List.of(),
                        Set.of(),
                        OptionalLong.empty(),
                        Map.of(),
                        List.of())));
        return roster.members().stream()
                .map(member -> member.name() + ":" + member.kind())
                .collect(Collectors.joining(" "));
    }

    private String pass(String members) {
        return pass(members, members);
    }

    private String loseB(Departure.Cause cause) {
        pass(B + "\n" + C);
        Registers.lose(register, Claims.one(B), cause);
        return pass(C);
    }

    @ParameterizedTest
    @CsvSource({"NO_ANSWER, true", "EXPIRED, true", "LEFT, false", "EXPELLED, false", "REPLACED, false"})
    void onlyADeathKeepsAHostListed(Departure.Cause cause, boolean listed) {
        assertThat(loseB(cause)).isEqualTo(listed ? "a:SELF b:DEAD c:ALIVE" : "a:SELF c:ALIVE");
    }

    @Test
    void deadHostOutlastsARestartForAnHour() {
        loseB(Departure.Cause.NO_ANSWER);

        assertThat(state.resolve("dead"))
                .content(StandardCharsets.ISO_8859_1)
                .startsWith("onlink dead 1\nb 192.0.2.2 0 1769860800\n");
        start();

        now = now.plusSeconds(3599);
        assertThat(pass(C)).isEqualTo("a:SELF b:DEAD c:ALIVE");
        now = now.plusSeconds(1);
        assertThat(pass(C)).isEqualTo("a:SELF c:ALIVE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"b 192.0.2.9", "d 192.0.2.2"})
    void nameOrAddressInUseEndsTheEntry(String successor) {
        loseB(Departure.Cause.NO_ANSWER);

        assertThat(pass(C + "\n" + successor)).doesNotContain("DEAD");
        Registers.lose(register, Claims.one(successor), Departure.Cause.LEFT);
        assertThat(pass(C)).isEqualTo("a:SELF c:ALIVE");
    }

    @Test
    void leaveThatOnlyOthersHaveSeenIsNoDeath() {
        Registers.pass(register, Claims.of(B), Set.of(new NodeName("b")));
        roster.haveLeft(Set.of(Claims.one(B).boot()));

        assertThat(pass(C)).isEqualTo("a:SELF c:ALIVE");
        assertThat(roster.gone()).isEmpty();
    }

    @Test
    void withGrantsTheWordOfOtherMembersEndsNoWait() {
        roster = new Roster(Claims.one("a 192.0.2.1 10.42.1.0/24"), register, true, () -> false, true);
        Registers.pass(register, Claims.of(B), Set.of(new NodeName("b")));
        roster.haveLeft(Set.of(Claims.one(B).boot()));

        assertThat(pass(C)).isEqualTo("a:SELF c:ALIVE");
        assertThat(roster.gone()).hasToString("[b]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | if it is gone for good: onlink forget b
            false | if it is gone for good, run 'onlink forget b' on the authority's host
            """)
    void withGrantsOnlyTheAuthoritysHostGetsTheCommandToForget(boolean signsHere, String advice) {
        roster = new Roster(Claims.one("a 192.0.2.1 10.42.1.0/24"), register, true, () -> signsHere, true);
        loseB(Departure.Cause.NO_ANSWER);
        Status complete = new Status(true, true, 0, 0, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, Map.of());
        roster.afterPass(Reports.of(
                complete,
                new PassReport.News(
                        Claims.of(C), Claims.of(C), List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of())));

        assertThat(Statuses.of(roster).problems())
                .map(Problem::fix)
                .contains(advice + (signsHere ? "" : Problem.LOST_AUTHORITY));
        assertThat(Scrapes.lines(roster)).contains("onlink_host_gone{node=\"b\"} 1.0");
    }

    @Test
    void hostWhoseClaimDoesNotCountIsListed() {
        assertThat(pass(B + "\n" + C + "\nb 192.0.2.9\na 192.0.2.1", B))
                .isEqualTo("a:SELF b:ALIVE b:REFUSED c:REFUSED");
    }

    private static Advertisement atHome(int home) {
        return KeyedClaim.of("pi 192.168.1.10 10.42.2.0/24", NodeKeyPair.generate(new Random(home)))
                .atHome("home" + home, "198.19.0." + home)
                .run(home, 1)
                .signed();
    }

    @Test
    void namesakesWithOnePrivateAddressAreBothListed() {
        List<Advertisement> alive = List.of(atHome(1), atHome(2));
        roster.afterPass(Reports.of(
                Status.STARTING,
                new PassReport.News(
                        alive, List.of(atHome(1)), List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of())));

        assertThat(roster.members())
                .map(member -> member.name() + " " + member.address().shown() + " " + member.kind())
                .containsExactly("a 192.0.2.1 SELF", "pi 192.168.1.10 ALIVE", "pi 192.168.1.10 REFUSED");
    }

    @Test
    void ephemeralHostIsNotListedAsDead() {
        Registers.hear(register, List.of(Claims.ephemeral(B)));

        assertThat(pass("")).isEqualTo("a:SELF");
    }
}
