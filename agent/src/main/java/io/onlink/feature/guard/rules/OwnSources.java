package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.ContainerBridges;
import java.util.List;

/**
 * The source addresses that peers accept from this host, and where their packets may come from.
 *
 * @param prefixes this host's subnets and the LANs that it offers. Their packets must arrive on the link that the route back takes
 * @param cards further links on which the packets of a LAN may arrive. A host can have two cards in one LAN
 * @param direct destinations in the mesh whose routes may use no tunnel
 * @param subnets the prefixes whose packets may also arrive on the {@code bridges}
 */
public record OwnSources(
        List<Prefix> prefixes, List<Card> cards, List<Prefix> direct, List<Prefix> subnets, ContainerBridges bridges) {
    /** A link, and a network that is connected to it. */
    public record Card(String link, Prefix network) {}
}
