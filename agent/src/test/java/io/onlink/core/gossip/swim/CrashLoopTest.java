package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every agent crashes soon after its start, and its service manager restarts it. */
class CrashLoopTest {
    private static final int SIZE = 25;
    private static final long LIFETIME_MILLIS = 3000;

    /** No agent lives long enough to declare the former runs of the others dead. */
    @Test
    void viewsDoNotFillWithFormerRuns() {
        Mesh mesh = new Mesh(7).connected(SIZE);
        mesh.loss = 0.1;
        mesh.maxDelay = 300 * Mesh.MILLI;
        int most = 0;
        for (int round = 0; round < 20; round++) {
            for (Host host : List.copyOf(mesh.up())) {
                mesh.restart(host, mesh.up().get(0), mesh.up().get(1));
                mesh.run(LIFETIME_MILLIS / SIZE);
            }
            int largest = mesh.up().stream()
                    .mapToInt(host -> host.sees().size())
                    .max()
                    .orElse(0);
            most = Math.max(most, largest);
        }
        System.out.printf("measured largest view of %d hosts in a crash loop: %d%n", SIZE, most);
        assertThat(most).isLessThan((MemberList.MAX_RUNS + 1) * SIZE);
        assertThat(mesh.until(30_000, mesh::allSeeAll)).isNotNegative();
    }
}
