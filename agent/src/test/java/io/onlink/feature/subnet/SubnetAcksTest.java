package io.onlink.feature.subnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.MemberTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** These tests check when member a acknowledges the subnet that another host wants to take. */
class SubnetAcksTest {
    private static final Advertisement SELF = Claims.one("a 172.16.0.1 10.42.0.0/24");
    private static final Advertisement X = wants("x", "10.42.1.0/24");

    private final SubnetAcks acks = new SubnetAcks();

    private static Advertisement wants(String name, String subnet) {
        return Claims.one(name + " 172.16.0." + (int) name.charAt(0) + " @0")
                .reserving(new Reservations(Optional.of(Prefix.parse(subnet)), List.of()));
    }

    private List<Advertisement> due(Advertisement... peers) {
        return acks.due(SELF, List.of(peers), chooser -> false);
    }

    @Test
    void freeSubnetIsAcknowledgedOnce() {
        assertThat(due(X)).containsExactly(X);
        assertThat(due(X)).isEmpty();
    }

    @Test
    void rivalsGetNoneUntilOneHasMoved() {
        assertThat(due(X, wants("y", "10.42.1.0/25"))).isEmpty();
        assertThat(due(X, wants("y", "10.42.2.0/25"))).hasSize(2);
    }

    /**
     * Hosts x and b want the same subnet, and this member has already acknowledged x's earlier request for it. This
     * member must object to b's request, because x may already use the subnet. Host x would then not yield to b,
     * although b would otherwise win because its name sorts first.
     */
    @Test
    void laterRivalGetsAnObjection() {
        Advertisement rival = wants("b", "10.42.1.0/24");
        MemberTable members = new MemberTable(
                new MemberTable.Policy(Duration.ofMinutes(1), false, true, any -> true),
                KeyProofs.none(),
                HostRegister.inMemory(),
                name -> false);
        SubnetAnswers answers = new SubnetAnswers(HostRegister.inMemory(), new NoGossip(), false, 0);
        assertThat(due(X)).containsExactly(X);
        members.gossip(new MembershipSnapshot(List.of(X), Set.of(), List.of(), true), 0);
        assertThat(answers.held(members, List.of(), acks.promised(), List.of())).isEmpty();

        assertThat(due(X, rival)).isEmpty();
        members.gossip(new MembershipSnapshot(List.of(X, rival), Set.of(), List.of(), true), 0);
        assertThat(answers.held(members, List.of(), acks.promised(), List.of()))
                .containsExactly(new Reservations.Held(X.name(), Prefix.parse("10.42.1.0/24")));
    }

    @Test
    void objectionWithholdsIt() {
        assertThat(due(X, Claims.one("b 172.16.0.2 10.42.1.0/24"))).isEmpty();
        assertThat(due(wants("y", "10.42.0.0/24"))).isEmpty();
        assertThat(acks.due(SELF, List.of(X), chooser -> true)).isEmpty();
    }

    @Test
    void largeMeshSendsNone() {
        Stream<Advertisement> others = IntStream.rangeClosed(1, SubnetAcks.MAX_PEERS)
                .mapToObj(n -> Claims.one("h" + n + " 172.17.0." + n + " 10.43." + n + ".0/24"));
        assertThat(due(Stream.concat(Stream.of(X), others).toArray(Advertisement[]::new)))
                .isEmpty();
    }

    @Test
    void chooserThatMustGiveWayIsToldOnce() {
        Advertisement released = wants("y", "10.42.1.0/24");
        assertThat(acks.conflicts(SELF, List.of(X))).isEmpty();
        assertThat(acks.conflicts(SELF, List.of(X, released))).containsExactly(new SubnetAcks.Conflict(released, X));
        assertThat(acks.conflicts(SELF, List.of(X, released))).isEmpty();

        Advertisement owner = Claims.one("z 172.16.0.2 10.42.1.0/24");
        assertThat(acks.conflicts(SELF, List.of(X, owner))).containsExactly(new SubnetAcks.Conflict(X, owner));
    }
}
