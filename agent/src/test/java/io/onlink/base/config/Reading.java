package io.onlink.base.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads settings on a host with the name {@code a}. */
final class Reading {
    private final Path directory;
    private final Map<String, String> environment = new TreeMap<>();
    private String[] flags = {};

    Reading(Path directory) {
        this.directory = directory;
        hostName("a");
    }

    /** Flags, separated by blanks. */
    Reading flags(String text) {
        flags = text.strip().split(" ", -1);
        return this;
    }

    Reading flags(List<String> list) {
        flags = list.toArray(String[]::new);
        return this;
    }

    Reading variable(String name, String value) {
        environment.put(name, value);
        return this;
    }

    Reading hostName(String name) {
        return write(directory.resolve("hostname"), (name + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** The contents of the default file. */
    Reading file(String text) {
        return file(text.getBytes(StandardCharsets.UTF_8));
    }

    Reading file(byte[] bytes) {
        return write(directory.resolve("onlink.yaml"), bytes);
    }

    private Reading write(Path file, byte[] bytes) {
        try {
            // Some file systems sync a file that is truncated and written again, which is slow.
            Files.deleteIfExists(file);
            Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    Config config() throws ConfigException {
        return reader().read(List.of(flags), environment);
    }

    ConfigReader reader() {
        return new ConfigReader(directory.resolve("onlink.yaml"), directory.resolve("hostname"));
    }

    /** The printed problems, without the path of the test directory. */
    List<String> problems() {
        try {
            config();
            return List.of();
        } catch (ConfigException e) {
            return e.getMessage().replace(directory + "/", "").lines().toList();
        }
    }

    /** The output of {@code onlink config}, without the path of the test directory. */
    List<String> listing() throws ConfigException {
        return config().effective().stream()
                .map(line -> line.toString().replace(directory + "/", ""))
                .toList();
    }
}
