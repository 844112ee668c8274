package io.onlink.feature.path.fallback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RelayTest implements RelayKernel {
    private static final Ipv4 A = Ipv4.parse("10.42.1.0");
    private static final Ipv4 C = Ipv4.parse("10.42.3.0");
    private static final Ipv4 D = Ipv4.parse("10.42.4.0");

    private Optional<Set<RelayedPair>> table = Optional.empty();
    private boolean refuses;
    private long now;

    @Override
    public Set<RelayedPair> read() {
        return table.orElse(Set.of());
    }

    @Override
    public void write(Collection<RelayedPair> pairs) throws KernelException {
        if (refuses) {
            throw new KernelException("no nf_tables", "");
        }
        table = Optional.of(Set.copyOf(pairs));
    }

    @Override
    public void delete() {
        table = Optional.empty();
    }

    private static Plan routesTo(Ipv4... addresses) {
        return Plan.EMPTY.keeping(Stream.of(addresses)
                .map(address -> Route.plain(Prefix.of(address, 24), address))
                .toList());
    }

    private Relay start(int limit) {
        Relay relay = new Relay(this, limit);
        relay.widen(routesTo(A, C, D));
        return relay;
    }

    /** Time passes for a running relay. Returns whether it still has pairs. */
    private boolean run(Relay relay, int seconds, Predicate<Ipv4> running) {
        long end = now + TimeUnit.SECONDS.toNanos(seconds);
        boolean hasPairs = true;
        while (now < end) {
            now += Fallbacks.TICK.toNanos();
            hasPairs = relay.expire(running, now);
        }
        return hasPairs;
    }

    @Test
    void bothEndsGetTheSamePort() {
        Relay relay = start(5);
        assertThat(table).isEmpty();
        assertThat(relay.grant(C, A, true, 0)).hasValue(20_000);
        assertThat(relay.grant(A, C, true, 0)).hasValue(20_000);
        assertThat(relay.grant(A, D, true, 0)).hasValue(20_001);
        assertThat(read()).containsExactlyInAnyOrder(new RelayedPair(A, C, 20_000), new RelayedPair(A, D, 20_001));
    }

    @Test
    void limitAndProbesRefuseOnlyNewPairs() {
        Relay relay = start(1);
        assertThat(relay.grant(A, C, false, 0)).isEmpty();
        assertThat(relay.grant(A, C, true, 0)).isPresent();
        assertThat(relay.grant(A, D, true, 0)).isEmpty();
        assertThat(relay.grant(A, C, false, 0)).isPresent();
        assertThat(relay.state()).isEqualTo(new Relay.State(1, 1, 1, ""));
    }

    @Test
    void leaseRunsOnlyWhileBothAgentsDo() {
        Relay relay = start(5);
        relay.grant(A, C, true, 0);
        run(relay, 300, A::equals);
        run(relay, 30, any -> true);
        assertThat(read()).hasSize(1);
        run(relay, 1, any -> true);
        assertThat(table).isEmpty();
    }

    @Test
    void leaseBeginsAgainAfterTheRelayHasPaused() {
        Relay relay = start(5);
        relay.grant(A, C, true, 0);
        run(relay, 29, any -> true);
        now += TimeUnit.SECONDS.toNanos(2);
        run(relay, 30, any -> true);
        assertThat(read()).hasSize(1);
        run(relay, 1, any -> true);
        assertThat(table).isEmpty();
    }

    @Test
    void restartKeepsThePairsUnlessRelayingIsOff() {
        start(5).grant(A, C, true, 0);
        assertThat(start(5).grant(A, D, true, 0)).hasValue(20_001);
        assertThat(read()).hasSize(2);
        start(0);
        assertThat(table).isEmpty();
    }

    @Test
    void pairEndsWithTheRouteOfOneEnd() {
        Relay relay = start(5);
        relay.grant(A, C, true, 0);
        relay.grant(A, D, true, 0);
        relay.narrow(routesTo(A, D));
        assertThat(read()).containsExactly(new RelayedPair(A, D, 20_001));
    }

    @Test
    void lateRequestDoesNotBringAPairBack() {
        Relay relay = start(5);
        relay.grant(A, C, true, 0);
        relay.narrow(routesTo(A, D));
        assertThat(relay.grant(A, C, true, 0)).isEmpty();
        assertThat(table).isEmpty();
    }

    @Test
    void lateRequestDoesNotAddTheFirstPair() {
        Relay relay = start(5);
        relay.narrow(routesTo(A, D));
        assertThat(relay.grant(A, C, true, 0)).isEmpty();
        assertThat(table).isEmpty();
    }

    @Test
    void pairHasAValidPort() {
        assertThatIllegalArgumentException().isThrownBy(() -> new RelayedPair(A, C, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new RelayedPair(A, C, 65_536));
    }

    @Test
    void pairWithoutRulesCountsForNothingAndExpires() {
        Relay relay = start(1);
        refuses = true;
        relay.grant(A, C, true, 0);
        relay.grant(A, D, true, 0);
        assertThat(relay.state()).isEqualTo(new Relay.State(0, 1, 0, "no nf_tables"));
        assertThat(run(relay, 29, any -> true)).isTrue();
        assertThat(run(relay, 1, any -> true)).isFalse();
    }

    @Test
    void noPortWithoutTheRules() {
        Relay relay = start(5);
        refuses = true;
        assertThat(relay.grant(A, C, true, 0)).isEmpty();
        assertThat(relay.state().trouble()).contains("no nf_tables");
        refuses = false;
        assertThat(relay.grant(A, C, true, 0)).isPresent();
        assertThat(relay.state().pairs()).isOne();
    }
}
