package io.onlink.feature.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.boot.BootSettings;
import io.onlink.feature.boot.EarlyAccess;
import io.onlink.linux.Namespace;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host that has enforced access rules boots with another settings file. */
@Tag("netns")
class BootWithMistakeTest {
    private static final String RIGHT = "node-name: db-1\nsubnet: 10.42.1.0/24\n";

    @TempDir
    Path state;

    private final List<String> warnings = new ArrayList<>();

    private void runAgent(String settings) throws ConfigException {
        BootSettings.keep(Policies.config(settings), Policies.SUBNETS, StateDirectory.of(state));
    }

    private Config boot(String text) throws Exception {
        Path file = state.resolve("onlink.yaml");
        if (!text.equals("no file")) {
            Files.writeString(file, text);
        }
        return BootSettings.read(List.of("--config=" + file, "--state-dir=" + state), Map.of(), warnings::add);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no file",
                "",
                "allow: [*:icmp",
                RIGHT + "acess: enforce",
                RIGHT + "access: enforced",
                RIGHT + "access: enforce\ntunnel: a/b",
                "access: enforce\nsubnet: 10.42.1/24"
            })
    void neighbourStaysDenied(String text) throws Exception {
        runAgent("allow=192.0.2.9:all");
        Namespace.inside(() -> {
            try (Outside neighbour = new Outside("eth0")) {
                assertThat(neighbour.passes("192.0.2.9 10.42.1.2 tcp/5432")).isTrue();
                EarlyAccess.write(boot(text));
                assertThat(neighbour.passes("192.0.2.9 10.42.1.2 tcp/5432")).isFalse();
                assertThat(neighbour.passes("2001:db8::9 fd42:1::2 tcp/5432")).isFalse();
            }
        });
        assertThat(warnings).singleElement().asString().contains("of the last run");
    }

    @Test
    void unknownFlagIsRefused() throws Exception {
        runAgent("access=enforce");
        assertThatThrownBy(
                        () -> BootSettings.read(List.of("--typo=1", "--state-dir=" + state), Map.of(), warnings::add))
                .isInstanceOf(ConfigException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {RIGHT, "node-name: (none)\nsubnet: 10.42.1.0/24"})
    void rightSettingsWinAlsoWithoutAName(String text) throws Exception {
        runAgent("access=enforce");
        assertThat(boot(text).access()).isEqualTo(Config.AccessMode.OFF);
        assertThat(warnings).isEmpty();
    }

    @Test
    void followerOfTheMeshStaysClosedUnlessItNamesAccess() throws Exception {
        runAgent("access=enforce");
        ListFile.settings(StateDirectory.of(state))
                .keepNow(List.of("settings 1 1 4810b00d - access=enforce -", "4810b00d"));

        assertThat(boot(RIGHT).access()).isEqualTo(Config.AccessMode.ENFORCE);
        assertThat(boot(RIGHT + "access: off").access()).isEqualTo(Config.AccessMode.OFF);
    }

    @ParameterizedTest
    @ValueSource(strings = {"access=off", "access=count"})
    void hostThatNoLongerEnforcesStaysOpen(String mode) throws Exception {
        runAgent("access=enforce");
        runAgent(mode);
        assertThat(state).isEmptyDirectory();
        assertThat(boot(RIGHT + "typo: 1").access()).isEqualTo(Config.AccessMode.OFF);
        assertThat(warnings).isEmpty();
    }

    @Test
    void version1IsWrittenAndRead() throws Exception {
        byte[] text = """
        onlink access 1
        --access=enforce
        --tunnel=mesh0
        --subnet=10.42.1.0/24
        --subnet=10.42.11.0/24
        --subnet=fd42:1::/64
        --overlay-cidr=10.42.0.0/16
        --overlay-cidr=fd42::/16
        --bridge=mybr0
        """.getBytes(StandardCharsets.US_ASCII);
        runAgent("access=enforce");
        assertThat(Files.readAllBytes(state.resolve("access"))).startsWith(text).hasSize(text.length + Integer.BYTES);
        assertThat(state.resolve("access-nft")).content().startsWith("# onlink access-nft 1\n");

        Config config = boot("");
        assertThat(config.subnets()).isEqualTo(Policies.SUBNETS);
        assertThat(config.overlay()).hasToString("[10.42.0.0/16, fd42::/16]");
        assertThat(config.bridge()).contains("mybr0");
        assertThat(config.stateDir()).isEqualTo(state);
    }
}
