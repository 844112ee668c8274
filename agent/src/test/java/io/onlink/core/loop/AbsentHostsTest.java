package io.onlink.core.loop;

import static io.onlink.core.mesh.member.Reachability.NO_ANSWER;
import static io.onlink.core.mesh.member.Reachability.TUNNEL;
import static io.onlink.core.mesh.member.Reachability.UNDERLAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.log.LogLines;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.feature.carrier.LocalHost;
import io.onlink.feature.carrier.Selection;
import io.onlink.linux.model.Neighbours;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * In these tests, the agent removes its routes to host b because b stops answering. The agent then probes b, to restore
 * the routes if b's kernel answers again even without b's agent.
 */
class AbsentHostsTest {
    private static final Advertisement B = Claims.one("b 172.16.165.2 10.42.2.0/24 @1");
    private static final Advertisement KEYED_B = Claims.keyed("b 172.16.165.2 10.42.2.0/24 @1");
    private static final Advertisement C = Claims.one("c 172.16.165.3 10.42.3.0/24 @2");
    private static final String TO_B = "10.42.2.0/24 via 172.16.165.2 dev tunl0 proto onlink onlink\n";
    private static final String TO_B_ALONE = "10.42.2.0/32 via 172.16.165.2 dev tunl0 proto onlink onlink\n";
    private static final String TO_C = "10.42.3.0/24 via 172.16.165.3 dev tunl0 proto onlink onlink\n";

    private final DrivenAgent a = new DrivenAgent(0);
    private long bootOfB = B.boot();

    private void alive(Advertisement... peers) throws InterruptedException {
        a.events.gossip(new MembershipSnapshot(List.of(peers), Set.of(), List.of(), true));
        a.step(0);
    }

    private void answer(Reachability answer) throws InterruptedException {
        a.events.answered(B.name(), bootOfB, answer);
        a.step(0);
    }

    private void silence(Advertisement b) throws InterruptedException {
        bootOfB = b.boot();
        alive(b, C);
        alive(C);
        answer(NO_ANSWER);
    }

    /**
     * Advances the clock by {@code seconds}, replies to each liveness probe with {@code answer}, and returns the number
     * of probes.
     */
    private int run(int seconds, Reachability answer) throws InterruptedException {
        a.probed.clear();
        for (int i = 0; i < seconds; i++) {
            int before = a.probed.size();
            a.step(1);
            if (a.probed.size() > before) {
                answer(answer);
            }
        }
        return a.probed.size();
    }

    /** Checks that the agent no longer probes host b or routes to it, even if b answers an outstanding probe. */
    private void assertFinal() throws InterruptedException {
        String routes = a.kernel.toString();
        answer(TUNNEL);
        assertThat(run(30, TUNNEL)).isZero();
        assertThat(a.kernel).hasToString(routes);
        assertThat(routes).doesNotContain(TO_B, TO_B_ALONE);
    }

    @Test
    void statusExplainsTheRouteThatADeadHostKeeps() throws InterruptedException {
        silence(B);
        assertThat(Statuses.text(Statuses.loop(a.status(), null))).doesNotContain("absent");
        answer(UNDERLAY);
        assertThat(a.kernel).hasToString(TO_B_ALONE + TO_C);
        assertThat(Statuses.text(Statuses.loop(a.status(), null)))
                .contains("routes    2 of 2\nabsent    b: a route to one address stays for up to ten minutes,");
    }

    @Test
    void kernelBringsTheRoutesBack() throws InterruptedException {
        silence(B);
        run(60, NO_ANSWER);
        assertThat(a.kernel).hasToString(TO_C);

        a.probed.clear();
        answer(UNDERLAY);
        assertThat(a.kernel).hasToString(TO_B_ALONE + TO_C);
        assertThat(a.probed).containsExactly("b");

        answer(TUNNEL);
        run(3600, TUNNEL);
        assertThat(a.kernel).hasToString(TO_B + TO_C);
    }

    @Test
    void untriedNeighbourGetsNoRouteThroughTheTunnel() throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet=10.42.1.0/24", "--wireguard=auto"), Map.of());
        TunnelSettings links = new TunnelSettings("tunl0", config.subnets(), Ipv4.parse("172.16.165.33"), 0, "", true);
        a.reconciler.with(Selection.of(new LocalHost(
                config,
                links,
                false,
                Optional.of(NodeKeyPair.generate(new Random(1)).wireGuard()),
                Neighbours.NONE)));
        Site home = new Site("home", Optional.of(new Site.Nat(B.nodeIp(), Ipv4.parse("198.19.0.2"))));
        Advertisement neighbour = new Advertisement(
                B.name(),
                B.run(),
                B.claim(),
                new Capabilities(
                        Set.of(Feature.BEHIND_SHARED_NAT, Feature.WIREGUARD),
                        new Attachment(List.of(), 0, 0, 0, home)));

        silence(neighbour);
        run(20, UNDERLAY);
        alive(neighbour, C);
        assertThat(a.kernel.toString()).contains("dev ol-wg").doesNotContain(TO_B);
    }

    /**
     * Host b's agent stopped gossiping, and host b then answered a liveness probe through the tunnel. Later probes must
     * use the tunnel too, because a firewall may have closed b's gossip port in the underlay.
     */
    @Test
    void hostWhoseAgentWasSilentBeforeIsAlwaysAskedThroughTheTunnel() throws InterruptedException {
        alive(B, C);
        alive(C);
        answer(TUNNEL);
        run(60, NO_ANSWER);
        assertThat(a.kernel).hasToString(TO_B_ALONE + TO_C);
        assertThat(a.status().view().peers()).hasSize(1);

        run(541, NO_ANSWER);
        a.step(2);
        assertFinal();
    }

    /**
     * This host relays packets between another peer and host b, so it keeps a route to b's tunnel address after b stops
     * answering. Without that route, the other peer could no longer probe b.
     */
    @Test
    void relayKeepsTheRouteForItsPairs() throws InterruptedException {
        a.relayed.add(Ipv4.parse("10.42.2.0"));
        silence(B);
        run(60, NO_ANSWER);
        assertThat(a.kernel).hasToString(TO_B_ALONE + TO_C);
    }

    @Test
    void logNamesOnlyRoutesThatExisted() throws InterruptedException {
        try (LogLines log = new LogLines(ChangeLog.class)) {
            silence(Claims.one("b 172.16.165.2"));
            assertThat(log.taken()).contains("INFO b: neither its agent nor its host answers; it had no routes here");
            silence(B);
            assertThat(log.taken()).contains("INFO b: neither its agent nor its host answers; removing its routes");
        }
    }

    @Test
    void newOwnerOfTheAddressGetsNoSubnet() throws InterruptedException {
        silence(B);
        run(50, UNDERLAY);
        assertThat(a.kernel).hasToString(TO_B_ALONE + TO_C);

        run(30, UNDERLAY);
        assertFinal();
    }

    @Test
    void questionsEndAfterTenMinutes() throws InterruptedException {
        silence(B);
        assertThat(run(600, NO_ANSWER)).isEqualTo(74);
        assertFinal();
    }

    @Test
    void manyHostsGetAtMostFiveQuestionsASecond() throws InterruptedException {
        List<Advertisement> many = IntStream.range(10, 210)
                .mapToObj(i -> Claims.one("n" + i + " 172.16.166." + i + " 10.42." + i + ".0/24"))
                .toList();
        List<Advertisement> all = new ArrayList<>(many);
        all.add(C);
        alive(all.toArray(Advertisement[]::new));
        alive(C);
        a.step(1);
        many.forEach(peer -> a.events.answered(peer.name(), peer.boot(), NO_ANSWER));
        a.step(0);
        assertThat(a.kernel).hasToString(TO_C);

        a.probed.clear();
        for (int i = 0; i < 600; i++) {
            a.step(0.1);
        }
        assertThat(a.probed).hasSizeBetween(240, 300).containsAll(List.of("n10", "n209"));
    }

    @Test
    void shortLivedHostIsNotAsked() throws InterruptedException {
        silence(Claims.ephemeral("b 172.16.165.2 10.42.2.0/24 @1"));
        assertFinal();
    }

    @Test
    void leaveIsFinal() throws InterruptedException {
        silence(KEYED_B);
        a.events.gossip(Claims.afterLeaves(List.of(KEYED_B), List.of(C)));
        assertFinal();
        assertThat(a.register.gone()).isEmpty();
    }

    @Test
    void lateLeaveOfAGoneHostFreesItsSubnet() throws InterruptedException {
        silence(KEYED_B);
        a.step(601);
        assertThat(a.files.reserved).hasToString("[b 172.16.165.2 10.42.2.0/24]");

        a.events.gossip(Claims.afterLeaves(List.of(KEYED_B), List.of(C)));
        a.step(0);
        assertThat(a.files.reserved).isEmpty();
        assertThat(a.files.nodes).map(KnownNode::name).containsExactly(C.name());
    }

    @Test
    void leaveOfAnEarlierRunEndsNoWait() throws InterruptedException {
        silence(KEYED_B);
        a.events.gossip(new MembershipSnapshot(List.of(C), Set.of(KEYED_B.boot() + 2), List.of(), true));
        a.step(0);
        assertThat(a.register.expects(B.name())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyALastingNewcomerReplacesAHost(boolean afterItsRoutes) throws InterruptedException {
        alive(B, C);
        if (afterItsRoutes) {
            silence(B);
        }
        alive(C, Claims.ephemeral("job 172.16.165.2 10.42.8.0/24"));
        assertThat(a.files.reserved).hasToString("[b 172.16.165.2 10.42.2.0/24]");

        alive(C, Claims.one("n 172.16.165.2 10.42.9.0/24"));
        assertThat(a.register.gone()).isEmpty();
        assertThat(a.files.reserved).isEmpty();
    }

    @Test
    void removalIsFinal() throws InterruptedException {
        silence(B);
        a.exclusions.add(new Removal(KnownNode.of(B, 0), KnownNode.NONE), Long.MIN_VALUE / 2);
        assertFinal();
    }

    /**
     * When an operator removes any host from the mesh, the agent deletes its IPsec keys for all hosts to which it has
     * no routes. It therefore also stops probing the unreachable host b.
     */
    @Test
    void removalOfAnotherHostIsFinal() throws InterruptedException {
        silence(B);
        a.exclusions.add(new Removal(KnownNode.of(Claims.one("x 172.16.165.9 10.42.9.0/24"), 0), KnownNode.NONE), 0);
        assertFinal();
    }

    @Test
    void forgettingIsFinal() throws InterruptedException {
        silence(B);
        a.register.forget(List.of(B.name()));
        assertFinal();
    }

    @Test
    void deletedNodeIsFinal() throws InterruptedException {
        silence(B);
        a.events.deleted(B);
        assertFinal();
    }

    @Test
    void deletedKeyIsFinal() throws InterruptedException {
        silence(B);
        a.keys("new");
        assertFinal();
    }

    @Test
    void hostThatFallsSilentAfterADeletionDoesNotReturn() throws InterruptedException {
        alive(B, C);
        a.keys("new");
        alive(C);
        answer(NO_ANSWER);
        assertFinal();
    }

    @Test
    void proofOfAKeyOutlastsTheAbsence() throws InterruptedException {
        alive(B, C);
        a.keys("new");
        a.proofs.probeFrom(B.nodeIp());
        a.proofs.probeFrom(C.nodeIp());
        run(100, TUNNEL);
        silence(B);
        run(60, NO_ANSWER);
        answer(UNDERLAY);
        answer(TUNNEL);
        run(100, TUNNEL);
        assertThat(a.kernel).hasToString(TO_B + TO_C);
    }

    /**
     * A new member takes the unreachable host b's subnet, a part of that subnet, b's address or b's name. The routes to
     * b are then never restored, even after the new member has left.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "d 172.16.165.4 10.42.2.0/24 @3",
                "d 172.16.165.4 10.42.2.128/25 @3",
                "d 172.16.165.2 10.42.4.0/24 @3",
                "b 172.16.165.4 10.42.4.0/24 @3"
            })
    void newOwnerIsFinal(String claim) throws InterruptedException {
        silence(B);
        Advertisement owner = Claims.keyed(claim);
        alive(C, owner);
        a.events.gossip(Claims.afterLeaves(List.of(owner), List.of(C)));
        a.step(0);
        assertFinal();
    }

    @Test
    void returnedHostGivesItsSubnetToANewOwnerAtOnce() throws InterruptedException {
        silence(B);
        answer(UNDERLAY);
        answer(TUNNEL);
        alive(C, Claims.one("d 172.16.165.4 10.42.2.0/24 @3"));
        assertThat(a.kernel).hasToString("10.42.2.0/24 via 172.16.165.4 dev tunl0 proto onlink onlink\n" + TO_C);
    }
}
