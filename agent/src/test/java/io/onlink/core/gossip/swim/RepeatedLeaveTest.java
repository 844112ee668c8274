package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * In this test, one member misses the gossip message that another node has left the mesh, and all repetitions of that
 * message for 15 seconds. The member stays in the mesh meanwhile, and must still learn afterwards that the node has
 * left.
 */
class RepeatedLeaveTest {
    private final Mesh mesh = new Mesh(7).connected(5);

    private static boolean hasALeave(Message message) {
        return message.toString().contains("state=LEFT");
    }

    @Test
    void memberThatMissedALeaveHearsItOnceMore() {
        mesh.run(3000);
        Host deaf = mesh.hosts.get(0);
        Host leaver = mesh.hosts.get(1);
        mesh.cut = pair -> pair[1] == deaf;
        leaver.leave();
        mesh.run(200);
        mesh.cut = pair -> false;
        mesh.drop = RepeatedLeaveTest::hasALeave;
        mesh.run(15_000);
        assertThat(deaf.knowsLeaveOf(leaver)).isFalse();

        mesh.drop = message -> false;
        assertThat(mesh.until(10_000, () -> deaf.knowsLeaveOf(leaver))).isNotNegative();

        mesh.run(30_000);
        List<Message> later = new ArrayList<>();
        mesh.onSend = (to, message) -> later.add(message);
        mesh.run(60_000);
        assertThat(later).isNotEmpty().noneMatch(RepeatedLeaveTest::hasALeave);
    }
}
