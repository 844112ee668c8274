package io.onlink.keys;

import io.onlink.mesh.Advertisement;
import io.onlink.mesh.Exclusions;
import io.onlink.mesh.KnownNode;
import io.onlink.mesh.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** All other hosts that have not left, however long they have been dead: a rotation has to name each one that it leaves behind. */
public final class Hosts {
    /** Most hosts. Beyond it, the silent one that joined first is forgotten. */
    static final int MAX_HOSTS = 12_000;

    final Exclusions exclusions;

    private final NodeName self;
    private final Consumer<List<KnownNode>> store;
    private final BiConsumer<KnownNode, KnownNode> keyChanged;
    private final Map<NodeName, KnownNode> known = new LinkedHashMap<>();
    private Map<NodeName, Advertisement> present = Map.of();
    private Set<NodeName> lost = Set.of();
    private List<Advertisement> heard = List.of();

    /**
     * Continues after the previous run.
     *
     * @param store keeps the hosts for the next run, without waiting
     * @param keyChanged gets a host before and after
     */
    public Hosts(
            NodeName self,
            List<KnownNode> stored,
            Consumer<List<KnownNode>> store,
            Exclusions exclusions,
            BiConsumer<KnownNode, KnownNode> keyChanged) {
        this.self = self;
        this.store = store;
        this.exclusions = exclusions;
        this.keyChanged = keyChanged;
        stored.stream()
                .filter(node -> !node.name().equals(self) && !exclusions.isRemoved(node))
                .forEach(node -> known.put(node.name(), node));
    }

    /**
     * Takes what the loop knows.
     *
     * @param peers the hosts whose claims count
     * @param silent those of them that gossip does not hear
     * @param alive all claims that gossip has
     * @param seconds since 1970
     * @return the hosts that are heard now, and were not heard or had another run before
     */
    public List<NodeName> update(
            Collection<Advertisement> peers, Set<NodeName> silent, List<Advertisement> alive, long seconds) {
        Map<NodeName, Advertisement> now = new HashMap<>(2 * peers.size());
        List<NodeName> gained = new ArrayList<>();
        boolean changed = false;
        for (Advertisement peer : peers) {
            if (peer.name().equals(self) || exclusions.isRemoved(peer)) {
                continue;
            }
            now.put(peer.name(), peer);
            Advertisement before = present.get(peer.name());
            if (!peer.equals(before) || !known.containsKey(peer.name())) {
                changed |= note(peer, seconds);
            }
            if (!silent.contains(peer.name())
                    && (before == null || before.boot() != peer.boot() || lost.contains(peer.name()))) {
                gained.add(peer.name());
            }
        }
        present = now;
        lost = silent;
        heard = alive;
        if (changed) {
            drop(known.keySet().stream()
                    .filter(name -> !now.containsKey(name))
                    .limit(Math.max(0, known.size() - MAX_HOSTS))
                    .toList());
            save();
        }
        return gained;
    }

    private boolean note(Advertisement peer, long seconds) {
        KnownNode before = known.get(peer.name());
        boolean sameKey = before != null && before.key().equals(peer.key());
        KnownNode now = KnownNode.of(peer, before != null && sameKey ? before.since() : seconds);
        if (before != null && !sameKey) {
            keyChanged.accept(before, now);
        }
        return !now.equals(known.put(peer.name(), now));
    }

    /** These hosts are no longer part of the mesh. */
    public void drop(Collection<NodeName> names) {
        int before = known.size();
        names.forEach(known::remove);
        if (known.size() < before) {
            save();
        }
    }

    private void save() {
        store.accept(List.copyOf(known.values()));
    }

    /** The host that has this name in the mesh. */
    Optional<Host> find(NodeName name) {
        return Optional.ofNullable(known.get(name)).map(this::host);
    }

    private Host host(KnownNode node) {
        Advertisement run = present.get(node.name());
        if (run == null || lost.contains(node.name())) {
            return new Host(node, Host.State.SILENT, run == null ? 0 : run.boot());
        }
        return new Host(
                node, run.reservations().wanted().isPresent() ? Host.State.CHOOSING : Host.State.ALIVE, run.boot());
    }

    /** By name, without those whose claims are refused. */
    List<Host> all() {
        return known.values().stream()
                .map(this::host)
                .sorted(Comparator.comparing(Host::name))
                .toList();
    }

    /** Those that gossip hears, and that {@link #all} lacks. */
    List<Host> refused() {
        Map<NodeName, Host> hosts = new LinkedHashMap<>();
        heard.stream()
                .filter(run -> !known.containsKey(run.name()) && !run.name().equals(self) && !exclusions.isRemoved(run))
                .forEach(run -> hosts.put(run.name(), new Host(KnownNode.of(run, 0), Host.State.REFUSED, run.boot())));
        return List.copyOf(hosts.values());
    }

    /** The removed runs that gossip still hears. */
    List<Host> removed() {
        return exclusions.heard().stream()
                .map(run -> new Host(KnownNode.of(run, 0), Host.State.REMOVED, run.boot()))
                .toList();
    }
}
