package io.onlink.feature.grants.command;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.command.client.LiveStatus;
import io.onlink.command.system.HostKeys;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the running mesh. Together with the {@link GrantList}, it decides what the authority may grant. The
 * facts come from the agent on the authority's host, which is not fully trusted. So they can block a grant, or choose
 * among the listed node keys, but they supply no key that the authority has not signed.
 *
 * @param config the settings of the authority's host
 * @param live the members that have routes, this host included, each with the subnets that it owns
 * @param silent the names of the live members whose agents gossip does not hear
 * @param absent the members that have lost their routes, and are expected back
 * @param adverts the advertisements of the peers, with their grants; up to five seconds old
 * @param removals the removals that the agent keeps, beginning with the oldest
 * @param meshKeys the fingerprints of the current mesh keys; none if the mesh has no key
 */
record MeshFacts(
        Config config,
        List<Holder> live,
        Set<String> silent,
        List<Holder> absent,
        List<Advertisement> adverts,
        List<Removal> removals,
        List<String> meshKeys) {
    /** Returns the facts for the first host of a new mesh, which has no members yet. */
    static MeshFacts ofNewMesh(Config config) {
        return new MeshFacts(config, List.of(), Set.of(), List.of(), List.of(), List.of(), List.of());
    }

    /** Combines the status of the running agent with its state files. Without an agent, all peers count as absent. */
    static MeshFacts read(ThisHost self, LiveStatus status) throws ExitException {
        Config config = self.config();
        StateDirectory state = StateDirectory.of(config.stateDir());
        Map<NodeName, Advertisement> adverts = new HashMap<>();
        PeerCacheFile.read(config.stateDir()).forEach(advert -> adverts.put(advert.name(), advert));
        // This new register has routes to no host, so its gone() returns all hosts that the mesh expects.
        HostRegister register = new HostRegister(
                ListFile.hosts(state), node -> false, InstantSource.system(), new HostRegister.Listener() {});
        Map<NodeName, KnownNode> expected = new LinkedHashMap<>();
        register.gone().forEach(node -> expected.put(node.name(), node));
        List<Holder> live = new ArrayList<>(List.of(self.holder()));
        Set<String> silent = new HashSet<>();
        for (LiveStatus.Host peer : status.peers()) {
            live.add(live(peer, expected.remove(peer.name()), adverts.get(peer.name())));
            if (peer.silent()) {
                silent.add(peer.name().text());
            }
        }
        Map<NodeName, List<Prefix>> reserved = new HashMap<>();
        for (ReservedSubnets.Reserved one : register.reserved().oldestFirst()) {
            reserved.computeIfAbsent(one.owner(), name -> new ArrayList<>()).add(one.subnet());
        }
        List<Holder> absent = new ArrayList<>();
        for (KnownNode node : expected.values()) {
            // The files can be five seconds old, so a host that has just died may have subnets only in its advert.
            Advertisement advert = adverts.get(node.name());
            List<Prefix> subnets = reserved.getOrDefault(node.name(), advert == null ? List.of() : advert.subnets());
            absent.add(new Holder(node.name().text(), node.key(), List.of(node.nodeIp()), subnets));
        }
        List<String> meshKeys = config.insecure()
                ? List.of()
                : HostKeys.read(config.keyFile(), config.stateDir()).current().fingerprints();
        return new MeshFacts(
                config,
                live,
                silent,
                absent,
                List.copyOf(adverts.values()),
                ListFile.removed(state).last(),
                meshKeys);
    }

    private static Holder live(LiveStatus.Host peer, @Nullable KnownNode node, @Nullable Advertisement advert) {
        List<Ipv4> addresses = new ArrayList<>();
        Optional<NodeKey> key = Optional.empty();
        if (advert != null) {
            key = advert.key();
            // The advert can be five seconds old, so its address counts only if the host has not moved since.
            if (peer.behindNat()
                    || advert.isBehindSharedNat()
                    || advert.privateIp().equals(peer.nodeIp())) {
                addresses.add(advert.publicIp());
            }
        }
        // Many homes use the same private address, so a host behind shared NAT has only its placeholder.
        if (!peer.behindNat() && (advert == null || !advert.isBehindSharedNat())) {
            addresses.add(peer.nodeIp());
        }
        return new Holder(peer.name().text(), node == null ? key : node.key(), addresses, peer.subnets());
    }

    /** Returns the live and the absent members. */
    List<Holder> members() {
        return Stream.concat(live.stream(), absent.stream()).toList();
    }

    Optional<Holder> member(String name) {
        return GrantList.latest(members(), one -> one.name().equals(name));
    }

    /** Returns whether the name belongs to this host, or to a peer to which this host has routes. */
    boolean isLive(String name) {
        return live.stream().anyMatch(one -> one.name().equals(name));
    }

    /** Returns the position of the removal of this name and node key among {@link #removals}, or -1. */
    int removalOf(String name, Optional<NodeKey> key) {
        for (int i = 0; i < removals.size(); i++) {
            KnownNode node = removals.get(i).node();
            if (node.name().text().equals(name) && node.key().equals(key)) {
                return i;
            }
        }
        return -1;
    }
}
