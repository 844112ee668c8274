package io.onlink.feature.encryption.ipsec;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.status.PairStatus;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Two nodes in simulated time. Both send traffic at every tick and between any two changes of their kernels. Passes run
 * only after an event or when they asked for it, so a forgotten timer shows.
 */
final class TwoNodes {
    static final Set<Feature> OFF = Set.of();
    static final Set<Feature> PREFER = Set.of(Feature.ENCRYPT);
    static final Set<Feature> REQUIRE = Set.of(Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED);

    /** These are the features of a host with {@code auto}, during its trial of {@code require}, and after that. */
    static final Set<Feature> AUTO = Set.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.PLAIN_IN_PRIVATE);

    static final Set<Feature> TRYING = Set.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.PREFERS_ENCRYPTION);
    static final Set<Feature> STRICT = Set.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED);

    private static final int TICKS_PER_SECOND = 10;
    private static final int TEST_PORT = 40_000;

    final Random random;
    final Host a = new Host("a", "192.0.2.1");
    final Host b = new Host("b", "192.0.2.2");

    /** Share of messages that are lost; the same share arrives a second time, up to 20 s late. */
    double messageFaults;

    /** Share of changes that a kernel refuses. */
    double kernelFaults;

    /** Gets the faults for which a message was dropped. */
    Consumer<Throwable> dropped = fault -> {
        throw new AssertionError(fault);
    };

    /** Runs whenever a node creates a key. */
    Runnable newKey = () -> {};

    /** Changes each message on its way. */
    UnaryOperator<EspMessage> alter = message -> message;

    int lost;
    int readable;
    int messages;

    private final Map<Long, List<Runnable>> events = new HashMap<>();
    private long tick;

    TwoNodes(long seed) {
        random = new Random(seed) {
            private static final long serialVersionUID = 1;

            @Override
            public void nextBytes(byte[] key) {
                newKey.run();
                super.nextBytes(key);
            }
        };
    }

    void run(double seconds) {
        for (int i = 0; i < seconds * TICKS_PER_SECOND; i++) {
            tick++;
            events.getOrDefault(tick, List.of()).forEach(Runnable::run);
            events.remove(tick);
            a.tick();
            b.tick();
        }
    }

    /** Runs until all has settled, and counts from 0. */
    void settle() {
        run(60);
        lost = 0;
        readable = 0;
        messages = 0;
    }

    private void within(int ticks, Runnable event) {
        events.computeIfAbsent(tick + 1 + random.nextInt(ticks), any -> new ArrayList<>())
                .add(event);
    }

    final class Host implements EspReconciler.Network {
        final Ipv4 nodeIp;
        final FakeEspKernel kernel = new FakeEspKernel();

        /** Whether the network drops the ESP that this host sends. */
        boolean espDropped;

        boolean routed = true;
        boolean onVti;
        EspReconciler.Result result;

        private final NodeName name;
        private final Map<Ipv4, EspReconciler.Received> inbox = new HashMap<>();
        private EspReconciler agent;
        private Advertisement self;
        private Advertisement heard;
        private Map<Ipv4, EspPeer> lastPeers;
        private boolean pathDown;
        private boolean woken;

        Host(String name, String nodeIp) {
            this.name = new NodeName(name);
            this.nodeIp = Ipv4.parse(nodeIp);
            kernel.refuses = () -> {
                sendTraffic();
                return random.nextDouble() < kernelFaults;
            };
        }

        Host other() {
            return name.equals(a.name) ? b : a;
        }

        PairStatus status() {
            return result.pairs().get(other().nodeIp);
        }

        /** Starts or restarts the agent. */
        void start(Set<Feature> setting) {
            kill();
            Set<Feature> features = new HashSet<>(setting);
            if (!setting.isEmpty() || !kernel.states.isEmpty() || !kernel.policies.isEmpty()) {
                features.add(Feature.KEY_EXCHANGE);
                agent = new EspReconciler(
                        new EspSettings(nodeIp, features, TEST_PORT, List.of(), List.of()), kernel, this, random);
            }
            self = new Advertisement(
                    name,
                    new Run(random.nextLong(), 1, 5114, "test", Optional.empty()),
                    new Claim(nodeIp, List.of(), 1, GrantToken.NONE, false, Reservations.NONE),
                    new Capabilities(features, Attachment.NONE));
            woken = true;
            within(20, () -> heard = other().self);
        }

        void kill() {
            agent = null;
            self = null;
            heard = null;
            inbox.clear();
            within(20, () -> other().heard = self);
        }

        void flush() {
            kernel.states.clear();
            kernel.policies.clear();
            if (agent != null) {
                agent.changedByOthers();
            }
            woken = true;
        }

        void rekey() {
            if (agent != null) {
                agent.rekey();
                woken = true;
            }
        }

        private PairMode mode() {
            return self == null || heard == null
                    ? PairMode.PLAIN
                    : PairMode.of(self.features(), heard.features(), false);
        }

        /** Changes the setting within the run. The other node hears of it up to two seconds later. */
        void change(Set<Feature> setting) {
            if (agent != null) {
                self = self.featuring(setting);
                agent.configure(new EspSettings(nodeIp, setting, TEST_PORT, List.of(), List.of()));
                woken = true;
                within(20, () -> other().heard = self);
            }
        }

        private void tick() {
            long now = tick * TimeUnit.SECONDS.toNanos(1) / TICKS_PER_SECOND;
            Map<Ipv4, EspPeer> peers =
                    routed ? Map.of(other().nodeIp, new EspPeer(heard, mode(), pathDown, onVti)) : Map.of();
            if (agent != null && (woken || !inbox.isEmpty() || !peers.equals(lastPeers) || now >= result.nextPass())) {
                woken = false;
                lastPeers = peers;
                try {
                    result = agent.reconcile(peers, inbox, now);
                } catch (KernelException e) {
                    throw new AssertionError(e);
                }
                inbox.clear();
            }
            sendTraffic();
        }

        private void sendTraffic() {
            Outer outer = Outer.ALL.get(random.nextInt(Outer.ALL.size()));
            transmit(outer.protocol(), 1, outer.port(), arrived -> {
                pathDown = !arrived;
                lost += arrived ? 0 : 1;
            });
        }

        private void transmit(int protocol, int srcPort, int dstPort, Consumer<Boolean> outcome) {
            FakeEspKernel.Packet packet = kernel.send(
                            new EspPolicy.Selector(true, nodeIp, other().nodeIp, protocol, srcPort, dstPort, 0))
                    .orElse(null);
            if (packet == null || (packet.state() != null && espDropped)) {
                outcome.accept(false);
            } else {
                readable += packet.state() == null ? 1 : 0;
                within(5, () -> outcome.accept(other().kernel.receive(packet)));
            }
        }

        @Override
        public void dropped(Ipv4 from, Throwable fault) {
            dropped.accept(fault);
        }

        @Override
        public void test(Advertisement to) {
            transmit(17, TEST_PORT, to.gossipPort(), arrived -> {});
        }

        @Override
        public void send(Advertisement to, EspMessage message) {
            assertThat(to.features()).contains(Feature.KEY_EXCHANGE);
            messages++;
            var received = new EspReconciler.Received(
                    self.boot(), alter.apply(EspMessage.decode(message.encode()).orElseThrow()));
            Runnable deliver = () -> {
                if (other().self != null && to.boot() == other().self.boot()) {
                    other().inbox.put(nodeIp, received);
                }
            };
            if (random.nextDouble() >= messageFaults) {
                within(3, deliver);
            }
            if (random.nextDouble() < messageFaults) {
                within(20 * TICKS_PER_SECOND, deliver);
            }
        }
    }
}
