package io.onlink.cli;

import io.onlink.config.Setting;
import io.onlink.config.StartupException;
import io.onlink.gossip.NatProbe.Sighting;
import io.onlink.inet.Ipv4;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/**
 * What {@code onlink join} concludes from the addresses at which members see this host.
 *
 * @param own the addresses on its links
 * @param port its gossip port
 */
record NatCheck(List<Sighting> seen, List<Ipv4> own, int port) {
    private static final String UNSUPPORTED = "is not supported; \"Other NAT\" in docs/nat.md has a way around it";

    /**
     * Adds the settings that the user has not given.
     *
     * @throws StartupException if no member can reach this host
     */
    void apply(HostSettings settings, PrintStream out) throws StartupException {
        List<Sighting> direct =
                seen.stream().filter(one -> own.contains(one.address())).toList();
        List<Sighting> translated =
                seen.stream().filter(one -> !own.contains(one.address())).toList();
        // A member behind NAT also answers hosts outside its network, from its public address.
        Optional<Sighting> neighbour = direct.stream()
                .filter(one -> !one.network().isEmpty() && one.member().isPrivate())
                .findFirst();
        if (neighbour.isPresent() && !settings.has(Setting.PRIVATE_NETWORK)) {
            settings.add(Setting.PRIVATE_NETWORK, neighbour.get().network());
            out.println("this host is in the private network " + neighbour.get().network() + ", as "
                    + neighbour.get().member() + " is");
        }
        if (translated.isEmpty() || settings.has(Setting.PUBLIC_IP)) {
            return;
        }
        Optional<Sighting> reachable = translated.stream()
                .filter(one -> one.byTcp() && one.port() == port)
                .findFirst();
        if (reachable.isPresent()) {
            settings.add(Setting.PUBLIC_IP, reachable.get().address().toString());
            out.println("this host is behind 1:1 NAT, and advertises "
                    + reachable.get().address());
        } else if (direct.isEmpty()) {
            throw StartupException.unavailable(problem(translated.get(0))
                    + "\nNo settings were written. To join without this check, give --public-ip none.");
        } else {
            out.println("warning: this host reaches only a part of the mesh: " + problem(translated.get(0)));
        }
    }

    private String problem(Sighting one) {
        String seenAs = one.member() + " sees this host as " + one.address();
        return one.port() != port
                ? seenAs + " with port " + one.port() + ", not " + port + ". NAT that changes ports " + UNSUPPORTED
                : seenAs + ", but cannot connect to TCP port " + port
                        + " there. If that address is this host's alone (1:1 NAT), open the port, UDP and TCP,"
                        + " and join again, or give --public-ip " + one.address() + ". NAT that hosts share "
                        + UNSUPPORTED;
    }
}
