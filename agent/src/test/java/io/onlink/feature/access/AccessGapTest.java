package io.onlink.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.core.state.StateDirectory;
import io.onlink.host.preflight.AccessGap;
import io.onlink.host.preflight.BootSettings;
import io.onlink.host.preflight.EarlyAccess;
import io.onlink.linux.Namespace;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("netns")
class AccessGapTest {
    @TempDir
    Path directory;

    private Config config(String words) throws ConfigException {
        return Policies.config(words + " state-dir=" + directory + " run-dir=" + directory);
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
    void tableFromTheBootIsNoGap() throws Exception {
        lastRunHad("access=enforce");
        Namespace.inside(() -> {
            EarlyAccess.write(config("access=enforce"));
            assertThat(AccessGap.find(config("access=enforce"))).isEmpty();
        });
    }

    @Test
    void nodeOfAClusterNeedsRulesOnceAnAgentHasRunSinceItsBoot() throws Exception {
        lastRunHad("kubernetes=true");
        Namespace.inside(() -> {
            assertThat(AccessGap.find(config("kubernetes=true"))).isEmpty();
            Files.createFile(directory.resolve("subnet.env"));
            assertThat(AccessGap.find(config("kubernetes=true"))).isPresent();
        });
    }
}
