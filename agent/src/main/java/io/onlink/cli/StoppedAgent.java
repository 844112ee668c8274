package io.onlink.cli;

import io.onlink.config.Config;
import io.onlink.config.ExitException;
import io.onlink.config.Setting;
import io.onlink.host.preflight.ConfigFileCheck;
import io.onlink.inet.Ipv4;
import io.onlink.mesh.KnownNode;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Removal;
import io.onlink.mesh.grant.GrantToken;
import io.onlink.mesh.key.NodeKey;
import io.onlink.mesh.key.NodeKeyPair;
import io.onlink.state.FactsFile;
import io.onlink.state.ListFile;
import io.onlink.state.NodeKeyFile;
import io.onlink.state.StateDirectory;
import io.onlink.state.StateFile;
import io.onlink.status.Code;
import io.onlink.status.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What the files of a host say about why it is not in the mesh, while no agent can be asked. */
final class StoppedAgent {
    private StoppedAgent() {}

    /** What stops the next start, or else what kept the last run out of the mesh. */
    static Optional<Problem> problem(Config config) {
        boolean hasRun = Files.isReadable(StateFile.NODE_KEY.in(config.stateDir()));
        if (hasRun && isRemoved(config)) {
            return Optional.of(Code.REMOVED
                    .error("this host was removed from the mesh")
                    .advise("to bring it back, run " + Problem.INVITE + " on a member"));
        }
        // A host that is being set up has no key yet, and the agent may get its files by flags.
        boolean hasFiles =
                Files.isReadable(config.keyFile()) || (hasRun && Service.reads(Path.of(config.text(Setting.CONFIG))));
        return (hasFiles ? ConfigFileCheck.problems(config) : List.<String>of())
                .stream()
                        .map(Code.SETTINGS::error)
                        .findFirst()
                        .or(() -> new FactsFile(StateDirectory.of(config.stateDir()))
                                .get(FactsFile.Fact.ALONE).stream()
                                        .map(text ->
                                                Code.NO_SEED.error("in the last run of the agent, there was " + text))
                                        .findFirst());
    }

    static boolean isRemoved(Config config) {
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
