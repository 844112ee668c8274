package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.Purpose;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import io.onlink.released.Recorded080;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Frame types 11 and 12 of 0.8.0. Protobuf keeps unknown fields, so equal bytes alone would prove little. */
class ReleasedOrdersTest {
    @Test
    void stepsKeepTheirNumbers() throws IOException {
        for (String step : List.of("ask", "promise", "install", "use", "retire", "remove", "forget")) {
            assertThat(order(step).getStep().name()).isEqualToIgnoringCase(step);
        }
    }

    @Test
    void rotationIsUnderstood() throws IOException {
        Order order = order("install");
        Ballot ballot = new Ballot(1, Recorded080.nodeKey().key(), "c2343f16");
        assertThat(order.getSender()).isEqualTo("h1");
        assertThat(order.getId()).isNotZero();
        assertThat(Ballot.parse(order.getBallot())).contains(ballot);
        assertThat(Recorded080.authority().approves(ballot.toString(), order.getApproval()))
                .isTrue();
        assertThat(order.getKeyHash()).hasSize(32);
        assertThat(OrderCodec.fingerprints(order.getInUse())).containsExactly("c2343f16");
        assertThat(order.getRecipients()).isEqualTo(OrderCodec.hash(OrderCodec.names("h1\nh2\nh3")));
        assertThat(signed("order-install").getSealedKey()).isNotEmpty();
    }

    @Test
    void removalIsUnderstood() throws IOException {
        assertThat(Removal.parse(order("remove").getRemovals()).node().name().text())
                .isEqualTo("h4");
    }

    @Test
    void receiptIsUnderstood() throws IOException {
        Signed signed = signed("receipt");
        Receipt receipt = OrderCodec.parse(Receipt.parser(), signed.getBody().toByteArray())
                .orElseThrow();
        assertThat(receipt.getSender()).isEqualTo("h2");
        assertThat(receipt.getOrder()).hasSize(32);
        assertThat(receipt.getNumber()).isEqualTo(1);
        assertThat(OrderCodec.fingerprints(receipt.getKeys())).containsExactly("c2343f16");
        assertThat(receipt.getAcceptsKeys()).isTrue();
        assertThat(receipt.getBox()).hasSize(32);
        Advertisement h2 = AdvertisementCodec.decode(Recorded080.advertisement("dns"));
        assertThat(OrderCodec.isFrom(
                        new HostEntry(KnownNode.of(h2, 0), HostEntry.State.ALIVE, h2.boot()), signed, Purpose.RECEIPT))
                .isTrue();
    }

    @Test
    void forgettingIsUnderstood() throws IOException {
        Order order = order("forget");
        Forgetting run = Forgetting.parse(order.getForgettings());
        assertThat(run.number() + " " + run.names()).isEqualTo("1 [h3]");
        assertThat(Recorded080.authority().approves(run.statement(), run.approval()))
                .isTrue();
        assertThat(OrderCodec.lines(List.of(run))).isEqualTo(order.getForgettings());
    }

    /** Also checks that this version signs it alike. */
    private static Order order(String step) throws IOException {
        Signed signed = signed("order-" + step);
        Order order =
                OrderCodec.parse(Order.parser(), signed.getBody().toByteArray()).orElseThrow();
        assertThat(OrderCodec.sign(order, Purpose.ORDER, Recorded080.nodeKey()))
                .isEqualTo(signed.toBuilder().clearSealedKey().build());
        return order;
    }

    private static Signed signed(String name) throws IOException {
        return OrderCodec.parse(Signed.parser(), Recorded080.payload(name)).orElseThrow();
    }
}
