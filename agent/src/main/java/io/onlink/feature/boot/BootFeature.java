package io.onlink.feature.boot;

import io.onlink.command.call.Command;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.feature.boot.command.BridgeCommand;
import io.onlink.linux.model.KernelException;
import java.util.List;
import java.util.Optional;

/** At boot, the workloads get their bridge, access rules and masquerading, even if the agent does not start. */
public final class BootFeature implements Extension {
    /** Warns that the access rules were missing at a start. It outlasts restarts in this process, so users see it. */
    private Optional<AccessGap> gap = Optional.empty();

    @Override
    public List<Command> commands() {
        return BridgeCommand.COMMANDS;
    }

    @Override
    public void open(AgentParts agent) throws KernelException {
        gap = gap.isPresent() ? gap : AccessGap.find(agent.config());
        gap.ifPresent(agent::add);
    }

    @Override
    public void prepare(AgentParts agent, HostParts host) {
        BootSettings.keep(agent.config(), host.links().subnets(), host.disk());
        agent.add(EarlyWorkloads.keeper(agent.config(), host.links().subnets(), host.disk()));
    }
}
