package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.status.PairStatus;
import io.onlink.feature.encryption.ipsec.EspMessage;
import io.onlink.feature.encryption.ipsec.EspPolicy;
import io.onlink.feature.encryption.ipsec.EspProtection;
import io.onlink.feature.encryption.ipsec.EspReconciler;
import io.onlink.feature.encryption.ipsec.EspSettings;
import io.onlink.feature.encryption.ipsec.FakeEspKernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/** Runs the passes of one agent's {@link EspProtection} in virtual time, as {@code EncryptionThread} does. */
final class SimEncryption implements EspReconciler.Network {
    private static final long POLL = 2 * VirtualTime.SECOND;
    private static final long PAUSE = 20 * VirtualTime.MILLI;
    private static final int PACKETS_PER_TEST = 3;
    private static final int TEST_PORT = 40_000;
    private static final int UDP = 17;

    final EspProtection protection;
    private final World world;
    private final SimHost host;
    private final SimAgent agent;
    private final SplittableRandom random;
    private Map<Ipv4, PairStatus> pairs = Map.of();

    /** When the next pass is due without an event, on the agent's clock. */
    private long dueAt;

    private boolean woken;

    SimEncryption(World world, SimHost host, SimAgent agent, SplittableRandom random) {
        this.world = world;
        this.host = host;
        this.agent = agent;
        this.random = random;
        List<Outer> shared = List.of(Outer.IPIP, Outer.FOU);
        EspSettings settings = new EspSettings(
                host.ip, host.setup.features(false), TEST_PORT, shared, host.setup.requires() ? shared : List.of());
        this.protection = new EspProtection(
                new EspReconciler(settings, host.ipsec, this, random), () -> settings, agent::now, this::passed);
    }

    /** Takes over what a previous run has left. */
    void start() throws KernelException {
        protection.pass();
        poll();
    }

    void afterPass(PassReport report) {
        protection.observe(report.result(), report.peers(), report.paths(), false);
        wake();
    }

    private void poll() {
        agent.runAfter(POLL, () -> {
            if (dueAt - agent.now() <= 0 || protection.hasNews()) {
                wake();
            }
            poll();
        });
    }

    /** The thread has its own pace, so the loop may run first. */
    private void wake() {
        if (!woken) {
            woken = true;
            agent.runAfter(random.nextLong(PAUSE), this::pass);
        }
    }

    private void pass() {
        woken = false;
        try {
            protection.pass();
        } catch (KernelException e) {
            dueAt = agent.now();
        }
    }

    private void passed(EspReconciler.Result result) {

        pairs = result.pairs();
        dueAt = result.nextPass();
        long due = dueAt;
        agent.runAfter(due - agent.now(), () -> {
            if (dueAt == due) {
                wake();
            }
        });
        Objects.requireNonNull(agent.paths()).paths.esp(pairs);
    }

    boolean sendsEsp(Ipv4 peer) {
        PairStatus status = pairs.get(peer);
        return status != null && status.sendsEsp();
    }

    /** Whether the agent reports the pair as encrypted. */
    boolean isEncrypted(Ipv4 peer) {
        PairStatus status = pairs.get(peer);
        return status != null && status.kind() == PairStatus.Kind.ENCRYPTED;
    }

    /** The message is sealed for one run of the peer. */
    @Override
    public void send(Advertisement to, EspMessage message) {
        Ipv4 from = host.ip;
        EspReconciler.Received received = new EspReconciler.Received(
                agent.boot(), EspMessage.decode(message.encode()).orElseThrow());
        world.network().send(host, to.nodeIp(), target -> {
            SimAgent peer = target.agent;
            SimEncryption theirs = peer != null && peer.boot() == to.boot() ? peer.encryption() : null;
            if (theirs != null) {
                peer.fromKernel(() -> theirs.receive(from, received));
            }
        });
    }

    private void receive(Ipv4 from, EspReconciler.Received received) {
        if (protection.receive(from, received)) {
            wake();
        }
    }

    @Override
    public void test(Advertisement to) {
        FakeEspKernel.Packet packet = host.ipsec
                .send(new EspPolicy.Selector(true, host.ip, to.nodeIp(), UDP, TEST_PORT, to.gossipPort(), 0))
                .orElse(null);
        for (int i = 0; packet != null && i < PACKETS_PER_TEST; i++) {
            world.network().send(host, to.nodeIp(), target -> {
                if (world.network().carries(host, target, Outer.ESP)) {
                    target.ipsec.receive(packet);
                }
            });
        }
    }

    @Override
    public void dropped(Ipv4 from, Throwable fault) {
        world.invariants().violated(host + " cannot handle a key message from " + from + ": " + fault);
    }
}
