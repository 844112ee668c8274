package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.GossipCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.MembershipSnapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which messages prove to host a that b has the mesh key, or that a claim is its own. */
class ProofsTest implements Membership.Listener {
    private static final String B = "b 192.0.2.2 10.42.2.0/24";
    private static final Contact HELPER = new Contact(Ipv4.parse("192.0.2.3"), 5114, 3);

    private final Random random = new Random(1);
    private final NodeKeyPair keyOfB = NodeKeyPair.generate(random);
    private final Advertisement known = KeyedClaim.of(B, keyOfB).run(20, 1).signed();
    private final Advertisement reinstalled =
            KeyedClaim.of(B, NodeKeyPair.generate(random)).run(21, 1).signed();
    private final ManualIo io = new ManualIo();
    private final List<Ipv4> haveMeshKey = new ArrayList<>();
    private final List<Advertisement> confirmed = new ArrayList<>();
    private GossipDriver a;

    @BeforeEach
    void start() throws MembershipException {
        Advertisement self = KeyedClaim.of("a 192.0.2.1 10.42.1.0/24", NodeKeyPair.generate(random))
                .features(Set.of(Feature.DETOURS))
                .signed();
        a = new GossipDriver(Node.settings(self), io, new NoRejoinStore(), this, random);
        a.start();
    }

    @AfterEach
    void stop() {
        a.close();
    }

    @Override
    public void heard(Ipv4 address, long boot) {
        haveMeshKey.add(address);
    }

    @Override
    public void confirmed(Advertisement claim) {
        confirmed.add(claim);
    }

    @Override
    public void gossip(MembershipSnapshot snapshot, long eventAt) {}

    private static Contact at(Advertisement run) {
        return new Contact(run.gossipIp(), run.gossipPort(), run.boot());
    }

    /** The answer of this run to each ping that it was sent. */
    private List<Message> answersOf(Advertisement run) {
        Bytes claim = Bytes.of(AdvertisementCodec.encode(run));
        Member record = new Member(at(run), 0, State.ALIVE, claim, Bytes.of(new byte[Bytes.TOKEN_LENGTH]), List.of());
        List<Message> answers = new ArrayList<>();
        for (ManualIo.Sent sent : io.sent) {
            if (sent.to().equals(at(run)) && sent.message() instanceof Message.Ping ping) {
                answers.add(new Message.Ack(ping.seq(), 0, List.of(record)));
            }
        }
        return answers;
    }

    private void directly(Advertisement from, List<Message> messages) {
        messages.forEach(message -> io.receiver.message(at(from), message));
    }

    private void throughHelper(Advertisement from, List<Message> messages) {
        for (Message message : messages) {
            byte passedOn = 1;
            byte[] payload = GossipCodec.encode(message);
            byte[] frame = ByteBuffer.allocate(16 + payload.length)
                    .put(passedOn)
                    .put((byte) FrameType.MEMBERSHIP.code)
                    .putLong(from.boot())
                    .putInt(from.nodeIp().bits())
                    .putShort((short) from.gossipPort())
                    .put(payload)
                    .array();
            assertThat(io.receiver.detour(HELPER, frame)).as("well-formed").isTrue();
        }
    }

    private boolean isConfirmed(Advertisement claim) {
        io.runTimers();
        return confirmed.contains(claim);
    }

    @Test
    void detouredMessageProvesNoMeshKey() {
        throughHelper(known, List.of(new Message.Ping(1, List.of())));
        assertThat(io.sent).anyMatch(sent -> sent.message() instanceof Message.Ack);
        assertThat(haveMeshKey).doesNotContain(known.nodeIp());

        directly(known, List.of(new Message.Ping(2, List.of())));
        assertThat(haveMeshKey).contains(known.nodeIp());
    }

    @Test
    void detouredAnswersConfirmNothing() {
        a.confirm(reinstalled, known);
        throughHelper(reinstalled, answersOf(reinstalled));

        assertThat(isConfirmed(reinstalled)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "2, false", "3, true", "6, true"})
    void newNodeKeyNeedsThreeAnswers(int answers, boolean counts) {
        a.confirm(reinstalled, known);
        directly(reinstalled, answersOf(reinstalled).subList(0, answers));

        assertThat(isConfirmed(reinstalled)).isEqualTo(counts);
    }

    @Test
    void repeatedAnswerCountsOnce() {
        a.confirm(reinstalled, known);
        directly(reinstalled, Collections.nCopies(6, answersOf(reinstalled).get(0)));

        assertThat(isConfirmed(reinstalled)).isFalse();
    }

    @Test
    void answersWithAnotherClaimConfirmNothing() {
        a.confirm(reinstalled, known);
        directly(reinstalled, answersOf(reinstalled.ranked(9, 9)));

        assertThat(isConfirmed(reinstalled)).isFalse();
    }

    @Test
    void hostThatStillAnswersIsNotReplaced() {
        a.confirm(reinstalled, known);
        directly(reinstalled, answersOf(reinstalled));
        directly(known, answersOf(known).subList(0, 1));

        assertThat(isConfirmed(reinstalled)).isFalse();
    }

    @Test
    void claimCannotChooseWhereItIsConfirmed() {
        Advertisement elsewhere =
                reinstalled.identified(new Identity(reinstalled.key().orElseThrow(), 0, HELPER.ip()));

        a.confirm(elsewhere, known);

        assertThat(io.sent).map(sent -> sent.to().ip()).containsOnly(known.nodeIp());
    }

    @Test
    void movedHostConfirmsAtItsNewAddress() {
        Advertisement moved =
                KeyedClaim.of("b 192.0.2.9 10.42.2.0/24", keyOfB).run(22, 1).signed();

        a.confirm(moved, known);
        directly(moved, answersOf(moved));

        assertThat(isConfirmed(moved)).isTrue();
    }

    @Test
    void hostConfirmsItsOwnClaimAfterARotation() {
        a.confirm(known, known);
        directly(known, answersOf(known));

        assertThat(isConfirmed(known)).isTrue();
    }

    @Test
    void objectionCarriesTheRecordOfTheWinner() {
        Member winner = new Member(
                at(known),
                0,
                State.ALIVE,
                Bytes.of(AdvertisementCodec.encode(known)),
                Bytes.of(new byte[Bytes.TOKEN_LENGTH]),
                List.of());
        directly(known, List.of(new Message.News(List.of(winner))));
        Advertisement chooser = Claims.one("c 192.0.2.3 @0");

        a.introduce(known, chooser);

        assertThat(io.sent).contains(new ManualIo.Sent(at(chooser), new Message.News(List.of(winner))));
    }
}
