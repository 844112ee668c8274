package io.onlink.sim;

import io.onlink.agent.PassReport;
import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.mesh.Feature;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.probe.Target;
import io.onlink.route.Fallback;
import io.onlink.route.PathFacts;
import io.onlink.route.ReconcileResult;
import io.onlink.route.Trial;
import io.onlink.route.Way;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Models the path probes and trials of one agent. Once a second it asks {@link Packets} whether each of them would get a
 * reply. A fallback is tried for as long as the path is blocked, and no MTU is measured.
 */
final class ModelProbes implements PathFacts {
    /** Results in a row, as in {@code Trials} and {@code LossWindow}. */
    private static final int DECISIVE = 3;

    private static final int STABLE = 10;
    private static final int SILENT = 5;

    /** Seconds between the probes of a working path, as in {@code Prober}. */
    private static final int SAME_PEER = 5;

    private final World world;
    private final SimHost host;
    private final SimAgent agent;
    private final @Nullable SimEncryption encryption;
    private Map<NodeName, Path> paths = new LinkedHashMap<>();
    private int seconds;

    /** The results for one peer. A streak counts replies in a row or, below zero, losses. */
    private static final class Path {
        final Map<Integer, Integer> streaks = new HashMap<>();
        Target target;
        int streakInUse;
        boolean blocked;

        Path(Target target) {
            this.target = target;
        }
    }

    ModelProbes(World world, SimHost host, SimAgent agent, @Nullable SimEncryption encryption) {
        this.world = world;
        this.host = host;
        this.agent = agent;
        this.encryption = encryption;
    }

    void start() {
        agent.runAfter(VirtualTime.SECOND, this::probeAll);
    }

    /** Takes the peers of a pass. Results stay while the peer keeps its addresses. */
    void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (result == null) {
            return;
        }
        Map<NodeName, Path> before = paths;
        paths = new LinkedHashMap<>();
        for (Target target : Target.after(result, report.peers(), this, Family.IPV4)) {
            Path path = before.get(target.hop().peer().name());
            Way way = target.hop().way();
            if (path == null
                    || !path.target.hop().way().endpoint().equals(way.endpoint())
                    || !path.target.addresses().equals(target.addresses())) {
                path = new Path(target);
            } else if (!path.target.hop().way().via().equals(way.via())) {
                path.streakInUse = 0;
            }
            path.target = target;
            path.streaks.keySet().removeIf(format -> target.hop().ways().size() == 1 || way(target, format) == null);
            paths.put(target.hop().peer().name(), path);
        }
    }

    private void probeAll() {
        seconds++;
        boolean changed = false;
        for (Path path : paths.values()) {
            changed |= probe(path);
            if (path.streakInUse == -SILENT) {
                agent.fallbacks().ifPresent(SimFallbacks::wake);
            }
        }
        if (changed) {
            agent.pathsChanged();
        }
        start();
    }

    /** Returns whether the loop has to know. */
    private boolean probe(Path path) {
        Target target = path.target;
        SimHost peer = world.network().host(target.hop().way().endpoint());
        if (path.streakInUse <= 0 || seconds % SAME_PEER == 0) {
            path.streakInUse = next(path.streakInUse, peer != null && answersProbe(target, peer));
        }
        boolean blocked = path.streakInUse <= -SILENT && target.alive() && target.routed() && !target.lacksKeys();
        boolean changed = blocked != path.blocked;
        path.blocked = blocked;
        if (target.hop().ways().size() > 1) {
            for (Way way : target.hop().ways()) {
                int format = way.carrier().format().id();
                int before = path.streaks.getOrDefault(format, 0);
                int after = next(before, peer != null && answersTrial(target, way, peer));
                path.streaks.put(format, after);
                changed |= result(after) != result(before);
            }
        }
        return changed;
    }

    private int next(int streak, boolean open) {
        return open && world.network().escapesLoss() ? Math.max(0, streak) + 1 : Math.min(0, streak) - 1;
    }

    /** Without an agent the peer's kernel answers. A paused agent occupies the port. */
    private boolean answersProbe(Target target, SimHost peer) {
        return (peer.agent == null || !peer.agent.paused())
                && target.hop().peer().subnets().contains(peer.subnet())
                && world.packets().isAnswered(host, peer);
    }

    /** Only an agent that has the same carrier for this host replies, and does so by that carrier. */
    private boolean answersTrial(Target target, Way way, SimHost peer) {
        ModelProbes theirs = peer.agent == null || peer.agent.paused() ? null : peer.agent.probes();
        Path back = theirs == null ? null : theirs.paths.get(host.name);
        Way reply =
                back == null ? null : way(back.target, way.carrier().format().id());
        return reply != null
                && target.hop().peer().subnets().contains(peer.subnet())
                && arrives(host, way, peer)
                && arrives(peer, reply, host);
    }

    private boolean arrives(SimHost from, Way way, SimHost to) {
        return world.packets()
                .send(from, from.kernel.route(to.subnet(), way.via().link()), to);
    }

    private static @Nullable Way way(Target target, int format) {
        for (Way way : target.hop().ways()) {
            if (way.carrier().format().id() == format) {
                return way;
            }
        }
        return null;
    }

    private static Trial result(int streak) {
        if (streak >= DECISIVE) {
            return streak >= STABLE ? Trial.STABLE : Trial.PASSES;
        }
        return streak <= -DECISIVE ? Trial.FAILS : Trial.UNKNOWN;
    }

    @Override
    public Trial trial(NodeName peer, Family family, int carrier) {
        Path path = paths.get(peer);
        return path == null || family != Family.IPV4 ? Trial.UNKNOWN : result(path.streaks.getOrDefault(carrier, 0));
    }

    @Override
    public Trial inUse(NodeName peer, Family family) {
        Path path = paths.get(peer);
        if (path == null || family != Family.IPV4) {
            return Trial.UNKNOWN;
        }
        return !path.target.routed() || path.streakInUse <= -SILENT
                ? Trial.FAILS
                : path.streakInUse > 0 ? Trial.PASSES : Trial.UNKNOWN;
    }

    @Override
    public boolean blocked(NodeName peer, Family family) {
        Path path = paths.get(peer);
        return path != null && family == Family.IPV4 && path.blocked;
    }

    @Override
    public boolean encrypted(Ipv4 nodeIp) {
        return encryption != null && encryption.sendsEsp(nodeIp);
    }

    @Override
    public boolean lacksKeys(Peer peer, Ipv4 endpoint) {
        boolean required = host.setup.requires() || peer.features().contains(Feature.ENCRYPT_REQUIRED);
        return required && (encryption == null || !encryption.isEncrypted(endpoint));
    }

    @Override
    public boolean lacksEsp(Peer peer) {
        Path path = paths.get(peer.name());
        return encryption != null
                && (encryption.isBlocked(peer.nodeIp())
                        || (path != null
                                && path.target.hop().way().wireGuard().isPresent()
                                && !encryption.sendsEsp(peer.nodeIp())));
    }

    @Override
    public Optional<Fallback> fallback(NodeName peer) {
        return agent.fallbacks().flatMap(own -> own.fallbacks.with(peer));
    }
}
