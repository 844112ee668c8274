package io.onlink.cli.query;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.Answers;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * This host, if other hosts expect it back: it has peers, and has neither left nor been removed.
 *
 * @param config the settings of its agent. For a stopped agent that had only flags, most of them are the defaults
 * @param hasGrants whether only the authority's host can forget it
 */
public record ExpectedHost(Config config, boolean hasGrants) {
    /** Returns nothing also if this user cannot read the agent's state. */
    public static Optional<ExpectedHost> find(Invocation call, AgentClient agent) {
        Path state = agent.location().stateDir();
        try {
            Optional<Answers.Settings> running = agent.isRunning() ? agent.settings() : Optional.empty();
            if (running.isPresent()) {
                return of(running.get().config(Path.of("/dev/null")));
            }
            Optional<String> name = NodeKeyFile.name(state);
            return name.isEmpty() ? Optional.empty() : of(stored(call, state, name.get()));
        } catch (ConfigException | ExitException | IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the stored settings with the name of the agent's last run. Without valid ones, it returns defaults. */
    private static Config stored(Invocation call, Path state, String name) throws ConfigException {
        List<String> flags = new ArrayList<>(List.of("--node-name=" + name));
        Config config = read(call, state, flags);
        if (config.seeds().stream().anyMatch(seed -> seed.address().isPresent())) {
            return config;
        }
        // The route to a seed decides which address is the node IP.
        PeerCacheFile.read(state).stream()
                .filter(advert -> !advert.isBehindSharedNat())
                .limit(1)
                .forEach(advert -> flags.add("--seed=" + advert.publicGossipIp() + ":" + advert.gossipPort()));
        return read(call, state, flags);
    }

    private static Config read(Invocation call, Path state, List<String> flags) throws ConfigException {
        try {
            return new ConfigReader()
                    .readWithAnySubnet(
                            Stream.concat(flags.stream(), call.flags().stream()).toList(), call.environment());
        } catch (ConfigException mistake) {
            Stream<String> alone = Stream.of("--config=/dev/null", "--state-dir=" + state);
            return new ConfigReader()
                    .readWithAnySubnet(Stream.concat(flags.stream(), alone).toList(), Map.of());
        }
    }

    private static Optional<ExpectedHost> of(Config config) {
        List<KnownNode> lasting =
                ListFile.nodes(StateDirectory.of(config.stateDir())).last();
        boolean hasPeers =
                !lasting.isEmpty() || !PeerCacheFile.read(config.stateDir()).isEmpty();
        if (!hasPeers || config.ephemeral() || config.kubernetes() || StoppedAgent.isRemoved(config)) {
            return Optional.empty();
        }
        boolean grants = config.authority().isPresent()
                || lasting.stream().anyMatch(peer -> peer.grant() != KnownNode.Granted.NO);
        return Optional.of(new ExpectedHost(config, grants));
    }

    /** Returns the warning that no member knows of this host's leave, with the command that makes up for that. */
    public String warning(String reason) {
        return Problem.untold(config.nodeName(), reason, hasGrants);
    }
}
