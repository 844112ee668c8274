package io.onlink.feature.access;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.boot.AccessGap;
import io.onlink.feature.boot.BootSettings;
import io.onlink.feature.boot.EarlyAccess;
import io.onlink.linux.Namespace;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class AccessGapTest {
    @TempDir
    Path directory;

    private Config config(String words) throws ConfigException {
        return Policies.config(words + " state-dir=" + directory);
    }

    private void lastRunHad(String words) throws ConfigException {
        BootSettings.keep(config(words), Policies.SUBNETS, StateDirectory.of(directory));
    }

    @ParameterizedTest
    @CsvSource({
        "enforce, enforce, true",
        "count, enforce, false",
        "off, enforce, false",
        "enforce, count, false",
        "enforce, off, false"
    })
    void missingTableIsAGapIfBothRunsEnforce(String last, String now, boolean gap) throws Exception {
        lastRunHad("access=" + last);
        Namespace.inside(() ->
                assertThat(AccessGap.find(config("access=" + now)).isPresent()).isEqualTo(gap));
    }

    @Test
    void tablesFromTheBootAreNoGapUntilTheyAreEmptied() throws Exception {
        lastRunHad("access=enforce");
        Config config = config("access=enforce");
        Namespace.inside(() -> {
            EarlyAccess.write(config);
            assertThat(AccessGap.find(config)).isEmpty();
            run("nft flush table inet onlink-access");
            assertThat(AccessGap.find(config)).isPresent();
            run("nft -f " + directory.resolve("access-nft"));
            assertThat(AccessGap.find(config)).isEmpty();
            run("nft flush table inet onlink-access");
            assertThat(AccessGap.find(config)).isPresent();
        });
    }

    @ParameterizedTest
    @CsvSource({"enforce, false", "count, true"})
    void savedFirewallIsAGapIfItOnlyCounts(String mode, boolean gap) throws Exception {
        lastRunHad("access=enforce");
        Namespace.inside(() -> {
            Policies.install(config("access=" + mode), Policies.PEERS);
            run("nft -f "
                    + Files.writeString(
                            directory.resolve("saved"), "flush ruleset\n" + run("nft list ruleset") + "\n"));
            assertThat(AccessGap.find(config("access=enforce")).isPresent()).isEqualTo(gap);
            assertThat(EarlyAccess.restore(config("access=enforce"))).isEqualTo(gap);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.42.1.1/24", "fd42:1::1/64"})
    void nodeOfAClusterNeedsRulesOnceItsBridgeHasAnAddress(String address) throws Exception {
        lastRunHad("kubernetes=true");
        Namespace.inside(() -> {
            assertThat(AccessGap.find(config("kubernetes=true"))).isEmpty();
            run("ip link add mybr0 up type bridge");
            assertThat(AccessGap.find(config("kubernetes=true"))).isEmpty();
            run("ip address add " + address + " dev mybr0");
            assertThat(AccessGap.find(config("kubernetes=true"))).isPresent();
        });
    }
}
