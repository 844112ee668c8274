package io.onlink.feature.guard;

import io.onlink.base.error.ExitException;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystems;
import io.onlink.linux.model.KernelException;

/** The packet guard lets only the packets of peers enter through the tunnels. */
public final class GuardFeature implements Extension {

    @Override
    public void prepare(AgentParts agent, HostParts host) throws ExitException, KernelException {
        PacketGuard guard =
                agent.add(PacketGuard.choose(agent.config(), host.links().subnets(), agent.history()));
        guard.fitTo(host.links().subnets(), host.linux().dump());
        guard.onChange(agent.events()::kernelChanged);
        agent.subsystems().protect(Subsystems.Stage.GUARD, guard.protections());
    }
}
