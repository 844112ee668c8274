package io.onlink.feature.lan;

import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;

/** Hosts offer existing networks to the mesh, and one of them is the gateway of each. */
public final class LanFeature implements Extension {

    @Override
    public void prepare(AgentParts agent, HostParts host) {
        agent.add(new LanReport(agent.config(), agent.history()));
    }
}
