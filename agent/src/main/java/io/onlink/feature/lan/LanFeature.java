package io.onlink.feature.lan;

import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;

/** Hosts offer existing networks (LANs) to the mesh. For each LAN, one of the offering hosts is the gateway. */
public final class LanFeature implements Extension {

    @Override
    public void prepare(AgentParts agent, HostParts host) {
        agent.add(new LanReport(agent.config(), agent.history()));
    }
}
