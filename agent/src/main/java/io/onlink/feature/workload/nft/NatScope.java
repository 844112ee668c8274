package io.onlink.feature.workload.nft;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.ContainerBridges;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses and links that decide about address translation.
 *
 * @param subnets this node's, at most 64; packets enter the mesh with the tunnel address of the first of their family
 * @param overlay the prefixes of the mesh, at most 64
 * @param lans the existing networks that this node offers
 * @param remoteLans the prefixes of the LANs that it accepts from other nodes
 * @param links the links through which packets leave for peers; a final {@code +} stands for any ending. None at boot
 * @param bridge the link whose packets must not have loopback addresses; may be empty
 * @param containers their packets enter the mesh with the tunnel address. Only direct routes need this, because a runtime masquerades
 *     with the address of the outgoing link
 * @param entrances who may open a connection to the subnets without a published port
 */
public record NatScope(
        List<Prefix> subnets,
        List<Prefix> overlay,
        List<Prefix> lans,
        List<Prefix> remoteLans,
        List<String> links,
        String bridge,
        ContainerBridges containers,
        Entrances entrances) {

    /**
     * The ways on which a new connection may reach the subnets.
     *
     * @param links the links of the mesh and of this host's workloads; a final {@code +} stands for any ending
     * @param sources the sources that may arrive on any link: subnets behind a link of the user's, and all peers if
     *     direct routes bring their packets without a tunnel
     */
    public record Entrances(List<String> links, List<Prefix> sources) {}

    /** The links without those of direct routes, which come last and also carry other traffic. */
    List<String> tunnels() {
        return links.stream().limit(2).toList();
    }

    /** All addresses that may be behind peers. */
    List<Prefix> mesh() {
        return Stream.concat(overlay.stream(), remoteLans.stream()).toList();
    }

    /** Whether the table may translate a connection. */
    boolean concerns(Ip source, Ip destination) {
        return subnets.stream().anyMatch(subnet -> subnet.contains(source))
                || Stream.concat(mesh().stream(), lans.stream()).anyMatch(prefix -> prefix.contains(destination));
    }
}
