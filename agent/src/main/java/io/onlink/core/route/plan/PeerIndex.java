package io.onlink.core.route.plan;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds a peer's hops and agent by the peer's name, boot id or tunnel address. It is an immutable snapshot after a
 * pass, which probes, IPsec and the search for relays use.
 */
public final class PeerIndex {
    public static final PeerIndex NONE = new PeerIndex(List.of(), List.of());

    private final List<Hop> hops;
    private final List<Advertisement> alive;
    private final Map<Host, Advertisement> agents = new HashMap<>();
    private final Map<NodeName, PeerEntry> byName = new LinkedHashMap<>();
    private final Map<Long, PeerEntry> byBoot = new HashMap<>();
    private final Map<Ip, PeerEntry> byTunnel = new HashMap<>();

    private record Host(NodeName name, Ipv4 nodeIp) {}

    /**
     * Indexes the peers that have hops by name, by tunnel address, and by the boot id of their agent.
     *
     * @param hops how packets go to each peer, for each address family, IPv4 first
     * @param alive all runs that gossip hears, including runs whose claim gets no route
     */
    public PeerIndex(List<Hop> hops, List<Advertisement> alive) {
        this.hops = hops;
        this.alive = alive;
        for (Advertisement advert : alive) {
            agents.merge(
                    new Host(advert.name(), advert.nodeIp()),
                    advert,
                    (one, other) -> other.supersedes(one) ? other : one);
        }
        for (Hop hop : hops) {
            Peer peer = hop.peer();
            PeerEntry entry =
                    byName.computeIfAbsent(peer.name(), name -> new PeerEntry(new ArrayList<>(1), agentOf(peer)));
            entry.hops().add(hop);
            entry.agent().ifPresent(advert -> byBoot.put(advert.boot(), entry));
            peer.subnets().forEach(subnet -> byTunnel.put(subnet.tunnelAddress(), entry));
        }
    }

    /** Returns an index of the peers with these hops and running agents; this same object if neither has changed. */
    public PeerIndex updated(List<Hop> newHops, List<Advertisement> newAlive) {
        return alive.equals(newAlive) && hops.equals(newHops) ? this : new PeerIndex(newHops, newAlive);
    }

    /**
     * Returns the advertisement of the peer's agent: the newest run that gossip hears with the peer's name and node IP.
     * Gossip may also hear older runs, and other hosts of that name. The peer need not have a hop yet, because IPsec
     * prepares a peer before its routes.
     */
    public Optional<Advertisement> agentOf(Peer peer) {
        return Optional.ofNullable(agents.get(new Host(peer.name(), peer.nodeIp())));
    }

    /** Returns all peers to which the pass has chosen a way, each peer once, in the order of the hops. */
    public Collection<PeerEntry> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    public Optional<PeerEntry> named(NodeName name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** The peer whose agent has this boot id. */
    public Optional<PeerEntry> ofRun(long boot) {
        return Optional.ofNullable(byBoot.get(boot));
    }

    /** Returns the peer that has this tunnel address in any of its subnets. */
    public Optional<PeerEntry> atTunnel(Ip address) {
        return Optional.ofNullable(byTunnel.get(address));
    }

    /** Returns whether traffic to the peer goes through a relay. Only IPv4 counts, unless the peer has no IPv4 hop. */
    public boolean isRelayed(NodeName name) {
        return named(name).filter(peer -> peer.hops().get(0).way().isRelayed()).isPresent();
    }
}
