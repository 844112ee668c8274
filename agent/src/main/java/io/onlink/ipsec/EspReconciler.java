package io.onlink.ipsec;

import io.onlink.crypto.EphemeralKey;
import io.onlink.inet.Ipv4;
import io.onlink.mesh.Advertisement;
import io.onlink.route.KernelException;
import io.onlink.status.PairStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs passes over all pairs: reads the kernel, lets each pair change it, and sends their messages. Not thread-safe. */
public final class EspReconciler {
    /** Longest time between passes. The volume of each key is checked that often. */
    private static final long RESYNC = TimeUnit.SECONDS.toNanos(30);

    private static final long RETRY = TimeUnit.SECONDS.toNanos(2);

    /** How long keys outlast the routes of a peer, so that it is still encrypted after a short outage. */
    private static final long LINGER = TimeUnit.MINUTES.toNanos(10);

    private final EspSettings settings;
    private final EspKernel kernel;
    private final Network network;
    private final RandomGenerator random;
    private final Map<Ipv4, Pair> pairs = new HashMap<>();
    private final Map<Ipv4, Long> forgetAt = new HashMap<>();
    private boolean linger = true;
    private long passes;
    private long keyChanges;

    /** The way to the peers. Anything may be lost, duplicated or reordered. */
    public interface Network {
        /** Sends a message inside the sealed session with this run of the peer. */
        void send(Advertisement to, KeyMessage message);

        /** Sends a UDP packet from {@link EspSettings#testPort} to the peer's gossip port. */
        void test(Advertisement to);

        /** Reports that the newest message of a peer was dropped, because acting on it has failed. */
        void dropped(Ipv4 from, Throwable fault);
    }

    /** A message from the run with this boot id. */
    public record Received(long boot, KeyMessage message) {}

    /**
     * The state after a pass.
     *
     * @param pairs by the peer's node IP
     * @param keyChanges how often a new sending key came into use in this run
     * @param nextPass when the next pass is due if nothing happens, on the caller's clock
     */
    public record Result(Map<Ipv4, PairStatus> pairs, long keyChanges, long nextPass) {}

    /** Outside of tests, the generator must be a secure one. */
    public EspReconciler(EspSettings settings, EspKernel kernel, Network network, RandomGenerator random) {
        this.settings = settings;
        this.kernel = kernel;
        this.network = network;
        this.random = random;
    }

    EspSettings settings() {
        return settings;
    }

    /** Makes the next pass start to replace all keys. */
    public void rekey() {
        pairs.values().forEach(Pair::rekey);
    }

    /** Sets whether keys outlast the routes of their peer. */
    public void linger(boolean on) {
        linger = on;
    }

    /**
     * Runs one pass. If the kernel refuses a change for one peer, the others continue.
     *
     * @param peers all node IPs that have routes or are about to get some
     * @param inbox the newest message from each node IP since the last pass
     * @param now nanoseconds of a monotonic clock
     * @throws KernelException if the kernel cannot be read, or refuses the policies for strangers
     */
    public Result reconcile(Map<Ipv4, EspPeer> peers, Map<Ipv4, Received> inbox, long now) throws KernelException {
        Timers timers = new Timers(now, RESYNC);
        passes++;
        Map<Ipv4, Installed> installed = Installed.read(kernel, settings.self());
        Policies strangers = new Policies(settings, Ipv4.ANY);
        strangers.enforce(settings.closed());
        installed.getOrDefault(Ipv4.ANY, Installed.NOTHING).change(kernel, strangers.list(), state -> false);

        Set<Ipv4> addresses = new TreeSet<>(peers.keySet());
        addresses.addAll(pairs.keySet());
        addresses.addAll(installed.keySet());
        addresses.remove(Ipv4.ANY);
        forgetAt.keySet().removeAll(peers.keySet());
        Map<Ipv4, PairStatus> statuses = new HashMap<>();
        for (Ipv4 address : addresses) {
            Installed there = installed.getOrDefault(address, Installed.NOTHING);
            if (!peers.containsKey(address)
                    && (!linger || timers.reached(forgetAt.computeIfAbsent(address, any -> now + LINGER)))) {
                there.change(kernel, List.of(), state -> false);
                pairs.remove(address);
                forgetAt.remove(address);
                continue;
            }
            Pair pair = pairs.computeIfAbsent(address, any -> new Pair(settings, address, there, random));
            EspPeer peer = peers.getOrDefault(address, EspPeer.SILENT);
            pair.observe(peer, there, fromRun(peer.agent(), inbox.get(address)));
            statuses.put(address, advanceOrDrop(address, pair, timers));
        }
        return new Result(statuses, keyChanges, timers.nextPass());
    }

    private static @Nullable KeyMessage fromRun(@Nullable Advertisement agent, @Nullable Received received) {
        return agent != null && received != null && received.boot == agent.boot() ? received.message : null;
    }

    /**
     * A pair acts on its peer's newest message in every pass. A fault is thrown only if the message cannot be its cause: there
     * is none, or an exchange without one fails too.
     */
    private PairStatus advanceOrDrop(Ipv4 address, Pair pair, Timers timers) {
        try {
            return advance(pair, timers);
        } catch (RuntimeException | Error fault) {
            if (!pair.dropMessage()) {
                throw fault;
            }
            EphemeralKey.selfTest(random);
            network.dropped(address, fault);
            timers.after(RETRY);
            return pair.conclude("its key message could not be handled; see the log");
        }
    }

    private PairStatus advance(Pair pair, Timers timers) {
        int before = pair.activeSpi();
        try {
            pair.reconcile(kernel, timers);
        } catch (KernelException e) {
            timers.after(RETRY);
            return pair.conclude(e.text());
        }
        if (pair.activeSpi() != before && pair.activeSpi() != 0) {
            keyChanges++;
        }
        pair.send(network, passes, timers);
        return pair.conclude("");
    }
}
