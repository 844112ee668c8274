package io.onlink.host.preflight;

import io.onlink.base.config.Config;
import io.onlink.base.crypto.BadKeyFile;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.feature.grants.GrantFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the files that the settings name, for {@code onlink config}. The agent makes the same checks when it starts. */
public final class ConfigFileCheck {
    private ConfigFileCheck() {}

    /** Returns one line for each problem. The grant must cover {@code nodeIp}, if that is known. */
    public static List<String> problems(Config config, Optional<Ipv4> nodeIp) {
        List<String> problems = new ArrayList<>();
        if (!config.insecure()) {
            try {
                new KeyFile(config.keyFile(), credentials().orElse(null)).read();
            } catch (BadKeyFile e) {
                problems.add(e.getMessage() + " (key-file)");
            }
        }
        try {
            GrantFiles.read(config, nodeIp);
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
