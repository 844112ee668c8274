package io.onlink.feature.encryption;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.linux.model.Route;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers whether this host still tolerates unencrypted public pairs because it comes from 0.8.0, so that closed
 * ports cut nothing. The upgrade is open until all public pairs have been encrypted.
 *
 * <p>A host that is off must neither keep the upgrade open nor be cut off when it returns with 0.8.0. So the upgrade
 * ends without it, and only the pair with that host prefers encryption until it has been encrypted too.
 */
public final class Upgrade {
    /** At most this many hosts are awaited, which keeps the state file within its limit. */
    private static final int MAX_AWAITED = 200;

    /** The first value of the fact is this one or {@link #ENDED}. The awaited hosts follow it. */
    private static final String OPEN = "prefer";

    private static final String ENDED = "require";

    private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);

    private final FactsFile facts;
    private volatile boolean hasReturnedHost;

    public Upgrade(FactsFile facts) {
        this.facts = facts;
    }

    /**
     * Records, at the first start of this version, whether an agent of 0.8.0 has had peers here. If the state file is
     * lost, any version may have run, so only a route that sends plain text on a public path already counts.
     */
    public void firstStart(List<Route> routes, boolean knewPeers, EspSupport esp) {
        boolean upgraded = facts.get(Fact.CARD).isEmpty()
                ? !esp.hasLeftovers()
                        && routes.stream()
                                .anyMatch(route ->
                                        esp.isPublic(route) && !route.via().isWireGuard())
                : knewPeers || !routes.isEmpty();
        store(upgraded ? OPEN : ENDED, Stream.of());
    }

    /** Returns whether a host with these settings only prefers encryption for its public pairs. */
    boolean isOpen(Config config) {
        return facts.get(Fact.PUBLIC_PAIRS).indexOf(OPEN) == 0 && hasDefault(config);
    }

    private static boolean hasDefault(Config config) {
        return config.encrypt() == Config.Encrypt.AUTO && !config.isSet(Setting.ENCRYPT);
    }

    /**
     * Returns the hosts whose pairs have not been encrypted yet, although the upgrade has ended. Their addresses let a
     * restarted agent leave the routes to them unblocked before it hears them.
     */
    Map<NodeName, Ipv4> awaited(Config config) {
        return hasDefault(config) ? stored() : Map.of();
    }

    private Map<NodeName, Ipv4> stored() {
        Map<NodeName, Ipv4> hosts = new LinkedHashMap<>();
        facts.get(Fact.PUBLIC_PAIRS, Upgrade::parseHost).forEach(hosts::putAll);
        return hosts;
    }

    /** Returns whether an awaited host is back, and its pair is not encrypted yet. */
    boolean hasReturnedHost(Config config) {
        return hasReturnedHost && hasDefault(config);
    }

    private static Map<NodeName, Ipv4> parseHost(String value) {
        String[] words = value.split("@", 2);
        return words.length == 2 ? Map.of(new NodeName(words[0]), Ipv4.parse(words[1])) : Map.of();
    }

    /** Ends the upgrade for good, also for the hosts that are off. */
    synchronized void end() {
        hasReturnedHost = false;
        store(ENDED, Stream.of());
    }

    private void store(String state, Stream<String> awaited) {
        facts.keepAndRetry(
                Fact.PUBLIC_PAIRS,
                Stream.concat(Stream.of(state), awaited.limit(MAX_AWAITED)).toList());
    }

    /**
     * Ends the upgrade, or the wait for a host. Returns whether the mode of a pair may have changed.
     *
     * @param peers all hosts to which this host has routes
     * @param isReady tests whether both ends of a pair encrypt
     * @param members gives the other hosts of the mesh, also those that are off
     */
    synchronized boolean follow(
            Config config, List<Peer> peers, Predicate<Peer> isReady, Supplier<List<HostEntry>> members) {
        if (config.isFromMesh(Setting.ENCRYPT)) {
            end();
        }
        boolean isOpen = isOpen(config);
        Map<NodeName, Ipv4> awaited = stored();
        if (!isOpen && awaited.isEmpty()) {
            return false;
        }
        List<Peer> unready = peers.stream()
                .filter(peer -> peer.isPublic() && !isReady.test(peer))
                .toList();
        if (isOpen && !unready.isEmpty()) {
            return false;
        }
        // The hosts that are back come first, because an advertisement names only a few.
        Map<NodeName, Ipv4> pending = new LinkedHashMap<>();
        unready.forEach(peer -> pending.put(peer.name(), peer.nodeIp()));
        Set<NodeName> routed = peers.stream().map(Peer::name).collect(Collectors.toSet());
        members.get().stream()
                .map(HostEntry::node)
                .filter(host -> !routed.contains(host.name()))
                .sorted(Comparator.comparing(KnownNode::name))
                .forEach(host -> pending.put(host.name(), host.nodeIp()));
        pending.keySet().removeIf(name -> !isOpen && !awaited.containsKey(name));
        boolean hadReturnedHost = hasReturnedHost;
        hasReturnedHost = pending.keySet().stream().anyMatch(routed::contains);
        List<String> before = facts.get(Fact.PUBLIC_PAIRS);
        store(ENDED, pending.entrySet().stream().map(host -> host.getKey() + "@" + host.getValue()));
        if (isOpen) {
            LOG.info("no public pair is unencrypted; from now on, this host requires encryption for such pairs");
        }
        return hadReturnedHost != hasReturnedHost || !before.equals(facts.get(Fact.PUBLIC_PAIRS));
    }
}
