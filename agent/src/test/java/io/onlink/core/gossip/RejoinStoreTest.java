package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.gossip.swim.Contact;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RejoinStoreTest extends LoopbackMesh {
    private static final class InMemoryStore implements RejoinStore {
        private volatile List<Contact> members;

        InMemoryStore(Contact... last) {
            this.members = List.of(last);
        }

        @Override
        public List<Contact> last() {
            return members;
        }

        @Override
        public void keep(List<Contact> current) {
            members = current;
        }
    }

    private Contact member(int n) {
        return new Contact(Node.claim(n, n, 1, port).nodeIp(), port, 0);
    }

    @Test
    void placesAreTriedAFewAtATime() throws MembershipException {
        ManualIo io = new ManualIo();
        Contact[] places = IntStream.rangeClosed(10, 39).mapToObj(this::member).toArray(Contact[]::new);
        try (GossipDriver driver = new GossipDriver(
                Node.settings(Node.claim(2, 2, 1, port)),
                io,
                new InMemoryStore(places),
                (snapshot, at) -> {},
                new Random(1))) {
            driver.start();
            assertThat(driver.places()).hasSize(30);
            assertThat(Set.copyOf(io.destinations))
                    .hasSizeBetween(MeshSearch.FIRST_PLACES, MeshSearch.FIRST_PLACES + 1);
        }
    }

    @Test
    void joinsThroughAMemberOfThePreviousRun() throws MembershipException {
        Node first = start(1);
        InMemoryStore store = new InMemoryStore(member(9), member(1));
        Node second = new Node(Node.claim(2, 2, 1, port), store);
        nodes.add(second);
        second.membership.start();
        eventually().until(() -> first.names().contains("n2") && second.names().contains("n1"));
        eventually().until(() -> store.members.equals(List.of(member(1), member(9))));
    }
}
