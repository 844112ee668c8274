package io.onlink.feature.carrier;

import io.onlink.base.error.ExitException;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.route.plan.Carriers;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;

/** Adds the carriers that reach a peer without plain IPIP, such as IPIP in UDP, GRE, WireGuard and relays. */
public final class CarrierFeature implements Extension {

    @Override
    public void prepare(AgentParts agent, HostParts host) throws ExitException, KernelException {
        boolean guarded = agent.subsystems().get(PacketGuard.class).coversCarriers();
        CarrierSetup setup = new CarrierSetup(agent.config(), host.kernel(), host.linux());
        agent.subsystems()
                .provide(setup.carriers(
                        host.links(),
                        guarded,
                        host.nodeKey().wireGuard(),
                        host.linux().neighbours()));

        if (setup.waitsForUdp(guarded)) {
            agent.add(new UdpModule(LinuxKernel::hasUdpPortsNow, agent.restart()));
        }
    }

    /** The status lists these notes after those of the encryption and the relay. */
    @Override
    public void join(AgentParts agent, HostParts host, Advertisement self, GossipDriver gossip) {
        agent.subsystems()
                .find(Carriers.class)
                .ifPresent(carriers -> agent.add(new CarrierReport(carriers, System::nanoTime, agent.history())));
    }
}
