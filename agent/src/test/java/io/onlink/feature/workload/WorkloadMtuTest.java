package io.onlink.feature.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.command.system.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadMtuTest {
    private static final long GRACE = WorkloadMtu.GRACE.toNanos();

    @ParameterizedTest
    @CsvSource({"1480, 1480, 1480", "1480, 1446, 1446", "1500, 1480, 1480", "1500, 1280, 1440", "1438, 1500, 1438"})
    void bridgeKeepsItsSmallestMtuThatFitsTheTunnel(int one, int other, int expected) {
        WorkloadMtu mtu = new WorkloadMtu(0, 0);

        assertThat(mtu.follow(1440, List.of(one, other), 0)).isEqualTo(expected != 1440);
        assertThat(mtu.get(1440)).isEqualTo(expected);
    }

    @Test
    void emptyBridgeBecomesANewNetworkAfterAMinute() {
        WorkloadMtu mtu = new WorkloadMtu(1480, 0);
        mtu.follow(1440, List.of(1480), 0);
        assertThat(mtu.hasExpired(1440, 10 * GRACE)).isFalse();

        assertThat(mtu.follow(1440, List.of(), 10 * GRACE)).isFalse();
        assertThat(mtu.hasExpired(1440, 11 * GRACE - 1)).isFalse();
        assertThat(mtu.hasExpired(1440, 11 * GRACE)).isTrue();
        assertThat(mtu.follow(1440, List.of(), 11 * GRACE)).isTrue();
        assertThat(mtu.get(1440)).isEqualTo(1440);
    }

    @Test
    void networkFollowsAnotherUnderlayAtOnce() {
        WorkloadMtu mtu = new WorkloadMtu(1480, 0);

        assertThat(mtu.get(1390)).isEqualTo(1390);
        assertThat(mtu.get(8940)).isEqualTo(8940);
    }

    @ParameterizedTest
    @CsvSource({"1440, true", "1480, true", "1500, false", "1380, false", "<no value>, false"})
    void dockersNetworkStaysIfItsMtuFitsTheTunnel(String found, boolean stays, @TempDir Path bin) throws Exception {
        List<Prefix> subnets = List.of(Prefix.parse("10.42.1.0/24"));
        Network network = new Network("mybr0", subnets, subnets, 1440, true, true, false, false);
        String inspected = "10.42.1.0/24 mybr0 " + found + " nat-unprotected";
        Files.writeString(bin.resolve("script"), """
                docker() { case $1/$2 in version/*) echo 28.0 ;; network/inspect) echo '%s' ;; ps/*) echo db ;; esac; }
                %s""".formatted(inspected, DockerScript.of(network)));

        assertThat(DockerScript.isUpToDate(network, inspected, true)).isEqualTo(stays);
        assertThat(Programs.run("sh", bin.resolve("script").toString()).output())
                .contains(stays ? "Docker has the network" : "these containers use it: db");
    }
}
