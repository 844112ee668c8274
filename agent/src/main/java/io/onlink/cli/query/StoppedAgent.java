package io.onlink.cli.query;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.cli.system.HostFiles;
import io.onlink.cli.system.Service;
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
