package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Detours;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameCodec;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.GossipCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Site;
import io.onlink.core.status.Report;
import io.onlink.feature.encryption.ipsec.EspMessage;
import io.onlink.feature.nat.NatProbe;
import io.onlink.feature.report.ReportCodec;
import io.onlink.feature.report.Requests;
import io.onlink.proto.v1.Reply;
import io.onlink.released.Recorded;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Decodes the frames of 0.3.0, and encodes the same bytes. See also {@code ReleasedOrdersTest} and {@code ReleasedOffersTest}. */
class ReleasedFramesTest {
    private static final Contact H2 = new Contact(Recorded.nodeIp(2), 5114, 0xb7c3a21b80429eedL);
    private static final Contact H3 = new Contact(Recorded.nodeIp(3), 5114, 0xe2515c45c0f3cbc7L);

    @Test
    void typesKeepTheirCodes() throws Exception {
        List<FrameType> types = new ArrayList<>();
        for (String name : Recorded.frameNames()) {
            Frame frame = FrameCodec.decode(Recorded.frame(name));
            assertThat(FrameCodec.encode(frame)).as(name).isEqualTo(Recorded.frame(name));
            types.add(frame.type());
        }
        assertThat(types.stream().distinct())
                .containsExactly(
                        FrameType.MEMBERSHIP,
                        FrameType.HEARD,
                        FrameType.KEYS,
                        FrameType.REQUEST,
                        FrameType.REPLY,
                        FrameType.ORDER,
                        FrameType.RECEIPT,
                        FrameType.WHERE,
                        FrameType.SEEN,
                        FrameType.DETOUR,
                        FrameType.FALLBACK);
    }

    @Test
    void membershipIsUnchanged() throws Exception {
        for (String name : List.of("ping", "ack", "nack", "ping-request", "news", "digest", "records")) {
            Message message = new GossipCodec(false).decode(Recorded.payload(name));
            assertThat(message.kind().name()).isEqualToIgnoringCase(name.replace('-', '_'));
            assertThat(GossipCodec.encode(message)).as(name).isEqualTo(Recorded.payload(name));
        }
    }

    @Test
    void signedAdvertisementIsUnchanged() throws IOException {
        Advertisement h1 = Recorded.h1();
        assertThat(h1.name() + " " + h1.nodeIp() + " " + h1.subnets() + " "
                        + h1.run().version())
                .isEqualTo("h1 198.51.100.1 [10.42.1.0/24, fd42:0:0:1::/64] 0.3.0");
        assertThat(h1.features()).containsExactlyInAnyOrder(Feature.REPORTS, Feature.DETOURS, Feature.RELAYS);
        assertThat(h1.attachment().site().network()).isEqualTo("lab");
        assertThat(h1.run().identity().orElseThrow().isSigned()).isTrue();
        assertThat(Recorded.authority().verify(h1.grant()).grant()).isNotNull();
        assertThat(AdvertisementCodec.sign(AdvertisementCodec.encode(h1), Recorded.nodeKey()))
                .isEqualTo(Recorded.advertisement());
    }

    @Test
    void keyExchangeIsUnchanged() throws IOException {
        byte[] bytes = Recorded.payload("keys");
        EspMessage message = new EspMessage(
                7, 5, true, new EspMessage.Side(3, "ab".repeat(32), 4097, 4098, true, false, true, false, true));
        assertThat(EspMessage.decode(bytes)).contains(message);
        assertThat(EspMessage.isFrom(Recorded.h1(), Recorded.RECEIVER, bytes)).isTrue();
        assertThat(message.signed(Recorded.nodeKey(), Recorded.h1().boot(), Recorded.RECEIVER))
                .isEqualTo(bytes);
    }

    @Test
    void requestIsAnswered() throws Exception {
        Reply reply = Reply.parseFrom(Recorded.payload("reply"));
        BlockingQueue<byte[]> sent = new LinkedBlockingQueue<>();
        List<Requests.Question> asked = new ArrayList<>();
        try (Requests requests = new Requests((boot, type, payload, attempt) -> sent.add(payload), question -> {
            asked.add(question);
            return reply.getBody().toByteArray();
        })) {
            assertThat(requests.request(H2.boot(), Recorded.payload("request"))).isTrue();
            // The recorded reply belongs to an earlier request.
            assertThat(sent.poll(30, TimeUnit.SECONDS))
                    .isEqualTo(reply.toBuilder().setId(2).build().toByteArray());
            assertThat(asked).containsExactly(new Requests.Question(Requests.Page.REPORT, 64));
        }
    }

    @Test
    void reportIsUnderstood() throws IOException {
        byte[] bytes = Reply.parseFrom(Recorded.payload("reply")).getBody().toByteArray();
        Report report = new ReportCodec().decode(bytes, 0).orElseThrow();
        assertThat(report.problems()).isEqualTo(5);
        assertThat(report.problemCode()).isEqualTo("kernel");
        assertThat(report.peers()).isEqualTo(4);
        assertThat(report.settings()).containsEntry("mesh keys", "a872632d");
        assertThat(ReportCodec.encode(report)).isEqualTo(bytes);
    }

    @Test
    void sightingsAreUnchanged() throws IOException {
        byte[] datagram = Recorded.payload("seen");
        byte[] stream = Recorded.payload("seen-by-tcp");
        Ipv4 asker = Recorded.nodeIp(6);
        assertThat(NatProbe.decode(H2.ip(), datagram))
                .contains(new NatProbe.Sighting(H2.ip(), asker, 5114, "lab", false));
        assertThat(NatProbe.decode(H2.ip(), stream)).contains(new NatProbe.Sighting(H2.ip(), asker, 5114, "lab", true));
        assertThat(NatProbe.answers(new Contact(asker, 5114, 1), new Site("lab", Optional.empty())))
                .containsExactly(datagram, stream);
    }

    @Test
    void detourIsPassedOnAndDelivered() throws IOException {
        TwoEnds ends = new TwoEnds();
        Detours detours = new Detours(() -> 0, ends, new Random(1));
        byte[] passedOn = Recorded.payload("detour-from-helper");
        assertThat(detours.receive(H2, Recorded.payload("detour-to-helper"))).isTrue();
        assertThat(ends.sent).containsExactly(H3, passedOn);
        assertThat(detours.receive(new Contact(Recorded.nodeIp(4), 5114, 4), passedOn))
                .isTrue();
        assertThat(ends.delivered).containsExactly(H2, FrameType.REQUEST);
    }

    private static final class TwoEnds implements Detours.Members {
        final List<Object> sent = new ArrayList<>();
        final List<Object> delivered = new ArrayList<>();

        @Override
        public Contact helper(long boot) {
            return boot == H3.boot() ? H3 : H2;
        }

        @Override
        public long any(RandomGenerator random) {
            return 0;
        }

        @Override
        public void send(Contact to, byte[] frame) {
            sent.addAll(List.of(to, frame));
        }

        @Override
        public boolean deliver(Contact from, FrameType type, byte[] payload) {
            return delivered.addAll(List.of(from, type));
        }
    }
}
