package io.onlink.core.mesh.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.Grants;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * These tests check which advertisements pass the check against each host's signing key (node key) and reach the list
 * of members. The hostile member m has the shared gossip key, and a copy of all that host b has advertised.
 */
class NodeKeyCheckTest {
    private static final String B = "b 172.16.165.2 10.42.2.0/24";
    private static final String B_ELSEWHERE = "b 172.16.165.9 10.42.2.0/24";

    private final Random random = new Random(1);
    private final NodeKeyPair keyOfB = NodeKeyPair.generate(random);
    private final NodeKeyPair keyOfM = NodeKeyPair.generate(random);
    private final Advertisement b = KeyedClaim.of(B, keyOfB).run(50, 5).signed();
    private final MemberTable members = new MemberTable(
            new MemberTable.Policy(Duration.ofMinutes(5), false, true, claim -> true),
            KeyProofs.none(),
            HostRegister.inMemory(),
            name -> false);
    private final Exclusions exclusions = Exclusions.none();
    private final List<Advertisement> asked = new ArrayList<>();
    private final List<Advertisement> confirmed = new ArrayList<>();
    private final NodeKeyCheck check = new NodeKeyCheck(
            members,
            ClaimPolicies.of(
                    List.of(Prefix.parse("10.42.0.0/16")),
                    8,
                    Optional.of(Grants.of("ours").authority())),
            exclusions,
            (claim, known) -> asked.add(claim));
    private long now;

    /** Delivers these advertisements by gossip, and returns those that pass the check of the hosts' signing keys. */
    private List<Advertisement> hear(Advertisement... alive) {
        MembershipSnapshot passed =
                check.filter(new MembershipSnapshot(List.of(alive), Set.of(), List.of(), true), confirmed, now);
        confirmed.clear();
        members.gossip(passed, now);
        return passed.alive();
    }

    private KeyedClaim withGrantForTheKey() {
        Grant grant = new Grant(
                "b", List.of(b.nodeIp()), b.subnets(), Optional.of(keyOfB.key().fingerprint()));
        return KeyedClaim.of(B, keyOfB).grant(Grants.of("ours").token(grant));
    }

    @Test
    void copiedGrantIsUselessWithoutItsNodeKey() {
        assertThat(hear(withGrantForTheKey().signedBy(keyOfM))).isEmpty();

        assertThat(hear(withGrantForTheKey().signed())).hasSize(1);
    }

    @Test
    void floodOfClaimsGetsNoneThroughUnchecked() {
        Advertisement real = withGrantForTheKey().signed();
        Advertisement[] flood = Stream.concat(
                        Stream.generate(() -> real.identified(new Identity(keyOfB.key(), 1, Ipv4.ANY)))
                                .limit(NodeKeyCheck.MAX_SIGNATURES + 1),
                        Stream.of(real))
                .toArray(Advertisement[]::new);

        assertThat(hear(flood)).isEmpty();
        assertThat(hear(flood)).as("the next pass goes on").containsExactly(real);
    }

    @Test
    void earlierRunCountsOnlyWithItsSignature() {
        Advertisement earlier = KeyedClaim.of(B, keyOfB).run(40, 4).signed();
        hear(b);

        assertThat(hear(b, KeyedClaim.of(B, keyOfB).run(41, 4).signedBy(keyOfM)))
                .containsExactly(b);
        assertThat(hear(b, KeyedClaim.of(B, keyOfM).run(42, 4).signed())).containsExactly(b);
        assertThat(hear(b, earlier)).containsExactly(b, earlier);
    }

    /**
     * An earlier release of the agent stores a peer's advertisement without the capability flags that this earlier
     * release does not know. After an upgrade, the agent must accept the full advertisement without asking the peer
     * whether the peer really sent it. A peer that is reachable only through a relay could not answer that question.
     */
    @Test
    void peerStoredByAnEarlierReleaseNeedsNoConfirmation() {
        members.restore(List.of(b), Duration.ofHours(1), now);
        Advertisement complete = KeyedClaim.of(B, keyOfB)
                .run(50, 5)
                .features(Set.of(Feature.BASELINE, Feature.DNS))
                .signed();

        assertThat(hear(complete)).containsExactly(complete);
        assertThat(asked).isEmpty();
    }

    @Test
    void formerNameOfAHostDoesNotReturn() {
        hear(b);

        assertThat(hear(
                        b,
                        KeyedClaim.of("old 172.16.165.2 10.42.7.0/24", keyOfB)
                                .run(40, 4)
                                .signed()))
                .containsExactly(b);
    }

    @Test
    void backupAtAnotherAddressNeedsAConfirmation() {
        Advertisement restored = KeyedClaim.of(B_ELSEWHERE, keyOfB).run(40, 4).signed();
        hear(b);

        assertThat(hear(restored)).isEmpty();
        assertThat(hear(restored)).isEmpty();
        assertThat(asked).containsExactly(restored);

        confirmed.add(restored);
        assertThat(hear(restored)).containsExactly(restored);
    }

    @Test
    void confirmationElsewhereDoesNotTakeASilentHostsName() {
        hear(b);

        for (NodeKeyPair shown : List.of(keyOfB, keyOfM)) {
            Advertisement posing = KeyedClaim.of(B_ELSEWHERE, shown).run(60, 6).signedBy(keyOfM);
            confirmed.add(posing);

            assertThat(hear(posing)).isEmpty();
        }
    }

    @Test
    void namesakeIsListedWithoutItsSubnets() {
        Advertisement namesake = KeyedClaim.of(B_ELSEWHERE, keyOfM).run(60, 6).signed();
        hear(b);

        assertThat(hear(b, namesake)).containsExactly(b, namesake.withoutRights());
    }

    @Test
    void overwrittenRecordLeavesTheHostAlive() {
        hear(b);

        assertThat(hear(KeyedClaim.of(B_ELSEWHERE, keyOfM).run(b.boot(), 6).signed()))
                .containsExactly(b);
    }

    @Test
    void memberCannotChangeAHostsSeniority() {
        hear(b);

        assertThat(hear(KeyedClaim.of(B + " @9", keyOfB).run(50, 5).signedBy(keyOfM)))
                .containsExactly(b);
    }

    @Test
    void knownHostCannotMoveToAnothersAddress() {
        hear(b, KeyedClaim.of("m 172.16.165.9 10.42.9.0/24", keyOfM).run(60, 1).signed());

        assertThat(hear(
                        b,
                        KeyedClaim.of("m 172.16.165.2 10.42.9.0/24", keyOfM)
                                .run(61, 2)
                                .signed()))
                .containsExactly(b);
    }

    @Test
    void twoNewHostsWithOneNameAreJudgedAgain() {
        hear(KeyedClaim.of("m 172.16.165.7 10.42.9.0/24", keyOfM).signed());
        assertThat(check.dueAt(now)).isEmpty();

        hear(b, KeyedClaim.of(B_ELSEWHERE, keyOfM).signed());
        assertThat(check.dueAt(now)).isPresent();
    }

    @Test
    void removalCountsAtOnceAndForOneHost() {
        Advertisement m = KeyedClaim.of("m 172.16.165.9 10.42.9.0/24", keyOfM).signed();
        hear(b, m);

        exclusions.add(new Removal(KnownNode.of(m, 0), KnownNode.NONE), now);

        assertThat(check.dueAt(now)).hasValue(now);
        assertThat(hear(m)).isEmpty();
        assertThat(members.peers()).containsExactly(b);
        assertThat(exclusions.heard()).containsExactly(m);
    }

    @Test
    void newHostsWaitOnlyAMinuteAfterARotation() {
        exclusions.keepOnly(Set.of());
        assertThat(hear(b)).isEmpty();

        now += NodeKeyCheck.AFTER_ROTATION.toNanos();
        assertThat(hear(b)).containsExactly(b);
    }

    private KeyedClaim atHome(String name, NodeKeyPair key) {
        return KeyedClaim.of(name + " 192.168.1.10 10.42.2.0/24", key).atHome("home", "198.19.0.2");
    }

    @Test
    void noConfirmationReplacesAHostBehindSharedNat() {
        Advertisement real = atHome("b", keyOfB).run(50, 5).signed();
        hear(real);

        for (Advertisement impostor : List.of(
                atHome("b", keyOfM).run(60, 6).signed(),
                atHome("m", keyOfM).run(61, 6).signed(),
                atHome("b", keyOfB).run(40, 4).signed(),
                KeyedClaim.of("b 198.19.0.2 10.42.2.0/24", keyOfM).run(62, 6).signed(),
                KeyedClaim.of(B, keyOfB).run(30, 3).signed())) {
            confirmed.add(impostor);
            assertThat(hear(impostor)).isEmpty();
            assertThat(members.peers()).containsExactly(real);
        }
        assertThat(hear(atHome("b", keyOfB).run(70, 6).signed()))
                .as("its own next run")
                .hasSize(1);
    }

    @Test
    void namesakeBehindSharedNatShowsItsPrivateAddress() {
        Advertisement first = atHome("b", keyOfB).run(50, 5).signed();
        Advertisement second = KeyedClaim.of("b 192.168.7.7 10.42.3.0/24", keyOfM)
                .atHome("other", "198.19.0.3")
                .run(60, 1)
                .signed();
        hear(first);

        assertThat(hear(first, second))
                .map(claim -> claim.address().toString())
                .containsExactly("192.168.1.10 behind NAT", "192.168.7.7 behind NAT");
    }

    @Test
    void replayedPlaceholderMovesNoPublicHost() {
        Advertisement replayed = atHome("b", keyOfB).run(40, 4).signed();
        hear(b);
        confirmed.add(replayed);

        assertThat(hear(replayed)).isEmpty();
    }

    @Test
    void newKeyCountsOnceTheRoutesAreGone() {
        Advertisement reinstalled = atHome("b", keyOfM).run(60, 1).signed();
        hear(atHome("b", keyOfB).run(50, 5).signed());
        hear(reinstalled);
        now += LivenessTiming.BEHIND_NAT.toNanos();
        members.due(now).forEach(lost -> members.answered(lost.name(), lost.boot(), Reachability.NO_ANSWER, now));

        assertThat(hear(reinstalled)).containsExactly(reinstalled);
    }

    @Test
    void copiedPlaceholderEndsNoSilentHost() {
        Advertisement real = atHome("b", keyOfB).run(50, 5).signed();
        Advertisement copy = atHome("m", keyOfM).run(60, 1).signed();
        hear(real, copy);
        hear(copy);

        assertThat(members.peers()).contains(real);
    }

    @Test
    void leaveWithACopiedBootIdEndsNoOtherHost() {
        KeyedClaim m = KeyedClaim.of("m 172.16.165.3 10.42.3.0/24", keyOfM);
        Advertisement leaver = m.run(60, 2).signed();
        Advertisement copy = m.run(b.boot(), 1).signed();
        hear(b, leaver);

        members.gossip(new MembershipSnapshot(List.of(copy), Set.of(leaver.boot()), List.of(), true), now);

        assertThat(members.peers()).contains(b);
    }
}
