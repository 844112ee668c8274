package io.onlink.feature.hostcheck;

import io.onlink.base.config.Config;
import io.onlink.command.call.Command;
import io.onlink.core.route.plan.Carriers;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.feature.hostcheck.command.HideLinksCommand;
import io.onlink.feature.path.PathSubsystem;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.List;
import java.util.stream.Stream;

/** The host checks find what on this host blocks the mesh, such as a firewall rule or another route. */
public final class HostCheckFeature implements Extension {

    @Override
    public List<Command> commands() {
        return HideLinksCommand.COMMANDS;
    }

    @Override
    public void prepare(AgentParts agent, HostParts host) throws KernelException {
        Config config = agent.config();
        agent.add(new NeighbourCheck());
        LinuxKernel own = LinuxKernel.open(config.tunnel());
        HostWatch watch = new HostWatch(own, host.links(), agent.subsystems().get(Carriers.class), config);
        OldRoutes old = new OldRoutes(config, own, host.facts());
        agent.add(new HostChecks(
                (result, facts) -> new HostChecks.Findings(
                        Stream.concat(
                                        watch.check(result.dump(), result.hops(), facts, false).stream(),
                                        old.check(result).stream())
                                .toList(),
                        watch.forwarding()),
                agent.subsystems().get(PathSubsystem.class)::forwarding,
                own::close,
                agent.history()));
    }
}
