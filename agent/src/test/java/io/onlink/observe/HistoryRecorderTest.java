package io.onlink.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.DrivenAgent;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.observe.history.ChangeAttribution;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The texts of {@code onlink history}. */
class HistoryRecorderTest {
    private static final String B = "b 172.16.165.244 10.42.2.0/24";
    private static final String C = "c 172.16.168.113 10.42.3.0/24";

    private final DrivenAgent driven = new DrivenAgent(0);
    private final History history = new History(InstantSource.system());
    private final ChangeAttribution attribution = new ChangeAttribution();
    private final HistoryRecorder recorder = new HistoryRecorder(history, attribution);
    private long now;
    private int read;

    /** Makes the claim of a line. A test in which a host leaves needs {@link Claims#keyed}. */
    private Function<String, Advertisement> claim = Claims::one;

    private List<String> step(double seconds) throws InterruptedException {
        now += (long) (seconds * 1e9);
        int before = driven.reports.size();
        driven.step(seconds);
        driven.reports.subList(before, driven.reports.size()).forEach(report -> recorder.record(report, now));
        List<HistoryEvent> all = history.entries();
        List<String> fresh = all.subList(read, all.size()).stream()
                .map(entry -> entry.what().word() + ": " + entry.text())
                .toList();
        read = all.size();
        return fresh;
    }

    private List<String> gossip(String claims) throws InterruptedException {
        driven.events.gossip(
                Claims.afterLeaves(List.of(), claims.lines().map(claim).toList()));
        return step(0.1);
    }

    @Test
    void joinsAreRecorded() throws InterruptedException {
        step(0);
        assertThat(gossip(B + "\n" + C))
                .containsExactly(
                        "joined: peer b joined: 172.16.165.244 with 10.42.2.0/24",
                        "joined: peer c joined: 172.16.168.113 with 10.42.3.0/24");
        assertThat(gossip(B + "\n" + C)).isEmpty();
    }

    @Test
    void eventsCountHostsAndNotRuns() throws InterruptedException {
        claim = Claims::keyed;
        step(0);
        gossip(B + "\n" + C);
        gossip(C);
        gossip(B + "\n" + C);
        assertThat(recorder.events().counts()).isEqualTo(Map.of("join", 2L, "leave", 0L, "fail", 0L, "flap", 0L));

        gossip(C);
        answered(B, Reachability.NO_ANSWER);
        step(0.1);
        gossip(B + "\n" + C);
        assertThat(recorder.events().counts()).isEqualTo(Map.of("join", 3L, "leave", 0L, "fail", 1L, "flap", 1L));

        leave(B, C);
        step(0.1);
        gossip(B + "\n" + C);
        assertThat(recorder.events().counts()).isEqualTo(Map.of("join", 4L, "leave", 1L, "fail", 1L, "flap", 1L));
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "2, 0"})
    void shortLivedHostFlapsOnlyIfItsAgentReturns(long otherRun, long flaps) throws InterruptedException {
        Advertisement first = Claims.ephemeral(B);
        Run run = new Run(first.boot() + otherRun, 2, 5114, "test", Optional.empty());
        step(0);
        driven.events.gossip(new MembershipSnapshot(List.of(first, Claims.one(C)), Set.of(), List.of(), true));
        step(0.1);
        gossip(C);
        answered(B, Reachability.NO_ANSWER);
        step(0.1);

        Advertisement second = new Advertisement(first.name(), run, first.claim(), first.capabilities());
        driven.events.gossip(new MembershipSnapshot(List.of(second, Claims.one(C)), Set.of(), List.of(), true));
        step(0.1);
        assertThat(recorder.events().counts()).containsEntry("join", 3L).containsEntry("flap", flaps);
    }

    @Test
    void leavesDeathsAndExpiredHoldsDiffer() throws InterruptedException {
        claim = Claims::keyed;
        step(0);
        gossip(B + "\n" + C + "\nd 172.16.168.114 10.42.4.0/24");
        leave(B, C, "d 172.16.168.114 10.42.4.0/24");
        assertThat(step(0.1)).containsExactly("left: peer b left the mesh; it was 172.16.165.244 with 10.42.2.0/24");
        gossip("d 172.16.168.114 10.42.4.0/24");
        answered("d 172.16.168.114 10.42.4.0/24", Reachability.UNDERLAY);
        answered(C, Reachability.NO_ANSWER);
        assertThat(step(0.1))
                .containsExactly("died: peer c died: its agent and its host are silent; it was 172.16.168.113 with"
                        + " 10.42.3.0/24");
        gossip("");
        answered("d 172.16.168.114 10.42.4.0/24", Reachability.UNDERLAY);
        step(0.1);
        assertThat(step(59.8)).isEmpty();
        step(0.2);
        answered("d 172.16.168.114 10.42.4.0/24", Reachability.UNDERLAY);
        assertThat(step(1))
                .containsExactly("expired: peer d was removed: its agent was silent for the hold time, although its"
                        + " host answers; it was 172.16.168.114 with 10.42.4.0/24");
    }

    private void leave(String leaver, String... others) {
        driven.events.gossip(Claims.afterLeaves(
                List.of(claim.apply(leaver)), Stream.of(others).map(claim).toList()));
    }

    private void answered(String line, Reachability verdict) {
        Advertisement peer = claim.apply(line);
        driven.events.answered(peer.name(), peer.boot(), verdict);
    }

    @Test
    void changesOfAddressAndSubnetsAreRecorded() throws InterruptedException {
        step(0);
        gossip(B);
        assertThat(gossip("b 172.16.165.7 10.42.2.0/24"))
                .containsExactly("readdressed: peer b moved from 172.16.165.244 to 172.16.165.7");
        assertThat(gossip("b 172.16.165.7 10.42.2.0/24 10.42.9.0/24"))
                .containsExactly("resized: peer b has 10.42.2.0/24,10.42.9.0/24 instead of 10.42.2.0/24");
    }

    @Test
    void refusedClaimsAreRecordedOnceAMinute() throws InterruptedException {
        claim = Claims::keyed;
        step(0);
        assertThat(gossip("b 172.16.165.244 192.0.2.0/24"))
                .singleElement()
                .asString()
                .startsWith("refused: claim of b refused: ");
        for (int i = 0; i < 20; i++) {
            leave("b 172.16.165.244 192.0.2.0/24");
            step(0);
            assertThat(gossip("b 172.16.165.244 192.0.2.0/24")).isEmpty();
        }
        leave("b 172.16.165.244 192.0.2.0/24");
        step(0);
        step(61);
        assertThat(gossip("b 172.16.165.244 192.0.2.0/24")).isEmpty();
        assertThat(step(61)).hasSize(1);
    }

    @Test
    void theProgramThatDeletedARouteIsNamed() throws InterruptedException {
        step(0);
        gossip(B);
        driven.kernel.hand("ip route del 10.42.2.0/24");
        attribution.changed(
                Prefix.parse("10.42.2.0/24"), (int) ProcessHandle.current().pid(), now);
        driven.events.kernelChanged();
        assertThat(step(0.1))
                .singleElement()
                .asString()
                .startsWith("repaired: ip route add 10.42.2.0/24 via 172.16.165.244")
                .endsWith(": it was missing; cause: java (pid "
                        + ProcessHandle.current().pid() + ")");
        HistoryEvent last = history.entries().get(history.entries().size() - 1);
        assertThat(last.peer()).isEqualTo("b");
        assertThat(last.details()).containsEntry("kind", "missing").containsEntry("command", "java");
    }

    @Test
    void anUnknownCauseOfDriftIsStated() throws InterruptedException {
        step(0);
        gossip(B);
        driven.kernel.hand("ip route del 10.42.2.0/24");
        assertThat(step(31))
                .singleElement()
                .asString()
                .endsWith("it was missing; cause: unknown, the kernel named no program");
    }

    /** The tunnel's MTU follows the underlay's. Another program is named only if it changed the tunnel itself. */
    @Test
    void newMtuOfTheUnderlayIsNamed() throws InterruptedException {
        step(0);
        gossip(B);
        driven.kernel.mtu("eth0", 1400);
        assertThat(step(31)).containsExactly("mtu: ip link set tunl0 mtu 1380: the underlay's MTU is 1400");
        assertThat(driven.reports.get(driven.reports.size() - 1).repairs()).isEmpty();
        driven.kernel.mtu("tunl0", 1300);
        driven.events.kernelChanged();
        assertThat(step(1))
                .containsExactly("repaired: ip link set tunl0 mtu 1380: it was changed; cause: unknown, the kernel"
                        + " named no program");
    }

    @Test
    void routeConflictsAreRecorded() throws InterruptedException {
        step(0);
        driven.kernel.hand("ip route add 10.42.2.0/24 via 172.16.165.9 dev eth0 proto static");
        assertThat(gossip(B))
                .containsExactly(
                        "joined: peer b joined: 172.16.165.244 with 10.42.2.0/24",
                        "blocked: no route to 10.42.2.0/24: another program has a route to this destination");
        assertThat(history.entries().get(1).peer()).isEqualTo("b");
        assertThat(step(31)).isEmpty();
        driven.kernel.hand("ip route del 10.42.2.0/24");
        driven.events.kernelChanged();
        assertThat(step(0.1)).containsExactly("unblocked: the other program's route to 10.42.2.0/24 is gone");
    }

    @Test
    void flushedRoutesDoNotFillTheHistory() throws InterruptedException {
        String many = IntStream.rangeClosed(2, 60)
                .mapToObj(n -> "n" + n + " 172.16.165." + n + " 10.42." + n + ".0/24")
                .filter(claim -> !claim.contains("172.16.165.33"))
                .collect(Collectors.joining("\n"));
        step(0);
        gossip(many);
        driven.kernel.linkDown("tunl0");
        driven.events.kernelChanged();
        List<String> lines = step(0.1);
        assertThat(lines).hasSize(17);
        assertThat(lines.get(16)).matches("repaired: and [0-9]+ more repairs");
    }

    @Test
    void isolationIsRecorded() throws InterruptedException {
        step(0);
        String three = B + "\n" + C + "\nd 172.16.168.114 10.42.4.0/24";
        gossip(three);
        gossip("");
        step(0);
        three.lines().forEach(line -> answered(line, Reachability.NO_ANSWER_ALONE));
        assertThat(step(0.1)).singleElement().asString().startsWith("guarded: this host may be isolated");
        assertThat(gossip(three)).singleElement().asString().startsWith("released: this host is connected again");
    }

    @Test
    void manyJoinsAreSummarised() throws InterruptedException {
        step(0);

        List<String> entries = gossip(IntStream.rangeClosed(2, 131)
                .mapToObj(i -> "n" + i + " 172.16.168." + i + " 10.42." + i + ".0/24")
                .collect(Collectors.joining("\n")));

        assertThat(entries).hasSize(101).endsWith("joined: and 30 more peers joined");
    }

    @Test
    void restartOfThisAgentIsNoJoin() throws InterruptedException {
        recorder.continueWith(Claims.of(B));
        assertThat(gossip(B + "\n" + C)).containsExactly("joined: peer c joined: 172.16.168.113 with 10.42.3.0/24");
        assertThat(recorder.events().counts()).containsEntry("join", 1L);
    }
}
