package io.onlink.feature.hostcheck;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.StateFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.feature.guard.GuardBackend;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Links;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds what an agent would break on a host that uses the same links or addresses for something else. Changes nothing.
 */
public final class Coexistence {
    private Coexistence() {}

    /** Returns why {@code init}, {@code join} and {@code set} must refuse these settings, with advice, or empty. */
    public static Optional<String> objection(Config config, Dump dump, LinuxKernel kernel) throws KernelException {
        return problems(config, dump, kernel).stream().findFirst().map(Problem::text);
    }

    /**
     * Returns all conflicts of these settings with other uses of this host. A conflict that the user may have accepted,
     * or that does no harm yet, is only a note for {@code onlink doctor}.
     */
    public static List<Problem> problems(Config config, Dump dump, LinuxKernel kernel) throws KernelException {
        List<Problem> problems = new ArrayList<>();
        if (!isFirstStart(config, dump)) {
            cutOff(config, dump, kernel)
                    .map(text -> Code.OTHER_IPIP.note(text + ". 'onlink set' and 'onlink unset' go on with --force"))
                    .ifPresent(problems::add);
        } else {
            firstStart(config, dump, kernel).map(Code.OTHER_IPIP::error).ifPresent(problems::add);
            if (config.autoSubnet().isPresent()
                    && !kernel.foreignTunnelRoutes(config.overlay()).isEmpty()) {
                problems.add(Code.OTHER_IPIP.error("subnet: this host is in a running IPIP mesh; give its present"
                        + " subnet with --subnet, so that its workloads keep their addresses"));
            }
        }
        takenAddress(config, dump).map(Code.WORKLOAD::note).ifPresent(problems::add);
        missingLan(config, dump).map(Code.LAN::note).ifPresent(problems::add);
        return problems;
    }

    /**
     * Returns why the first agent on this host must not start: it would drop another program's IPIP packets. The result
     * is empty if an agent has run here, or if the settings ask for the guard. It is also empty in Kubernetes, where
     * the links of the former network plugin stay until the node boots.
     */
    public static Optional<String> firstStart(Config config, Dump dump, LinuxKernel kernel) throws KernelException {
        boolean wanted = config.isSet(Setting.GUARD) && config.guard() != Config.PacketGuard.OFF;
        return wanted || config.kubernetes() || !isFirstStart(config, dump)
                ? Optional.empty()
                : cutOff(config, dump, kernel).map(text -> text + ". To start anyway, give --guard auto");
    }

    /** Returns whether no agent has run on this host before. */
    public static boolean isFirstStart(Config config, Dump dump) {
        return !Files.exists(StateFile.GENERATION.in(config.stateDir()))
                && dump.table().routes().isEmpty();
    }

    private static Optional<String> cutOff(Config config, Dump dump, LinuxKernel kernel) throws KernelException {
        boolean required = config.encrypt() == Config.Encrypt.REQUIRE
                || (!config.isSet(Setting.ENCRYPT)
                        && isFirstStart(config, dump)
                        && hasPublicAddress(config, dump, kernel));
        Optional<String> user = required || config.guard() != Config.PacketGuard.OFF
                ? ipipUser(config, dump, kernel)
                : Optional.empty();
        if (user.isEmpty() || isGuarded(config)) {
            return Optional.empty();
        }
        String harm =
                user.get() + ", and " + (required ? "encrypt: " + config.text(Setting.ENCRYPT) : "the packet guard")
                        + " would drop its packets";
        String beside = required
                ? "--encrypt prefer --guard off"
                : "--guard off --tunnel mesh0 and filter IP protocol 4 with your own firewall";
        return Optional.of(
                harm + ". To take over a running IPIP mesh, give --guard off" + (required ? " --encrypt off" : "")
                        + ", its --overlay-cidr and this host's --subnet; see docs/takeover.md. To run beside"
                        + " that program, give "
                        + beside);
    }

    private static boolean hasPublicAddress(Config config, Dump dump, LinuxKernel kernel) throws KernelException {
        return NodeIp.of(config, dump, kernel).filter(Ipv4::crossesInternet).isPresent();
    }

    /** Returns whether an earlier run's packet guard is installed. A new guard then cuts off no other program. */
    private static boolean isGuarded(Config config) {
        try {
            return GuardBackend.isInstalled(config.tunnel());
        } catch (KernelException e) {
            return false;
        }
    }

    /**
     * Describes a link, address or route by which another program receives IPIP packets, if there is one. Examples are
     * Calico and a real server of IPVS. An address in this host's own subnet does not count, even if a user added it.
     */
    public static Optional<String> ipipUser(Config config, Dump dump, Links links) throws KernelException {
        String tunnel = config.tunnel();
        List<Prefix> own =
                config.autoSubnet().isPresent() ? NodeStateFile.subnetsIn(config.stateDir()) : config.subnets();
        for (Link link : dump.links()) {
            if (!link.takesIpip() || link.tunnel().device().isPresent()) {
                continue;
            }
            if (!link.name().equals(tunnel)) {
                return Optional.of(link.name() + " is an ipip link too");
            }
            Optional<String> use = links.foreignUse(tunnel, link.ownIps())
                    .or(() -> link.foreignAddresses().stream()
                            .filter(address -> own.stream().noneMatch(subnet -> subnet.contains(address.ip())))
                            .findFirst()
                            .map(address -> "address " + address));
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
                                .filter(network ->
                                        config.bridgedSubnets().stream().anyMatch(network::overlaps))
                                .map(network -> "subnet: " + link.name() + " has the network " + network
                                        + ", so the bridge " + bridge
                                        + " must not get an address there; to offer that network to the mesh,"
                                        + " give --lan "
                                        + network + " in place of --subnet, or else --bridge none")))
                .findFirst();
    }

    private static Optional<String> missingLan(Config config, Dump dump) {
        return config.lans().stream()
                .filter(lan -> dump.links().stream().noneMatch(link -> link.isIn(lan)))
                .findFirst()
                .map(lan ->
                        "lan: no link of this host has an address in " + lan + "; 'ip -br address' shows its networks");
    }
}
