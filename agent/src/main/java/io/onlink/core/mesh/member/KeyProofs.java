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
 * Which peers have shown a remaining mesh key since a key was deleted. The proof is a gossip message or a probe from the
 * peer itself. News from other members proves nothing: they may still have the deleted key.
 *
 * <p>Keys are given as fingerprints, times in nanoseconds of a monotonic clock. Any thread.
 */
public final class KeyProofs {
    /**
     * How long a silent peer may take for its proof: enough for a restart of its agent. With the time until gossip loses it
     * and its host is asked, it is gone within 30 s.
     */
    public static final Duration GRACE = Duration.ofSeconds(18);

    /** A deletion stays pending for this time after the last peer was checked, so that the peers are saved first. */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    /** Stored beside the fingerprints once a deletion has been checked. New peers need a proof in all later runs too. */
    private static final String DELETED = "deleted";

    private final Consumer<List<String>> store;
    private Set<String> keys;

    /** Deleted keys that may have admitted a peer. They stay in the store, so that a restart continues the check. */
    private final Set<String> pending = new HashSet<>();

    /** Whether this run or an earlier one has finished the check of a deletion. */
    private boolean checked;

    private final Set<Ipv4> proven = new HashSet<>();
    private final Map<Ipv4, Long> bootsHeard = new HashMap<>();
    private OptionalLong deletedAt = OptionalLong.empty();
    private OptionalLong checkedAt = OptionalLong.empty();

    /**
     * Continues after the previous run.
     *
     * @param stored what that run gave to its store; empty if that is unknown
     * @param store keeps fingerprints for the next run, without waiting
     */
    public KeyProofs(List<String> stored, Consumer<List<String>> store) {
        this.keys = stored.stream().filter(line -> !line.equals(DELETED)).collect(Collectors.toSet());
        this.checked = stored.contains(DELETED);
        this.store = store;
    }

    /** For a node whose keys never change. */
    public static KeyProofs none() {
        return new KeyProofs(List.of(), keys -> {});
    }

    /**
     * Sets the keys. Gossip and probes must already refuse all others.
     *
     * @return the keys that this deletes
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

    /** A gossip message has arrived. Its seal covers the boot id but not the address, so both must be the peer's. */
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

    /** The previous run has stored this peer, or it returns with the proof that it had. That is a proof, unless a deletion is pending. */
    synchronized void restored(Advertisement advert) {
        if (checked && !isPending()) {
            proven.add(advert.nodeIp());
        }
    }

    /** Whether a peer may be stored for the next run, which checks it again only if a deletion is pending. */
    public synchronized boolean mayStore(Advertisement advert) {
        return isPending() || unprovenSince(advert).isEmpty();
    }

    /** When the last key was deleted, if the peer has given no proof since. */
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
     * Ends a pending deletion once all peers have given their proof.
     *
     * @param applied whether the kernel has routes to these peers only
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
