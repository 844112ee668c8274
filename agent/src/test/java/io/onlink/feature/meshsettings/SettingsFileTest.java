package io.onlink.feature.meshsettings;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixes format 1 of the state file {@code settings}, which every later release has to read. */
class SettingsFileTest {
    private static final String LINE =
            "settings 7 2 4810b00d 5e1f00aa,0badc0de access=enforce allow=web-*:tcp/5432@db-*,*:icmp encrypt=require -";

    @Test
    void formatOneIsReadWhole(@TempDir Path directory) throws IOException {
        byte[] text = ("onlink settings 1\n" + LINE + "\n4810b00d 0195eade\n").getBytes(StandardCharsets.US_ASCII);
        Files.write(
                directory.resolve("settings"),
                ByteBuffer.allocate(text.length + 4)
                        .put(text)
                        .putInt(0x03188121)
                        .array());

        List<String> file = ListFile.settings(StateDirectory.of(directory)).last();
        SettingsLine line = MeshSettings.lineIn(file).orElseThrow();

        assertThat(file).endsWith("4810b00d 0195eade");
        assertThat(line).hasToString(LINE);
        assertThat(line.serial()).isEqualTo(7);
        assertThat(line.past()).containsExactly("5e1f00aa", "0badc0de");
        assertThat(line.values().readable()).isEqualTo(line.values());
        assertThat(line.values().get(Setting.ALLOW)).containsExactly("web-*:tcp/5432@db-*", "*:icmp");
    }

    @Test
    void draftIsReadWithOrWithoutALine() throws ConfigException {
        Config own = FreshHost.reader().read(List.of("--node-name=a", "--subnet=10.42.1.0/24"), Map.of());
        Keyring keys = Keyring.of(List.of(MeshKey.parse(MeshKey.newText(new Random(1)))));
        for (List<String> file : List.of(
                List.of(LINE, keys.fingerprints().get(0), "settings 8 5 4810b00d - - -"),
                List.of("-", "", "settings 1 5 4810b00d - access=count -"))) {
            SettingsState state =
                    new ModelSettings(own, new ArrayList<>(file), keys, Optional.empty(), () -> {}).state();
            assertThat(SettingsLine.text(state.line())).isEqualTo(file.get(0));
            assertThat(state.attempt()).isEqualTo(6);
        }
    }
}
