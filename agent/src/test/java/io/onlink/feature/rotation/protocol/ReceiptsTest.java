package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.Purpose;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.Topic;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Host a rotates the key. The order to install it never reaches b, but a receipt in its name arrives. */
public class ReceiptsTest {
    private static final String STOPPED = "b: it does not answer";
    private static final String SWITCHED = "2 of 3: switching";

    private final ModelMesh mesh = new ModelMesh(1, 3, Optional.empty());
    private final ModelHost a = mesh.hosts.get(0);
    private final ModelHost b = mesh.hosts.get(1);
    private final ModelHost c = mesh.hosts.get(2);
    private byte[] lost;

    @BeforeEach
    void loseTheOrder() {
        mesh.drops = frame -> {
            boolean drop = frame.to().equals(b)
                    && !OrderCodec.parse(Signed.parser(), frame.payload())
                            .orElseThrow()
                            .getSealedKey()
                            .isEmpty();
            lost = drop ? frame.payload() : lost;
            return drop;
        };
        a.rotate(false);
        mesh.run(Duration.ofSeconds(2));
    }

    private String printedAfterReceipt(byte[] order, ModelHost signer, Purpose purpose) {
        Receipt receipt = Receipt.newBuilder()
                .setSender("b")
                .setOrder(OrderCodec.hash(order))
                .build();
        a.receive(
                b.claim.boot(),
                FrameType.RECEIPT,
                OrderCodec.sign(receipt, purpose, signer.keys).toByteArray());
        mesh.run(Duration.ofSeconds(45));
        return a.printed();
    }

    @Test
    void receiptOfTheHostItselfCounts() {
        assertThat(printedAfterReceipt(lost, b, Purpose.RECEIPT)).contains(SWITCHED);
    }

    @Test
    void forgedReceiptCutsNoHostOff() {
        assertThat(printedAfterReceipt(lost, c, Purpose.RECEIPT))
                .contains(STOPPED)
                .doesNotContain(SWITCHED);
        assertThat(b.understands(a)).isTrue();
    }

    @Test
    void receiptForAnEarlierOrderDoesNotCount() {
        assertThat(printedAfterReceipt(mesh.wire.get(0), b, Purpose.RECEIPT))
                .contains(STOPPED)
                .doesNotContain(SWITCHED);
    }

    @Test
    void signatureOfAnOrderIsNoReceipt() {
        assertThat(printedAfterReceipt(lost, b, Purpose.ORDER))
                .contains(STOPPED)
                .doesNotContain(SWITCHED);
    }

    /** For {@code BadFramesTest}. */
    public Topic topic() throws Exception {
        loseTheOrder();
        return new Topic() {

            @Override
            public Contact sender() {
                return new Contact(b.claim.nodeIp(), 5114, b.claim.boot());
            }

            @Override
            public byte[] message(boolean forged) {
                return OrderCodec.sign(
                                Receipt.newBuilder()
                                        .setSender("b")
                                        .setOrder(OrderCodec.hash(lost))
                                        .build(),
                                Purpose.RECEIPT,
                                (forged ? c : b).keys)
                        .toByteArray();
            }

            @Override
            public boolean receive(Ipv4 from, long boot, byte[] payload) {
                a.receive(boot, FrameType.RECEIPT, payload);
                mesh.run(Duration.ofMillis(200));
                return true;
            }

            @Override
            public boolean hasActed() throws Exception {
                return a.printed().contains(SWITCHED);
            }
        };
    }
}
