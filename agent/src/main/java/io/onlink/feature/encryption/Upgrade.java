package io.onlink.feature.encryption;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.linux.model.Route;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * ends without it, and only the pair with that host prefers encryption until it has been encrypted too. Its node
 * key identifies it, so a machine that takes over its name or address inherits no exception.
 */
public final class Upgrade {
    /** At most this many hosts are awaited, which keeps the state file within its limit. */
    private static final int MAX_AWAITED = 200;

    /** The first value of the fact is this one or {@link #ENDED}. The awaited hosts follow it. */
    private static final String OPEN = "prefer";

    private static final String ENDED = "require";

    private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);

    private final FactsFile facts;

    /** The hosts whose pairs this run has seen encrypted. They need no exception if they are off at the end. */
    private final Set<NodeName> encrypted = new HashSet<>();

    /**
     * A host whose pair has not been encrypted yet, although the upgrade has ended.
     *
     * @param address lets a restarted agent leave the routes to the host unblocked before it hears the host
     * @param key the fingerprint of the host's node key
     */
    record Awaited(NodeName name, Ipv4 address, String key) {
        static Optional<Awaited> parse(String value) {
            String[] words = value.split("@", 3);
            return words.length == 3
                    ? Optional.of(new Awaited(new NodeName(words[0]), Ipv4.parse(words[1]), words[2]))
                    : Optional.empty();
        }

        String text() {
            return name + "@" + address + "@" + key;
        }
    }

    public Upgrade(FactsFile facts) {
        this.facts = facts;
    }

    /**
     * Records, at the first start of this version, whether an agent of 0.8.0 has had peers here. If the state file is
     * lost, any version may have run, so only a route that sends plain text on a public path already counts.
     */
    public void firstStart(List<Route> routes, boolean knewPeers, EspSupport esp) {
        boolean upgraded = facts.get(Fact.CARD).isEmpty()
                ? plainGateways(routes, esp).findAny().isPresent()
                : knewPeers || !routes.isEmpty();
        store(upgraded ? OPEN : ENDED, Stream.of());
    }

    /** Returns the next hops to which this host already sends plain text on a public path. */
    private static Stream<Ipv4> plainGateways(List<Route> routes, EspSupport esp) {
        return routes.stream()
                .filter(route -> !esp.hasLeftovers()
                        && esp.isPublic(route)
                        && !route.via().isWireGuard())
                .map(Route::gateway);
    }

    /**
     * Corrects the peers that an agent of 0.8.0 has stored. It kept a newer peer's demand for encryption, but not the
     * exception for this host. So a pair that carries plain text goes on until the peer's real wish is heard.
     */
    public static List<Advertisement> inherit(List<Advertisement> stored, List<Route> routes, EspSupport esp) {
        Set<Ipv4> plain = plainGateways(routes, esp).collect(Collectors.toSet());
        return stored.stream()
                .map(peer -> plain.contains(peer.nodeIp()) ? withoutDemand(peer) : peer)
                .toList();
    }

    private static Advertisement withoutDemand(Advertisement peer) {
        Set<Feature> features = new HashSet<>(peer.features());
        if (!peer.run().isOfRelease08() && features.remove(Feature.ENCRYPT_REQUIRED)) {
            features.add(Feature.PREFERS_ENCRYPTION);
        }
        return peer.featuring(features);
    }

    /** Returns whether a host with these settings only prefers encryption for its public pairs. */
    boolean isOpen(Config config) {
        return facts.get(Fact.PUBLIC_PAIRS).indexOf(OPEN) == 0 && hasDefault(config);
    }

    private static boolean hasDefault(Config config) {
        return config.encrypt() == Config.Encrypt.AUTO && !config.isSet(Setting.ENCRYPT);
    }

    List<Awaited> awaited(Config config) {
        return hasDefault(config) ? stored() : List.of();
    }

    private List<Awaited> stored() {
        return facts.get(Fact.PUBLIC_PAIRS, Awaited::parse).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** Ends the upgrade for good, also for the hosts that are off. */
    synchronized void end() {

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
        Set<String> awaited = stored().stream().map(Awaited::key).collect(Collectors.toSet());
        if (!isOpen && awaited.isEmpty()) {
            return false;
        }
        Map<NodeName, Ipv4> unready = peers.stream()
                .filter(peer -> peer.isPublic() && !isReady.test(peer))
                .collect(Collectors.toMap(Peer::name, Peer::nodeIp));
        peers.stream()
                .filter(peer -> isOpen && peer.isPublic() && !unready.containsKey(peer.name()))
                .forEach(peer -> encrypted.add(peer.name()));
        // A pair that requires encryption anyway has no traffic that the end of the upgrade could cut.
        if (isOpen && peers.stream().anyMatch(peer -> unready.containsKey(peer.name()) && !peer.requiresEncryption())) {
            return false;
        }
        Set<NodeName> routed = peers.stream().map(Peer::name).collect(Collectors.toSet());
        // The hosts that are back come first, because an advertisement names only a few.
        Stream<Awaited> pending = members.get().stream()
                .map(HostEntry::node)
                .filter(host -> (!isOpen && unready.containsKey(host.name())) || !routed.contains(host.name()))
                .sorted(Comparator.comparing((KnownNode host) -> !routed.contains(host.name()))
                        .thenComparing(KnownNode::name))
                .flatMap(host -> host.key().stream()
                        .map(key -> new Awaited(
                                host.name(), unready.getOrDefault(host.name(), host.nodeIp()), key.fingerprint())))
                .filter(host -> isOpen ? !encrypted.contains(host.name()) : awaited.contains(host.key()));
        List<String> before = facts.get(Fact.PUBLIC_PAIRS);
        store(ENDED, pending.map(Awaited::text));
        if (isOpen) {
            LOG.info("no public pair is unencrypted; from now on, this host requires encryption for such pairs");
        }
        return !before.equals(facts.get(Fact.PUBLIC_PAIRS));
    }
}
