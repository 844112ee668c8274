package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What one of ten members counts. */
class CountsTest {
    private final Mesh mesh = new Mesh(42);

    private Host host(int number) {
        return mesh.hosts.get(number - 1);
    }

    private void tenHosts() {
        mesh.starting(10);
        assertThat(mesh.until(10_000, mesh::allSeeAll)).isNotNegative();
        mesh.run(3000);
    }

    private long events(String name) {
        return host(1).swim.counts().events().get(name);
    }

    @Test
    void changeIsCountedOnce() {
        tenHosts();
        host(4).advertise("changed");
        mesh.run(2000);
        assertThat(events("update")).isEqualTo(1);
    }

    @Test
    void suspectIsCountedUntilItRefutes() {
        tenHosts();
        Member suspect = host(1).memberFor(host(4))
                .withState(State.SUSPECT, List.of(host(7).contact.boot()));
        host(1).swim.receive(mesh.now, host(7).contact, new Message.News(List.of(suspect)));
        assertThat(host(1).swim.counts().suspects()).isEqualTo(1);
        host(1).settle();
        mesh.run(2000);
        assertThat(events("refute")).isEqualTo(1);
        assertThat(host(1).swim.counts().suspects()).isZero();
    }

    @Test
    void answeredProbesAreCountedAndTimed() {
        mesh.starting(10);
        List<Long> roundTrips = new ArrayList<>();
        host(1).swim.counts().onRoundTrip(roundTrips::add);
        mesh.run(30_000);
        long direct = host(1).swim.counts().probes().get("direct");
        assertThat(direct).isBetween(20L, 40L);
        assertThat(host(1).swim.counts().probes()).containsEntry("timeout", 0L);
        assertThat(roundTrips)
                .hasSizeBetween((int) direct - 3, (int) direct)
                .allMatch(nanos -> nanos < 100 * Mesh.MILLI);
    }

    @Test
    void probeOfADeadHostIsATimeout() {
        tenHosts();
        host(4).down = true;
        mesh.run(20_000);
        assertThat(mesh.up().stream()
                        .mapToLong(host -> host.swim.counts().probes().get("timeout"))
                        .sum())
                .isPositive();
    }

    @Test
    void joinAttemptsAreCountedByResult() {
        Host first = mesh.add();
        Host late = mesh.add();
        late.down = true;
        first.seeds(late);
        mesh.run(60_000);
        assertThat(first.swim.counts().joinAttempts().get("error")).isGreaterThan(3);
        assertThat(first.swim.counts().joinAttempts()).containsEntry("ok", 0L);
        late.down = false;
        assertThat(mesh.until(120_000, mesh::allSeeAll)).isNotNegative();
        mesh.run(1000);
        assertThat(first.swim.counts().joinAttempts()).containsEntry("ok", 1L);
    }

    @Test
    void queueLengthAndLagAreShown() {
        tenHosts();
        Counts counts = host(1).swim.counts();
        assertThat(counts.health()).isEqualTo(host(1).swim.health());
        assertThat(counts.lag().worst(mesh.now)).isLessThan(1000 * Mesh.MILLI);
        mesh.run(60_000);
        assertThat(counts.queuedBroadcasts()).isZero();
        host(1).advertise("changed");
        assertThat(counts.queuedBroadcasts()).isPositive();
    }
}
