package io.onlink.feature.boot;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.FreshHost;
import io.onlink.extension.original.OriginalState;
import io.onlink.linux.Namespace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In these tests, each new network namespace stands for one boot of the host. */
@Tag("netns")
class EarlyBridgeTest {
    @TempDir
    Path state;

    private String create(String bridge) throws Exception {
        return create(bridge, true);
    }

    private String create(String bridge, boolean hidden) throws Exception {
        List<String> flags =
                List.of("--subnet=auto", "--overlay-cidr=10.42.0.0/16", "--bridge=" + bridge, "--state-dir=" + state);
        return EarlyBridge.create(FreshHost.reader().read(flags, Map.of()), hidden);
    }

    @Test
    void bridgeReturnsAtEachBootWithoutAnAddress() throws Exception {
        for (int boot = 0; boot < 2; boot++) {
            Namespace.inside(() -> {
                assertThat(create("br0")).isEqualTo("created br0");
                assertThat(run("ip link show up type bridge")).contains("br0");
                assertThat(run("ip -4 address show dev br0")).isEmpty();
                assertThat(run("sysctl -n net.ipv6.conf.br0.accept_ra")).isEqualTo("0");
                assertThat(create("br0")).isEqualTo("br0 exists");
            });
        }
    }

    @Test
    void bridgeOfAnotherProgramIsLeftToIt() throws Exception {
        Namespace.inside(() -> OriginalState.in(state).noteSysctl("ip_forward", 0));
        Namespace.inside(() -> {
            assertThat(create("br0")).startsWith("another program created br0");
            assertThat(create("mybr0", false)).startsWith("another program created mybr0");
            assertThat(run("ip link show type bridge")).isEmpty();
            assertThat(create("mybr0")).as("Docker may have been first").isEqualTo("created mybr0");
        });
    }
}
