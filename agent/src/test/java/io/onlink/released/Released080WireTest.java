package io.onlink.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.gossip.Detours;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameCodec;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.GossipCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Site;
import io.onlink.core.route.plan.TrialSource;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Report;
import io.onlink.feature.encryption.ipsec.EspMessage;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.feature.nat.NatAdvice;
import io.onlink.feature.nat.NatProbe;
import io.onlink.feature.report.ReportCodec;
import io.onlink.feature.report.Requests;
import io.onlink.feature.report.SilentMembers;
import io.onlink.feature.services.command.ServiceFacts;
import io.onlink.feature.subnet.SubnetAckCodec;
import io.onlink.proto.v1.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A mesh is upgraded host by host, so this version must understand the frames of 0.8.0, and send what 0.8.0 expects.
 * {@code ReleasedOrdersTest} and {@code ReleasedOffersTest} read the frames whose codecs are private to their packages.
 */
class Released080WireTest {
    private static final Contact H2 = new Contact(Recorded.nodeIp(2), 5114, 0x838868857a9901f7L);
    private static final Contact H3 = new Contact(Recorded.nodeIp(3), 5114, 0x72fa4c739a33e5bfL);
    private static final Ipv4 PRIVATE_IP = Ipv4.parse("192.168.1.5");

    @Test
    void typesKeepTheirCodes() throws Exception {
        List<FrameType> types = new ArrayList<>();
        for (String name : Recorded080.frameNames()) {
            Frame frame = FrameCodec.decode(Recorded080.frame(name));
            assertThat(FrameCodec.encode(frame)).as(name).isEqualTo(Recorded080.frame(name));
            assertThat(frame.payload()).as(name).hasSizeLessThanOrEqualTo(frame.type().maxBytes);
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
                        FrameType.FALLBACK,
                        FrameType.SUBNET_ACK,
                        FrameType.UNANSWERED,
                        FrameType.CALL_BACK,
                        FrameType.ADVICE);
    }

    @Test
    void membershipIsUnchanged() throws Exception {
        for (String name : List.of("ping", "ack", "nack", "ping-request", "news", "digest", "records")) {
            Message message = new GossipCodec(false).decode(Recorded080.payload(name));
            assertThat(message.kind().name()).isEqualToIgnoringCase(name.replace('-', '_'));
            assertThat(GossipCodec.encode(message)).as(name).isEqualTo(Recorded080.payload(name));
        }
    }

    /** This version may set further feature bits, but must set all that 0.8.0 sets. */
    @ParameterizedTest
    @ValueSource(strings = {"h1", "dns", "choosing", "ephemeral", "behind-nat", "services", "reserved"})
    void advertisementsAreUnchanged(String name) throws IOException {
        var recorded = io.onlink.proto.v1.Advertisement.parseFrom(Recorded080.advertisement(name));
        Advertisement host = advertisement(name);
        var sent = io.onlink.proto.v1.Advertisement.parseFrom(AdvertisementCodec.encode(host));

        assertThat(host.run().identity().orElseThrow().isSigned()).isTrue();
        assertThat(Recorded080.authority().verify(host.grant()).grant()).isNotNull();
        assertThat(host.features()).contains(Feature.BASELINE);
        assertThat(sent.getFeatures()).isEqualTo(recorded.getFeatures() | 1 << 19 | 1 << 24);
        assertThat(AdvertisementCodec.encode(host))
                .isEqualTo(recorded.toBuilder()
                        .clearSignature()
                        .setFeatures(sent.getFeatures())
                        .build()
                        .toByteArray());
    }

    @Test
    void advertisementIsSignedAlike() throws IOException {
        byte[] signed = Recorded080.advertisement("h1");
        byte[] unsigned = Arrays.copyOf(signed, signed.length - Identity.SIGNATURE_FIELD);

        assertThat(AdvertisementCodec.sign(unsigned, Recorded080.nodeKey())).isEqualTo(signed);
    }

    @Test
    void claimIsUnderstood() throws IOException {
        Advertisement h1 = Recorded080.h1();

        assertThat(h1.name() + " " + h1.nodeIp() + " " + h1.subnets() + " "
                        + h1.run().version())
                .isEqualTo("h1 198.51.100.1 [10.42.1.0/24, fd42:0:0:100::/64] 0.8.0");
        assertThat(h1.features())
                .containsExactlyInAnyOrder(
                        Feature.BASELINE,
                        Feature.DETOURS,
                        Feature.RELAYS,
                        Feature.TRIAL_SOURCES,
                        Feature.AVOIDS_FRAGMENTS,
                        Feature.BRIDGE,
                        Feature.CHECKS_BACK);
        assertThat(h1.attachment().site().network()).isEqualTo("lab");
        assertThat(advertisement("dns").features()).contains(Feature.DNS);
        assertThat(advertisement("ephemeral").isEphemeral()).isTrue();
    }

    @Test
    void instancesKeepTheirRoles() throws IOException {
        Attachment offers = advertisement("services").attachment();

        assertThat(offers.instances())
                .map(instance -> instance.service() + " " + instance.addresses() + " " + instance.role())
                .containsExactly(
                        "replica [10.42.1.5] REPLICA",
                        "alias [10.42.1.6] ALIAS",
                        "single [10.42.1.7] SINGLE",
                        "presumed [10.42.1.8] PRESUMED",
                        "standby [10.42.1.9] STANDBY",
                        "drained [10.42.1.10] DRAINED");
        assertThat(offers.lans() + " " + offers.mtu() + " " + offers.httpPort() + " " + offers.cluster())
                .isEqualTo("[192.168.7.0/24] 1400 5115 7");
    }

    @Test
    void wantedAndReservedSubnetsAreUnderstood() throws IOException {
        Reservations wishes = advertisement("choosing").reservations();

        assertThat(wishes.wanted()).contains(Prefix.parse("10.42.201.0/24"));
        assertThat(wishes.wantedIpv6()).contains(Prefix.parse("fd42:0:0:c900::/64"));
        assertThat(advertisement("reserved").reservations().held())
                .map(held -> held.owner() + " " + held.subnet() + " " + held.age())
                .containsExactly("h3 10.42.202.0/24 2", "h3 fd42:0:0:ca00::/64 1");
    }

    @Test
    void placeholderBelongsToKeyAndGrant() throws IOException {
        Advertisement h5 = advertisement("behind-nat");

        assertThat(h5.hasPlaceholder()).isTrue();
        assertThat(h5.nodeIp())
                .hasToString("198.19.168.54")
                .isEqualTo(Placeholder.of(h5.key().orElseThrow()));
        assertThat(h5.privateIp()).isEqualTo(PRIVATE_IP);
        assertThat(Recorded080.authority().verify(h5.grant()).grant())
                .matches(grant -> grant.nodeIps().contains(h5.nodeIp()));
    }

    /** The missing subnet is all that tells this advertisement from that of an old agent. */
    @Test
    void farewellHasNeitherTheBaselineNorASubnet() throws IOException {
        Advertisement farewell = advertisement("farewell");

        assertThat(farewell.features()).isEmpty();
        assertThat(farewell.subnets()).isEmpty();
        assertThat(farewell.run().identity().orElseThrow().isSigned()).isTrue();
    }

    @Test
    void keyExchangeIsUnchanged() throws IOException {
        byte[] bytes = Recorded080.payload("keys");
        EspMessage message = new EspMessage(
                7, 5, true, new EspMessage.Side(3, "ab".repeat(32), 4097, 4098, true, false, true, false, true));
        assertThat(EspMessage.decode(bytes)).contains(message);
        assertThat(EspMessage.isFrom(Recorded080.h1(), Recorded080.RECEIVER, bytes))
                .isTrue();
        assertThat(message.signed(Recorded080.nodeKey(), Recorded080.h1().boot(), Recorded080.RECEIVER))
                .isEqualTo(bytes);
    }

    @Test
    void requestIsAnswered() throws Exception {
        Reply reply = Reply.parseFrom(Recorded080.payload("reply"));
        BlockingQueue<byte[]> sent = new LinkedBlockingQueue<>();
        List<Requests.Question> asked = new ArrayList<>();
        try (Requests requests = new Requests((boot, type, payload, attempt) -> sent.add(payload), question -> {
            asked.add(question);
            return reply.getBody().toByteArray();
        })) {
            assertThat(requests.request(H2.boot(), Recorded080.payload("request")))
                    .isTrue();
            // The recorded reply belongs to a later request.
            assertThat(sent.poll(30, TimeUnit.SECONDS))
                    .isEqualTo(reply.toBuilder().setId(3).build().toByteArray());
            assertThat(asked).containsExactly(new Requests.Question(Requests.Page.REPORT, 0));
        }
    }

    @Test
    void reportIsUnderstoodInBothFormsOfItsLines() throws IOException {
        byte[] bytes = Reply.parseFrom(Recorded080.payload("reply")).getBody().toByteArray();
        Report report = new ReportCodec().decode(bytes, 0).orElseThrow();
        var recorded = io.onlink.proto.v1.Report.parseFrom(bytes);

        assertThat(report.problems()).isEqualTo(3);
        assertThat(report.problemCode()).isEqualTo("kernel");
        assertThat(report.peers()).isEqualTo(2);
        assertThat(report.settings())
                .containsEntry("mesh keys", "a43c8fc8")
                .containsEntry("overlay-cidr", "10.42.0.0/16,fd42::/48")
                .containsEntry("bridge", "mybr0")
                .containsEntry(Report.TOKENS, "75044ae2 web-*");
        assertThat(report.defaults()).contains("udp", "min-prefix-length").doesNotContain("overlay-cidr", "bridge");
        var sent = io.onlink.proto.v1.Report.parseFrom(ReportCodec.encode(report));
        assertThat((sent.getSettings() + "\n" + sent.getDefaults()).lines())
                .containsExactlyInAnyOrderElementsOf(
                        recorded.getSettings().replace(": ", "=").lines().toList());
        assertThat(sent.toBuilder().clearSettings().clearDefaults().build())
                .isEqualTo(recorded.toBuilder().clearSettings().build());
    }

    @Test
    void sightingsAreUnchanged() throws IOException {
        byte[] datagram = Recorded080.payload("seen");
        byte[] stream = Recorded080.payload("seen-by-tcp");
        Ipv4 member = Recorded.nodeIp(1);
        Ipv4 asker = Recorded.nodeIp(2);
        assertThat(NatProbe.decode(member, datagram))
                .contains(new NatProbe.Sighting(member, asker, 5114, "lab", false));
        assertThat(NatProbe.decode(member, stream)).contains(new NatProbe.Sighting(member, asker, 5114, "lab", true));
        assertThat(NatProbe.answers(new Contact(asker, 5114, 1), new Site("lab", Optional.empty())))
                .containsExactly(datagram, stream);
    }

    @Test
    void detourIsPassedOnAndDelivered() throws IOException {
        TwoEnds ends = new TwoEnds();
        Detours detours = new Detours(() -> 0, ends, new Random(1));
        byte[] passedOn = Recorded080.payload("detour-from-helper");
        assertThat(detours.receive(H2, Recorded080.payload("detour-to-helper"))).isTrue();
        assertThat(ends.sent).containsExactly(H3, passedOn);
        assertThat(detours.receive(new Contact(Recorded.nodeIp(4), 5114, 4), passedOn))
                .isTrue();
        assertThat(ends.delivered).containsExactly(H2, FrameType.MEMBERSHIP);
    }

    @ParameterizedTest
    @CsvSource({"subnet-ack, 10.42.201.0/24", "subnet-ack-ipv6, fd42:0:0:ca::/64"})
    void acknowledgementsAreUnchanged(String name, String subnet) throws IOException {
        assertThat(SubnetAckCodec.decode(Recorded080.payload(name))).contains(Prefix.parse(subnet));
        assertThat(SubnetAckCodec.encode(Prefix.parse(subnet))).isEqualTo(Recorded080.payload(name));
    }

    @Test
    void adviceIsUnchanged() throws IOException {
        NatAdvice refusal = new NatAdvice(true, false, List.of(new Contact(PRIVATE_IP, 5114, 0)), "no public member");
        NatAdvice welcome = new NatAdvice(false, true, List.of(), "");

        assertThat(NatAdvice.decode(Recorded080.payload("advice"))).contains(refusal);
        assertThat(refusal.encode()).isEqualTo(Recorded080.payload("advice"));
        assertThat(NatAdvice.decode(Recorded080.payload("advice-wireguard"))).contains(welcome);
        assertThat(welcome.encode()).isEqualTo(Recorded080.payload("advice-wireguard"));
    }

    /** Sender and receiver compute this address alike. The value comes from a call of 0.8.0, for the carrier 4. */
    @Test
    void trialsKeepTheirSource() {
        Peer h2 = new Peer(
                new NodeName("h2"),
                Recorded.nodeIp(2),
                List.of(Prefix.parse("fd42:0:0:2::/64")),
                0,
                Set.of(Feature.TRIAL_SOURCES));
        assertThat(TrialSource.of(Prefix.parse("fd42:0:0:1::/64"), 4, h2))
                .contains(Prefix.parse("fd42::1:ffff:ffff:ffff:ff84/128"));
    }

    private static Advertisement advertisement(String name) throws IOException {
        return AdvertisementCodec.decode(Recorded080.advertisement(name));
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

    @Test
    void drainUnderstandsTheRunningAgent() throws IOException {
        ServiceFacts facts = ServiceFacts.parse(page("drain.json"), page("services.json"));

        assertThat(facts.drained()).containsExactly("web");
        assertThat(facts.servers()).hasToString("{h1=10.42.1.0, h2=169.254.114.53}");
        assertThat(facts.own(""))
                .map(one -> one.service() + " " + one.state().label())
                .containsExactly("api ok", "web drained");
    }

    @Test
    void namesUnderstandsTheRunningAgent() throws IOException {
        ResolverFiles files = ResolverFiles.parse(page("dns.json"));

        assertThat(files.hosts()).contains("10.42.1.1 h1.onlink\n");
        assertThat(files.servers()).isEqualTo("server=/h1.onlink/10.42.1.0\nrev-server=10.42.1.0/24,10.42.1.0\n");
        assertThat(files.json()).isEqualTo(page("dns.json"));
    }

    @Test
    void newHostLearnsOfASilentMember() {
        SilentMembers members = new SilentMembers(new NodeName("h2"), 0);
        NodeStatus.Builder status = new NodeStatus.Builder(Statuses.A, true);

        members.hear(List.of("h3 reached\n"));
        members.describe(status);

        assertThat(status.build().problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.text()).contains("no route to h3"));
    }

    private static String page(String file) throws IOException {
        return Files.readString(Recorded080.WIRE.resolve(file));
    }
}
