package io.onlink.feature.access;

import static io.onlink.feature.access.Policies.config;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.Commands;
import io.onlink.base.config.Config;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.boot.BootSettings;
import io.onlink.linux.Namespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class BootScriptTest {
    private static final Map<String, String> IMAGE = Map.of("IN_ONLINK_IMAGE", "1");

    @TempDir
    Path state;

    private void boot() throws Exception {
        BootSettings.keep(config("allow=web-*:all"), Policies.SUBNETS, StateDirectory.of(state));
        assertThat(unit().status()).isZero();
    }

    /** Runs the script of the unit as at a boot, when no target is active. */
    private Commands.Result unit() {
        return Commands.run(
                Commands.builder(
                        "env", "STATE=" + state, "sh", "-c", "systemctl() { false; }; . ../deploy/onlink-access.sh"),
                "",
                Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"flush ruleset", "table inet onlink-access; flush ruleset", "include \"/dev/null\""})
    void unitRefusesOtherLines(String line) throws Exception {
        Files.writeString(state.resolve("access-nft"), line + "\n");
        Namespace.inside(() -> {
            run("nft add table inet firewall");
            assertThat(unit().errors()).contains("no agent writes");
            assertThat(run("nft list tables")).contains("firewall");
        });
    }

    @Test
    void unitLoadsTheFileOfTheLastReleaseButNoLinkToIt() throws Exception {
        Path released = Path.of("src/test/resources/state-99ede2ba/access-nft").toAbsolutePath();
        Path file = Files.createSymbolicLink(state.resolve("access-nft"), released);
        Namespace.inside(() -> {
            assertThat(unit().errors()).contains("symbolic links");
            assertThat(run("nft list tables")).isEmpty();
            Files.copy(released, file, StandardCopyOption.REPLACE_EXISTING);
            assertThat(unit().status()).isZero();
            assertThat(run("nft list tables")).contains("onlink-access");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "eth0,  192.0.2.9 10.42.1.2 tcp/5432,    false",
        "eth0,  10.42.1.9 10.42.11.2 udp/53,     false",
        "eth0,  2001:db8::9 fd42:1::2 tcp/5432,  false",
        "eth0,  192.0.2.9 192.0.2.1 tcp/22,      true",
        "mybr0, 10.42.1.9 10.42.1.2 tcp/5432,    true"
    })
    void onlyTheSubnetsAreClosed(String link, String flow, boolean passes) throws Exception {
        Namespace.inside(() -> {
            try (Outside outside = new Outside(link)) {
                boot();
                assertThat(outside.passes(flow)).isEqualTo(passes);
            }
        });
    }

    @Test
    void formerSubnetOnTheBridgeIsClosed() throws Exception {
        Namespace.inside(() -> {
            try (Outside outside = new Outside("eth0")) {
                boot();
                assertThat(outside.passes("192.0.2.9 10.42.7.2 tcp/5432")).isTrue();
                run("ip link add mybr0 up type bridge");
                run("ip route add 10.42.7.0/24 dev mybr0");
                assertThat(outside.passes("192.0.2.9 10.42.7.2 tcp/5432")).isFalse();
            }
        });
    }

    @Test
    void hostGetsItsReplies() throws Exception {
        Namespace.inside(() -> {
            try (Outside outside = new Outside("eth0")) {
                outside.there(() -> run("ip address add 198.51.100.9/32 dev out"));
                run("ip address add 10.42.1.1 peer 198.51.100.9 dev eth0");
                boot();
                assertThat(run("ping -c 1 -W 10 198.51.100.9")).contains(" 1 received");
            }
        });
    }

    @Test
    void scriptReplacesASavedFirewallAndTheAgentReplacesTheScript() throws Exception {
        Namespace.inside(() -> {
            try (Outside outside = new Outside("mesh0")) {
                Policies.install(config("access=count"), Policies.PEERS);
                boot();
                assertThat(outside.passes("10.42.2.9 10.42.1.2 tcp/5432")).isFalse();
                Policies.install(config("allow=web-*:all"), Policies.PEERS);
                assertThat(outside.passes("10.42.2.9 10.42.1.2 tcp/5432")).isTrue();
                assertThat(outside.passes("10.42.5.9 10.42.1.2 tcp/5432")).isFalse();
            }
        });
    }

    @Test
    void noteStaysUntilTheUnitHasRunInThisBoot() throws Exception {
        Config config = config("state-dir=" + state);
        assertThat(BootScript.problem(config, IMAGE)).isPresent();
        Files.writeString(state.resolve("access-boot"), "00000000-0000-4000-8000-000000000000\n");
        assertThat(BootScript.problem(config, IMAGE)).isPresent();
        run("cp /proc/sys/kernel/random/boot_id " + state.resolve("access-boot"));
        assertThat(BootScript.problem(config, IMAGE)).isEmpty();
    }

    @Test
    void otherAgentsNeedNoUnit() throws Exception {
        assertThat(BootScript.problem(config("state-dir=" + state), Map.of())).isEmpty();
        assertThat(BootScript.problem(config("access=count state-dir=" + state), IMAGE))
                .isEmpty();
        assertThat(BootScript.problem(config("kubernetes=true state-dir=" + state), IMAGE))
                .isEmpty();
    }
}
