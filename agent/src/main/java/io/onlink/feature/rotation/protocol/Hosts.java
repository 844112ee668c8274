package io.onlink.feature.rotation.protocol;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.FormerHost;
import io.onlink.core.mesh.member.KnownNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * All other hosts of the mesh. A lasting host counts however long it has been dead: a rotation has to name each one that it leaves behind.
 * A {@link FormerHost} counts only while it has routes.
 */
public final class Hosts {
    /** The maximum number of hosts. Beyond it, the silent one that joined first is forgotten. */
    static final int MAX_HOSTS = 12_000;

    /** The maximum number of former hosts without routes. Beyond it, the one that was lost first is dropped. */
    static final int MAX_FORMER = 1024;

    final Exclusions exclusions;
    final Forgettings forgettings;

    private final NodeName self;
    private final Consumer<List<KnownNode>> store;
    private final Consumer<List<FormerHost>> formerStore;
    private final BiConsumer<KnownNode, KnownNode> keyChanged;
    private final Map<NodeName, KnownNode> known = new LinkedHashMap<>();

    /** The latest is last. Those that still have routes are in {@link #known} too. */
    private final Map<NodeName, FormerHost> former = new LinkedHashMap<>();

    /** The time of the last update, in seconds since 1970. */
    private long seconds;

    private Map<NodeName, Advertisement> present = Map.of();
    private Set<NodeName> silent = Set.of();
    private List<Advertisement> heard = List.of();

    /**
     * Continues after the previous run.
     *
     * @param stored the lasting hosts
     * @param keyChanged gets a host before and after
     */
    public Hosts(
            NodeName self,
            Stored<KnownNode> stored,
            Stored<FormerHost> storedFormer,
            Forgettings forgettings,
            Exclusions exclusions,
            BiConsumer<KnownNode, KnownNode> keyChanged) {
        this.self = self;
        this.store = stored.keep();
        this.formerStore = storedFormer.keep();
        this.forgettings = forgettings;
        this.exclusions = exclusions;
        this.keyChanged = keyChanged;
        stored.last().stream()
                .filter(node -> !node.name().equals(self) && !exclusions.isRemoved(node))
                .forEach(node -> known.put(node.name(), node));
        storedFormer.last().stream()
                .filter(host -> !known.containsKey(host.node().name()))
                .forEach(host -> former.put(host.node().name(), host));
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
        Set<Ipv4> taken = new HashSet<>();
        boolean changed = false;
        this.seconds = seconds;
        for (Advertisement peer : peers) {
            if (peer.name().equals(self) || exclusions.isRemoved(peer)) {
                continue;
            }
            now.put(peer.name(), peer);
            Advertisement before = present.get(peer.name());
            boolean isHeard = !silent.contains(peer.name());
            boolean isGained =
                    isHeard && (before == null || before.boot() != peer.boot() || this.silent.contains(peer.name()));
            if (isGained || !peer.equals(before) || !known.containsKey(peer.name())) {
                changed |= note(peer, isHeard);
            }
            if (isGained) {
                gained.add(peer.name());
                if (!peer.isEphemeral()) {
                    taken.add(peer.nodeIp());
                }
            }
        }
        List<NodeName> forgotten = present.values().stream()
                .filter(run -> !run.isEphemeral() && !now.containsKey(run.name()))
                .map(Advertisement::name)
                .filter(name -> known.containsKey(name) && former.containsKey(name))
                .toList();
        if (!forgotten.isEmpty()) {
            exclusions.forget(forgotten);
        }
        present = now;
        this.silent = silent;
        heard = alive;
        // A lasting host at the address of a dead one has replaced it, or is the same host under a new name.
        lose(gone().stream()
                .filter(node -> former.containsKey(node.name()) || taken.contains(node.nodeIp()))
                .map(KnownNode::name)
                .toList());
        if (changed) {
            drop(known.keySet().stream()
                    .filter(name -> !now.containsKey(name))
                    .limit(Math.max(0, known.size() - MAX_HOSTS))
                    .toList());
            save();
        }
        return gained;
    }

    /** Returns whether the stored lists change. */
    private boolean note(Advertisement peer, boolean isHeard) {
        FormerHost record = former.get(peer.name());
        KnownNode before = known.get(peer.name());
        KnownNode last = before == null && record != null ? record.node() : before;
        boolean sameKey = last != null && last.key().equals(peer.key());
        KnownNode now = KnownNode.of(peer, last != null && sameKey ? last.since() : seconds);
        if (before != null && !sameKey) {
            keyChanged.accept(before, now);
        }
        if (peer.isEphemeral()) {
            addFormer(now, seconds);
        } else if (isHeard) {
            former.remove(peer.name());
        }
        return !now.equals(known.put(peer.name(), now)) || (record != null) != former.containsKey(peer.name());
    }

    private void addFormer(KnownNode node, long lostAt) {
        former.remove(node.name());
        former.put(node.name(), new FormerHost(node, lostAt));
    }

    /** These hosts have left, were removed, or were left behind by a rotation. */
    public void drop(Collection<NodeName> names) {
        makeFormer(names, 0);
    }

    /** These hosts have gone without a word, and the mesh does not wait for them. */
    public void lose(Collection<NodeName> names) {
        makeFormer(names, seconds);
    }

    private void makeFormer(Collection<NodeName> names, long lostAt) {
        int before = known.size();
        names.forEach(name -> Optional.ofNullable(known.remove(name)).ifPresent(node -> addFormer(node, lostAt)));
        if (known.size() < before) {
            save();
        }
    }

    /** Carries out {@code onlink forget}. A silent host that still has routes goes with them, unless it is heard before. */
    void forget(Collection<NodeName> names) {
        List<Host> silent = names.stream()
                .flatMap(name -> find(name).stream())
                .filter(host -> host.state() == Host.State.SILENT)
                .toList();
        List<NodeName> gone =
                silent.stream().filter(Host::isGone).map(Host::name).toList();
        silent.forEach(host -> addFormer(host.node(), seconds));
        gone.forEach(known::remove);
        exclusions.forget(gone);
        save();
    }

    /** The mesh key was changed, so the hosts that were lost before are no concern of the next rotation. */
    void keyRetired() {
        former.replaceAll((name, host) -> known.containsKey(name) ? host : new FormerHost(host.node(), 0));
        save();
    }

    private void save() {
        List<NodeName> absent = former.keySet().stream()
                .filter(name -> !known.containsKey(name))
                .toList();
        absent.subList(0, Math.max(0, absent.size() - MAX_FORMER)).forEach(former::remove);
        store.accept(known.values().stream()
                .filter(node -> !former.containsKey(node.name()))
                .toList());
        formerStore.accept(List.copyOf(former.values()));
    }

    /** The lasting hosts that have lost their routes without a leave. */
    public List<KnownNode> gone() {
        return known.values().stream()
                .filter(node -> !present.containsKey(node.name()))
                .toList();
    }

    /** Whether this is a lasting host that has not left, and was not forgotten, removed or replaced. */
    public boolean expects(NodeName name) {
        return known.containsKey(name) && !former.containsKey(name);
    }

    /** The former hosts that went without a leave since the last rotation. The latest is last. */
    List<FormerHost> lostWithKey() {
        return former.values().stream()
                .filter(host -> host.lostAt() != 0
                        && !known.containsKey(host.node().name())
                        && !exclusions.isRemoved(host.node()))
                .toList();
    }

    Optional<Host> findFormer(NodeName name) {
        return Optional.ofNullable(former.get(name)).map(host -> new Host(host.node(), Host.State.SILENT, 0));
    }

    /** The last run of a host that had routes at the last update. */
    public Optional<Advertisement> run(NodeName name) {
        return Optional.ofNullable(present.get(name));
    }

    /** Whether this is a peer whose version remembers every host that has died. */
    boolean cannotForget(NodeName name) {
        return run(name)
                .filter(run -> !run.features().contains(Feature.FORGETS))
                .isPresent();
    }

    /** The host that has this name in the mesh. */
    Optional<Host> find(NodeName name) {
        return Optional.ofNullable(known.get(name)).map(this::host);
    }

    private Host host(KnownNode node) {
        Advertisement run = present.get(node.name());
        if (run == null || silent.contains(node.name())) {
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
