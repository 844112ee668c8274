package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Records which peers have proven, since a mesh key was deleted, that they have a remaining key. The proof is a gossip
 * message or a probe from the peer itself. News from other members proves nothing: they may still have the deleted key.
 *
 * <p>Keys are given as fingerprints, times in nanoseconds of a monotonic clock. Any thread may use this class.
 */
public final class KeyProofs {
    /**
     * A silent peer has this long to prove that it has a remaining mesh key, which is enough for a restart of its
     * agent. With the delays of gossip and of the liveness probe, a peer without proof is gone within 30 s.
     */
    public static final Duration GRACE = Duration.ofSeconds(18);

    /** A key deletion stays pending for this long after the last peer's proof, so that the peers are saved first. */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    /**
     * This word is stored beside the fingerprints once all peers have been checked after a key deletion. It tells all
     * later runs that new peers still need a proof.
     */
    private static final String DELETED = "deleted";

    private final Consumer<List<String>> store;
    private Set<String> keys;

    /** The deleted keys that may have admitted a peer. They stay stored, so that a restart continues the check. */
    private final Set<String> pending = new HashSet<>();

    /** Whether this run or an earlier run has finished checking all peers after the deletion of a mesh key. */
    private boolean checked;

    private final Set<Ipv4> proven = new HashSet<>();
    private final Map<Ipv4, Long> bootsHeard = new HashMap<>();
    private OptionalLong deletedAt = OptionalLong.empty();
    private OptionalLong checkedAt = OptionalLong.empty();

    /**
     * Continues with the key fingerprints that the agent's previous run has stored.
     *
     * @param stored the last list that the previous run gave to {@code store}; empty if that is unknown
     * @param store saves fingerprints for the next run, without blocking
     */
    public KeyProofs(List<String> stored, Consumer<List<String>> store) {
        this.keys = stored.stream().filter(line -> !line.equals(DELETED)).collect(Collectors.toSet());
        this.checked = stored.contains(DELETED);
        this.store = store;
    }

    /** Returns an instance that stores nothing, for a node whose mesh keys never change. */
    public static KeyProofs none() {
        return new KeyProofs(List.of(), keys -> {});
    }

    /**
     * Sets the current mesh keys. Gossip and probes must already refuse all other keys.
     *
     * @return the fingerprints of the keys that this call deletes
     */
    public synchronized Set<String> keys(Collection<String> fingerprints, long now) {
        Set<String> deleted = new TreeSet<>(keys);
        keys = Set.copyOf(fingerprints);
        deleted.removeAll(keys);
        if (!deleted.isEmpty()) {
            pending.addAll(deleted);
            proven.clear();
            bootsHeard.clear();
            deletedAt = OptionalLong.of(now);
            checkedAt = OptionalLong.empty();
        } else if (checked && deletedAt.isEmpty()) {
            deletedAt = OptionalLong.of(now);
        }
        store();
        return deleted;
    }

    private void store() {
        Set<String> all = new TreeSet<>(keys);
        all.addAll(pending);
        if (checked) {
            all.add(DELETED);
        }
        store.accept(List.copyOf(all));
    }

    /**
     * Notes a gossip message as a proof. Its seal does not cover the address, so the boot id must be the peer's too.
     */
    public synchronized void gossipFrom(Ipv4 address, long boot) {
        if (deletedAt.isPresent()) {
            bootsHeard.put(address, boot);
        }
    }

    /** A probe or reply with a valid MAC has arrived from the peer with this node IP. */
    public synchronized void probeFrom(Ipv4 nodeIp) {
        if (deletedAt.isPresent()) {
            proven.add(nodeIp);
        }
    }

    /**
     * Counts a peer as proven that the previous run has stored, or that returns from being absent with an earlier
     * proof. Does nothing while a key deletion is pending.
     */
    synchronized void restored(Advertisement advert) {
        if (checked && !isPending()) {
            proven.add(advert.nodeIp());
        }
    }

    /**
     * Returns whether the peer may be saved for the next run. That run checks saved peers only if a key deletion is
     * pending, so otherwise the peer must not owe a proof.
     */
    public synchronized boolean mayStore(Advertisement advert) {
        return isPending() || unprovenSince(advert).isEmpty();
    }

    /** Returns when a mesh key was last deleted; empty if none was, or if the peer has given its proof since. */
    synchronized OptionalLong unprovenSince(Advertisement advert) {
        if (bootsHeard.remove(advert.nodeIp(), advert.boot())) {
            proven.add(advert.nodeIp());
        }
        return proven.contains(advert.nodeIp()) ? OptionalLong.empty() : deletedAt;
    }

    /** Whether a host that has only a deleted key may still have routes or IPsec keys here. */
    public synchronized boolean isPending() {
        return !pending.isEmpty();
    }

    /**
     * Ends a pending key deletion once all peers have proven that they have a remaining key.
     *
     * @param applied whether the kernel has routes only to {@code peers}
     */
    public synchronized void afterPass(Collection<Advertisement> peers, boolean applied, long now) {
        if (deletedAt.isEmpty()) {
            return;
        }
        Set<Ipv4> addresses = peers.stream().map(Advertisement::nodeIp).collect(Collectors.toSet());
        proven.retainAll(addresses);
        bootsHeard.keySet().retainAll(addresses);
        long unproven = peers.stream()
                .filter(advert -> unprovenSince(advert).isPresent())
                .count();
        if (!applied || unproven > 0) {
            checkedAt = OptionalLong.empty();
        } else if (checkedAt.isEmpty()) {
            checkedAt = OptionalLong.of(now);
        } else if (isPending() && now - checkedAt.getAsLong() >= SETTLE.toNanos()) {
            pending.clear();
            checked = true;
            store();
        }
    }
}
