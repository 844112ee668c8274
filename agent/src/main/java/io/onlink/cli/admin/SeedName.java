package io.onlink.cli.admin;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Seed;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.command.call.Invocation;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.Answers;
import io.onlink.command.client.LiveStatus;
import io.onlink.extension.underlay.SeedLookup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the DNS name among the seeds through which Prometheus can follow the mesh when all hosts are replaced. */
final class SeedName {
    private SeedName() {}

    /** Returns the first name that leads to a member. A single host's name is left out, because it ends with it. */
    static Optional<String> forDiscovery(Invocation call, AgentClient agent) throws ExitException {
        Config config;
        try {
            Answers.Settings settings = agent.settings().orElse(null);
            if (settings == null) {
                return Optional.empty();
            }
            config = settings.config(Path.of("/dev/null"));
        } catch (ConfigException | ExitException e) {
            // This host's address works without the settings.
            return Optional.empty();
        }
        List<String> hosts = new ArrayList<>(List.of(config.nodeName()));
        List<Seed> seeds =
                config.seeds().stream().filter(seed -> seed.address().isEmpty()).toList();
        if (seeds.isEmpty()) {
            return Optional.empty();
        }
        LiveStatus status = agent.liveStatus();
        Set<Ipv4> members = new HashSet<>(status.nodeIp().stream().toList());
        for (LiveStatus.Host peer : status.peers()) {
            hosts.add(peer.name().text());
            members.add(peer.nodeIp());
        }
        for (Seed seed : seeds) {
            if (hosts.stream().anyMatch(host -> firstLabel(host).equalsIgnoreCase(firstLabel(seed.host())))) {
                continue;
            }
            if (SeedLookup.system().addresses(seed.host()).stream().anyMatch(members::contains)) {
                return Optional.of(seed.host());
            }
            call.streams()
                    .err()
                    .println("onlink: warning: the seed " + seed.host()
                            + " does not lead to the node IP of a member, so Prometheus does not use it");
        }
        return Optional.empty();
    }

    private static String firstLabel(String name) {
        return name.split("\\.", 2)[0];
    }
}
