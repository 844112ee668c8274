package io.onlink.feature.path.probe;

import io.onlink.base.inet.Family;
import java.util.Map;
import java.util.Optional;

/**
 * What this host does with the packets of workloads. Probes end at the host, so they cannot find that out.
 *
 * @param carriers for those that rank above the tunnel: whether this host forwards through them what it forwards
 *     through the tunnel
 * @param others the same for all other carriers; empty until the next check
 * @param shadowed whether another program's route or rule takes packets away from the mesh
 * @param cutOff whether that, the firewall or a sysctl stops all workloads from reaching a peer
 */
public record Forwarding(Map<Use, Boolean> carriers, Optional<Boolean> others, boolean shadowed, boolean cutOff) {
    /** Before the first check. */
    public static final Forwarding UNCHECKED = new Forwarding(Map.of(), Optional.empty(), false, false);

    /** If the host cannot be checked, probes alone decide. */
    public static final Forwarding ASSUMED = new Forwarding(Map.of(), Optional.of(true), false, false);

    /** The packets of one family on one carrier, by the id of its format. */
    public record Use(Family family, int carrier) {}

    /** Empty until it is checked. */
    public Optional<Boolean> passes(Family family, int carrier) {
        return Optional.ofNullable(carriers.get(new Use(family, carrier))).or(() -> others);
    }
}
