package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.crypto.Keyring;
import io.onlink.core.mesh.Advertisement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Starts members on loopback addresses and closes them after each test. */
@Timeout(value = 600, unit = TimeUnit.SECONDS)
public class LoopbackMesh {
    public final int port = Node.freePort();
    public final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void closeAll() {
        nodes.forEach(Node::close);
    }

    public Node start(Advertisement self, String... seeds) throws MembershipException {
        Node node = Node.started(self, seeds);
        nodes.add(node);
        return node;
    }

    public Node start(Keyring keyring, int n, String... seeds) throws MembershipException {
        Node node = new Node(Node.claim(n, n, 1, port), seeds);
        node.sockets.keyring(keyring);
        node.membership.start();
        nodes.add(node);
        return node;
    }

    public Node start(int n, String... seeds) throws MembershipException {
        return start(Node.claim(n, n, 1, port), seeds);
    }

    /**
     * Waits up to a minute, because the machine may be busy. {@code SwimTest} checks the times, with a simulated clock.
     */
    public static ConditionFactory eventually() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(5));
    }

    public void threeNodes() throws MembershipException {
        start(1, Node.seed(1, port));
        start(2, Node.seed(1, port));
        start(3, Node.seed(1, port));
        eventually().untilAsserted(() -> {
            assertThat(nodes.get(0).names()).containsExactly("n2", "n3");
            assertThat(nodes.get(1).names()).containsExactly("n1", "n3");
            assertThat(nodes.get(2).names()).containsExactly("n1", "n2");
        });
    }
}
