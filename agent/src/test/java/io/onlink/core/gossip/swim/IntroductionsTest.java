package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A seed with two members, and a newcomer whose handshake with the seed never ends. */
class IntroductionsTest {
    private final Mesh mesh = new Mesh(42).starting(3);
    private final Host seed = mesh.hosts.get(0);
    private final List<Message> requests = new ArrayList<>();

    @BeforeEach
    void join() {
        assertThat(mesh.until(10_000, mesh::allSeeAll)).isNotNegative();
        mesh.onSend = (to, message) -> {
            if (message instanceof Message.PingRequest) {
                requests.add(message);
            }
        };
    }

    private void waiting(Host host) {
        seed.swim.waiting(mesh.now, host.contact);
        seed.settle();
    }

    @Test
    void memberLetsTheNewcomerIn() {
        Host newcomer = mesh.add();
        waiting(newcomer);
        mesh.run(100);
        assertThat(newcomer.swim.complete()).isTrue();
        assertThat(newcomer.sees()).containsExactly(1, 2, 3);
    }

    @Test
    void seedAsksOnceInFiveSeconds() {
        Host newcomer = mesh.add();
        newcomer.down = true;
        for (int second = 0; second < 9; second++) {
            waiting(newcomer);
            mesh.run(1000);
        }
        assertThat(requests).hasSize(2);
    }

    @Test
    void memberNeedsNoIntroduction() {
        waiting(mesh.hosts.get(1));
        assertThat(requests).isEmpty();
    }
}
