package io.onlink.base.config;

import java.nio.file.Path;

/** Settings as on a host without Onlink. The machine that runs the tests may have a settings file of its own. */
public final class FreshHost {
    private FreshHost() {}

    /** Returns a reader whose default settings file does not exist. */
    public static ConfigReader reader() {
        return new ConfigReader(Path.of("/nonexistent/onlink.yaml"), Path.of("/proc/sys/kernel/hostname"));
    }
}
