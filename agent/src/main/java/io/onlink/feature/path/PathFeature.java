package io.onlink.feature.path;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Endpoint;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystems;
import io.onlink.feature.encryption.Encryption;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.feature.rotation.KeyReloader;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Probes measure the path to each peer, so that the agent can choose a carrier or a relay that works. */
public final class PathFeature implements Extension {

    @Override
    public List<Endpoint> pages(Config config, Subsystems parts, Supplier<NodeStatus> status) {
        return List.of(
                Endpoint.below(
                        "/v1/ip/",
                        name -> PingPage.address(
                                status.get(), name, config.bridge().isPresent())),
                new Endpoint(
                        "GET",
                        "/v1/ping/",
                        false,
                        name -> PingPage.ping(
                                status.get(),
                                name,
                                (peer, family) -> parts.get(PathSubsystem.class).ping(peer, family))));
    }

    @Override
    public void prepare(AgentParts agent, HostParts host) throws ExitException, KernelException, IOException {
        Subsystems parts = agent.subsystems();
        Carriers carriers = parts.get(Carriers.class);
        boolean lacksEsp = !parts.get(Encryption.Support.class)
                .with(carriers.features())
                .obstacle()
                .isEmpty();
        PathSettings settings = PathSettings.of(
                agent.config(), host.links(), carriers, host.nodeKey().wireGuard(), lacksEsp);
        Relaying relaying = new Relaying(agent.config(), settings, agent.history());
        agent.add(new PathSubsystem(
                settings,
                relaying.relay(),
                parts.get(PacketGuard.class),
                parts.get(KeyReloader.class)::keyring,
                host.keyProofs(),
                agent.events(),
                agent.history()));
        parts.protect(Subsystems.Stage.RELAY, List.of(agent.add(relaying).relay()));
    }
}
