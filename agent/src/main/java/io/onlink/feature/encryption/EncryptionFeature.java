package io.onlink.feature.encryption;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.command.call.Command;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystems;
import io.onlink.feature.encryption.command.RekeyCommand;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.feature.path.PathSubsystem;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** IPsec encrypts the tunnels, with keys that each pair of agents agrees on. */
public final class EncryptionFeature implements Extension {

    @Override
    public List<Command> commands() {
        return RekeyCommand.COMMANDS;
    }

    @Override
    public List<Endpoint> pages(Config config, Subsystems parts, Supplier<NodeStatus> status) {
        return List.of(new Endpoint("POST", "/v1/rekey", false, () -> rekey(parts, status)));
    }

    @Override
    public void prepare(AgentParts agent, HostParts host) throws ExitException, KernelException, IOException {
        Subsystems parts = agent.subsystems();
        Encryption.Support support = parts.get(Encryption.Support.class)
                .with(parts.get(Carriers.class).features());
        Encryption.Loop loop = new Encryption.Loop(
                pairs -> parts.find(PathSubsystem.class).ifPresent(paths -> paths.esp(pairs)),
                () -> agent.alive().accept("the encryption thread"),
                () -> host.keyProofs().isPending() || host.exclusions().hasRemovedLately(System.nanoTime()),
                parts.find(Xfrm.PolicyListener.class).orElse(() -> {}));
        Encryption encryption = agent.add(new Encryption(agent.config(), host.links(), support, loop, agent.history()));
        parts.protect(Subsystems.Stage.ENCRYPTION, encryption.protections());
    }

    /**
     * Starts to replace the IPsec keys, for {@code onlink rekey}. The HTTP status is 202 if the old keys stay in use
     * with a silent peer, because only both agents together can replace them.
     */
    private static Response rekey(Subsystems parts, Supplier<NodeStatus> status) {
        Response started = parts.find(Encryption.class)
                .map(Encryption::rekey)
                .orElse(Response.text(503, "the agent is starting; try again"));
        List<String> silent = status.get().peers().stream()
                .filter(one -> one.silence().isPresent())
                .filter(one -> one.encryption().filter(PairStatus::hasKeys).isPresent())
                .map(one -> one.peer().name().text())
                .toList();
        if (silent.isEmpty()) {
            return started;
        }
        return Response.text(
                202, "the old keys stay in use with " + Problem.some(silent) + " until the agent there answers again");
    }
}
