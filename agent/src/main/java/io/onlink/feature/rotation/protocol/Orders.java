package io.onlink.feature.rotation.protocol;

import com.google.protobuf.ByteString;
import io.onlink.base.crypto.KeyBox;
import io.onlink.base.key.Purpose;
import io.onlink.base.message.Attempt;
import io.onlink.base.message.Round;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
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

/** This class sends a signed request (an order) to many hosts, repeats it, and collects their signed receipts. */
public final class Orders {
    /** A request is sent again if its receiver has not answered within this time. */
    private static final Duration REPEAT = Duration.ofMillis(500);

    /**
     * Each call of {@link #send} sends at most this many signed requests (such as to rotate the mesh key) to other
     * hosts per timer tick, or 2,500 a second. The rate is limited because each reply's signature has to be verified.
     */
    private static final int PER_TICK = 50;

    /**
     * A host can be unreachable for this long without gossip noticing, so requests to all members are repeated for this
     * long. Gossip detects any longer outage, and then also the host's return, at which the host is told what it has
     * missed.
     */
    public static final Duration UNNOTICED_OUTAGE = Duration.ofSeconds(40);

    /** A command that does not depend on every answer waits this long. */
    static final Duration SHORT_PATIENCE = Duration.ofSeconds(3);

    /** A command that needs every answer waits at least this long, which is enough for a restart of an agent. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /** At most this many lines of a text in a receipt are kept. */
    private static final int MAX_TEXTS = 8;

    private final Self self;
    private final Hosts hosts;
    private final Recipient own;
    private final RotationIo link;
    private final RandomGenerator random;
    private final List<Delivery> deliveries = new ArrayList<>();

    /** Creates an instance. Outside of tests, {@code random} must be secure, because it generates the request ids. */
    public Orders(Self self, Hosts hosts, Recipient own, RotationIo link, RandomGenerator random) {
        this.self = self;
        this.hosts = hosts;
        this.own = own;
        this.link = link;
        this.random = random;
    }

    public Signed sign(Order.Builder order) {
        return OrderCodec.sign(
                order.setSender(self.name().text()).setId(random.nextLong()).build(), Purpose.ORDER, self.keys());
    }

    /**
     * Sends each host its order (a signed request). If this host is among the receivers, it carries out the order
     * first. If this host refuses, no other host gets the order.
     *
     * @param patience how long each host has to answer with a receipt
     * @param done gets the receipts that have arrived, by sender
     */
    public void send(
            Collection<HostEntry> to,
            Function<HostEntry, Signed> order,
            Duration patience,
            Consumer<Map<NodeName, Receipt>> done) {
        start(new Delivery(to, order, patience, patience, done), to);
    }

    /**
     * Sends each host its order, for a command that fails without the answer. A host has 15 s, and up to {@link
     * #UNNOTICED_OUTAGE} as long as gossip hears it. So a slow host that stays a member does not fail the command.
     */
    void demand(Collection<HostEntry> to, Function<HostEntry, Signed> order, Consumer<Map<NodeName, Receipt>> done) {
        start(new Delivery(to, order, PATIENCE, UNNOTICED_OUTAGE, done), to);
    }

    private void start(Delivery delivery, Collection<HostEntry> to) {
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
     * Sends an order (a signed request) that every member must get, and passes the receipts that arrive in time to
     * {@code done}. The order is then repeated for the members that have not answered, because their outage may be too
     * short for gossip to notice.
     */
    void announce(List<HostEntry> to, Signed order, Consumer<Map<NodeName, Receipt>> done) {
        send(to, host -> order, SHORT_PATIENCE, receipts -> {
            List<HostEntry> missed = to.stream()
                    .filter(host -> !receipts.containsKey(host.name()))
                    .toList();
            if (!missed.isEmpty() && Planning.refusal(receipts, self.host()).isEmpty()) {
                send(missed, host -> order, UNNOTICED_OUTAGE, late -> {});
            }
            done.accept(receipts);
        });
    }

    /**
     * Accepts a host's reply (a receipt) to a pending request. The reply must be signed with the signing key that the
     * replying host had when the request was first sent.
     */
    public void receive(byte[] frame) {
        Signed signed = OrderCodec.parse(Signed.parser(), frame).orElse(Signed.getDefaultInstance());
        Receipt receipt = OrderCodec.parse(Receipt.parser(), signed.getBody().toByteArray())
                .orElse(Receipt.getDefaultInstance());
        Optional<NodeName> sender = OrderCodec.name(receipt.getSender());
        if (sender.isEmpty()) {
            return;
        }
        for (Delivery delivery : deliveries) {
            Letter letter = delivery.open.get(sender.get());
            if (letter == null || !delivery.awaits(letter.to)) {
                continue;
            }
            if (letter.hash.equals(receipt.getOrder()) && OrderCodec.isFrom(letter.to, signed, Purpose.RECEIPT)) {
                delivery.take(letter.to, receipt);
            }
        }
    }

    /** Runs a task later, on the thread of the orders. */
    public void after(Duration delay, Runnable task) {
        link.after(delay, task);
    }

    private static String text(String received) {
        return Problem.printable(Report.clipped(received, Report.MAX_TEXT));
    }

    private static String texts(String received) {
        return OrderCodec.lines(
                received.lines().limit(MAX_TEXTS).map(Orders::text).toList());
    }

    /**
     * This record has a signed request, its receiver, and the request's hash, which the reply must quote. Records with
     * the same request share one copy of it, because a request can be long.
     */
    private record Letter(HostEntry to, Signed order, ByteString hash) {}

    /** This class tracks the requests that one call of {@link #send} sends, and the replies (receipts) to them. */
    private final class Delivery {
        /** This map has the requests that are not answered yet, by the name of their receiver. */
        private final Map<NodeName, Letter> open = new HashMap<>();

        final Map<NodeName, Receipt> receipts = new HashMap<>();

        /**
         * A host that answers a request from {@link #send} can name hosts to which that request may not have been sent.
         * This set keeps each such name once, because thousands of replies may list it.
         */
        private final Set<NodeName> others = new HashSet<>();

        private final Function<HostEntry, Signed> order;
        private final Round<HostEntry> round;
        private final long startedAt = link.now();

        /** After this time, only the hosts that gossip hears are awaited. */
        private final Optional<Duration> least;

        /** A line of settings can be long, so only that of a single receiver is kept. */
        private final boolean keepsLines;

        private final Consumer<Map<NodeName, Receipt>> done;

        Delivery(
                Collection<HostEntry> to,
                Function<HostEntry, Signed> order,
                Duration least,
                Duration patience,
                Consumer<Map<NodeName, Receipt>> done) {
            this.least = least.equals(patience) ? Optional.empty() : Optional.of(least);
            this.order = order;
            this.done = done;
            this.keepsLines = to.size() == 1;
            List<HostEntry> peers =
                    to.stream().filter(host -> !host.equals(self.host())).toList();
            this.round =
                    new Round<>(peers, new Round.Pace(PER_TICK, REPEAT, patience.dividedBy(REPEAT)), this::transmit);
        }

        /**
         * Returns the signed request that tells {@code host} what to do, such as to rotate the mesh key. It is created
         * on first use, so that signing for all hosts of a large mesh at once does not block the calling thread.
         */
        Letter letterTo(HostEntry host) {
            return open.computeIfAbsent(host.name(), name -> {
                Signed signed = order.apply(host);
                return new Letter(host, signed, OrderCodec.hash(signed.toByteArray()));
            });
        }

        boolean awaits(HostEntry host) {
            return host.equals(self.host()) || round.awaits(host);
        }

        /**
         * Stores a host's reply to a request from {@link #send}. A reply lists hosts that its sender knows and that
         * this host possibly overlooked when it chose the request's receivers. To save memory, the stored reply keeps
         * only the host names that no earlier reply had.
         */
        void take(HostEntry sender, Receipt receipt) {
            open.remove(sender.name());
            round.answered(sender);
            List<NodeName> news = OrderCodec.names(receipt.getOthers()).stream()
                    .filter(name -> others.size() < 2 * HostRegister.MAX_HOSTS && others.add(name))
                    .toList();
            receipts.put(
                    sender.name(),
                    Receipt.newBuilder()
                            .setRefusal(text(receipt.getRefusal()))
                            .setSuperseded(receipt.getSuperseded())
                            .setNumber(receipt.getNumber())
                            .setKeys(OrderCodec.lines(OrderCodec.fingerprints(receipt.getKeys())))
                            .setAcceptsKeys(receipt.getAcceptsKeys())
                            .setBox(
                                    receipt.getBox().size() == KeyBox.PUBLIC_BYTES
                                            ? receipt.getBox()
                                            : ByteString.EMPTY)
                            .setOthers(OrderCodec.lines(news))
                            .setSettings(keepsLines ? receipt.getSettings() : "")
                            .setRisks(texts(receipt.getRisks()))
                            .setPending(receipt.getPending())
                            .setOwn(texts(receipt.getOwn()))
                            .setAttempt(receipt.getAttempt())
                            .setVoters(receipt.getVoters())
                            .setLosses(texts(receipt.getLosses()))
                            .build());
        }

        void tick() {
            if (least.isPresent() && link.now() - startedAt >= least.get().toNanos()) {
                open.values().stream()
                        .map(Letter::to)
                        .filter(host -> !hosts.isHeard(host.name()))
                        .forEach(round::answered);
            }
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

        /**
         * Makes one attempt to send a signed request, such as to rotate the mesh key, to the host {@code to}. The
         * receiver is addressed by boot id (the id of an agent run), which is looked up for each attempt, because it
         * changes when the receiver's agent restarts.
         */
        private void transmit(HostEntry to, Attempt attempt) {
            HostEntry latest = hosts.find(to.name()).orElse(to);
            boolean sameKey = latest.node().key().equals(to.node().key());
            long boot = sameKey && !latest.isGone() ? latest.boot() : to.boot();
            link.send(boot, FrameType.ORDER, letterTo(to).order.toByteArray(), attempt);
        }
    }
}
