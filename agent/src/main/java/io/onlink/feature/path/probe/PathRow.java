package io.onlink.feature.path.probe;

import io.onlink.core.route.plan.Trial;
import java.util.Map;
import java.util.OptionalInt;

/**
 * What probes and trials have shown about one peer, for one address family.
 *
 * @param link the link through which the probes went; empty for the tunnel
 * @param mtu for the routes through that link, in bytes: 0 for all that the carrier allows, empty until it is measured
 * @param inUse whether the probes are answered
 * @param trials the results of the trials, by the id of each carrier's format
 * @param tryUdp whether the path is blocked, and it is time to try IPIP in UDP
 */
public record PathRow(String link, OptionalInt mtu, Trial inUse, Map<Integer, Trial> trials, boolean tryUdp) {
    public static final PathRow UNKNOWN = new PathRow("", OptionalInt.empty(), Trial.UNKNOWN, Map.of(), false);
}
