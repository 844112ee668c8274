package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import java.util.Optional;

/**
 * The source addresses of IPv6 trials. firewalld drops an IPv6 packet unless the best route to its source leads through the link on
 * which it has arrived (strict reverse path filtering, RFC 3704 section 2.2). So each carrier has a source of its own, and the
 * receiver routes that address through the carrier's link.
 *
 * <p>The addresses are among the highest 128 of the sender's subnet. No link has them.
 *
 * <p>A source is the subnet's highest address, with the carrier's number in the last seven bits. Only a peer with the feature bit 16
 * gets trials from it.
 */
public final class TrialSource {
    /** In a smaller subnet, a workload could get one of the addresses. */
    private static final int LONGEST_SUBNET = 96;

    private static final int RANGE_LENGTH = 121;

    private TrialSource() {}

    /**
     * The source for a carrier, by the id of its format. Empty if the trials come from the tunnel's address.
     *
     * @param subnet of the sender
     * @param peer the other end, whether it sends or receives
     */
    public static Optional<Prefix> of(Prefix subnet, int carrier, Peer peer) {
        return subnet.family() == Family.IPV6
                        && subnet.length() <= LONGEST_SUBNET
                        && peer.features().contains(Feature.TRIAL_SOURCES)
                ? Optional.of(Prefix.of(subnet.last(), RANGE_LENGTH).subnet(Family.IPV6.bits(), carrier))
                : Optional.empty();
    }
}
