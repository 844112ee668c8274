package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** An agent reads a long queue of messages. None of its timers is late. */
class BacklogTest {
    private static final Advertisement A = Claims.one("a 192.0.2.1 10.42.1.0/24");
    private static final Advertisement B = Claims.one("b 192.0.2.2 10.42.2.0/24");

    private static Duration delayAfterReadingFor(int... millis) throws MembershipException {
        ManualIo io = new ManualIo();
        GossipSettings settings = Node.settings(A);
        try (GossipDriver a = new GossipDriver(settings, io, new NoRejoinStore(), (mesh, at) -> {}, new Random(1))) {
            a.start();
            for (int time : millis) {
                io.backlog = Duration.ofMillis(time).toNanos();
                io.receiver.message(new Contact(Ipv4.parse("192.0.2.2"), 5114, 2), new Message.News(List.of()));
            }
            return Duration.ofNanos(a.overloadDelay());
        }
    }

    @Test
    void queueThatOutlastsTheTimeoutOfPingsIsOverload() throws MembershipException {
        assertThat(delayAfterReadingFor(0, 300, 600, 900)).isEqualTo(Duration.ofSeconds(4));
    }

    /** The hosts that an overloaded agent reports soon after it has heard of this state of b. */
    private static List<String> reportedAfter(State state) throws Exception {
        ManualIo io = new ManualIo();
        List<String> reported = new ArrayList<>();
        Membership.Listener listener = (mesh, at) -> {
            reported.clear();
            mesh.alive().forEach(host -> reported.add(host.name().text()));
        };
        try (GossipDriver a = new GossipDriver(Node.settings(A), io, new NoRejoinStore(), listener, new Random(1))) {
            a.start();
            hear(io, State.ALIVE);
            io.backlog = Duration.ofMillis(900).toNanos();
            hear(io, State.ALIVE);
            hear(io, state);
            assertThat(a.overloadDelay()).isPositive();
            return reported;
        }
    }

    private static void hear(ManualIo io, State state) throws NoSuchAlgorithmException {
        Contact at = new Contact(B.gossipIp(), B.gossipPort(), B.boot());
        byte[] token = new byte[Bytes.TOKEN_LENGTH];
        byte[] commitment = Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(token), token.length);
        Bytes proof = Bytes.of(state == State.LEFT ? token : commitment);
        Member b = new Member(at, 0, state, Bytes.of(io.encode(B)), proof, List.of());
        io.receiver.message(at, new Message.News(List.of(b)));
        io.now += Duration.ofMillis(50).toNanos();
        io.runTimers();
    }

    @Test
    void overloadDoesNotDelayTheLossOfAHost() throws Exception {
        assertThat(reportedAfter(State.LEFT)).doesNotContain("b");
    }

    @Test
    void overloadedAgentOfASmallMeshReportsANewHostAtOnce() throws Exception {
        ManualIo io = new ManualIo();
        try (GossipDriver a =
                new GossipDriver(Node.settings(A), io, new NoRejoinStore(), (mesh, at) -> {}, new Random(1))) {
            a.start();
            io.backlog = Duration.ofMillis(900).toNanos();
            io.receiver.message(new Contact(B.gossipIp(), B.gossipPort(), B.boot()), new Message.News(List.of()));
            hear(io, State.ALIVE);
            assertThat(a.overloadDelay()).isPositive();
            assertThat(a.alive()).extracting(Advertisement::name).contains(B.name());
        }
    }

    @Test
    void overloadedAgentKeepsALiveHost() throws Exception {
        assertThat(reportedAfter(State.ALIVE)).contains("b");
    }

    @Test
    void shortQueueIsNoOverload() throws MembershipException {
        assertThat(delayAfterReadingFor(0, 150, 300, 450)).isZero();
    }
}
