package io.onlink.core.loop;

import io.onlink.base.config.Seed;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Holds the validated settings with which the core runs this node.
 *
 * @param bind the address of the gossip sockets
 * @param links the node IP, and the desired state of the tunnel and the bridge
 * @param lans the existing networks that this node offers while it has a link to them
 * @param rules what a node of this mesh may claim
 * @param hold how long a silent peer keeps its routes if its host answers liveness probes only on the underlay. Routes
 *     of the previous run also stay this long after gossip has first learned all members
 * @param holdLimitsTunnel whether {@code hold} also applies to silent peers whose hosts answer through the tunnel
 * @param keepWhenIsolated whether all routes stay while no other node is heard
 * @param resync the longest time between two passes
 * @param cachedPeersMaxAge how long the peers that the previous run has saved stay without news; zero to ignore them
 * @param nexthops whether the routes of a large mesh may use the kernel's nexthop objects
 * @param version the agent's version, which other nodes see
 * @param features the capabilities that this node advertises, besides those of the carriers
 * @param httpPort the port at which this node serves metrics on its node IP; 0 if it does not
 * @param site this node's private network and its addresses behind NAT
 */
public record NodeSettings(
        NodeName name,
        Ipv4 bind,
        int gossipPort,
        List<Seed> seeds,
        Keyring keyring,
        TunnelSettings links,
        List<Prefix> subnets,
        List<Prefix> lans,
        GrantToken grant,
        ClaimPolicy rules,
        Duration hold,
        boolean holdLimitsTunnel,
        boolean keepWhenIsolated,
        Duration resync,
        Duration cachedPeersMaxAge,
        boolean nexthops,
        String version,
        Set<Feature> features,
        int httpPort,

        Site site,
        NodeKeyPair nodeKey) {
    /**
     * Returns the LANs, MTU, metrics port and site that this node advertises, given the kernel's state in {@code dump}.
     * Only a node with an IPv6 subnet advertises its tunnel's MTU. Peers can measure that MTU with IPv4 probes, but not
     * reliably with IPv6 probes, whose outer packets a router may fragment.
     */
    public Attachment attachment(Dump dump) {
        int mtu = links.subnet(Family.IPV6)
                .flatMap(any -> dump.link(links.tunnel()))
                .map(Link::mtu)
                .orElse(0);
        return new Attachment(
                lans.stream().filter(dump::isAttachedTo).toList(), Math.min(mtu, 65_535), httpPort, 0, site);
    }
}
