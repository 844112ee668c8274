package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.Seed;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.admin.Invitation;
import io.onlink.cli.system.HostSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.NatProbe;
import io.onlink.core.gossip.transport.NatProbe.Sighting;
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
     * Asks the members that the invitation names.
     *
     * @param port the port to ask from
     * @throws MembershipException if that port is in use
     */
    static NatCheck ask(Invitation invitation, Config config, Keyring keys, int port)
            throws MembershipException, ExitException {
        List<Contact> members = invitation.extras().witnesses().stream()
                .map(Seed::parse)
                .flatMap(seed -> seed.address().map(address -> new Contact(address, seed.port(), 0)).stream())
                .toList();
        try {
            if (!members.isEmpty()) {
                return new NatCheck(
                        NatProbe.ask(config.bind().or(config::nodeIp).orElse(Ipv4.ANY), port, keys, members),
                        OwnAddresses.every(),
                        port);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new NatCheck(List.of(), List.of(), port);
    }

    List<Sighting> translated() {
        return seen.stream().filter(one -> !own.contains(one.address())).toList();
    }

    /** The answer of a member in the same private network. A member behind NAT also answers hosts outside it, from its public address. */
    Optional<Sighting> neighbour() {
        return seen.stream()
                .filter(one -> own.contains(one.address())
                        && !one.network().isEmpty()
                        && one.member().isPrivate())
                .findFirst();
    }

    /**
     * For a new host: adds the private network, unless the user has given one.
     *
     * @return the public address, unless the host has none or the user has given one
     * @throws ExitException if no member can reach this host
     */
    Optional<Ipv4> apply(HostSettings settings, Config config, PrintStream out) throws ExitException {
        List<Sighting> translated = translated();
        neighbour().filter(any -> !settings.has(Setting.PRIVATE_NETWORK)).ifPresent(neighbour -> {
            settings.add(Setting.PRIVATE_NETWORK, neighbour.network());
            out.println("this host shares a private network with " + neighbour.member()
                    + "; the mesh calls that network '" + neighbour.network() + "'");
        });
        if (translated.isEmpty() || !config.autoPublicIp()) {
            return Optional.empty();
        }
        Optional<Ipv4> reachable = translated.stream()
                .filter(one -> one.byTcp() && one.port() == port)
                .map(Sighting::address)
                .findFirst();
        if (reachable.isPresent()) {
            settings.add(Setting.PRIVATE_NETWORK, reachable.get().toString());
            out.println("this host is behind 1:1 NAT, and advertises " + reachable.get());
        } else if (translated.size() == seen.size()) {
            throw ExitException.unavailable(problem(translated.get(0))
                    + "\nNo settings were written. To join without this check, give --public-ip none.");
        } else {
            out.println("warning: this host reaches only a part of the mesh: " + problem(translated.get(0)));
        }
        return reachable;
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
