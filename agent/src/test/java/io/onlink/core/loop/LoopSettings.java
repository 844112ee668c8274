package io.onlink.core.loop;

import io.onlink.base.config.Seed;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.TunnelSettings;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Settings for tests that run the loop without gossip. */
public final class LoopSettings {
    private LoopSettings() {}

    public static NodeSettings of(
            Advertisement self,
            TunnelSettings links,
            ClaimPolicy rules,
            Set<Ipv4> seeds,
            Duration hold,
            Duration resync,
            Duration cachedPeersMaxAge) {
        return new NodeSettings(
                self.name(),
                self.nodeIp(),
                self.gossipPort(),
                seeds.stream()
                        .map(seed -> new Seed(seed.toString(), Seed.DEFAULT_PORT))
                        .toList(),
                Keyring.INSECURE,
                links,
                self.subnets(),
                List.of(),
                self.grant(),
                rules,
                hold,
                false,
                true,
                resync,
                cachedPeersMaxAge,
                true,
                self.run().version(),
                self.features(),
                0,
                Site.NONE,
                NodeKeyPair.generate(new Random(1)));
    }

    /** Returns the additions of a host that offers nothing, and whose subnet is in its settings. */
    public static AgentContext.Additions additions(
            Supplier<PathFacts> paths, ProbeResults probes, Newcomers newcomers) {
        return new AgentContext.Additions(
                paths,
                probes,
                UnaryOperator.identity(),
                UnaryOperator.identity(),
                Gate.OPEN,
                newcomers,
                "choose another --subnet");
    }
}
