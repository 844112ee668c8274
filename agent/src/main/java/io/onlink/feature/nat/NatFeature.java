package io.onlink.feature.nat;

import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.mesh.Advertisement;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import java.util.Optional;

/** Hosts behind NAT learn their public address from other members, and keep their NAT mappings open. */
public final class NatFeature implements Extension {

    @Override
    public void join(AgentParts agent, HostParts host, Advertisement self, GossipDriver gossip) {
        agent.add(new NatHosts(self, agent.config().tunnel(), gossip));
    }

    @Override
    public void connect(AgentParts agent, GossipSockets sockets, GossipDriver gossip) {
        Optional<NatHosts> hosts = agent.subsystems().find(NatHosts.class);
        AddressQuestions questions = AddressQuestions.answerAt(
                sockets, hosts.isPresent() ? hosts.get()::advise : AddressQuestions.Adviser.NONE);
        PublicAddress address = agent.subsystems().get(PublicAddress.class);
        if (address.needsCheck()) {
            questions.check(gossip, address::found);
        }
    }
}
