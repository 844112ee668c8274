package io.onlink.feature.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.crypto.BadKeyFile;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.log.LogLines;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StoredKeys;
import io.onlink.extension.Subsystem;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Scrapes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyReloaderTest {
    @TempDir
    private Path directory;

    private final List<Keyring> changes = new ArrayList<>();

    private KeyReloader reloader(KeyFile file) throws BadKeyFile {
        Subsystem other = new Subsystem() {
            @Override
            public void keysChanged(Keyring keys) {
                changes.add(keys);
            }
        };
        return new KeyReloader(
                file,
                new KeyReloader.Directory(StateDirectory.of(directory), StoredKeys.NONE),
                KeyProofs.none(),
                List.of(other),
                () -> {},
                false,
                Statuses.history());
    }

    private void link(Path link, Path to) throws IOException {
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, to);
    }

    /** Reading /proc/self/mem from its start fails with an I/O error. */
    @Test
    void anUnreadableKeyFileIsLoggedOnce() throws Exception {
        Path file = Files.writeString(directory.resolve("mem"), MeshKey.newText(new SecureRandom()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Path place = directory.resolve("place");
        link(place, directory);
        try (KeyReloader keys = reloader(new KeyFile(place.resolve("mem"), null));
                LogLines log = new LogLines(ProblemLog.class)) {
            link(place, Path.of("/proc/self"));
            keys.check();
            keys.check();
            assertThat(log.taken()).singleElement().asString().contains("cannot be read (Input/output error)");
            assertThat(Scrapes.lines(keys)).contains("onlink_gossip_key_file_bad 1.0");
            Files.writeString(file, MeshKey.newText(new SecureRandom()));
            link(place, directory);
            keys.check();
            assertThat(changes).containsExactly(keys.keyring());
            assertThat(Scrapes.lines(keys)).contains("onlink_gossip_key_file_bad 0.0");
        }
    }

    @Test
    void keysAreShownByFingerprint() throws Exception {
        SecureRandom random = new SecureRandom();
        Path file = Files.writeString(
                directory.resolve("keys"), MeshKey.newText(random).strip() + "\n" + MeshKey.newText(random));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        try (KeyReloader keys = reloader(new KeyFile(file, null));
                KeyReloader none = reloader(null)) {
            List<String> fingerprints = keys.keyring().fingerprints();
            assertThat(Scrapes.lines(keys))
                    .contains(
                            "onlink_gossip_sealed 1.0",
                            "onlink_gossip_key_info{fingerprint=\"" + fingerprints.get(0) + "\",index=\"0\"} 1",
                            "onlink_gossip_key_info{fingerprint=\"" + fingerprints.get(1) + "\",index=\"1\"} 1");
            assertThat(Scrapes.lines(none)).contains("onlink_gossip_sealed 0.0");
        }
    }
}
