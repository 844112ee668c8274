package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.status.PairStatus;
import io.onlink.linux.model.KernelException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs passes: lets the pairs that have news or a timer change the kernel, and sends their messages. Every 30 s, and after a change by
 * another program, a pass reads the whole kernel and checks all pairs. Not thread-safe.
 */
public final class EspReconciler {
    /** The maximum number of messages of one pass. Each may cost two operations on the curve, and the replies must fit into the socket's buffer. */
    static final int MAX_MESSAGES = 64;

    /** Longest time between dumps. The volume of each key is checked that often. */
    private static final long RESYNC = TimeUnit.SECONDS.toNanos(30);

    /** Least time between dumps after {@link #QUICK_DUMPS} in a row, for each peer. An IKE daemon may change its states all the time. */
    private static final long DUMP_PAUSE = TimeUnit.MICROSECONDS.toNanos(200);

    private static final int QUICK_DUMPS = 4;

    private static final long RETRY = TimeUnit.SECONDS.toNanos(2);

    /** How long keys outlast the routes of a peer, so that it is still encrypted after a short outage. */
    private static final long LINGER = TimeUnit.MINUTES.toNanos(10);

    private EspSettings settings;
    private final EspKernel kernel;
    private final Network network;
    private final RandomGenerator random;
    private final Map<Ipv4, Entry> entries = new LinkedHashMap<>();

    /** The pairs with something to do, the longest waiting first. */
    private final Set<Entry> waiting = new LinkedHashSet<>();

    private final Map<Ipv4, PairStatus> statuses = new HashMap<>();

    /** A copy of {@link #statuses}; null after a change. */
    private @Nullable Map<Ipv4, PairStatus> published;

    private Map<Ipv4, EspPeer> lastPeers = Map.of();
    private long dumpedAt;

    /** From the last dump to the next. */
    private long dumpAfter;

    private int dumpsInARow;
    private int messages;
    private boolean linger = true;
    private long passes;
    private long keyChanges;

    /** The way to the peers. Anything may be lost, duplicated or reordered. */
    public interface Network {
        /** Sends a message inside the sealed session with this run of the peer. */
        void send(Advertisement to, EspMessage message);

        /** Sends a UDP packet from {@link EspSettings#testPort} to the peer's gossip port. */
        void test(Advertisement to);

        /** Reports that the newest message of a peer was dropped, because acting on it has failed. */
        void dropped(Ipv4 from, Throwable fault);
    }

    /** A message from the run with this boot id. */
    public record Received(long boot, EspMessage message) {
        /** This one, unless the earlier one is a newer message of the same run. */
        Received newest(@Nullable Received earlier) {
            return earlier != null && earlier.boot == boot && earlier.message.sequence() > message.sequence()
                    ? earlier
                    : this;
        }
    }

    /**
     * The state after a pass.
     *
     * @param pairs by the peer's node IP; the same object as long as no status changes
     * @param keyChanges how often a new sending key came into use in this run
     * @param nextPass when the next pass is due if nothing happens, on the caller's clock
     */
    public record Result(Map<Ipv4, PairStatus> pairs, long keyChanges, long nextPass) {}

    /** One node IP that has routes, keys or policies. */
    private final class Entry {
        final Ipv4 address;
        final PeerKernel own = new PeerKernel(kernel);

        /** Null without routes. */
        @Nullable
        EspPeer peer;

        @Nullable
        Pair pair;

        /** Its part of the kernel, if it was read or found empty in this pass. */
        @Nullable
        Installed dumped = Installed.NOTHING;

        @Nullable
        Received message;

        /** Whether the peer has begun to require encryption, so that its policies cannot wait for another pass. */
        boolean urgent;

        long dueAt;
        OptionalLong forgetAt = OptionalLong.empty();

        Entry(Ipv4 address) {
            this.address = address;
        }
    }

    /** Outside of tests, the generator must be a secure one. */
    public EspReconciler(EspSettings settings, EspKernel kernel, Network network, RandomGenerator random) {
        this.settings = settings;
        this.kernel = kernel;
        this.network = network;
        this.random = random;
    }

    /** Takes this node's present settings. After a change, the next pass checks all pairs. */
    public void configure(EspSettings now) {
        dumpAfter = now.equals(settings) ? dumpAfter : 0;
        settings = now;
    }

    /** Makes the next pass start to replace all keys. */
    public void rekey() {
        waiting.addAll(entries.values());
        waiting.stream().map(entry -> entry.pair).filter(Objects::nonNull).forEach(Pair::rekey);
    }

    /** Another program has changed states or policies. */
    public void changedByOthers() {
        dumpAfter = dumpsInARow < QUICK_DUMPS ? 0 : Math.min(dumpAfter, (entries.size() - 1) * DUMP_PAUSE);
    }

    /** Sets whether keys outlast the routes of their peer. */
    public void linger(boolean on) {
        if (on != linger) {
            waiting.addAll(entries.values());
        }
        linger = on;
    }

    /**
     * Runs one pass. If the kernel refuses a change for one peer, the others continue.
     *
     * @param peers all node IPs that have routes or are about to get some; must not change afterwards
     * @param inbox the newest message from each node IP since the last pass
     * @param now nanoseconds of a monotonic clock
     * @throws KernelException if the kernel cannot be read, or refuses the policies for strangers
     */
    @SuppressWarnings("ReferenceEquality") // most passes get the same peers again
    public Result reconcile(Map<Ipv4, EspPeer> peers, Map<Ipv4, Received> inbox, long now) throws KernelException {
        if (passes == 0 || now - dumpedAt >= dumpAfter) {
            dump(now);
        }
        if (peers != lastPeers) {
            follow(peers);
        }
        passes++;
        messages = 0;
        for (Entry entry : entries.values()) {
            Received received = inbox.get(entry.address);
            entry.message = received == null ? entry.message : received.newest(entry.message);
            if (received != null || entry.dueAt - now <= 0) {
                waiting.add(entry);
            }
        }
        for (Entry entry : List.copyOf(waiting)) {
            if (messages < MAX_MESSAGES || entry.dumped != null || entry.urgent) {
                visit(entry, now);
            }
        }
        long wait = waiting.isEmpty() ? dumpedAt + dumpAfter - now : 0;
        for (Entry entry : entries.values()) {
            wait = Math.min(wait, entry.dueAt - now);
        }
        published = published == null ? new HashMap<>(statuses) : published;
        return new Result(published, keyChanges, now + Math.max(0, wait));
    }

    private void dump(long now) throws KernelException {
        Map<Ipv4, Installed> installed = Installed.read(kernel, settings.self());
        Policies strangers = new Policies(settings, Ipv4.ANY, false);
        strangers.enforce(settings.closed());
        installed.getOrDefault(Ipv4.ANY, Installed.NOTHING).change(kernel, strangers.list(), state -> false);
        installed.remove(Ipv4.ANY);
        installed.keySet().forEach(address -> entries.computeIfAbsent(address, Entry::new));
        for (Entry entry : entries.values()) {
            entry.dumped = entry.own.dumped(installed.getOrDefault(entry.address, Installed.NOTHING));
            waiting.add(entry);
        }
        dumpsInARow = now - dumpedAt > 2 * DUMP_PAUSE * entries.size() ? 1 : dumpsInARow + 1;
        dumpedAt = now;
        dumpAfter = RESYNC;
    }

    private void follow(Map<Ipv4, EspPeer> peers) {
        kernel.expect(peers.size());
        peers.keySet().forEach(address -> entries.computeIfAbsent(address, Entry::new));
        for (Entry entry : entries.values()) {
            EspPeer peer = peers.get(entry.address);
            if (!Objects.equals(peer, entry.peer)) {
                entry.urgent |= peer != null && peer.requires() && (entry.peer == null || !entry.peer.requires());
                entry.peer = peer;
                waiting.add(entry);
            }
        }
        lastPeers = peers;
    }

    /** After {@link #MAX_MESSAGES}, a pair only gets its policies, and waits for the next pass. */
    private void visit(Entry entry, long now) throws KernelException {
        Timers timers = new Timers(now, 2 * RESYNC);
        Installed there = entry.dumped != null ? entry.dumped : new Installed(entry.own.states(), entry.own.policies());
        entry.dumped = null;
        entry.urgent = false;
        entry.forgetAt =
                entry.peer != null ? OptionalLong.empty() : OptionalLong.of(entry.forgetAt.orElse(now + LINGER));
        if (entry.forgetAt.isPresent() && (!linger || timers.reached(entry.forgetAt.getAsLong()))) {
            forget(entry, there);
            return;
        }
        Pair pair = entry.pair == null ? new Pair(settings, entry.address, there, random) : entry.pair;
        EspPeer peer = entry.peer == null ? EspPeer.SILENT : entry.peer;
        pair.observe(settings, peer, there, fromRun(peer.agent(), entry.message));
        entry.pair = pair;
        entry.message = null;
        if (messages < MAX_MESSAGES) {
            waiting.remove(entry);
        }
        PairStatus status = advanceOrDrop(entry, pair, timers);
        published = status.equals(statuses.put(entry.address, status)) ? published : null;
        // The rules act on what the kernel had before the pass, so a change needs another one.
        entry.dueAt = entry.own.takeChanged() ? now : timers.nextPass();
    }

    private void forget(Entry entry, Installed there) throws KernelException {
        there.change(entry.own, List.of(), state -> false);
        entries.remove(entry.address);
        waiting.remove(entry);
        statuses.remove(entry.address);
        published = null;
    }

    private static @Nullable EspMessage fromRun(@Nullable Advertisement agent, @Nullable Received received) {
        return agent != null && received != null && received.boot == agent.boot() ? received.message : null;
    }

    /**
     * A pair acts on its peer's newest message in every pass. A fault is thrown only if the message cannot be its cause: there
     * is none, or an exchange without one fails too.
     */
    private PairStatus advanceOrDrop(Entry entry, Pair pair, Timers timers) {
        try {
            return advance(entry, pair, timers);
        } catch (RuntimeException | Error fault) {
            if (!pair.dropMessage()) {
                throw fault;
            }
            EphemeralKey.selfTest(random);
            network.dropped(entry.address, fault);
            timers.after(RETRY);
            return pair.conclude("its key message could not be handled; see the log");
        }
    }

    private PairStatus advance(Entry entry, Pair pair, Timers timers) {
        int before = pair.activeSpi();
        try {
            if (messages >= MAX_MESSAGES) {
                pair.maintain(entry.own, timers);
                return pair.conclude("");
            }
            pair.reconcile(entry.own, timers);
        } catch (KernelException e) {
            // The kernel may differ from what is known of it.
            dumpAfter = Math.min(dumpAfter, timers.after(RETRY) - dumpedAt);
            return pair.conclude(e.text());
        }
        if (pair.activeSpi() != before && pair.activeSpi() != 0) {
            keyChanges++;
        }
        messages += pair.send(network, passes, timers) ? 1 : 0;
        return pair.conclude("");
    }
}
