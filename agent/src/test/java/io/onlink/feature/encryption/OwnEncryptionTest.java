package io.onlink.feature.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Site;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Problem;
import io.onlink.extension.LiveConfig;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the wish of a host through its upgrade, a trial and changes of its settings file. */
class OwnEncryptionTest {
    private static final Optional<KernelException> NO_ESP = Optional.of(new KernelException("no module esp4", ""));

    @TempDir
    private Path directory;

    private Optional<KernelException> obstacle = Optional.empty();
    private long now;

    private void write(String settings) throws IOException {
        Files.writeString(directory.resolve("onlink.yaml"), "node-name: a\nsubnet: 10.42.1.0/24\n" + settings);
    }

    private FactsFile facts() {
        return new FactsFile(StateDirectory.of(directory));
    }

    private OwnEncryption start(String nodeIp, String settings) throws IOException, ConfigException {
        write(settings);
        Config config = new ConfigReader()
                .read(List.of("--config=" + directory.resolve("onlink.yaml"), "--state-dir=" + directory), Map.of());
        EspSupport esp = new EspSupport(Ipv4.parse(nodeIp), true, false, () -> obstacle);
        return new OwnEncryption(new LiveConfig(config), esp, facts(), Site.NONE, () -> now);
    }

    /** Returns the wish for a private pair, and that for a public pair. */
    private static String wishes(OwnEncryption own) {
        return PairMode.wish(own.features(), false) + " " + PairMode.wish(own.features(), true);
    }

    @Test
    void upgradedHostPrefersUntilItsUpgradeEndsForGood() throws Exception {
        facts().keep(FactsFile.Fact.PUBLIC_PAIRS, List.of("prefer"));
        assertThat(wishes(start("10.0.0.1", ""))).isEqualTo("PLAIN PREFER");

        start("10.0.0.1", "").upgrade().end();

        assertThat(wishes(start("10.0.0.1", ""))).isEqualTo("PLAIN REQUIRE");
        assertThat(directory.resolve("facts"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("PUBLIC_PAIRS require");
    }

    @Test
    void onlyAStrictNamedValueEndsTheUpgrade() throws Exception {
        facts().keep(FactsFile.Fact.PUBLIC_PAIRS, List.of("prefer"));
        assertThat(wishes(start("10.0.0.1", "encrypt: off"))).isEqualTo("PLAIN PLAIN");
        assertThat(wishes(start("10.0.0.1", ""))).isEqualTo("PLAIN PREFER");

        start("10.0.0.1", "encrypt: auto");

        assertThat(wishes(start("10.0.0.1", ""))).isEqualTo("PLAIN REQUIRE");
    }

    @Test
    void runningAgentRefusesAValueThatWouldStopItsNextStart() throws Exception {
        obstacle = NO_ESP;
        OwnEncryption own = start("10.0.0.1", "");

        write("encrypt: require");

        assertThat(own.followFile()).isFalse();
    }

    @Test
    void publicHostTellsTheLastReleaseThatItRequiresEncryption() throws Exception {
        assertThat(start("198.51.100.1", "").features()).contains(Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED);
        assertThat(start("10.0.0.1", "").features()).doesNotContain(Feature.ENCRYPT_REQUIRED);
    }

    @Test
    void trialNeverWeakensAndEndsByItself() throws Exception {
        OwnEncryption own = start("10.0.0.1", "");

        own.tryOut(Config.Encrypt.REQUIRE);
        assertThat(wishes(own)).isEqualTo("PREFER REQUIRE");

        now += OwnEncryption.TRIAL.toNanos();
        assertThat(wishes(own)).isEqualTo("PLAIN REQUIRE");
    }

    @Test
    void runningAgentFollowsItsFileOnlyForEncrypt() throws Exception {
        OwnEncryption own = start("10.0.0.1", "");

        write("encrypt: require\nmtu: 1400");
        assertThat(own.followFile()).isFalse();
        assertThat(wishes(own)).isEqualTo("PLAIN REQUIRE");

        write("encrypt: require");
        assertThat(own.followFile()).isTrue();
        assertThat(wishes(own)).isEqualTo("REQUIRE REQUIRE");
        assertThat(own.config().effective())
                .filteredOn(Config.Effective::isFlag)
                .extracting(Config.Effective::setting)
                .contains(Setting.STATE_DIR);
    }

    @Test
    void hostWithoutEspKeepsItsWishAndNeedsWireGuardForRequire() throws Exception {
        obstacle = NO_ESP;
        OwnEncryption own = start("10.0.0.1", "encrypt: require");

        assertThat(own.esp().test()).isTrue();

        assertThat(own.updated(Set.of(Feature.ENCRYPT, Feature.UDP)))
                .containsOnly(Feature.KEY_EXCHANGE, Feature.ENCRYPT_REQUIRED, Feature.UDP);
        own.esp().carriersAre(own.config(), Set.of(Feature.WIREGUARD));
        assertThat(own.esp().problems()).singleElement().matches(Problem::isNote);
        assertThatThrownBy(() -> own.esp().carriersAre(own.config(), Set.of())).hasMessage("encrypt: no module esp4");
    }
}
