package io.onlink.daemon;

import io.onlink.agent.PassReport;
import io.onlink.agent.PathMtus;
import io.onlink.config.Config;
import io.onlink.crypto.Keyring;
import io.onlink.inet.Ipv4;
import io.onlink.linux.TunnelSocket;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.MembershipSnapshot;
import io.onlink.mesh.NodeName;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.probe.Path;
import io.onlink.probe.ProbeThread;
import io.onlink.route.ReconcileResult;
import io.onlink.route.TunnelSettings;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects the prober to the agent. Does nothing if {@code probe} is false. Any thread. */
final class PathProbing implements AutoCloseable {
    private final @Nullable ProbeThread prober;
    private final String tunnel;
    private final boolean setsMtu;
    private volatile MembershipSnapshot gossip = MembershipSnapshot.NONE;

    private PathProbing(@Nullable ProbeThread prober, String tunnel, boolean setsMtu) {
        this.prober = prober;
        this.tunnel = tunnel;
        this.setsMtu = setsMtu;
    }

    /** Sends no probes and answers none. */
    static PathProbing none() {
        return new PathProbing(null, "", false);
    }

    /** Starts the prober if the settings ask for it. */
    static PathProbing start(Config config, TunnelSettings links, Keyring keys, ProbeThread.Callbacks callbacks) {
        if (!config.probe()) {
            return none();
        }
        TunnelSocket.Place place =
                new TunnelSocket.Place(config.tunnel(), links.subnet().base().v4(), ProbeThread.PORT);
        return new PathProbing(ProbeThread.start(place, keys, callbacks), config.tunnel(), config.pathMtu());
    }

    /** The MTU for routes to a peer in bytes: 0 for the tunnel's, empty while it is unknown. */
    Function<NodeName, OptionalInt> mtuTo() {
        ProbeThread thread = prober;
        return thread == null || !setsMtu ? PathMtus.TUNNEL_MTU : thread::mtuTo;
    }

    void gossip(MembershipSnapshot snapshot) {
        gossip = snapshot;
    }

    /** The advertisement of a node that gossip considers alive. */
    Optional<Advertisement> alive(NodeName name) {
        return gossip.alive().stream().filter(peer -> peer.name().equals(name)).findFirst();
    }

    /** The agent with this boot id has reported that it receives our probes. */
    void heardThere(long boot) {
        if (prober != null) {
            gossip.alive().stream()
                    .filter(peer -> peer.boot() == boot)
                    .findFirst()
                    .ifPresent(peer -> prober.heardThere(peer.name()));
        }
    }

    /** Asks a host for an answer through the tunnel; there is none if nothing is probed. */
    CompletableFuture<Boolean> ask(Ipv4 nodeIp, Ipv4 tunnelAddress) {
        return prober == null ? new CompletableFuture<>() : prober.ask(nodeIp, tunnelAddress);
    }

    void keyring(Keyring keys) {
        if (prober != null) {
            prober.keyring(keys);
        }
    }

    /** Tells the prober which peers have routes after a pass. */
    void update(PassReport report) {
        ReconcileResult result = report.result();
        if (prober != null && result != null) {
            prober.peers(PathMtus.targets(report, gossip), PathMtus.tunnelMtu(result, tunnel));
        }
    }

    void connect(AgentMetrics metrics) {
        if (prober != null) {
            metrics.paths(prober::paths, prober::counts);
            metrics.probing(prober::isUp);
        }
    }

    /** The output of {@code onlink paths}: one line for each path. */
    String text() {
        return prober == null ? "not probing: probe is set to false\n" : prober.text();
    }

    List<Path> paths() {
        return prober == null ? List.of() : prober.paths();
    }

    /** One line for each path that is not ok. */
    String troubles() {
        return prober == null ? "" : prober.problems();
    }

    @Override
    public void close() {
        if (prober != null) {
            prober.close();
        }
    }
}
