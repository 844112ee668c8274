package io.onlink.feature.report;

import io.onlink.base.config.Config;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.mesh.Advertisement;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.feature.grants.GrantAdvice;

/** Adds what the core knows about members, seeds and addresses to the status and the metrics. */
public final class ReportFeature implements Extension {

    @Override
    public void join(AgentParts agent, HostParts host, Advertisement self, GossipDriver gossip) {
        Config config = agent.config();
        agent.add(new StaleSeeds(config.seeds(), self, gossip::namedSeeds, host.register()::gone));
        agent.add(new SharedAddresses(self, agent.history()));
        agent.add(new SizeReport(gossip::isFull, agent.history()));
        agent.add(new Roster(
                self,
                host.register(),
                config.authority().isPresent(),
                () -> GrantAdvice.hasAuthorityHere(config),
                !config.kubernetes()));
    }
}
