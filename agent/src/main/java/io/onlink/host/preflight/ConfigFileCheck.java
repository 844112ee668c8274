package io.onlink.host.preflight;

import io.onlink.base.config.Config;
import io.onlink.base.crypto.BadKeyFile;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.error.ExitException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the files that the settings name, for {@code onlink config}. The agent makes the same checks when it starts. */
public final class ConfigFileCheck {
    private ConfigFileCheck() {}

    /** One line for each problem. */
    public static List<String> problems(Config config) {
        List<String> problems = new ArrayList<>();
        if (!config.insecure()) {
            try {
                new KeyFile(config.keyFile(), credentials().orElse(null)).read();
            } catch (BadKeyFile e) {
                problems.add(e.getMessage() + " (key-file)");
            }
        }
        try {
            GrantFiles.read(config, config.nodeIp());
        } catch (ExitException e) {
            problems.add(e.text());
        }
        return problems;
    }

    /** Directory in which systemd places secrets (LoadCredential). */
    public static Optional<Path> credentials() {
        return Optional.ofNullable(System.getenv("CREDENTIALS_DIRECTORY"))
                .filter(directory -> !directory.isEmpty())
                .map(Path::of);
    }
}
