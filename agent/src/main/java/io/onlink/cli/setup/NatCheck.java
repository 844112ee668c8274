package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.Seed;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.admin.Invitation;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.feature.nat.NatProbe;
import io.onlink.feature.nat.NatProbe.Sighting;
import java.util.List;
import java.util.Optional;

/**
 * The addresses at which members see this host.
 *
 * @param own the addresses on its links
 * @param port its gossip port
 */
record NatCheck(List<Sighting> seen, List<Ipv4> own, int port) {

    /**
     * Asks the members that the invitation names.
     *
     * @param port the port to ask from
     * @throws MembershipException if that port is in use
     */
    static NatCheck ask(Invitation invitation, Config config, Keyring keys, int port)
            throws MembershipException, ExitException {
        return ask(witnesses(invitation), config, keys, port);
    }

    static NatCheck ask(List<Contact> members, Config config, Keyring keys, int port)
            throws MembershipException, ExitException {
        try {
            if (!members.isEmpty()) {
                return new NatCheck(NatProbe.ask(bind(config), port, keys, members), OwnAddresses.every(), port);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new NatCheck(List.of(), List.of(), port);
    }

    static List<Contact> witnesses(Invitation invitation) {
        return invitation.extras().witnesses().stream()
                .map(Seed::parse)
                .flatMap(seed -> seed.address().map(address -> new Contact(address, seed.port(), 0)).stream())
                .toList();
    }

    static Ipv4 bind(Config config) {
        return config.bind().or(config::nodeIp).orElse(Ipv4.ANY);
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

    /** The public address at which a member has connected to the gossip port. */
    Optional<Ipv4> reachedAt() {
        return translated().stream()
                .filter(one -> one.byTcp() && one.port() == port)
                .map(Sighting::address)
                .findFirst();
    }
}
