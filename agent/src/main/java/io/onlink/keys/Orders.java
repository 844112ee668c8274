package io.onlink.keys;

import com.google.protobuf.ByteString;
import io.onlink.crypto.KeyBox;
import io.onlink.gossip.FrameType;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.key.Purpose;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import io.onlink.status.Problem;
import io.onlink.status.Report;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Sends an order to many hosts, repeats it, and collects their receipts. */
public final class Orders {
    private static final Duration REPEAT = Duration.ofMillis(500);

    /** 2,500 orders a second: the receipts have to be verified as fast. */
    private static final Duration TICK = Duration.ofMillis(20);

    private static final int PER_TICK = 50;

    private final Self self;
    private final Hosts hosts;
    private final Recipient own;
    private final Link link;
    private final RandomGenerator random;
    private final List<Round> rounds = new ArrayList<>();

    /** Outside of tests, the generator must be a secure one. */
    public Orders(Self self, Hosts hosts, Recipient own, Link link, RandomGenerator random) {
        this.self = self;
        this.hosts = hosts;
        this.own = own;
        this.link = link;
        this.random = random;
    }

    Signed sign(Order.Builder order) {
        return Wire.sign(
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
        Round round = new Round(order, patience, done);
        rounds.add(round);
        if (to.contains(self.host())) {
            own.handle(round.start(self.host()).order.toByteArray()).ifPresent(this::receive);
        }
        if (round.receipts.values().stream()
                        .allMatch(receipt -> receipt.getRefusal().isEmpty())
                && round.open.isEmpty()) {
            to.stream().filter(host -> !host.equals(self.host())).forEach(round.unsent::add);
        }
        round.tick();
    }

    /** Takes a frame with a receipt. It counts only with the signature of the key that the host had when the round began. */
    public void receive(byte[] frame) {
        Signed signed = Wire.parse(Signed.parser(), frame).orElse(Signed.getDefaultInstance());
        Receipt receipt =
                Wire.parse(Receipt.parser(), signed.getBody().toByteArray()).orElse(Receipt.getDefaultInstance());
        for (Round round : rounds) {
            Letter letter = Wire.name(receipt.getSender()).map(round.open::get).orElse(null);
            if (letter != null
                    && letter.hash.equals(receipt.getOrder())
                    && Wire.isFrom(letter.to, signed, Purpose.RECEIPT)) {
                round.open.remove(letter.to.name());
                round.take(letter.to.name(), receipt);
            }
        }
    }

    private static final class Letter {
        final Host to;
        /** Its body can be long, and is shared. */
        final Signed order;

        final ByteString hash;
        long dueAt;
        int sent;

        Letter(Host to, Signed order, long dueAt) {
            this.to = to;
            this.order = order;
            this.hash = Wire.hash(order.toByteArray());
            this.dueAt = dueAt;
        }
    }

    private final class Round {
        final Queue<Host> unsent = new ArrayDeque<>();

        /** The earliest first. */
        final Queue<Letter> queue = new ArrayDeque<>();

        final Map<NodeName, Letter> open = new HashMap<>();
        final Map<NodeName, Receipt> receipts = new HashMap<>();

        /** Thousands of hosts may send the same long list. */
        private final Set<NodeName> others = new HashSet<>();

        private final Function<Host, Signed> order;
        private final long attempts;
        private final Consumer<Map<NodeName, Receipt>> done;

        Round(Function<Host, Signed> order, Duration patience, Consumer<Map<NodeName, Receipt>> done) {
            this.order = order;
            this.attempts = patience.dividedBy(REPEAT);
            this.done = done;
        }

        Letter start(Host host) {
            Letter letter = new Letter(host, order.apply(host), link.now());
            open.put(host.name(), letter);
            return letter;
        }

        /** Keeps a short copy. Of its {@code others}, that has those that no earlier one had. */
        void take(NodeName sender, Receipt receipt) {
            List<NodeName> news = Wire.names(receipt.getOthers()).stream()
                    .filter(name -> others.size() < 2 * Hosts.MAX_HOSTS && others.add(name))
                    .toList();
            receipts.put(
                    sender,
                    Receipt.newBuilder()
                            .setRefusal(Problem.printable(Report.clipped(receipt.getRefusal(), Report.MAX_TEXT)))
                            .setSuperseded(receipt.getSuperseded())
                            .setNumber(receipt.getNumber())
                            .setKeys(Wire.lines(Wire.fingerprints(receipt.getKeys())))
                            .setAcceptsKeys(receipt.getAcceptsKeys())
                            .setBox(
                                    receipt.getBox().size() == KeyBox.PUBLIC_BYTES
                                            ? receipt.getBox()
                                            : ByteString.EMPTY)
                            .setOthers(Wire.lines(news))
                            .build());
        }

        void tick() {
            for (int sent = 0; sent < PER_TICK && (isDue() || !unsent.isEmpty()); ) {
                if (!isDue()) {
                    transmit(start(unsent.remove()));
                    sent++;
                    continue;
                }
                Letter letter = queue.remove();
                if (letter.sent >= attempts) {
                    open.remove(letter.to.name());
                } else if (open.containsKey(letter.to.name())) {
                    transmit(letter);
                    sent++;
                }
            }
            if (unsent.isEmpty() && (open.isEmpty() || queue.isEmpty())) {
                rounds.remove(this);
                done.accept(receipts);
            } else {
                link.after(TICK, this::tick);
            }
        }

        private boolean isDue() {
            return !queue.isEmpty() && link.now() - queue.element().dueAt >= 0;
        }

        /** The host's agent may have restarted. */
        private void transmit(Letter letter) {
            long boot = hosts.find(letter.to.name())
                    .filter(host -> host.node().key().equals(letter.to.node().key()))
                    .map(Host::boot)
                    .filter(run -> run != 0)
                    .orElse(letter.to.boot());
            link.send(boot, FrameType.ORDER, letter.order.toByteArray());
            letter.sent++;
            letter.dueAt = link.now() + REPEAT.toNanos();
            queue.add(letter);
        }
    }
}
