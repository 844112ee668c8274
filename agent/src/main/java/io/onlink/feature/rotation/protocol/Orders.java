package io.onlink.feature.rotation.protocol;

import com.google.protobuf.ByteString;
import io.onlink.base.crypto.KeyBox;
import io.onlink.base.key.Purpose;
import io.onlink.base.message.Attempt;
import io.onlink.base.message.Round;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Sends an order to many hosts, repeats it, and collects their receipts. */
public final class Orders {
    /** An order without a receipt is sent again after this time. */
    private static final Duration REPEAT = Duration.ofMillis(500);

    /** 2,500 orders a second: the receipts have to be verified as fast. */
    private static final int PER_TICK = 50;

    /** Gossip finds a member silent within this time, even in a large mesh. Its return is then noticed. */
    private static final Duration UNNOTICED_OUTAGE = Duration.ofSeconds(40);

    private final Self self;
    private final Hosts hosts;
    private final Recipient own;
    private final RotationIo link;
    private final RandomGenerator random;
    private final List<Delivery> deliveries = new ArrayList<>();

    /** Outside of tests, the generator must be a secure one. */
    public Orders(Self self, Hosts hosts, Recipient own, RotationIo link, RandomGenerator random) {
        this.self = self;
        this.hosts = hosts;
        this.own = own;
        this.link = link;
        this.random = random;
    }

    Signed sign(Order.Builder order) {
        return OrderCodec.sign(
                order.setSender(self.name().text()).setId(random.nextLong()).build(), Purpose.ORDER, self.keys());
    }

    /**
     * If this host is among the receivers, it acts first. If it refuses, no other one gets the order.
     *
     * @param patience how long each host has for its receipt
     * @param done gets the receipts that have come
     */
    void send(
            Collection<Host> to,
            Function<Host, Signed> order,
            Duration patience,
            Consumer<Map<NodeName, Receipt>> done) {
        Delivery delivery = new Delivery(to, order, patience, done);
        deliveries.add(delivery);
        if (to.contains(self.host())) {
            own.handle(delivery.letterTo(self.host()).order.toByteArray()).ifPresent(this::receive);
            Receipt receipt = delivery.receipts.get(self.name());
            if (receipt == null || !receipt.getRefusal().isEmpty()) {
                delivery.finish();
                return;
            }
        }
        delivery.tick();
    }

    /**
     * Sends an order that every member must get, and passes the prompt receipts to {@code done}. The order is then
     * repeated for the other members, because their outage may be too short for gossip to notice.
     */
    void announce(List<Host> to, Signed order, Consumer<Map<NodeName, Receipt>> done) {
        send(to, host -> order, Planning.PATIENCE, receipts -> {
            List<Host> missed = to.stream()
                    .filter(host -> !receipts.containsKey(host.name()))
                    .toList();
            if (!missed.isEmpty() && Planning.refusal(receipts, self.host()).isEmpty()) {
                send(missed, host -> order, UNNOTICED_OUTAGE, late -> {});
            }
            done.accept(receipts);
        });
    }

    /** Takes a frame with a receipt. It counts only with the signature of the key that the host had when the round began. */
    public void receive(byte[] frame) {
        Signed signed = OrderCodec.parse(Signed.parser(), frame).orElse(Signed.getDefaultInstance());
        Receipt receipt = OrderCodec.parse(Receipt.parser(), signed.getBody().toByteArray())
                .orElse(Receipt.getDefaultInstance());
        for (Delivery delivery : deliveries) {
            OrderCodec.name(receipt.getSender())
                    .flatMap(delivery::awaitedFrom)
                    .filter(letter -> letter.hash.equals(receipt.getOrder())
                            && OrderCodec.isFrom(letter.to, signed, Purpose.RECEIPT))
                    .ifPresent(letter -> delivery.take(letter.to, receipt));
        }
    }

    /** The order for one host. Its receipt must repeat the hash. The body of the order can be long, so letters share it. */
    private record Letter(Host to, Signed order, ByteString hash) {}

    /** One call of {@link #send}. */
    private final class Delivery {
        /** The letters that have no receipt yet. */
        private final Map<NodeName, Letter> open = new HashMap<>();

        final Map<NodeName, Receipt> receipts = new HashMap<>();

        /** Thousands of hosts may send the same long list. */
        private final Set<NodeName> others = new HashSet<>();

        private final Function<Host, Signed> order;
        private final Round<Host> round;
        private final Consumer<Map<NodeName, Receipt>> done;

        Delivery(
                Collection<Host> to,
                Function<Host, Signed> order,
                Duration patience,
                Consumer<Map<NodeName, Receipt>> done) {
            this.order = order;
            this.done = done;
            List<Host> peers =
                    to.stream().filter(host -> !host.equals(self.host())).toList();
            this.round =
                    new Round<>(peers, new Round.Pace(PER_TICK, REPEAT, patience.dividedBy(REPEAT)), this::transmit);
        }

        /** Signs the order when the host's turn has come, so that a large mesh does not block the thread. */
        Letter letterTo(Host host) {
            return open.computeIfAbsent(host.name(), name -> {
                Signed signed = order.apply(host);
                return new Letter(host, signed, OrderCodec.hash(signed.toByteArray()));
            });
        }

        Optional<Letter> awaitedFrom(NodeName name) {
            return Optional.ofNullable(open.get(name))
                    .filter(letter -> letter.to.equals(self.host()) || round.awaits(letter.to));
        }

        /** Keeps a short copy of the receipt. The copy lists only those other hosts that no earlier receipt has listed. */
        void take(Host sender, Receipt receipt) {
            open.remove(sender.name());
            round.answered(sender);
            List<NodeName> news = OrderCodec.names(receipt.getOthers()).stream()
                    .filter(name -> others.size() < 2 * HostRegister.MAX_HOSTS && others.add(name))
                    .toList();
            receipts.put(
                    sender.name(),
                    Receipt.newBuilder()
                            .setRefusal(Problem.printable(Report.clipped(receipt.getRefusal(), Report.MAX_TEXT)))
                            .setSuperseded(receipt.getSuperseded())
                            .setNumber(receipt.getNumber())
                            .setKeys(OrderCodec.lines(OrderCodec.fingerprints(receipt.getKeys())))
                            .setAcceptsKeys(receipt.getAcceptsKeys())
                            .setBox(
                                    receipt.getBox().size() == KeyBox.PUBLIC_BYTES
                                            ? receipt.getBox()
                                            : ByteString.EMPTY)
                            .setOthers(OrderCodec.lines(news))
                            .build());
        }

        void tick() {
            if (round.tick(link.now())) {
                link.after(Round.TICK, this::tick);
            } else {
                finish();
            }
        }

        void finish() {
            deliveries.remove(this);
            done.accept(receipts);
        }

        /** Looks up the boot id for each attempt, because the host's agent may have restarted. */
        private void transmit(Host to, Attempt attempt) {
            long boot = hosts.find(to.name())
                    .filter(host -> host.node().key().equals(to.node().key()))
                    .map(Host::boot)
                    .filter(run -> run != 0)
                    .orElse(to.boot());
            link.send(boot, FrameType.ORDER, letterTo(to).order.toByteArray(), attempt);
        }
    }
}
