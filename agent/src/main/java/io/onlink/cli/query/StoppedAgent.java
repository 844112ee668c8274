package io.onlink.cli.query;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Service;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.feature.grants.GrantAdvice;
import io.onlink.feature.grants.GrantFiles;
import io.onlink.host.preflight.ConfigFileCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What the files of a host say about why it is not in the mesh, while no agent can be asked. */
public final class StoppedAgent {
    private StoppedAgent() {}

    /** What stops the next start, or else what kept the last run out of the mesh. */
    public static Optional<Problem> problem(Config config) {
        boolean hasRun = Files.isReadable(StateFile.NODE_KEY.in(config.stateDir()));
        if (hasRun && isRemoved(config)) {
            return Optional.of(Code.REMOVED
                    .error("this host was removed from the mesh")
                    .advise("to bring it back, " + afterRemoval(config)));
        }
        // A host that is being set up has no key yet, and the agent may get its files by flags.
        boolean hasFiles =
                Files.isReadable(config.keyFile()) || (hasRun && Service.reads(Path.of(config.text(Setting.CONFIG))));
        List<String> unfit = hasFiles ? unfitFiles(config) : List.of();
        if (!unfit.isEmpty()) {
            return Optional.of(Code.SETTINGS.error(unfit.get(0)));
        }
        return new FactsFile(StateDirectory.of(config.stateDir()))
                .get(FactsFile.Fact.ALONE).stream()
                        .map(text -> Code.NO_SEED.error("in the last run of the agent, there was " + text))
                        .findFirst();
    }

    /** Makes the agent's own checks of the key file and the grant, with the address that this host has now. */
    private static List<String> unfitFiles(Config config) {
        Optional<Ipv4> nodeIp = config.authority().isPresent() ? nodeIp(config) : Optional.empty();
        List<String> problems = ConfigFileCheck.problems(config, nodeIp);
        if (!problems.isEmpty() || nodeIp.isEmpty()) {
            return problems;
        }
        try {
            Optional<NodeKeyPair> key = NodeKeyFile.read(config.stateDir(), config.nodeName());
            GrantFiles.read(config, nodeIp).checkKey(config, nodeIp.get(), key.map(NodeKeyPair::key));
            return List.of();
        } catch (IOException e) {
            return List.of("cannot read the node key in " + config.stateDir() + ": " + IoErrors.text(e));
        } catch (ExitException e) {
            return List.of(e.text());
        }
    }

    /** Returns the advice that brings this host back after {@code onlink remove}. */
    public static String afterRemoval(Config config) {
        Optional<Ipv4> nodeIp = config.grant().isPresent() ? nodeIp(config) : Optional.empty();
        return nodeIp.isPresent()
                ? GrantAdvice.of(config, nodeIp.get()).afterRemoval()
                : "run " + Problem.inviteAny(config.grant().isPresent());
    }

    private static Optional<Ipv4> nodeIp(Config config) {
        try {
            return NodeIp.of(config);
        } catch (ExitException unknown) {
            return config.nodeIp();
        }
    }

    public static boolean isRemoved(Config config) {
        try {
            ListFile<Removal> removals = ListFile.removed(StateDirectory.of(config.stateDir()));
            if (removals.last().isEmpty()) {
                return false;
            }
            GrantToken grant = config.grant().isEmpty()
                    ? GrantToken.NONE
                    : GrantToken.parse(HostFiles.read(config.grant().get()));
            Optional<NodeKey> key =
                    NodeKeyFile.read(config.stateDir(), config.nodeName()).map(NodeKeyPair::key);
            KnownNode own =
                    new KnownNode(new NodeName(config.nodeName()), Ipv4.ANY, key, KnownNode.Granted.of(grant), 0);
            return removals.last().stream().anyMatch(removal -> removal.covers(own));
        } catch (IOException | ExitException | IllegalArgumentException e) {
            return false;
        }
    }
}
