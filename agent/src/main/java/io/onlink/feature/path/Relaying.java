package io.onlink.feature.path;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.path.fallback.Relay;
import io.onlink.linux.model.Device;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates this host's {@link Relay}, and reports on relays: for which pairs this host forwards, and which peers it reaches through a relay. */
public final class Relaying implements Subsystem {
    private static final Logger LOG = LoggerFactory.getLogger(Relaying.class);

    private final Config config;

    private final PathSettings settings;

    private final Relay relay;
    private final ProblemLog problems;

    /** One for each peer whose traffic a relay forwards, unless shared NAT explains that. */
    private volatile Map<NodeName, Hop> relayed = Map.of();

    /** The peers that have this host's setting {@code private-network}. */
    private volatile Set<NodeName> neighbours = Set.of();

    private volatile boolean lacksModule;

    public Relaying(Config config, PathSettings settings, History history) {
        this.config = config;
        this.settings = settings;
        this.problems = new ProblemLog(history);
        // Direct routes arrive on any link.
        List<String> inputs = config.carriers().direct() == CarrierSettings.Direct.AUTO
                ? List.of("+")
                : List.of(config.tunnel(), Device.PREFIX + "+");
        this.relay = new Relay(
                new RelayTable(settings.self().address().orElse(Ipv4.ANY), inputs),
                settings.has(Feature.RELAYS) ? config.carriers().relayLimit() : 0);
    }

    public Relay relay() {
        return relay;
    }

    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();

        if (result == null || !config.carriers().usesWireGuard()) {
            return;
        }

        config.privateNetwork()
                .ifPresent(network -> neighbours = report.news().known().stream()
                        .filter(advert -> advert.attachment().site().network().equals(network))
                        .map(Advertisement::name)
                        .collect(Collectors.toSet()));
        warn(result.hops());
        lacksModule = config.probe()
                && !settings.hasWireGuard()
                && result.hops().stream()
                        .anyMatch(hop -> report.paths().inUse(hop.peer().name(), hop.family()) == Trial.FAILS
                                && !Collections.disjoint(
                                        hop.peer().features(), Set.of(Feature.WIREGUARD, Feature.RELAYED)));
        String trouble = relay.state().trouble();
        problems.update(trouble.isEmpty() ? List.of() : List.of(Code.RELAY.note("this host cannot relay: " + trouble)));
    }

    private void warn(List<Hop> hops) {
        Map<NodeName, Hop> now = new TreeMap<>();
        hops.stream()
                .filter(hop -> hop.way().isRelayed() && !hop.peer().nat().expectsRelay())
                .forEach(hop -> now.putIfAbsent(hop.peer().name(), hop));
        now.forEach((peer, hop) -> {
            if (!relayed.containsKey(peer)) {
                LOG.warn("{}", problem(peer, hop));
            }
        });
        relayed = now;
    }

    private Problem problem(NodeName peer, Hop hop) {
        return Code.RELAYED
                .note("no carrier passes between this host and " + peer + ", so their traffic goes via "
                        + hop.way().relay().map(NodeName::text).orElse("a relay"))
                .about(peer)
                .advise(advice(hop));
    }

    private String advice(Hop hop) {
        String check = "check the routes and firewalls between this host and "
                + hop.peer().hostAddress();
        if (hop.peer().nat().beside()) {
            return "if one of the two hosts has moved to another LAN, that needs no action; otherwise " + check;
        }
        return "unless that is intended, " + check
                + config.privateNetwork()
                        .filter(any -> !neighbours.contains(hop.peer().name()))
                        .map(name -> "; if " + hop.peer().name()
                                + " is in the same private network, it needs 'private-network: " + name + "' too")
                        .orElse("");
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        relayed.forEach((peer, hop) -> to.problem(problem(peer, hop)));
        problems.current().forEach(to::problem);
        Relay.State state = relay.state();
        if (state.pairs() > 0) {
            to.fact(
                    "relay",
                    "forwards for " + state.pairs() + (state.pairs() == 1 ? " pair" : " pairs") + " of at most "
                            + state.limit());
        }
        if (state.refused() > 0 && state.limit() > 0 && state.pairs() >= state.limit()) {
            to.problem(Code.RELAY
                    .note("this host has refused to relay, because it has reached its limit")
                    .advise("raise relay-limit"));
        }
        if (!config.probe() && config.carriers().usesWireGuard()) {
            to.problem(Code.NOT_IN_EFFECT
                    .note("the settings wireguard and relay are not in effect: they need probes")
                    .run("run", "onlink set probe=true"));
        }
        if (lacksModule) {
            to.problem(Code.NO_WIREGUARD
                    .note(
                            "this host cannot try WireGuard or a relay; they need the module wireguard, and a guard other than tc")
                    .advise("install the kernel's extra modules, and restart the agent"));
        }
    }

    @Override
    public void measure(Readings to) {
        Relay.State state = relay.state();
        to.set(Metric.RELAY_PAIRS, state.pairs());
        to.set(Metric.RELAY_REFUSED, (double) state.refused());
        to.set(Metric.RELAYED_PEERS, relayed.size());
        relayed.forEach((peer, hop) -> {
            if (to.shows(peer.text(), true)) {
                hop.way().relay().ifPresent(via -> to.set(Metric.PEER_RELAY, 1, peer.text(), via.text()));
            }
        });
    }
}
