package io.onlink.route;

import io.onlink.inet.Ipv4;
import io.onlink.inet.OuterHeader;
import io.onlink.mesh.Feature;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * The carriers of this node.
 *
 * @param list the best one first. For each family of this node, one of them reaches every peer without a trial
 * @param header options for the tunnel's outer headers; empty to leave them as they are
 * @param encrypts whether this node encrypts with peers that do
 * @param guardRules what the guard has to check while these links exist and these UDP ports are open. They may be left
 *     by a run with other carriers
 */
public record Carriers(
        List<Carrier> list,
        Optional<OuterHeader> header,
        boolean encrypts,
        BiFunction<Collection<Device>, Set<Integer>, Set<GuardRule>> guardRules) {
    /** The tunnel only. */
    public static final Carriers PLAIN =
            new Carriers(List.of(new SharedIpip()), Optional.empty(), false, (devices, ports) -> Set.of());

    /** Bytes of the outer IPv4 header, and of ESP's header, IV and ICV with AES-GCM (RFC 4106). */
    private static final int AROUND_CIPHERTEXT = 20 + 8 + 8 + 16;

    /** Pad length and next header (RFC 4303 section 2). */
    private static final int ESP_TRAILER = 2;

    /** What this node advertises for them. */
    public Set<Feature> features() {
        return list.stream().flatMap(carrier -> carrier.features().stream()).collect(Collectors.toSet());
    }

    /** The node IPs for which the choice depends on this host's route to them. */
    public List<Ipv4> neighbourCandidates(PeerView view) {
        return list.stream().anyMatch(Carrier::needsNeighbour)
                ? view.peers().stream().map(Peer::nodeIp).toList()
                : List.of();
    }

    /** The largest packet in bytes that every carrier in normal use takes, given the tunnel's MTU. */
    public int smallestMtu(int tunnelMtu) {
        return list.stream()
                .filter(carrier -> !carrier.isFallback())
                .mapToInt(carrier -> mtu(carrier, tunnelMtu, encrypts))
                .min()
                .orElse(tunnelMtu);
    }

    /** The largest packet in bytes that a carrier takes, given the tunnel's MTU. */
    static int mtu(Carrier carrier, int tunnelMtu, boolean encrypted) {
        // The ciphertext is padded to a multiple of four bytes.
        int payload = encrypted ? (tunnelMtu + LinkPlan.OVERHEAD - AROUND_CIPHERTEXT) / 4 * 4 - ESP_TRAILER : tunnelMtu;
        return payload + LinkPlan.OVERHEAD - carrier.format().overhead();
    }
}
