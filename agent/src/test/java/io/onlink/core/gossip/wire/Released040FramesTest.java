package io.onlink.core.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.route.plan.TrialSource;
import io.onlink.core.status.Report;
import io.onlink.feature.nat.NatAdvice;
import io.onlink.feature.report.ReportCodec;
import io.onlink.feature.subnet.SubnetAckCodec;
import io.onlink.proto.v1.Reply;
import io.onlink.released.Recorded;
import io.onlink.released.Recorded040;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Decodes the frames and feature bits that 0.4.0 has added, and encodes the same bytes. See also {@code ReleasedOrdersTest}. */
class Released040FramesTest {
    @ParameterizedTest
    @CsvSource({
        "where-placeholder, WHERE",
        "subnet-ack, SUBNET_ACK",
        "subnet-ack-ipv6, SUBNET_ACK",
        "unanswered, UNANSWERED",
        "call-back, CALL_BACK",
        "advice, ADVICE"
    })
    void typesKeepTheirCodes(String name, FrameType type) throws Exception {
        Frame frame = FrameCodec.decode(Recorded040.frame(name));
        assertThat(frame.type()).isEqualTo(type);
        assertThat(frame.payload()).hasSizeLessThanOrEqualTo(type.maxBytes);
        assertThat(FrameCodec.encode(frame)).isEqualTo(Recorded040.frame(name));
    }

    @ParameterizedTest
    @CsvSource({"subnet-ack, 10.42.202.0/24", "subnet-ack-ipv6, fd42:0:0:ca::/64"})
    void acknowledgementsAreUnchanged(String name, String subnet) throws IOException {
        assertThat(SubnetAckCodec.decode(Recorded040.payload(name))).contains(Prefix.parse(subnet));
        assertThat(SubnetAckCodec.encode(Prefix.parse(subnet))).isEqualTo(Recorded040.payload(name));
    }

    @Test
    void adviceIsUnchanged() throws IOException {
        assertThat(Ip.of(Recorded040.payload("where-placeholder"))).isEqualTo(Recorded040.PLACEHOLDER);
        NatAdvice advice = NatAdvice.decode(Recorded040.payload("advice")).orElseThrow();
        assertThat(advice.taken()).isTrue();
        assertThat(advice.usesWireGuard()).isFalse();
        assertThat(advice.neighbours()).containsExactly(new Contact(Recorded040.PRIVATE_IP, 5114, 0));
        assertThat(advice.obstacle()).startsWith("no public member has WireGuard");
        assertThat(advice.encode()).isEqualTo(Recorded040.payload("advice"));

        NatAdvice welcome = new NatAdvice(false, true, List.of(), "");
        assertThat(NatAdvice.decode(Recorded040.payload("advice-wireguard"))).contains(welcome);
        assertThat(welcome.encode()).isEqualTo(Recorded040.payload("advice-wireguard"));
    }

    @Test
    void reportHasTheNewSettings() throws IOException {
        byte[] bytes = Reply.parseFrom(Recorded040.payload("reply")).getBody().toByteArray();
        Report report = new ReportCodec().decode(bytes, 0).orElseThrow();
        assertThat(report.settings())
                .containsEntry("accept-keys", "true")
                .containsEntry("names", "true")
                .containsEntry("http", "local");
        assertThat(ReportCodec.encode(report)).isEqualTo(bytes);
    }

    /** The recording cannot tell apart the bits that all its hosts have. */
    @ParameterizedTest
    @CsvSource({
        "14, EPHEMERAL",
        "15, FORGETS",
        "16, TRIAL_SOURCES",
        "17, AVOIDS_FRAGMENTS",
        "18, BRIDGE",
        "19, AWAITS_ACKNOWLEDGEMENTS",
        "20, CHECKS_BACK",
        "21, BEHIND_SHARED_NAT",
        "22, KNOWS_SHARED_NAT"
    })
    void featuresKeepTheirBits(int bit, Feature feature) {
        assertThat(Feature.decode(1 << bit)).containsExactly(feature);
    }

    @ParameterizedTest
    @CsvSource({
        "bridge, BRIDGE",
        "choosing, AWAITS_ACKNOWLEDGEMENTS",
        "ephemeral, EPHEMERAL",
        "behind-nat, BEHIND_SHARED_NAT"
    })
    void advertisementsAreUnchanged(String name, Feature feature) throws IOException {
        byte[] bytes = Recorded040.advertisement(name);
        Advertisement host = AdvertisementCodec.decode(bytes);
        assertThat(host.features())
                .contains(
                        feature,
                        Feature.FORGETS,
                        Feature.AVOIDS_FRAGMENTS,
                        Feature.CHECKS_BACK,
                        Feature.KNOWS_SHARED_NAT);
        assertThat(host.run().identity().orElseThrow().isSigned()).isTrue();
        // Only the signature follows.
        byte[] unsigned = AdvertisementCodec.encode(host);
        assertThat(bytes).startsWith(unsigned).hasSameSizeAs(AdvertisementCodec.sign(unsigned, Recorded040.nodeKey()));
    }

    @Test
    void placeholderBelongsToKeyAndGrant() throws IOException {
        Advertisement h5 = AdvertisementCodec.decode(Recorded040.advertisement("behind-nat"));
        assertThat(h5.hasPlaceholder()).isTrue();
        assertThat(h5.nodeIp())
                .isEqualTo(Recorded040.PLACEHOLDER)
                .isEqualTo(Placeholder.of(h5.key().orElseThrow()));
        assertThat(h5.privateIp()).isEqualTo(Recorded040.PRIVATE_IP);
        assertThat(Recorded040.authority().verify(h5.grant()).grant())
                .isNotNull()
                .matches(grant -> grant.nodeIps().contains(Recorded040.PLACEHOLDER));
    }

    /** Sender and receiver compute this address alike. The value comes from a call of 0.4.0, for the carrier 4. */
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
}
