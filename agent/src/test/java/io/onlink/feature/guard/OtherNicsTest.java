package io.onlink.feature.guard;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
class OtherNicsTest {
    private static OtherNics start(String nodeIp) throws ConfigException {
        Config config = FreshHost.reader().read(List.of("--node-name=a", "--subnet=10.42.1.0/24"), Map.of());
        return new OtherNics(
                config, new TunnelSettings(Namespace.TUNNEL, config.subnets(), Ipv4.parse(nodeIp), 0, "", true), true);
    }

    @Test
    void dropRuleOutlastsAStartWithThePublicAddressUntilTheRoutesAreProtected() throws Exception {
        inside(() -> {
            run("ip address add 198.51.100.1/32 dev lo");
            run("ip route add 10.42.2.0/24 via 172.16.0.2 dev " + Namespace.TUNNEL + " onlink proto 114");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                try (OtherNics earlier = start("172.16.0.1")) {
                    earlier.follow(kernel.dump());
                }
                try (OtherNics present = start("198.51.100.1")) {
                    present.follow(kernel.dump());
                    assertThat(run("nft list ruleset")).contains("chain leaving");

                    present.narrow(Plan.EMPTY);
                    present.follow(kernel.dump());
                    assertThat(run("nft list ruleset")).doesNotContain("chain leaving");
                }
            }
        });
    }
}
