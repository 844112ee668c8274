package io.onlink.cli.setup;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.command.client.AgentClient;
import io.onlink.command.system.Service;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.command.Runtimes;
import io.onlink.feature.workload.command.WorkloadClient;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The hints that {@code onlink set} prints around a change: useful features, likely mistakes, and what containers need
 * afterwards. None of them stops the change.
 */
final class SettingsAdvice {

    private SettingsAdvice() {}

    /** Prints the command for each common feature that this host lacks. */
    static void commonChanges(Config config, PrintStream out) {
        out.println(
                "Give KEY=VALUE. 'onlink config' shows the present settings, and 'onlink agent --help --all' explains them.");
        if (config.sharedHttp().isEmpty()) {
            out.println("For metrics, run: onlink unset http");
        }
        if (config.autoSubnet().isPresent() && !config.has(Family.IPV6)) {
            // A unique local prefix, RFC 4193 section 3.2.
            byte[] random = new byte[16];
            new SecureRandom().nextBytes(random);
            random[0] = (byte) 0xfd;
            out.println("For IPv6, run: onlink set overlay-cidr=" + config.text(Setting.OVERLAY_CIDR) + ","
                    + Prefix.of(Ip.of(random), 48));
        }
        if (!config.names()) {
            out.println("For names such as " + config.nodeName() + NodeName.DOMAIN + ", run: onlink set names=true");
        }
        if (!config.dns() && config.has(Family.IPV4) && Service.reads(Path.of(config.text(Setting.CONFIG)))) {
            out.println("For DNS in containers, run: onlink set dns=true");
        }
        if (config.encrypt() != Config.Encrypt.REQUIRE) {
            out.println("To encrypt all traffic, run: onlink set --all encrypt=require");
        }
    }

    /** A text for each value that is valid, but may not mean what the user wants. */
    static List<String> likelyMistakes(Config before, Config after) {
        List<String> texts = new ArrayList<>();
        after.seeds().forEach(seed -> seed.warning().ifPresent(texts::add));
        if (!idlePorts(after).equals(idlePorts(before))) {
            idlePorts(after).ifPresent(texts::add);
        }
        List<AccessRule> added = new ArrayList<>(after.allow());
        added.removeAll(before.allow());
        if (!added.isEmpty()) {
            List<String> names = new ArrayList<>(List.of(after.nodeName()));
            AgentClient.at(before.location())
                    .liveStatus()
                    .peers()
                    .forEach(peer -> names.add(peer.name().text()));
            PeerCacheFile.readIfAllowed(before.stateDir())
                    .forEach(advert -> names.add(advert.name().text()));
            added.stream()
                    .flatMap(rule -> Stream.of(unknownHost(rule.from(), names), wrongTarget(rule.to(), names)))
                    .flatMap(Optional::stream)
                    .distinct()
                    .forEach(texts::add);
        }
        return texts;
    }

    private static Optional<String> unknownHost(AccessRule.Hosts hosts, List<String> names) {
        if (hosts.prefix().isPresent() || names.stream().anyMatch(hosts::covers)) {
            return Optional.empty();
        }
        return Optional.of("allow: no known host matches '" + hosts
                + "'; 'onlink members' lists the names, and * stands for all hosts");
    }

    /** A rule may name a service before the service runs. Only a service with a host's name is a likely mistake. */
    private static Optional<String> wrongTarget(AccessRule.Hosts to, List<String> names) {
        String service = to.service().orElse(null);
        if (service == null || names.stream().anyMatch(to::covers)) {
            return unknownHost(to, names);
        }
        return names.stream()
                .filter(service::equalsIgnoreCase)
                .findFirst()
                .map(host -> "allow: '" + to + "' stands for a service; for the host, write '" + host + "'");
    }

    /** Why several source ports would not spread the traffic of most pairs. */
    private static Optional<String> idlePorts(Config config) {
        if (config.carriers().udpPorts() == 1) {
            return Optional.empty();
        }
        if (config.encrypt().compareTo(Config.Encrypt.PREFER) >= 0) {
            return Optional.of("udp-ports: encryption hides the ports, so an encrypted pair stays one flow");
        }
        return Optional.of(
                        "udp-ports: only pairs that use UDP get several ports; for all pairs, run: onlink set udp=always")
                .filter(any -> config.carriers().udp() != CarrierSettings.Udp.ALWAYS);
    }

    /** The network of the workloads; empty unless an agent runs and has a subnet. */
    static Optional<Network> network(Config config) {
        try {
            return Optional.of(new WorkloadClient(AgentClient.at(config.location())).network());
        } catch (ExitException e) {
            return Optional.empty();
        }
    }

    /** What containers need, given the {@link #network} before the change. */
    static Optional<String> containers(Optional<Network> before, Config after) {
        List<String> news = new ArrayList<>();
        before.ifPresent(old -> network(after).ifPresent(now -> {
            now.pools().stream()
                    .filter(pool -> !old.pools().contains(pool))
                    .forEach(pool -> news.add("addresses in " + pool));
            if (now.mtu() != old.mtu()) {
                news.add("the MTU " + now.mtu());
            }
        }));
        if (news.isEmpty()) {
            return Optional.empty();
        }
        String update = Runtimes.find()
                .filter(runtime -> runtime == ContainerRuntime.DOCKER)
                .map(any -> "remove them, run 'onlink network docker --apply', and ")
                .orElse("");
        return Optional.of("note: containers now need " + String.join(" and ", news) + "; for that, " + update
                + "create them again");
    }
}
