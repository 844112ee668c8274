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
     * After a mesh key is deleted, a silent peer has this long to prove that it has a remaining key, enough for a
     * restart of its agent. With the delays of gossip and of the liveness probe, a peer without proof is gone within 30
     * s.
     */
    public static final Duration GRACE = Duration.ofSeconds(18);

    /**
     * The check after a key deletion ends this long after all peers have proven that they have a remaining mesh key.
     * The delay lets the agent save its peers first, so that a restart does not restore an unproven one.
     */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    /**
     * This marker is saved among the key fingerprints once the check after a key deletion has ended. It makes later
     * runs demand a proof from each new peer, because gossip could still report a host that has only the deleted key.
     */
    private static final String DELETED = "deleted";

    private final Consumer<List<String>> store;
    private Set<String> keys;

    /** Fingerprints of deleted mesh keys that a peer may still use. They are saved, so a restart resumes the check. */
    private final Set<String> pending = new HashSet<>();

    /** True once all peers have passed the check after a key deletion, in any run. Saved peers then need no proof. */
    private boolean checked;

    private final Set<Ipv4> proven = new HashSet<>();
    private final Map<Ipv4, Long> bootsHeard = new HashMap<>();
    private OptionalLong deletedAt = OptionalLong.empty();
    private OptionalLong checkedAt = OptionalLong.empty();

    /**
     * Starts with the fingerprints of the mesh keys that the agent's previous run has saved, so that a key that was
     * deleted in between is noticed.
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
     * Sets the current mesh keys. If an earlier key is missing, every peer must prove anew that it has one of the
     * current keys. Gossip and probes must already refuse all other keys.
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
     * Notes a gossip message from {@code address} as proof that its sender has a current mesh key. The seal does not
     * cover the address, so the proof counts only if the peer at that address has the boot id {@code boot}.
     */
    public synchronized void gossipFrom(Ipv4 address, long boot) {
        if (deletedAt.isPresent()) {
            bootsHeard.put(address, boot);
        }
    }

    /** Notes that the peer at this node IP has a current mesh key, as its probe or reply had a valid MAC. */
    public synchronized void probeFrom(Ipv4 nodeIp) {
        if (deletedAt.isPresent()) {
            proven.add(nodeIp);
        }
    }

    /**
     * Counts a peer that is restored from disk, or returns from absence, as having a current mesh key, because it
     * proved that before. Does nothing while the peers are still being checked after the deletion of a key.
     */
    synchronized void restored(Advertisement advert) {
        if (checked && !isPending()) {
            proven.add(advert.nodeIp());
        }
    }

    /**
     * Returns whether the peer may be saved for the agent's next run. A peer that still owes proof of a current mesh
     * key is saved only while {@link #isPending} is true. At other times, the next run would trust it unchecked.
     */
    public synchronized boolean mayStore(Advertisement advert) {
        return isPending() || unprovenSince(advert).isEmpty();
    }

    /**
     * Returns since when the peer owes proof that it has a current mesh key, which is since the last deletion of a key,
     * in monotonic nanoseconds. The result is empty if no key was deleted, or if the peer has given the proof.
     */
    synchronized OptionalLong unprovenSince(Advertisement advert) {
        if (bootsHeard.remove(advert.nodeIp(), advert.boot())) {
            proven.add(advert.nodeIp());
        }
        return proven.contains(advert.nodeIp()) ? OptionalLong.empty() : deletedAt;
    }

    /** Returns whether a host that has only a deleted mesh key may still have routes or IPsec keys on this host. */
    public synchronized boolean isPending() {
        return !pending.isEmpty();
    }

    /**
     * Is called after each pass. Ends the check that follows the deletion of a mesh key, once all {@code peers} have
     * been proven to have a remaining key for ten seconds.
     *
     * @param applied whether the pass has left the kernel with routes only to {@code peers}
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
