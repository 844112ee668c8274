package io.onlink.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class ChangeWatchTest {
    /** The kernel adds routes of its own for some time after a link has come up. */
    private static void quietHost() throws Exception {
        Namespace.run("sysctl -qw net.ipv6.conf.all.disable_ipv6=1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nft add table inet other",
                "ip rule add to 10.42.0.0/16 table 7",
                "ip route add blackhole 10.42.2.0/25 table 7"
            })
    void changeIsDueOnce(String command) throws Exception {
        Namespace.inside(() -> {
            quietHost();
            try (ChangeWatch watch = new ChangeWatch()) {
                assertThat(watch.isDue(false, 0)).isTrue();
                assertThat(watch.isDue(false, 0)).isFalse();
                Namespace.run(command);
                assertThat(watch.isDue(false, 0)).isTrue();
                assertThat(watch.isDue(false, 0)).isFalse();
            }
        });
    }

    @Test
    void quietHostIsDueOnceAMinute() throws Exception {
        Namespace.inside(() -> {
            quietHost();
            try (ChangeWatch watch = new ChangeWatch()) {
                assertThat(watch.isDue(false, 0)).isTrue();
                assertThat(watch.isDue(false, TimeUnit.SECONDS.toNanos(59))).isFalse();
                assertThat(watch.isDue(false, TimeUnit.SECONDS.toNanos(60))).isTrue();
            }
        });
    }
}
