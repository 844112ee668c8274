package io.onlink.extension.underlay;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the address of a host's network card while a VPN or a proxy tool has the default route. Behind shared NAT, only
 * hosts on the same network use the node IP, so the route to a public seed does not show the right address.
 */
public final class NetworkCard {
    /** Links of these kinds lead to a program or to a remote network, so they are not network cards. */
    private static final Set<String> TUNNELS =
            Set.of("tun", "wireguard", "amneziawg", "ovpn", "ovpn-dco", "xfrm", "vti", "gre", "ipip", "sit", "dummy");

    /** The link kinds of network cards. The kernel reports no kind for hardware, and a container's card is a veth. */
    private static final Set<String> CARDS = Set.of("", "veth");

    private NetworkCard() {}

    /** Returns the links that had the node IP in earlier runs, the latest first. Empty except behind shared NAT. */
    public static List<String> stored(Config config) {
        List<String> cards = new ArrayList<>();
        if (config.sharedNat()) {
            cards.addAll(new FactsFile(StateDirectory.of(config.stateDir())).get(FactsFile.Fact.CARD));
            Collections.reverse(cards);
        }
        return cards;
    }

    /**
     * Returns the node IP of a host behind shared NAT, whose route to {@code seed} has the source address {@code
     * source}. {@code earlier} is the result of {@link #stored}.
     */
    public static Ipv4 address(Ipv4 seed, Ipv4 source, LinuxKernel kernel, Dump dump, List<String> earlier)
            throws KernelException {
        boolean byRule = kernel.exit(seed, new HashMap<>())
                .filter(LinuxKernel.Exit::byRule)
                .isPresent();
        return address(source, byRule, dump, earlier);
    }

    /**
     * Returns {@code source}, unless it belongs to a tunnel or policy routing chose its route ({@code byRule}). Then an
     * address of a network card is preferred, first of the links in {@code earlier}.
     */
    static Ipv4 address(Ipv4 source, boolean byRule, Dump dump, List<String> earlier) {
        boolean tunnel = dump.links().stream()
                .anyMatch(link -> TUNNELS.contains(link.kind())
                        && link.addresses().stream().anyMatch(one -> one.local().equals(source)));
        if (!tunnel && !byRule) {
            return source;
        }
        Stream<Link> known = earlier.stream()
                .map(dump::link)
                .flatMap(Optional::stream)
                .filter(link -> !TUNNELS.contains(link.kind()));
        Stream<Link> others = dump.links().stream().filter(link -> tunnel && CARDS.contains(link.kind()));
        return Stream.concat(known, others)
                .filter(link ->
                        link.up() && !link.isHostOnly() && !dump.noCarrier().contains(link.name()))
                .flatMap(link -> link.fixedAddresses().stream())
                .map(Link.Address::local)
                .filter(Ipv4::isUnicast)
                .findFirst()
                .orElse(source);
    }
}
