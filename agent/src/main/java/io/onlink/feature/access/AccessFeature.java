package io.onlink.feature.access;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Endpoint;
import io.onlink.core.mesh.Instance;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystems;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Access rules say which hosts of the mesh may open connections to this host's subnets. */
public final class AccessFeature implements Extension {

    @Override
    public List<Endpoint> pages(Config config, Subsystems parts, Supplier<NodeStatus> status) {
        return List.of(
                Endpoint.below(
                        "/v1/access/", question -> new AccessPage(config, status.get()).response(question, false)),
                Endpoint.below(
                        "/v1/access.json/", question -> new AccessPage(config, status.get()).response(question, true)));
    }

    @Override
    public void prepare(AgentParts agent, HostParts host) throws ExitException, KernelException, IOException {
        Subsystems parts = agent.subsystems();
        Optional<AccessControl> rules = AccessControl.of(
                agent.config(),
                host.links().subnets(),
                parts.get(PacketGuard.class).coversCarriers(),
                agent.history());
        if (rules.isPresent()) {
            agent.add(rules.get()).watchContainers(host.linux().dump(), agent.events()::pathsChanged);
            Supplier<List<Instance>> instances = parts.find(AccessControl.Instances.class)
                    .map(AccessControl.Instances::running)
                    .orElse(List::of);
            parts.protect(Subsystems.Stage.ACCESS, List.of(rules.get().protection(instances)));
        }
    }
}
