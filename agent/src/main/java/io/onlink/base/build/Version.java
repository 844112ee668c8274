package io.onlink.base.build;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * The version of this build.
 *
 * @param version such as {@code 0.9.0}
 * @param revision the commit it was built from, or {@code unknown}
 */
public record Version(String version, String revision) {
    public static Version read() {
        Properties build = new Properties();
        try (InputStream in = Version.class.getResourceAsStream("build.properties")) {
            if (in != null) {
                build.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Version(build.getProperty("version", "unknown"), build.getProperty("revision", "unknown"));
    }

    @Override
    public String toString() {
        return "onlink " + version + " (" + revision + ")";
    }
}
