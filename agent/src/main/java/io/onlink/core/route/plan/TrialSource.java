package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import java.util.Optional;

/**
 * The source addresses of IPv6 trials. firewalld drops an IPv6 packet unless the best route to its source leads through
 * the link on which it has arrived (strict reverse path filtering, RFC 3704 section 2.2). So each carrier has a source
 * of its own, and the receiver routes that address through the carrier's link.
 *
 * <p>A source is the highest address of the sender's subnet, with the carrier's id in the last seven bits. No link has
 * these 128 addresses. They are used only with peers that advertise {@link Feature#TRIAL_SOURCES}.
 */
public final class TrialSource {
    /** Smaller subnets than a /96 have no trial sources, because workloads could get their highest addresses. */
    private static final int LONGEST_SUBNET = 96;

    private static final int RANGE_LENGTH = 121;

    private TrialSource() {}

    /**
     * Returns the source address, as a /128, of the trials through one carrier. Empty if they come from the sender's
     * tunnel address: for IPv4, for a subnet longer than /96, and with a peer that lacks this feature.
     *
     * @param subnet the subnet of the host that sends the trials
     * @param carrier the carrier's {@link Carrier.Format#id}
     * @param peer the other host, whether it sends or receives
     */
    public static Optional<Prefix> of(Prefix subnet, int carrier, Peer peer) {
        return subnet.family() == Family.IPV6
                        && subnet.length() <= LONGEST_SUBNET
                        && peer.features().contains(Feature.TRIAL_SOURCES)
                ? Optional.of(Prefix.of(subnet.last(), RANGE_LENGTH).subnet(Family.IPV6.bits(), carrier))
                : Optional.empty();
    }
}
