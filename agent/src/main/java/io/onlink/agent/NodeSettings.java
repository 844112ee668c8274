package io.onlink.agent;

import io.onlink.config.Seed;
import io.onlink.crypto.Keyring;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.mesh.ClaimPolicy;
import io.onlink.mesh.Feature;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.grant.GrantToken;
import io.onlink.route.TunnelSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * What a node is and how it behaves. The values are validated.
 *
 * @param bind address for the gossip sockets
 * @param links the node IP, and the desired state of the tunnel and the bridge
 * @param rules what a node of this mesh may claim
 * @param hold how long routes stay when a peer's host answers on the underlay only. Also how long routes of the previous
 *     run stay after the first complete view
 * @param holdLimitsTunnel whether {@code hold} also limits hosts that answer through the tunnel
 * @param keepWhenIsolated whether all routes stay while no other node is heard
 * @param resync longest time between two passes
 * @param cachedPeersMaxAge how long peers of the previous run stay without news; zero to ignore them
 * @param version shown to other nodes
 * @param features advertised to other nodes, besides those of the carriers
 */
public record NodeSettings(
        NodeName name,
        Ipv4 bind,
        int gossipPort,
        List<Seed> seeds,
        Keyring keyring,
        TunnelSettings links,
        List<Prefix> subnets,
        GrantToken grant,
        ClaimPolicy rules,
        Duration hold,
        boolean holdLimitsTunnel,
        boolean keepWhenIsolated,
        Duration resync,
        Duration cachedPeersMaxAge,
        boolean nexthops,
        String version,
        Set<Feature> features) {}
