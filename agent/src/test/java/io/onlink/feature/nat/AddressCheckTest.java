package io.onlink.feature.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Site;
import io.onlink.feature.nat.AddressCheck.Finding;
import io.onlink.feature.nat.NatProbe.Sighting;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AddressCheckTest implements AddressCheck.Mesh {
    private static final Ipv4 OLD = Ipv4.parse("203.0.113.2");
    private static final Ipv4 NEW = Ipv4.parse("203.0.113.77");
    private static final Ipv4 A = Ipv4.parse("198.51.100.2");
    private static final Ipv4 B = Ipv4.parse("198.51.100.3");

    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final Queue<Optional<Finding>> results = new ArrayDeque<>();
    private AddressCheck check = new AddressCheck(
            new Contact(OLD, 5114, 1),
            new Site("own", Optional.of(new Site.Nat(Ipv4.parse("172.31.1.2"), OLD))),
            this,
            results::add);
    private List<Sighting> answers = List.of();
    private int questions;
    private boolean hidden;
    private boolean closed;
    private boolean alone = true;

    @Override
    public List<Contact> witnesses() {
        return List.of(new Contact(A, 5114, 0), new Contact(B, 5114, 0));
    }

    @Override
    public boolean isAlone() {
        return alone;
    }

    @Override
    public boolean isOutside(Set<Ipv4> addresses) {
        return addresses.contains(Ipv4.parse("10.0.0.9"));
    }

    @Override
    public void ask(Contact member) {
        questions++;
        answers.forEach(check::answer);
    }

    @Override
    public void hideSender(boolean hide) {
        hidden = hide;
    }

    @Override
    public void closeHidden() {
        closed = true;
    }

    @Override
    public void after(Duration delay, Runnable task) {
        timers.add(task);
    }

    private Optional<Finding> next(Sighting... seen) {
        answers = List.of(seen);
        while (results.isEmpty()) {
            timers.remove().run();
        }
        assertThat(hidden).isFalse();
        return results.remove();
    }

    private void advertisePrivateAddress() {
        timers.clear();
        check = new AddressCheck(new Contact(Ipv4.parse("172.31.1.2"), 5114, 1), Site.NONE, this, results::add);
    }

    private static Sighting reached(Ipv4 member, Ipv4 address) {
        return new Sighting(member, address, 5114, "", true);
    }

    @Test
    void hostThatIsReachedAsksNothing() {
        check.heard(A);
        assertThat(next(reached(A, NEW))).isEmpty();
        assertThat(questions).isZero();
    }

    @Test
    void neighbourDoesNotHideANewAddress() {
        check.heard(Ipv4.parse("172.31.1.3"));
        assertThat(next(reached(A, NEW))).contains(new Finding(NEW, A, true));
    }

    @Test
    void gossipDuringTheQuestionConfirmsAPublicAddress() {
        timers.remove().run();
        check.heard(B);
        assertThat(next(reached(A, NEW))).isEmpty();
    }

    @Test
    void gossipThatOnlyTheQuestionLetsInProvesNothing() {
        advertisePrivateAddress();
        timers.remove().run();
        assertThat(hidden).isTrue();
        check.heard(A);
        assertThat(next(reached(A, NEW))).contains(new Finding(NEW, A, true));
        check.heard(A);
        assertThat(next(reached(A, NEW))).as("gossip after the question").isEmpty();
    }

    @Test
    void privateMemberThatIsHeardDuringTheQuestionKeepsTheAddress() {
        advertisePrivateAddress();
        timers.remove().run();
        check.heard(Ipv4.parse("10.0.0.9"));
        assertThat(next(reached(A, NEW))).isEmpty();
    }

    @Test
    void addressNeedsAConnectionToTheGossipPort() {
        assertThat(next(new Sighting(A, NEW, 5114, "", false))).contains(new Finding(NEW, A, false));
        assertThat(next(new Sighting(A, NEW, 40000, "", true))).contains(new Finding(NEW, A, false));
        assertThat(closed).isTrue();
    }

    @Test
    void connectionThatComesTooLateDoesNotEndTheQuestions() {
        advertisePrivateAddress();
        alone = false;
        assertThat(next(new Sighting(A, NEW, 5114, "", false))).isEmpty();
        assertThat(next(reached(A, NEW))).contains(new Finding(NEW, A, true));
    }

    @Test
    void hostBehindANatGatewayStopsAsking() {
        advertisePrivateAddress();
        alone = false;
        for (int round = 0; round < 3; round++) {
            assertThat(next(new Sighting(A, NEW, 40000, "", false))).isEmpty();
        }
        questions = 0;
        assertThat(next(reached(A, NEW))).isEmpty();
        assertThat(questions).isZero();
    }

    @Test
    void oneMemberCannotMoveAHostThatAnotherSees() {
        assertThat(next(reached(A, NEW), reached(B, OLD))).isEmpty();
    }

    @Test
    void answersThatProveNothingAreIgnored() {
        assertThat(next(reached(Ipv4.parse("198.51.100.9"), NEW)))
                .as("not asked")
                .isEmpty();
        assertThat(next(new Sighting(A, NEW, 5114, "own", true)))
                .as("same network")
                .isEmpty();
        assertThat(next(reached(A, Ipv4.parse("10.0.0.1")), reached(B, Ipv4.parse("224.0.0.1"))))
                .isEmpty();
    }

    @Test
    void privateMemberOfAnotherNetworkKeepsTheAddress() {
        check.heard(Ipv4.parse("10.0.0.9"));
        assertThat(next(reached(A, NEW))).isEmpty();
    }

    @Test
    void onlyPublicMemberCannotMoveAPrivateHost() {
        advertisePrivateAddress();
        check.heard(Ipv4.parse("172.31.1.3"));
        assertThat(next(reached(A, NEW))).isEmpty();
    }
}
