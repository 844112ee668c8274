package io.onlink.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.inet.Prefix;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.access.BootScript;
import io.onlink.feature.boot.BootSettings;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads what 0.5.0 has stored, and writes the same bytes. */
class Released050FormatsTest {
    @TempDir
    private Path directory;

    @Test
    void historySurvivesAnUpgrade() {
        History history = new History(InstantSource.system());
        history.keepIn(StateDirectory.of(Recorded050.STATE));
        List<HistoryEvent> events = history.entries();
        assertThat(events)
                .extracting(event -> event.what().word() + ":" + event.peer())
                .containsExactly("joined:h2", "repaired:h2", "guard_repaired:", "left:h2");
        assertThat(events.get(0))
                .isEqualTo(new HistoryEvent(
                        1,
                        Instant.ofEpochMilli(1798859628653L),
                        HistoryEvent.What.JOINED,
                        "h2",
                        "peer h2 joined: 198.51.100.2 with 10.42.2.0/24",
                        Map.of("node_ip", "198.51.100.2", "subnets", "10.42.2.0/24")));

        History copy = new History(events.stream().map(HistoryEvent::at).iterator()::next);
        copy.keepIn(StateDirectory.of(directory));
        events.forEach(event -> copy.add(event.what(), event.peer(), event.text(), event.details()));
        assertSameBytes("history");
    }

    @Test
    void bootWithWrongSettingsStillEnforcesAccess() throws ConfigException {
        Config config = storedSettings();
        assertThat(config.access()).isEqualTo(Config.AccessMode.ENFORCE);
        assertThat(config.subnets()).containsExactly(Prefix.parse("10.42.1.0/24"));
        assertThat(config.overlay()).containsExactly(Prefix.parse("10.42.0.0/16"));
        assertThat(config.bridge()).contains("mybr0");
    }

    /** A host keeps its copy of {@code onlink-access@.service}, which loads {@code access-nft}, when the image changes. */
    @Test
    void filesForTheBootStayTheSame() throws ConfigException, IOException {
        Config config = storedSettings();
        BootSettings.keep(config, config.subnets(), StateDirectory.of(directory));
        assertSameBytes("access");
        assertThat(Files.readAllLines(directory.resolve("access-nft")))
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(Recorded050.STATE.resolve("access-nft")));
        assertThat(BootScript.MARK).isEqualTo("access-boot");
    }

    private static Config storedSettings() throws ConfigException {
        return BootSettings.read(
                List.of("--config=/dev/null", "--state-dir=" + Recorded050.STATE.toAbsolutePath()),
                Map.of("ONLINK_MTU", "none"),
                warning -> {});
    }

    private void assertSameBytes(String file) {
        assertThat(directory.resolve(file)).hasSameBinaryContentAs(Recorded050.STATE.resolve(file));
    }
}
