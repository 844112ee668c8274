package io.onlink.linux.model;

import io.onlink.base.inet.Ipv4;
import java.util.Optional;

/** Finds the hosts that this host reaches without a router. */
public interface Neighbours {
    Neighbours NONE = nodeIp -> Optional.empty();

    /** The link on which this node IP is a neighbour; empty if it is behind a router. */
    Optional<String> linkTo(Ipv4 nodeIp);
}
