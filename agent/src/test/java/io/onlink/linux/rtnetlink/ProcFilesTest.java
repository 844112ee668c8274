package io.onlink.linux.rtnetlink;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.linux.model.LinkCounters;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcFilesTest {
    private static final List<String> DEV = """
            Inter-|   Receive                                                |  Transmit
             face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
                lo:     504       6    0    0    0     0          0         0      504       6    0    0    0     0       0          0
             tunl0: 1000 10 1 2 3 4 5 6 2000 20 7 8 9 11 12 13
              eth0:18446744073709551615 1 0 0 0 0 0 0 0 0 0 0 0 0 0 0
            """.lines().toList();

    @Test
    void readsLinkCounters() {
        assertThat(ProcFiles.counters(DEV).get("tunl0"))
                .isEqualTo(new LinkCounters(10, 1000, 1, 2, 20, 2000, 7, 8, 12, 11));
    }

    @Test
    void readsCountersWithoutSpaceAfterName() {
        assertThat(ProcFiles.counters(DEV).get("eth0").receivePackets()).isOne();
    }

    @Test
    void headingsAreNoLinks() {
        assertThat(ProcFiles.counters(DEV)).containsOnlyKeys("lo", "tunl0", "eth0");
    }

    @ParameterizedTest
    @CsvSource({
        "6.1.0-13-amd64, true",
        "5.18.0, true",
        "5.18-rc1, true",
        "5.17.15, false",
        "4.19.0, false",
        "'', false",
        "odd, false",
        "99999999999.1, false"
    })
    void comparesKernelVersions(String release, boolean since) {
        assertThat(ProcFiles.isSince(release, 5, 18)).isEqualTo(since);
    }

    @Tag("netns")
    @Test
    void readsAndWritesSysctlsOfTheNamespace() throws Exception {
        inside(() -> {
            run("sysctl -qw net.ipv4.conf.tunl1.rp_filter=2");
            assertThat(ProcFiles.read("conf/tunl1/rp_filter")).hasValue(2);
            ProcFiles.write("conf/tunl1/rp_filter", 1);
            assertThat(run("sysctl -n net.ipv4.conf.tunl1.rp_filter")).isEqualTo("1");
            assertThat(ProcFiles.read("conf/none/rp_filter")).isEmpty();
            assertThat(ProcFiles.links()).contains("all", "default", "lo", "tunl1");
        });
    }

    @Tag("netns")
    @Test
    void identifiesTheNamespace() throws Exception {
        String outside = ProcFiles.here();
        inside(() -> assertThat(ProcFiles.here()).isNotEqualTo(outside).endsWith("]"));
    }
}
