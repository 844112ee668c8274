package io.onlink.cli.setup;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.command.system.HostSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.status.Problem;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.nat.NatAdvice;
import io.onlink.feature.nat.NatProbe;
import io.onlink.linux.TestPackets;
import java.io.PrintStream;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Decides for a new host whether it is behind no NAT, 1:1 NAT or shared NAT, and adds the settings for that. */
final class NatSetup {
    /** Node keys that are tried until one has a free placeholder. */
    private static final int MAX_KEYS = 8;

    private final JoinKeys keys;
    private final Config config;
    private final HostSettings settings;
    private final PrintStream out;
    private NodeKeyPair nodeKey;
    private Map<Ipv4, NatAdvice> advice = Map.of();

    NatSetup(JoinKeys keys, HostSettings settings, PrintStream out) {
        this.keys = keys;
        this.config = keys.config();
        this.settings = settings;
        this.out = out;
        this.nodeKey = keys.invitation().extras().nodeKey().orElseGet(() -> NodeKeyPair.generate(new SecureRandom()));
    }

    /** The key for a host behind shared NAT. No member has its placeholder. */
    NodeKeyPair nodeKey() {
        return nodeKey;
    }

    /**
     * Asks the members.
     *
     * @param hasWireGuard whether this host's kernel has the module
     * @return the address of a 1:1 NAT, unless the user has given one
     * @throws ExitException if this host could reach no member
     * @throws MembershipException if the gossip port is in use
     */
    Optional<Ipv4> run(BooleanSupplier hasWireGuard) throws ExitException, MembershipException, InterruptedException {
        NatCheck nat = NatCheck.ask(keys.invitation(), config, keys.invited(), config.gossipPort());
        adoptNetwork(nat);
        if (nat.translated().isEmpty() || !(config.autoPublicIp() || config.sharedNat())) {
            return Optional.empty();
        }
        Optional<Ipv4> reached = nat.reachedAt().filter(any -> !config.sharedNat());
        boolean tunnelsPass = askForAdvice(reached.isPresent());
        if (!settings.has(Setting.PRIVATE_NETWORK)) {
            List<Contact> neighbours = advice.values().stream()
                    .flatMap(one -> one.neighbours().stream())
                    .filter(one -> !nat.own().contains(one.ip()))
                    .distinct()
                    .toList();
            adoptNetwork(NatCheck.ask(neighbours, config, keys.invited(), config.gossipPort()));
        }
        Ipv4 address = reached.orElse(nat.translated().get(0).address());
        String obstacle = tunnelsPass ? "" : obstacle(hasWireGuard);
        if (!tunnelsPass && obstacle.isEmpty()) {
            share(address, reached.isPresent());
            return Optional.empty();
        }
        if (reached.isPresent()) {
            settings.add(Setting.PRIVATE_NETWORK, address.toString());
            out.println(
                    tunnelsPass
                            ? "this host is behind 1:1 NAT, and advertises " + address
                            : "warning: this host advertises " + address
                                    + ", although only the gossip port passes there. It cannot join as a host behind shared NAT, because "
                                    + obstacle);
            return reached;
        }
        String text = "members cannot connect to this host at " + address
                + ". It cannot join as a host behind shared NAT, because " + obstacle;
        if (config.sharedNat() || nat.translated().size() == nat.seen().size()) {
            throw ExitException.unavailable(text + ".\nIf that address is this host's alone (1:1 NAT), open port "
                    + config.gossipPort() + ", UDP and TCP, and join again."
                    + "\nNo settings were written. To join without this check, give --public-ip none.");
        }
        out.println("warning: this host reaches only a part of the mesh: " + text);
        return Optional.empty();
    }

    private void adoptNetwork(NatCheck nat) {
        nat.neighbour().filter(any -> !settings.has(Setting.PRIVATE_NETWORK)).ifPresent(neighbour -> {
            settings.add(Setting.PRIVATE_NETWORK, neighbour.network());
            out.println("this host shares a private network with " + neighbour.member()
                    + "; the mesh calls that network '" + neighbour.network() + "'");
        });
    }

    /** Returns whether tunnel packets may reach this host at its public address. */
    private boolean askForAdvice(boolean gossipPasses) throws ExitException, MembershipException, InterruptedException {
        List<Contact> members = NatCheck.witnesses(keys.invitation()).stream()
                .filter(one -> one.ip().isPublic())
                .toList();
        try (TestPackets tests = new TestPackets()) {
            for (int tried = 1; ; tried++) {
                advice = NatProbe.advice(
                        NatCheck.bind(config),
                        config.gossipPort(),
                        keys.invited(),
                        members,
                        Placeholder.of(nodeKey.key()),
                        () -> !gossipPasses || tests.mayHaveArrived());
                if (!isTaken() || keys.invitation().grant().isPresent() || tried == MAX_KEYS) {
                    break;
                }
                nodeKey = NodeKeyPair.generate(new SecureRandom());
            }
            if (!gossipPasses || tests.mayHaveArrived()) {
                return gossipPasses;
            }
        }
        boolean assumed = advice.isEmpty() || mayNeedUntestedCarrier();
        if (assumed) {
            out.println("note: only the gossip port is known to pass. If a router forwards just that port, "
                    + (advice.isEmpty() ? "check the agents of" : "open UDP port 5118 on")
                    + " the public members. Then run 'onlink reset', and join with --public-ip shared");
        }
        return assumed;
    }

    /** Members cannot send a test packet of ESP or GRE. If their firewalls are closed to WireGuard, the mesh probably relies on those. */
    private boolean mayNeedUntestedCarrier() {
        return (config.encrypt() != Config.Encrypt.OFF || config.carriers().mode() == CarrierSettings.Mode.GRE)
                && advice.values().stream().noneMatch(NatAdvice::usesWireGuard)
                && advice.keySet().stream().noneMatch(TestPackets::reachWireGuardPort);
    }

    private boolean isTaken() {
        return advice.values().stream().anyMatch(NatAdvice::taken);
    }

    /** Why this host cannot join from behind shared NAT; empty if it can. */
    private String obstacle(BooleanSupplier hasWireGuard) {
        Optional<String> ofMesh = advice.values().stream()
                .map(NatAdvice::obstacle)
                .filter(text -> !text.isEmpty())
                .findFirst();
        if (advice.isEmpty()) {
            return "no public member of the invitation has tested its NAT. They may still be starting; try again";
        } else if (ofMesh.isPresent()) {
            return Problem.printable(ofMesh.get());
        } else if (!Selection.allows(config, "wireguard")
                || !Selection.allows(config, "relay")
                || !config.has(Family.IPV4)) {
            return "that needs WireGuard, relays, probes, a guard other than tc, and an IPv4 subnet";
        } else if (!hasWireGuard.getAsBoolean()) {
            return "its kernel lacks the module wireguard. Install the kernel's extra modules";
        } else if (!keys.grantHasPlaceholder()) {
            return "its grant lacks a placeholder. Invite this host again with its private address and --replace";
        }
        return isTaken() ? "another host has the placeholder of its node key. Invite again" : "";
    }

    /** The network gets a random name, because the customers of one provider may have the same public and private addresses. */
    private void share(Ipv4 address, boolean gossipPasses) {
        settings.replace(Setting.PUBLIC_IP, "shared");
        settings.add(Setting.PRIVATE_NETWORK, "nat-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt()));
        out.println("this host is behind NAT at " + address
                + (gossipPasses ? ", which passes only the gossip port" : "") + "; it uses WireGuard and relays");
        out.println(
                "if that address is this host's alone, open its firewall for the mesh, run 'onlink reset', and join again");
    }
}
