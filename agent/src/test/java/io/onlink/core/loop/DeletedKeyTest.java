package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.control.Statuses;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.route.FakeKernel;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Host a deletes the key "old". The kernels of all its peers answer through the tunnel, whatever keys they have. */
class DeletedKeyTest {
    private static final Advertisement B = Claims.one("b 172.16.165.2 10.42.2.0/24");
    private static final Advertisement C = Claims.one("c 172.16.165.3 10.42.3.0/24");
    private static final Advertisement D = Claims.one("d 172.16.165.4 10.42.4.0/24");

    private final FakeKernel kernel = new FakeKernel("172.16.165.33/24", false);
    private DrivenAgent a = new DrivenAgent(kernel, List.of(B, C, D));

    private void alive(Advertisement... peers) throws InterruptedException {
        a.events.gossip(new MembershipSnapshot(List.of(peers), Set.of(), List.of(), true));
        a.step(0);
    }

    /** Time passes, in which gossip messages of these peers arrive. */
    private void run(int seconds, Advertisement... heard) throws InterruptedException {
        for (int i = 0; i < seconds; i++) {
            Stream.of(heard).forEach(peer -> a.proofs.gossipFrom(peer.nodeIp(), peer.boot()));
            a.step(1);
            Stream.of(B, C, D).forEach(peer -> a.events.answered(peer.name(), peer.boot(), Reachability.TUNNEL));
        }
    }

    private void assertRoutesTo(Advertisement... peers) {
        assertThat(kernel)
                .hasToString(Stream.of(peers)
                        .map(peer ->
                                peer.subnets().get(0) + " via " + peer.nodeIp() + " dev tunl0 proto onlink onlink\n")
                        .collect(Collectors.joining()));
    }

    @Test
    void hostWithoutARemainingKeyIsExpelled() throws InterruptedException {
        alive(B, C);
        run(100, B, C, D);
        a.keys("new");
        run(22, B, C);
        assertRoutesTo(B, C);
        assertThat(a.status().problems()).isEmpty();
    }

    @Test
    void addedKeyExpelsNoHost() throws InterruptedException {
        alive(B, C);
        a.keys("new", "old", "third");
        run(100, B, C);
        assertRoutesTo(B, C, D);
    }

    @Test
    void upgradeDeletesNoKey() {
        assertThat(new KeyProofs(List.of(), keys -> {}).keys(List.of("new"), 0)).isEmpty();
    }

    @Test
    void hostThatOthersStillHearGoesWhenTheyLoseIt() throws InterruptedException {
        alive(B, C, D);
        a.keys("new");
        run(100, B, C);
        assertRoutesTo(B, C, D);
        alive(B, C);
        run(15, B, C);
        assertRoutesTo(B, C, D);
        run(7, B, C);
        assertRoutesTo(B, C);
    }

    @Test
    void oneProofKeepsAHostUntilTheNextDeletion() throws InterruptedException {
        alive(B, C);
        a.keys("new", "third");
        run(1, B, C);
        a.proofs.probeFrom(D.nodeIp());
        alive(B);
        run(200, B);
        assertRoutesTo(B, C, D);
        a.keys("third");
        run(22, B);
        assertRoutesTo(B);
    }

    @Test
    void messageOfAnotherHostProvesNothing() throws InterruptedException {
        alive(B, C);
        a.keys("new");
        a.proofs.gossipFrom(D.nodeIp(), B.boot());
        run(22, B, C);
        assertRoutesTo(B, C);
    }

    @Test
    void hostWithTheWrongKeyKeepsItsRoutes() throws InterruptedException {
        a.keys("wrong");
        run(200);
        assertRoutesTo(B, C, D);
        assertThat(Statuses.text(a.status()))
                .contains("keeping the routes of 3 peers", "no peer answers under a remaining one");

        alive(B);
        run(10, B);
        assertRoutesTo(B, C, D);
        run(12, B, C);
        assertRoutesTo(B, C);
        assertThat(Statuses.text(a.status())).doesNotContain("isolated", "wrong key");
    }

    @Test
    void onlyPeerIsExpelledAndNotRemembered() throws InterruptedException {
        a = new DrivenAgent(kernel, List.of(D));
        a.keys("new");
        run(22);
        assertRoutesTo();
        assertThat(a.storedPeers).last().isEqualTo(List.of());
        assertThat(Statuses.text(a.status())).contains("no peer answers under a remaining one");
    }

    @Test
    void routeOfAForgottenPeerGoesToo() throws InterruptedException {
        alive(B, C, D);
        a = new DrivenAgent(kernel, List.of());
        a.keys("new");
        alive(B, C);
        run(22, B, C);
        assertRoutesTo(B, C);
    }

    @Test
    void forgottenOnlyPeerIsExpelled() throws InterruptedException {
        a = new DrivenAgent(kernel, List.of());
        alive(D);
        a = new DrivenAgent(kernel, List.of());
        a.keys("new");
        run(15);
        assertThat(kernel.toString()).contains("10.42.4.0/24");
        run(7);
        assertRoutesTo();
        assertThat(Statuses.text(a.status())).contains("no peer answers under a remaining one");
    }

    @Test
    void wrongKeyKeepsRoutesOfForgottenPeers() throws InterruptedException {
        alive(B, C, D);
        a = new DrivenAgent(kernel, List.of());
        a.keys("wrong");
        run(200);
        assertRoutesTo(B, C, D);
        assertThat(Statuses.text(a.status())).contains("no peer answers under a remaining one");

        alive(B, C);
        run(22, B, C);
        assertRoutesTo(B, C);
        assertThat(a.status().problems()).isEmpty();
    }

    /** Only B is there during the deletion. Then B, which still has the old key, tells of D. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hostThatHidDuringTheDeletionIsExpelled(boolean returnsBeforeRestart) throws InterruptedException {
        a = new DrivenAgent(kernel, List.of());
        a.keys("new");
        alive(B);
        run(100, B);
        if (returnsBeforeRestart) {
            alive(B, D);
            run(100, B);
        }
        a = a.restart();
        a.keys("new");
        alive(B, D);
        run(100, B);
        assertRoutesTo(B, D);
        alive(B);
        run(22, B);
        assertRoutesTo(B);
    }

    @Test
    void laterOutageIsNotBlamedOnTheKey() throws InterruptedException {
        a = new DrivenAgent(kernel, List.of());
        a.keys("new");
        alive(B, C);
        run(100, B, C);
        alive(B, C, D);
        alive();
        for (int i = 0; i < 60; i++) {
            Stream.of(B, C, D)
                    .forEach(peer -> a.events.answered(peer.name(), peer.boot(), Reachability.NO_ANSWER_ALONE));
            a.step(1);
        }
        assertRoutesTo(B, C, D);
        assertThat(Statuses.text(a.status())).contains("isolated").doesNotContain("wrong key");
    }

    @Test
    void proofOutlastsARestart() throws InterruptedException {
        alive(B, C, D);
        a.keys("new");
        run(100, B, C, D);
        a = a.restart();
        a.keys("new");
        alive(B);
        run(200, B);
        assertRoutesTo(B, C, D);
    }

    @Test
    void pausedAgentWaitsForProofsAgain() throws InterruptedException {
        alive(B, C);
        a.keys("new");
        run(6, B, C);
        a.pause(60);
        run(10, B, C);
        assertRoutesTo(B, C, D);
    }

    @Test
    void deletedKeyIsStoredUntilAllPeersAreChecked() throws InterruptedException {
        alive(B, C, D);
        a.keys("new");
        run(100, B, C);
        assertThat(a.storedKeys).containsExactly(List.of("new", "old"));
        run(80, B, C, D);
        assertThat(a.storedKeys).last().isEqualTo(List.of("deleted", "new"));
    }
}
