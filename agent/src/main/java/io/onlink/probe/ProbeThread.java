package io.onlink.probe;

import io.onlink.crypto.Keyring;
import io.onlink.crypto.ProbeMac;
import io.onlink.guard.DroppedSource;
import io.onlink.host.Forwarding;
import io.onlink.inet.Family;
import io.onlink.inet.Ip;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.TunnelSocket;
import io.onlink.mesh.NodeName;
import io.onlink.route.Device;
import io.onlink.route.Hop;
import io.onlink.route.KernelException;
import io.onlink.route.Trial;
import io.onlink.status.PathStatus;
import io.onlink.status.PathVerdict;
import io.onlink.thread.InputFaults;
import io.onlink.thread.Worker;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Prober} on a UDP socket in the tunnel, on its own thread. The thread sleeps until a packet arrives or a
 * probe is due. All other threads use the prober under this object's lock.
 */
public final class ProbeThread implements AutoCloseable {
    /** UDP port of probes on the tunnel's address. Gossip has its own, because it may listen on all addresses. */
    public static final int PORT = 5116;

    private static final String MAC_PURPOSE = "probe";
    private static final String TRIAL_PURPOSE = "trial";
    private static final long RETRY = TimeUnit.SECONDS.toNanos(1);

    /** How often to ask the packet guard what it drops, while a peer does not answer. */
    private static final long GUARD_INTERVAL = TimeUnit.SECONDS.toNanos(2);

    private static final Logger LOG = LoggerFactory.getLogger(ProbeThread.class);

    private final TunnelSocket.Place place;
    private final Prefix subnet;
    private final Callbacks callbacks;
    private final Prober prober = new Prober(new SecureRandom(), System.nanoTime());
    private final HostQuestions hostQuestions;
    private final Thread thread = Worker.thread("onlink-probe", this::run);
    private final Trials trials;
    private final FallbackWindows fallbacks = new FallbackWindows();
    /** Tunnel packets to each node IP since {@link #takeSent}. */
    private final Map<Ipv4, Integer> sent = new HashMap<>();

    private LongSupplier overloadDelay = () -> 0;
    private ProbeMac mac;
    private ProbeMac trialMac;

    /** Whether probes use other links than that of {@link #place}. The socket is then bound to none. */
    private volatile boolean allLinks;

    /** A socket that is bound to the tunnel would skip the route that takes the packets of workloads. */
    private volatile boolean shadowed;

    private List<Target> targets = List.of();
    private int tunnelMtu;
    private Map<NodeName, Integer> routeMtus = Map.of();
    private long revision;
    private @Nullable TunnelSocket socket;

    /** Why probes cannot be sent; empty if they can. */
    private String problem = "";

    /** Whether the loop asks for blocked paths. If not, they need no pass. */
    private boolean hasFallback;

    private boolean closed;

    /** When the packet guard was last asked. Only the probe thread uses it. */
    private long guardAskedAt = System.nanoTime() - GUARD_INTERVAL;

    /**
     * What the probe thread needs from the rest of the agent. It may hold the lock for the last two.
     *
     * @param changed called when a path MTU or the result of a trial has changed, or a path is blocked
     * @param droppedSources what this host's packet guard has dropped lately
     * @param missesReplies tells a peer by gossip that its probes arrive here, because it does not receive the replies
     * @param authenticated takes the node IP of a peer whose packet has a valid MAC
     * @param verdicts called when a path is no longer ok, or probes cannot be sent
     */
    public record Callbacks(
            Runnable changed,
            Supplier<Set<DroppedSource>> droppedSources,
            Consumer<NodeName> missesReplies,
            Consumer<Ipv4> authenticated,
            Runnable verdicts) {}

    private ProbeThread(TunnelSocket.Place place, Prefix subnet, Keyring keys, Callbacks callbacks) {
        this.place = place;
        this.subnet = subnet;
        this.mac = new ProbeMac(keys, MAC_PURPOSE);
        this.trialMac = new ProbeMac(keys, TRIAL_PURPOSE);
        this.callbacks = callbacks;
        this.hostQuestions = new HostQuestions(place.port());
        this.trials = new Trials(new SecureRandom(), hostQuestions::isAsking, System.nanoTime());
    }

    /** Starts in the calling thread's network namespace, without any peers. The address of the place is the tunnel address of the subnet. */
    public static ProbeThread start(TunnelSocket.Place place, Prefix subnet, Keyring keys, Callbacks callbacks) {
        ProbeThread probing = new ProbeThread(place, subnet, keys, callbacks);
        probing.thread.start();
        return probing;
    }

    /** Sets the source of the least time between two probes, in nanoseconds. It is 0 unless this host is overloaded. */
    public synchronized void overloadDelay(LongSupplier nanos) {
        overloadDelay = nanos;
    }

    /** See {@link Prober#avoidFragments}. */
    public synchronized void avoidFragments(boolean avoid) {
        prober.avoidFragments(avoid);
    }

    /** Replaces the keys. */
    public synchronized void keyring(Keyring keys) {
        trialMac = new ProbeMac(keys, TRIAL_PURPOSE);
        mac = new ProbeMac(keys, MAC_PURPOSE);
    }

    /** Replaces the peers and the tunnel's MTU in bytes; 0 if there is no tunnel now, which keeps the last MTU. */
    public synchronized void peers(List<Target> peers, int mtu) {
        int newMtu = mtu == 0 ? tunnelMtu : mtu;
        if (newMtu == 0 || (newMtu == tunnelMtu && peers.equals(targets))) {
            return;
        }
        targets = List.copyOf(peers);
        tunnelMtu = newMtu;
        prober.peers(targets, tunnelMtu, System.nanoTime());
        trials.peers(targets, System.nanoTime());
        fallbacks.retain(peer -> prober.path(peer, System.nanoTime())
                .filter(ProbeThread::isBlocked)
                .isPresent());
        routeMtus = prober.routeMtus();
        wake();
    }

    /** The MTU in bytes for the routes to a peer, 0 for the tunnel's own; empty until it is measured through that link. */
    public synchronized OptionalInt mtuTo(NodeName peer, String link) {
        Integer known = prober.target(peer).map(Target::link).equals(Optional.of(link)) ? routeMtus.get(peer) : null;
        return known == null ? OptionalInt.empty() : OptionalInt.of(known);
    }

    /** The peer as of the last pass. */
    public synchronized Optional<Target> target(NodeName peer) {
        return prober.target(peer);
    }

    /** Sets whether packets of peers use other links than the one given at the start. */
    public synchronized void allLinks(boolean all) {
        if (all != allLinks) {
            allLinks = all;
            wake();
        }
    }

    /** Sets what this host does with the packets of workloads. */
    public synchronized void forwarding(Forwarding now) {
        trials.forwarding(now);
        if (shadowed != now.shadowed()) {
            shadowed = now.shadowed();
            wake();
        }
    }

    /** The result of the trials of a carrier, by the id of its format. */
    public synchronized Trial trial(NodeName peer, int carrier) {
        return trials.result(peer, carrier);
    }

    /** Whether probes through the carrier in use are answered. */
    public synchronized Trial inUse(NodeName peer) {
        return problem.isEmpty() ? prober.inUse(peer) : Trial.UNKNOWN;
    }

    /** Whether the path to a peer is blocked, and it is time to try a fallback. */
    public synchronized boolean blocked(NodeName peer) {
        hasFallback = true;
        return fallbacks.isOpen(peer);
    }

    private static boolean isBlocked(PathStatus path) {
        return path.verdict() == PathVerdict.PROTOCOL_4_DROPPED || path.verdict() == PathVerdict.ONE_WAY;
    }

    /** The peer reports by gossip that our probes reach it. */
    public synchronized void heardThere(NodeName peer) {
        prober.heardThere(peer, System.nanoTime());
    }

    /** Every path. While probes cannot be sent, all are unknown. */
    public synchronized List<PathStatus> paths() {
        List<PathStatus> paths = prober.paths(System.nanoTime());
        return problem.isEmpty()
                ? paths
                : paths.stream().map(path -> path.unknown(problem)).toList();
    }

    /** The paths that are known not to be ok. */
    public synchronized List<PathStatus> troubled() {
        return problem.isEmpty() ? prober.troubled(System.nanoTime()) : List.of();
    }

    /** Adds the numbers of packets that were sent to each node IP since the last call. */
    public synchronized void takeSent(Map<Ipv4, Integer> sums) {
        sent.forEach((nodeIp, packets) -> sums.merge(nodeIp, packets, Integer::sum));
        sent.clear();
    }

    /** See {@link Prober#traffic}. */
    public synchronized void traffic(Flows flows) {
        if (!flows.answered().isEmpty() || !flows.unanswered().isEmpty()) {
            prober.traffic(flows, System.nanoTime());
            wake();
        }
    }

    /** Whether probes can be sent and answered. */
    public synchronized boolean isUp() {
        return socket != null && problem.isEmpty();
    }

    public synchronized Prober.Counts counts() {
        return prober.counts();
    }

    /** Why probes cannot be sent; empty if they can. */
    public synchronized String problem() {
        return problem;
    }

    private void run() {
        while (!isClosed()) {
            boolean unbound = allLinks || shadowed;
            TunnelSocket.Place here = unbound ? new TunnelSocket.Place("", place.address(), place.port()) : place;
            try (TunnelSocket open = TunnelSocket.open(here, Prober.MAX_SIZE)) {
                socket(open);
                while (!isClosed() && unbound == (allLinks || shadowed)) {
                    open.await(untilDue());
                    step(open);
                }
            } catch (KernelException e) {
                waitToRetry("cannot probe through the tunnel: " + e.text());
            } finally {
                socket(null);
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized void socket(@Nullable TunnelSocket open) {
        socket = open;
        problem = open == null ? problem : "";
    }

    private synchronized void waitToRetry(String reason) {
        problem = reason;
        prober.changes();
        callbacks.verdicts().run();
        long until = System.nanoTime() + RETRY;
        try {
            for (long rest = RETRY; rest > 0 && !closed; rest = until - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, rest);
            }
        } catch (InterruptedException e) {
            closed = true;
        }
    }

    /**
     * Asks a host for an answer through the tunnel; see {@link HostQuestions}.
     *
     * @return empty if none of these subnets is routed to that node IP
     */
    public synchronized Optional<CompletableFuture<Boolean>> ask(Ipv4 nodeIp, List<Prefix> subnets) {
        long now = System.nanoTime();
        wake();
        return prober.address(nodeIp, subnets).map(address -> hostQuestions.ask(address, now));
    }

    /** The address that {@link #ask} asks. */
    public synchronized Optional<Ip> address(Ipv4 nodeIp, List<Prefix> subnets) {
        return prober.address(nodeIp, subnets);
    }

    private synchronized long untilDue() {
        long now = System.nanoTime();
        return Math.min(prober.next() - now, Math.min(hostQuestions.idle(now), trials.idle(now)));
    }

    /** Handles what has arrived and sends what is due. */
    private void step(TunnelSocket open) throws KernelException {
        boolean changed;
        List<NodeName> missingReplies;
        askGuard();
        synchronized (this) {
            prober.minInterval(overloadDelay.getAsLong());
            Receiver receiver = new Receiver(open);
            try {
                open.receive(receiver);
            } catch (RuntimeException | Error fault) {
                InputFaults.PROBE.dropped("a packet to " + place.address(), fault);
            }
            if (receiver.failure != null) {
                throw receiver.failure;
            }
            for (ProbeRequest probe : prober.tick(System.nanoTime())) {
                send(open, probe.to(), prober.packet(probe));
            }
            for (HostQuestions.Packet question : hostQuestions.due(System.nanoTime())) {
                Ip host = question.to();
                send(open, host, question.port(), prober.hostQuestion(host, System.nanoTime()));
            }
            trials.due(System.nanoTime()).forEach(trial -> send(open, trial));
            List<PathStatus> changes = prober.changes();
            changes.stream()
                    .filter(path -> path.verdict() == PathVerdict.OK)
                    .forEach(path -> LOG.info("path to {}: ok", path.peer()));
            if (changes.stream().anyMatch(path -> path.verdict() != PathVerdict.OK)) {
                callbacks.verdicts().run();
            }
            missingReplies = prober.missingReplies();
            changed = takeMtus();
            long now = System.nanoTime();
            changes.forEach(path -> fallbacks.blocked(path.peer(), isBlocked(path), now));
            changes.stream().filter(PathStatus::down).forEach(path -> trials.hurry(path.peer(), now));
            trials.invitations().forEach(peer -> fallbacks.invited(peer, now));
            changed |= trials.changed();
            changed |= fallbacks.advance(now) && hasFallback;
        }
        if (changed) {
            callbacks.changed().run();
        }
        missingReplies.forEach(callbacks.missesReplies());
    }

    /**
     * Takes over new measurements, and returns whether they need a pass. Most only confirm the tunnel's MTU. Of these,
     * the first and the last get a pass, in which the host check learns that packets arrive.
     */
    private boolean takeMtus() {
        if (prober.revision() == revision) {
            return false;
        }
        revision = prober.revision();
        Map<NodeName, Integer> before = routeMtus;
        routeMtus = prober.routeMtus();
        return before.isEmpty()
                || routeMtus.size() == targets.size()
                || routeMtus.entrySet().stream()
                        .anyMatch(measured -> !measured.getValue()
                                .equals(before.getOrDefault(
                                        measured.getKey(), prober.installedMtu(measured.getKey()))));
    }

    /** Reads the kernel without the lock, so that no other thread has to wait. */
    private void askGuard() {
        long now = System.nanoTime();
        if (now - guardAskedAt < GUARD_INTERVAL || !hasSuspects()) {
            return;
        }
        guardAskedAt = now;
        Set<DroppedSource> dropped = callbacks.droppedSources().get();
        synchronized (this) {
            prober.dropped(dropped, System.nanoTime());
        }
    }

    private synchronized boolean hasSuspects() {
        return prober.hasSuspects();
    }

    private void send(TunnelSocket open, Ip to, Packet packet) throws KernelException {
        send(open, to, place.port(), packet);
    }

    private void send(TunnelSocket open, Ip to, int port, Packet packet) throws KernelException {
        if (!prober.isDirect(to)) {
            count(to);
        }
        boolean large = !packet.reply() && packet.size() > Family.IPV6.minMtu();
        open.ecn(large && prober.marksProbes(to) ? Hop.PROBE_ECN : 0);
        open.send(to, port, packet.encode(mac, new Packet.Addresses(place.address(), to)), packet.length(to.family()));
    }

    private void count(Ip to) {
        prober.nodeIp(to).ifPresent(nodeIp -> sent.merge(nodeIp, 1, Integer::sum));
    }

    private void send(TunnelSocket open, Trials.Send trial) {
        if (trial.link().isEmpty() || trial.link().startsWith(Device.PREFIX)) {
            count(trial.to());
        }
        Ip from = trial.from(subnet);
        open.sendThrough(
                trial.link().isEmpty() ? place.tunnel() : trial.link(),
                from,
                trial.to(),
                place.port(),
                trial.packet().encode(trialMac, new Packet.Addresses(from, trial.to())));
    }

    /** Passes what the socket receives to the prober; the caller holds the lock. */
    private final class Receiver implements TunnelSocket.Listener {
        private final TunnelSocket open;
        private @Nullable KernelException failure;

        Receiver(TunnelSocket open) {
            this.open = open;
        }

        @Override
        public void datagram(Ip from, byte[] head, int length) {
            Packet.Addresses addresses = new Packet.Addresses(from, place.address());
            Optional<Packet> decoded = Packet.decode(mac, head, length, addresses);
            if (decoded.isEmpty()) {
                Packet.decode(trialMac, head, length, addresses)
                        .flatMap(trial -> trials.received(from, trial, System.nanoTime()))
                        .ifPresent(reply -> send(open, reply));
            }
            decoded.flatMap(packet -> prober.nodeIp(from)).ifPresent(callbacks.authenticated());
            decoded.ifPresent(packet -> hostQuestions.answered(from));
            decoded.flatMap(packet -> prober.received(from, packet, System.nanoTime()))
                    .ifPresent(reply -> {
                        try {
                            send(open, from, reply);
                        } catch (KernelException e) {
                            failure = e;
                        }
                    });
        }

        @Override
        public void refused(Ip to, int port) {
            hostQuestions.answered(to);
            trials.refused(to, System.nanoTime());
            if (port == place.port()) {
                prober.portClosed(to, System.nanoTime());
            }
        }

        @Override
        public void tooBig(Ip to, int bytes) {
            prober.tooBig(to, bytes, System.nanoTime());
        }
    }

    private void wake() {
        if (socket != null) {
            socket.wake();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
            wake();
        }
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
