package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Reachability;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
class EventQueueTest {
    private static final NodeName B = new NodeName("b");

    private final EventQueue events = new EventQueue();

    @Test
    void timesAreOfTheOldestNews() throws InterruptedException {
        events.gossip(MembershipSnapshot.NONE, 3, 5);
        events.gossip(MembershipSnapshot.NONE, 7, 9);
        assertThat(events.take(0).times()).isEqualTo(new EventQueue.Times(OptionalLong.of(3), OptionalLong.of(5)));
        events.kernelChanged();
        assertThat(events.take(0).times()).isEqualTo(EventQueue.Times.NONE);
    }

    @Test
    void anEmptyQueueTimesOut() throws InterruptedException {
        long before = System.nanoTime();
        EventQueue.Batch batch = events.take(TimeUnit.MILLISECONDS.toNanos(20));
        assertThat(System.nanoTime() - before).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(20));
        assertThat(batch)
                .isEqualTo(new EventQueue.Batch(
                        null,
                        List.of(),
                        List.of(),
                        List.of(),
                        false,
                        false,
                        false,
                        false,
                        false,
                        EventQueue.Times.NONE));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE})
    void aPastDeadlineDoesNotWait(long wait) throws InterruptedException {
        assertThat(events.take(wait).gossip()).isNull();
    }

    @Test
    void aBurstBecomesOneBatch() throws InterruptedException {
        for (int i = 0; i < 1000; i++) {
            events.gossip(Claims.alive("b 172.16.165." + i % 250 + " 10.42.2.0/24"));
            events.kernelChanged();
            events.overrun();
        }
        events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"));
        EventQueue.Batch batch = events.take(0);
        assertThat(batch.gossip()).isEqualTo(Claims.alive("c 172.16.168.113 10.42.3.0/24"));
        assertThat(batch.kernelChanged()).isTrue();
        assertThat(batch.overrun()).isTrue();
        assertThat(events.take(0))
                .isEqualTo(new EventQueue.Batch(
                        null,
                        List.of(),
                        List.of(),
                        List.of(),
                        false,
                        false,
                        false,
                        false,
                        false,
                        EventQueue.Times.NONE));
    }

    @Test
    void answersKeepTheirOrderUpToTheLimit() throws InterruptedException {
        for (int boot = 1; boot <= 20_001; boot++) {
            events.answered(B, boot, boot % 2 == 0 ? Reachability.TUNNEL : Reachability.NO_ANSWER);
        }
        List<EventQueue.Answer> answers = events.take(0).answers();
        assertThat(answers).hasSize(20_000);
        assertThat(answers.get(0)).isEqualTo(new EventQueue.Answer(B, 1, Reachability.NO_ANSWER));
        assertThat(answers.get(19_999)).isEqualTo(new EventQueue.Answer(B, 20_000, Reachability.TUNNEL));
        events.answered(B, 1, Reachability.TUNNEL);
        assertThat(events.take(0).answers()).hasSize(1);
        assertThat(answers).hasSize(20_000);
    }

    @Test
    void stopAndLeaveStaySet() throws InterruptedException {
        events.stop();
        assertThat(events.take(TimeUnit.DAYS.toNanos(1)).stop()).isTrue();
        assertThat(events.take(TimeUnit.DAYS.toNanos(1)).stop()).isTrue();
        events.leave();
        assertThat(events.take(TimeUnit.DAYS.toNanos(1)).leave()).isTrue();
    }

    @Test
    void everyEventWakesTheReader() throws Exception {
        List<Runnable> kinds = List.of(
                () -> events.gossip(Claims.alive("")),
                () -> events.answered(B, 1, Reachability.TUNNEL),
                events::kernelChanged,
                events::overrun,
                events::stop);
        for (Runnable kind : kinds) {
            AtomicReference<EventQueue.Batch> got = new AtomicReference<>();
            CountDownLatch started = new CountDownLatch(1);
            Thread reader = new Thread(() -> {
                started.countDown();
                try {
                    got.set(events.take(Long.MAX_VALUE));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            reader.start();
            started.await();
            kind.run();
            reader.join();
            assertThat(got.get()).isNotNull();
        }
    }

    @Test
    void concurrentWritersLoseNothing() throws Exception {
        int each = 2000;
        List<Thread> writers = new ArrayList<>();
        for (int writer = 0; writer < 4; writer++) {
            int first = writer * each;
            Thread thread = new Thread(() -> {
                for (int i = 1; i <= each; i++) {
                    events.answered(B, first + i, Reachability.TUNNEL);
                }
            });
            writers.add(thread);
            thread.start();
        }
        List<Long> boots = new ArrayList<>();
        while (boots.size() < 4 * each) {
            events.take(TimeUnit.SECONDS.toNanos(20)).answers().forEach(answer -> boots.add(answer.boot()));
        }
        for (Thread writer : writers) {
            writer.join();
        }
        assertThat(boots).doesNotHaveDuplicates().hasSize(4 * each);
    }
}
