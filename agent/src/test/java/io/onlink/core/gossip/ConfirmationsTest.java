package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In these tests, a node has received another host's advertisement (name, address and subnets). The node asks the agent
 * at the advertised address to confirm that this agent issued the advertisement.
 */
class ConfirmationsTest {
    private final int port = Node.freePort();

    /**
     * The test asks a host whether an advertisement (a name, address and subnets) is its own. The host answers after
     * {@code seconds} simulated seconds, and {@code expected} says whether that answer is still in time.
     */
    @ParameterizedTest
    @CsvSource({"0, true", "3, true", "4, false"})
    void slowHostHasFourSeconds(int seconds, boolean expected) {
        Advertisement claim = Node.claim(2, 2, 1, port);
        ManualIo io = new ManualIo();
        List<Advertisement> confirmed = new ArrayList<>();
        Confirmations confirmations =
                new Confirmations(io, Site.NONE, boot -> Optional.empty(), new SplittableRandom(1), confirmed::add);
        confirmations.ask(claim, claim);
        IntStream.range(0, seconds).forEach(second -> io.runTimers());

        for (ManualIo.Sent sent : io.sent) {
            Member own = new Member(
                    sent.to(),
                    0,
                    State.ALIVE,
                    Bytes.of(io.encode(claim)),
                    Bytes.of(new byte[Bytes.TOKEN_LENGTH]),
                    List.of());
            confirmations.receive(new Message.Ack(((Message.Ping) sent.message()).seq(), 0, List.of(own)));
        }
        io.runTimers();
        assertThat(confirmed.contains(claim)).isEqualTo(expected);
    }

    @Test
    void onlyTheAgentAtTheAddressConfirms() throws Exception {
        Advertisement two = Node.claim(2, 2, 1, port);
        Advertisement three = Node.claim(3, 3, 1, port);
        Identity other =
                new Identity(NodeKeyPair.generate(new SplittableRandom(1)).key(), 0, Ipv4.ANY);
        try (Node one = Node.started(Node.claim(1, 1, 1, port));
                Node second = Node.started(two, Node.seed(1, port));
                Node third = Node.started(three, Node.seed(1, port))) {
            await().until(() -> one.names().size() == 2);

            // Each of the next three calls checks whether a new advertisement (a host's name, address and subnets) may
            // replace "two", which the node "second" advertises. Each check must fail. The first new advertisement is
            // an altered copy that "second" never sent, the second names an agent process (boot id) that does not
            // exist, and the third is from the node "third" while "second" still answers.
            one.membership.confirm(second.self.ranked(9, 9), two);
            one.membership.confirm(Node.claim(2, 77, 9, port), two);
            one.membership.confirm(third.self, two);
            // The advertisement in the variable "two" must be accepted in place of an older one with another public key
            // and another boot id (Onlink's own id for one run of an agent), as after a reinstallation.
            await().pollInterval(Duration.ofSeconds(1)).until(() -> {
                one.membership.confirm(two, Node.claim(2, 55, 9, port).identified(other));
                return !one.confirmed.isEmpty();
            });

            assertThat(one.confirmed).containsOnly(two);
        }
    }
}
