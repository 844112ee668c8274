package io.onlink.feature.subnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.claim.ChoiceOptions;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.ClaimPolicy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Host m looks for a /24 in an overlay of four. Alone, it takes 10.42.1.0/24: the hash of "m" is 109. */
class SubnetChoiceTest {
    private static final Prefix FIRST = Prefix.parse("10.42.1.0/24");
    private static final List<Prefix> OVERLAY = List.of(Prefix.parse("10.42.0.0/22"));

    private static final Advertisement A = Claims.one("a 172.16.0.1 10.42.0.0/24");
    private static final Advertisement Z = wants("z", "10.42.3.0/24");

    private SubnetChoice choice = choice(Optional.empty());

    private static SubnetChoice choice(Optional<Prefix> former) {
        SubnetChoice.Options options = ChoiceOptions.of(
                Claims.one("m 172.16.0.13 @0"), ClaimPolicies.of(OVERLAY, 8, Optional.empty()), OVERLAY, 24);
        return new SubnetChoice(options, former, 0);
    }

    private static Advertisement wants(String name, String subnet) {
        return Claims.one(name + " 172.16.0." + (int) name.charAt(0) + " @0")
                .reserving(new Reservations(Optional.of(Prefix.parse(subnet)), List.of()));
    }

    private static Advertisement holds(String owner, String subnet) {
        return Claims.one("h 172.16.0.8 10.42.3.0/24")
                .reserving(new Reservations(
                        Optional.empty(), List.of(new Held(new NodeName(owner), Prefix.parse(subnet)))));
    }

    /** The wanted subnet after these members are heard; empty text if there is none. */
    private String hear(double seconds, Advertisement... members) {
        update(new MembershipSnapshot(Arrays.asList(members), Set.of(), List.of(), true), seconds);
        return choice.wanted().map(Prefix::toString).orElse("");
    }

    private void update(MembershipSnapshot mesh, double seconds) {
        choice.update(mesh, Set.of(), nanos(seconds));
    }

    private static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }

    private double settlesIn(double seconds) {
        return choice.untilSettled(nanos(seconds)) / 1e9;
    }

    /** Host h has the last subnet. The numbers are those of the reserved subnets, the newest first. */
    private static Advertisement reserves(int... numbers) {
        return Claims.one("h 172.16.0.8 10.42.3.0/24")
                .reserving(new Reservations(
                        Optional.empty(),
                        IntStream.range(0, numbers.length)
                                .mapToObj(i -> new Held(
                                        new NodeName("gone" + numbers[i]),
                                        Prefix.parse("10.42." + numbers[i] + ".0/24"),
                                        i + 1))
                                .toList()));
    }

    @Test
    void hostsThatStartTogetherWaitFromTheLastArrival() {
        update(new MembershipSnapshot(List.of(Z), Set.of(), List.of(), false), 1);
        hear(4, Z);
        assertThat(settlesIn(4)).isEqualTo(6);
        choice.acknowledged(Z.boot(), FIRST);
        assertThat(settlesIn(4)).isEqualTo(2);
    }

    @Test
    void reservedSubnetIsLeftWhileAnotherIsFree() {
        assertThat(hear(1, reserves())).isEqualTo(FIRST.toString());
        assertThat(hear(2, reserves(1, 2))).isEqualTo("10.42.0.0/24");
        assertThat(choice.overridden()).isEmpty();
    }

    @Test
    void fullOverlayGivesOutTheOldestReservation() {
        assertThat(hear(1, reserves(1, 0, 2))).isEqualTo("10.42.2.0/24");
        assertThat(hear(2, reserves(), wants("z", "10.42.2.0/24"))).isEqualTo("10.42.2.0/24");
        assertThat(hear(3, reserves(), wants("b", "10.42.2.0/24"))).isEqualTo("10.42.0.0/24");
        assertThat(choice.overridden()).extracting(held -> held.owner().text()).containsExactly("gone0");
    }

    @Test
    void subnetOfAnEarlierHostWithThisNameMayBeReserved() {
        assertThat(hear(1, holds("m", "10.42.2.0/24"))).isEqualTo("10.42.2.0/24");
        assertThat(hear(2, reserves(2))).isEqualTo(FIRST.toString());
    }

    @Test
    void outdatedReservationDoesNotRenumberAHost() {
        choice = choice(Optional.of(FIRST));
        assertThat(hear(1, reserves(1))).isEqualTo(FIRST.toString());
    }

    @Test
    void theFirstNodeWaitsLonger() {
        assertThat(hear(1)).isEqualTo(FIRST.toString());
        assertThat(settlesIn(1)).isEqualTo(12);
        hear(2, Claims.one("a 172.16.0.1 10.42.0.0/24"));
        assertThat(settlesIn(2)).isEqualTo(5);
        hear(6, Claims.one("a 172.16.0.1 10.42.0.0/24"));
        assertThat(settlesIn(6)).isEqualTo(1);
    }

    @Test
    void theFirstNodeOfANewMeshWaitsOnlyIfItHearsAnother() {
        choice.startsNewMesh();
        hear(1);
        assertThat(settlesIn(1)).isZero();
        hear(1, A);
        assertThat(settlesIn(1)).isEqualTo(5);
    }

    @Test
    void acknowledgementsOfAllMembersEndTheWait() {
        hear(0, A, Z);
        choice.acknowledged(A.boot(), FIRST);
        choice.acknowledged(Z.boot(), Prefix.parse("10.42.2.0/24"));
        assertThat(settlesIn(0)).isEqualTo(6);
        choice.acknowledged(Z.boot(), FIRST);
        assertThat(settlesIn(0)).isZero();
    }

    @Test
    void choosersAloneDoNotEndTheWait() {
        hear(0, Z);
        choice.acknowledged(Z.boot(), FIRST);
        assertThat(settlesIn(0)).isEqualTo(5);
    }

    @Test
    void acknowledgementFromBeforeAPauseDoesNotCount() {
        hear(0, A);
        choice.restart(nanos(9));
        choice.acknowledged(A.boot(), FIRST);
        assertThat(settlesIn(9)).isEqualTo(5);
    }

    @Test
    void anotherChoiceNeedsNewAcknowledgements() {
        hear(0, A);
        choice.acknowledged(A.boot(), FIRST);
        Advertisement rival = wants("b", FIRST.toString());
        choice.acknowledged(rival.boot(), Prefix.parse(hear(1, A, rival)));
        assertThat(settlesIn(1)).isEqualTo(5);
    }

    @Test
    void whatOthersHaveIsNotWanted() {
        Advertisement claims = Claims.one("a 172.16.0.1 10.42.1.0/24");
        assertThat(hear(0, claims)).isEqualTo("10.42.2.0/24");
        assertThat(hear(0, claims, wants("z", "10.42.2.0/24"))).isEqualTo("10.42.2.0/24");
        assertThat(hear(1, claims, wants("b", "10.42.2.0/24"))).isEqualTo("10.42.3.0/24");
        assertThat(settlesIn(1)).isEqualTo(5 + 1);
        assertThat(hear(2, claims, wants("b", "10.42.2.0/23"))).isEqualTo("10.42.0.0/24");
        assertThat(hear(3, claims, wants("b", "10.42.2.0/23"), Claims.one("c 10.42.0.9 @2")))
                .isEmpty();
        assertThat(choice.exhausted()).startsWith("none of the 4 subnets /24 in [10.42.0.0/22] is free");
        assertThat(settlesIn(3)).isGreaterThan(1e6);
    }

    /** A node with a higher name may have wanted it for so long that it has it before it hears of this one. */
    @Test
    void whatAnotherNodeWantsIsNeverChosen() {
        assertThat(hear(0, wants("z", "10.42.1.0/24"))).isEqualTo("10.42.2.0/24");
    }

    @Test
    void subnetsOfSilentNodesStayTaken() {
        assertThat(hear(0, holds("gone", "10.42.1.0/24"))).isEqualTo("10.42.2.0/24");
        assertThat(hear(1, wants("a", "10.42.2.0/24"))).isEqualTo("10.42.3.0/24"); // not 10.42.1.0/24 again
    }

    /** Host h has acknowledged the subnet to c, and objects until it hears that c has chosen again. */
    @Test
    void lastSubnetIsFreeWhenItsChooserHasAnotherOne() {
        Advertisement objects = holds("c", FIRST.toString());
        Advertisement agrees = Claims.one("h 172.16.0.8 10.42.3.0/24");
        Advertisement settled = Claims.one("c 172.16.0.3 10.42.2.0/24");
        assertThat(hear(0, A, objects, wants("c", "10.42.2.0/24"))).isEmpty();
        assertThat(hear(1, A, agrees, wants("c", "10.42.2.0/24"))).isEmpty();
        assertThat(hear(2, A, objects, settled)).isEmpty();
        assertThat(hear(3, A, agrees, settled)).isEqualTo(FIRST.toString());
    }

    @Test
    void subnetThatIsFreeAgainComesBeforeAReservedOne() {
        Advertisement settled = Claims.one("c 172.16.0.3 10.42.2.0/24");
        assertThat(hear(0, holds("c", FIRST.toString()), settled)).isEqualTo("10.42.0.0/24");
        assertThat(hear(1, reserves(0), settled)).isEqualTo("10.42.0.0/24");
        assertThat(hear(2, reserves(0), settled)).isEqualTo(FIRST.toString());
    }

    @Test
    void subnetsOfSilentNodesAreRetriedLast() {
        Advertisement holder = holds("gone", "10.42.0.0/22");
        assertThat(hear(0, holder)).isEmpty();
        Advertisement later = Claims.one("h 172.16.0.8 10.42.3.0/24");
        assertThat(hear(59, later)).isEmpty();
        hear(61, later);
        assertThat(hear(62, later)).isEqualTo(FIRST.toString());
    }

    @Test
    void theFormerSubnetIsPreferred() {
        choice = choice(Optional.of(Prefix.parse("10.42.2.0/24")));
        assertThat(hear(0, Claims.one("a 172.16.0.1 10.42.0.0/24"))).isEqualTo("10.42.2.0/24");
        assertThat(hear(1, Claims.one("a 172.16.0.1 10.42.2.0/24"))).isEqualTo(FIRST.toString());
    }

    /** A node that has lost its state directory. */
    @Test
    void othersRememberTheFormerSubnet() {
        assertThat(hear(0, Claims.one("h 172.16.0.8 10.42.3.0/24"))).isEqualTo(FIRST.toString());
        assertThat(hear(1, holds("m", "10.42.2.0/24"))).isEqualTo("10.42.2.0/24");
        assertThat(settlesIn(1)).isEqualTo(5);
        assertThat(hear(2, Claims.one("h 172.16.0.8 10.42.3.0/24"))).isEqualTo("10.42.2.0/24");
        assertThat(settlesIn(2)).isEqualTo(4);
    }

    @Test
    void withoutMeshOnlyTheFormerSubnetIsUsed() {
        update(MembershipSnapshot.NONE, 0);
        assertThat(choice.wanted()).isEmpty();
        choice = choice(Optional.of(FIRST));
        update(MembershipSnapshot.NONE, 0);
        assertThat(choice.wanted()).contains(FIRST);
        assertThat(settlesIn(0)).isEqualTo(12);
        update(new MembershipSnapshot(List.of(wants("a", "10.42.0.0/24")), Set.of(), List.of(), false), 1);
        assertThat(settlesIn(1)).isGreaterThan(1e6); // others are about to answer
    }

    /** Cloned hosts must not share a subnet. */
    @Test
    void aSecondHostWithTheNameGetsNone() {
        hear(0, Claims.one("m 172.16.0.99 10.42.1.0/24"));
        assertThat(choice.nameUsedBy()).contains(HostAddress.of(Ipv4.parse("172.16.0.99")));
        assertThat(settlesIn(60)).isGreaterThan(1e6);
    }

    @Test
    void aPausedNodeWaitsAgain() {
        hear(0, wants("a", "10.42.0.0/24"));
        choice.restart(Duration.ofSeconds(9).toNanos());
        assertThat(settlesIn(9)).isEqualTo(5 + 1);
    }

    @Test
    void claimOnTheIpv6SubnetChangesTheChoice() {
        List<Prefix> overlay = List.of(OVERLAY.get(0), Prefix.parse("fd42::/48"));
        SubnetPool pool = new SubnetPool(overlay, new PrefixLengths(24, 64), List.of());
        ClaimPolicy rules = ClaimPolicies.of(overlay, 8, Optional.empty());
        choice = new SubnetChoice(
                new SubnetChoice.Options(Claims.one("m 172.16.0.13 @0"), rules, pool), Optional.of(FIRST), 0);
        assertThat(hear(1)).isEqualTo("10.42.1.0/24");
        assertThat(hear(2, Claims.one("a 172.16.0.1 fd42:0:0:100::/64"))).isEqualTo("10.42.2.0/24");
    }

    @Test
    void overloadedNodeWaitsLongerForObjections() {
        hear(1, Claims.one("a 172.16.0.1 10.42.0.0/24"));
        choice.waitLonger(nanos(30), nanos(4));
        choice.waitLonger(0, nanos(5));
        assertThat(settlesIn(5)).isEqualTo(4);

        choice.waitLonger(nanos(30), nanos(35));
        assertThat(settlesIn(35)).isEqualTo(1);
    }

    @Test
    void renamedHostIgnoresItsFormerRun() {
        choice = choice(Optional.of(Prefix.parse("10.42.3.0/24")));
        assertThat(hear(0, Claims.one("old 172.16.0.13 10.42.3.0/24"))).isEqualTo("10.42.3.0/24");
        assertThat(hear(1, Claims.one("old 172.16.0.14 10.42.3.0/24"))).isEqualTo("10.42.1.0/24");
    }

    @Test
    void eachChooserThatHasNotAnsweredAddsASecond() {
        Advertisement y = wants("y", "10.42.3.0/24");
        hear(0, A, y, Z);
        assertThat(settlesIn(0)).isEqualTo(7);
        choice.acknowledged(Z.boot(), FIRST);
        assertThat(settlesIn(0)).isEqualTo(6);

        choice = choice(Optional.of(FIRST));
        hear(0, A, y, Z);
        assertThat(settlesIn(0)).as("after a reboot").isEqualTo(5);
    }
}
