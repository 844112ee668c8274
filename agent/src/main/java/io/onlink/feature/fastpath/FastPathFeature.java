package io.onlink.feature.fastpath;

import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystems;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.feature.workload.Workloads;
import io.onlink.linux.model.KernelException;
import java.util.List;

/** eBPF programs let the busy connections of containers skip the kernel's normal path. */
public final class FastPathFeature implements Extension {

    @Override
    public void cleanUp() throws KernelException {
        if (FastPath.remove()) {
            System.out.println("removed: the programs of the fast path");
        }
    }

    @Override
    public void prepare(AgentParts agent, HostParts host) throws KernelException {
        if (!agent.config().fastPath()) {
            // An earlier run may have had the fast path on. Its programs must not go on forwarding packets.
            FastPath.removeEarlierRun();
            return;
        }
        Subsystems parts = agent.subsystems();
        FastPath fast = agent.add(new FastPath(
                agent.config(),
                host.links().nodeIp(),
                parts.get(PacketGuard.class),
                host.linux().dump(),
                agent.history()));
        parts.protect(Subsystems.Stage.SHORTCUTS, List.of(fast));
        parts.<Xfrm.PolicyListener>provide(fast::endLeases);
        parts.provide(new Workloads.NatRules(fast.rules()));
    }
}
