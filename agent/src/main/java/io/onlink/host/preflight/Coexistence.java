package io.onlink.host.preflight;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Links;
import java.util.Optional;

/** Finds what an agent would break on a host that uses the same links or addresses for something else. Changes nothing. */
public final class Coexistence {
    private Coexistence() {}

    /**
     * Why a first agent with these settings must not start here, and the way out; empty if it may.
     *
     * @param guarded whether the packet guard of an earlier agent is in place, so that a new one changes nothing for others
     */
    public static Optional<String> objection(Config config, Dump dump, Links links, boolean guarded)
            throws KernelException {
        Optional<String> user = guarded ? Optional.empty() : ipipUser(dump, config.tunnel(), links);
        if (user.isPresent() && config.encrypt() == Config.Encrypt.REQUIRE) {
            return user.map(
                    text -> text
                            + ", and encrypt: require would drop its packets; remove that, or give --encrypt prefer --guard off");
        }
        if (user.isPresent() && config.guard() != Config.PacketGuard.OFF) {
            return user.map(
                    text -> text
                            + ", and the packet guard would drop its packets; remove that, or give --guard off --tunnel mesh0 and filter IP protocol 4 with your own firewall");
        }
        return takenAddress(config, dump).or(() -> missingLan(config, dump));
    }

    /** Something of another program that receives IPIP packets, such as Calico or a real server of IPVS; empty if there is nothing. */
    static Optional<String> ipipUser(Dump dump, String tunnel, Links links) throws KernelException {
        for (Link link : dump.links()) {
            if (!link.takesIpip() || link.tunnel().device().isPresent()) {
                continue;
            }
            if (!link.name().equals(tunnel)) {
                return Optional.of(link.name() + " is an ipip link too");
            }
            Optional<String> use = links.foreignUse(tunnel, link.ownIps())
                    .or(() -> link.foreignAddresses().stream().findFirst().map(address -> "address " + address));
            if (use.isPresent()) {
                return Optional.of("another program uses " + tunnel + ": it has the " + use.get());
            }
        }
        return Optional.empty();
    }

    private static Optional<String> takenAddress(Config config, Dump dump) {
        return config.bridge().stream()
                .flatMap(bridge -> dump.links().stream()
                        .filter(link -> !link.name().equals(bridge))
                        .flatMap(link -> link.networks()
                                .filter(network -> config.subnets().stream()
                                        .anyMatch(subnet -> isPool(subnet, config) && subnet.overlaps(network)))
                                .map(network -> "subnet: " + link.name() + " has the network " + network
                                        + ", so the bridge " + bridge
                                        + " must not get an address there; to offer that network to the mesh, give --lan "
                                        + network + " in place of --subnet, or else --bridge none")))
                .findFirst();
    }

    private static boolean isPool(Prefix subnet, Config config) {
        return subnet.family().among(config.subnets()).get(0).equals(subnet);
    }

    private static Optional<String> missingLan(Config config, Dump dump) {
        return config.lans().stream()
                .filter(lan -> dump.links().stream().noneMatch(link -> link.isIn(lan)))
                .findFirst()
                .map(lan ->
                        "lan: no link of this host has an address in " + lan + "; 'ip -br address' shows its networks");
    }
}
