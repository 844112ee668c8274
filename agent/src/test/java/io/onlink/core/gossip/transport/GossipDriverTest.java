package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.LoopbackMesh;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.GossipCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 600, unit = TimeUnit.SECONDS)
class GossipDriverTest extends LoopbackMesh {
    @Test
    void threeMembersFindEachOther() throws MembershipException {
        long start = System.nanoTime();
        threeNodes();
        measured("three members", start);

        assertThat(nodes.get(0).members())
                .containsExactly("n2 127.0.1.2 [10.42.2.0/24]", "n3 127.0.1.3 [10.42.3.0/24]");
        assertThat(nodes.get(0).gossip.alive()).containsExactly(nodes.get(1).self, nodes.get(2).self);
        eventually().until(() -> nodes.stream().allMatch(node -> node.gossip.complete()));
        assertThat(nodes.get(0).threads).singleElement().asString().startsWith("onlink-gossip");
    }

    @Test
    void allMembersSeeANewOne() throws MembershipException {
        threeNodes();
        long start = System.nanoTime();
        Node late = start(4, Node.seed(1, port));

        eventually()
                .until(() ->
                        nodes.stream().limit(3).allMatch(node -> node.names().contains("n4")));
        eventually().untilAsserted(() -> assertThat(late.names()).containsExactly("n1", "n2", "n3"));
        measured("join seen by all", start);
    }

    @Test
    void membersWaitForTheirSeed() throws MembershipException {
        start(2, Node.seed(1, port));
        start(3, Node.seed(1, port));
        long start = System.nanoTime();
        start(1, Node.seed(1, port));

        eventually().until(() -> nodes.stream().allMatch(node -> node.names().size() == 2));
        eventually().until(() -> nodes.stream().allMatch(node -> node.gossip.complete()));
        measured("seed started last", start);
    }

    @Test
    void onlyASeedStartsANewMesh() throws MembershipException {
        Node seed = start(1, Node.seed(1, port));
        Node waiting = start(2, Node.seed(9, port));

        eventually().until(() -> seed.gossip.complete());
        assertThat(waiting.gossip.complete()).isFalse();
        assertThat(seed.gossip.alive()).isEmpty();
    }

    @Test
    void newAdvertisementReplacesTheOld() throws MembershipException {
        threeNodes();
        Advertisement old = nodes.get(1).self;
        Advertisement moved = Advertisements.of(
                old.name(),
                old.boot(),
                2,
                Ipv4.parse("127.0.1.99"),
                port,
                List.of(Prefix.parse("10.42.2.0/25"), Prefix.parse("10.43.0.0/16")),
                old.seniority(),
                "0.1.1");
        long start = System.nanoTime();
        nodes.get(1).membership.advertise(moved);

        eventually()
                .until(() -> List.of(nodes.get(0), nodes.get(2)).stream()
                        .allMatch(node -> node.gossip.alive().contains(moved)));
        measured("change seen by all", start);
        assertThat(nodes.get(0).members())
                .containsExactly("n2 127.0.1.99 [10.42.2.0/25, 10.43.0.0/16]", "n3 127.0.1.3 [10.42.3.0/24]");
    }

    @Test
    void announcedLeaveIsSeenAtOnce() throws MembershipException {
        threeNodes();
        long start = System.nanoTime();
        nodes.get(2).membership.leave();

        eventually()
                .until(() -> nodes.stream()
                        .limit(2)
                        .allMatch(node -> node.gossip.left().contains(3L)));
        measured("leave seen by all", start);
        nodes.get(2).close();
        assertThat(nodes.get(0).names()).containsExactly("n2");
        assertThat(nodes.get(1).names()).containsExactly("n1");
    }

    @Test
    void restartedMemberReplacesItsPreviousRun() throws MembershipException {
        threeNodes();
        nodes.get(2).close();
        long start = System.nanoTime();
        Node restarted = start(Node.claim(3, 33, 2, port), Node.seed(1, port));

        eventually().until(() -> nodes.get(0).gossip.alive().contains(restarted.self));
        eventually().until(() -> nodes.get(1).gossip.alive().contains(restarted.self));
        measured("restart seen by all", start);
        // The new run does not answer pings for the previous one, which is therefore declared dead.
        eventually().untilAsserted(() -> assertThat(restarted.names()).containsExactly("n1", "n2"));
        eventually().untilAsserted(() -> assertThat(nodes.get(0).names()).containsExactly("n2", "n3"));
    }

    @Test
    void duplicateNameIsReported() throws MembershipException {
        Node one = start(1, Node.seed(1, port));
        Advertisement twin = Node.claim(2, 7, 1, port);
        twin = Advertisements.of(
                one.self.name(),
                7,
                1,
                twin.nodeIp(),
                port,
                twin.subnets(),
                twin.seniority(),
                twin.run().version());
        start(twin, Node.seed(1, port));

        eventually().untilAsserted(() -> assertThat(one.members()).containsExactly("n1 127.0.1.2 [10.42.2.0/24]"));
    }

    @Test
    void pausedMemberReturnsWhenItContinues() throws Exception {
        threeNodes();
        CountDownLatch paused = new CountDownLatch(1);
        try {
            nodes.get(2).sockets.transport.loop().execute(() -> awaitQuietly(paused));
            long start = System.nanoTime();
            eventually()
                    .until(() -> nodes.stream()
                            .limit(2)
                            .noneMatch(node -> node.names().contains("n3")));
            measured("paused member removed", start);
        } finally {
            paused.countDown();
        }
        long start = System.nanoTime();
        eventually().until(() -> nodes.stream().allMatch(node -> node.names().size() == 2));
        measured("paused member back", start);
        assertThat(nodes.get(0).gossip.left()).isEmpty();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Partitions the mesh: members with odd numbers get another key than those with even numbers. */
    private void partition() {
        Keyring even = Node.newKeyring();
        Keyring odd = Node.newKeyring();
        for (Node node : nodes) {
            node.sockets.keyring(node.self.nodeIp().bits() % 2 == 0 ? even : odd);
        }
    }

    @Test
    void partitionHealsWithoutACommonSeed() throws MembershipException {
        for (int n = 1; n <= 6; n++) {
            start(n, Node.seed(1, port));
        }
        eventually().until(() -> nodes.stream().allMatch(node -> node.names().size() == 5));
        Node seed = nodes.get(0);
        partition();
        eventually().until(() -> nodes.stream().allMatch(node -> node.names().size() == 2));
        seed.close();
        nodes.remove(0);
        eventually().until(() -> nodes.stream().noneMatch(node -> node.names().contains("n1")));
        long start = System.nanoTime();
        nodes.forEach(node -> node.sockets.keyring(Node.KEYRING));
        eventually().until(() -> nodes.stream().allMatch(node -> node.names().size() == 4));
        measured("healed without a common seed", start);
    }

    @Test
    void leaveOfAnotherMemberCannotBeForged() throws MembershipException {
        threeNodes();
        Contact victim = new Contact(nodes.get(2).self.nodeIp(), port, 3);
        Bytes guess = Bytes.of(new byte[Bytes.TOKEN_LENGTH]);
        Member forged = new Member(victim, 0, State.LEFT, Bytes.EMPTY, guess, List.of());
        Frame frame = Frame.oneWay(FrameType.MEMBERSHIP, GossipCodec.encode(new Message.News(List.of(forged))));
        Node forger = nodes.get(1);
        forger.sockets.transport.send(new Contact(nodes.get(0).self.nodeIp(), port, 1), frame, error -> {});
        // The forged leave was processed once a later message of the same sender has an effect.
        Advertisement self = forger.self;
        Advertisement moved = Advertisements.of(
                self.name(), self.boot(), 2, self.nodeIp(), port, self.subnets(), self.seniority(), "0.1.1");
        forger.membership.advertise(moved);
        eventually().until(() -> nodes.get(0).gossip.alive().contains(moved));
        assertThat(nodes.get(0).names()).containsExactly("n2", "n3");
        assertThat(nodes.get(0).gossip.left()).isEmpty();
    }

    @Test
    void changeArrivesAlthoughItsBroadcastsAreLost() throws MembershipException {
        threeNodes();
        Node changed = nodes.get(1);
        Advertisement old = changed.self;
        Advertisement moved = Advertisements.of(
                old.name(), old.boot(), 2, old.nodeIp(), port, old.subnets(), old.seniority(), "0.1.1");
        // The other members cannot decrypt the broadcasts of this change.
        changed.sockets.keyring(Node.newKeyring());
        changed.membership.advertise(moved);
        CountDownLatch sent = new CountDownLatch(1);
        changed.sockets.transport.loop().execute(sent::countDown);
        awaitQuietly(sent);
        long start = System.nanoTime();
        changed.sockets.keyring(Node.KEYRING);
        eventually()
                .until(() -> List.of(nodes.get(0), nodes.get(2)).stream()
                        .allMatch(node -> node.gossip.alive().contains(moved)));
        measured("change after lost broadcasts", start);
    }

    @Test
    void hostWithoutAgentAnswersOnTheUnderlay() throws MembershipException {
        threeNodes();
        Node prober = nodes.get(0);
        prober.askHost(nodes.get(1).self);
        eventually().untilAsserted(() -> assertThat(prober.probes).containsExactly("n2 2 underlay"));

        prober.askHost(Node.claim(9, 9, 1, port));
        eventually().untilAsserted(() -> assertThat(prober.probes).containsExactly("n2 2 underlay", "n9 9 underlay"));
    }

    @Test
    void seedNamesAreResolved() throws Exception {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Node node = start(2, "localhost:" + silent.getLocalPort(), Node.seed(1, port));
            eventually()
                    .untilAsserted(() -> assertThat(node.membership.seeds())
                            .containsExactlyInAnyOrder(Ipv4.parse("127.0.0.1"), Ipv4.parse("127.0.1.1")));
        }
    }

    @Test
    void twentyMembersConverge() throws MembershipException {
        int threads = Thread.activeCount();
        long start = System.nanoTime();
        for (int n = 1; n <= 20; n++) {
            start(n, Node.seed(1, port), Node.seed(2, port));
        }
        eventually().until(() -> nodes.stream().allMatch(node -> node.names().size() == 19));
        measured("20 members", start);
        eventually().until(() -> nodes.stream().allMatch(node -> node.gossip.complete()));
        assertThat((Thread.activeCount() - threads) / 20).isLessThanOrEqualTo(5);
        System.out.println("measured threads per member: " + (Thread.activeCount() - threads) / 20.0);
    }

    private static void measured(String what, long start) {
        System.out.printf("measured %s: %d ms%n", what, (System.nanoTime() - start) / 1_000_000);
    }
}
