package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs commands on a kernel with ipip, by {@code lab/run}. */
final class IpipKernel {
    private static final Path HOME = Path.of(Netns.LAUNCHER).resolve("../..").normalize();
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final Path LOGS = Path.of("target", "lab").toAbsolutePath();

    /** Time limit of the runner; an idle machine takes one to two minutes. */
    private static final int SECONDS = 1200;

    private static final int CLEAN_UP_SECONDS = 30;

    private IpipKernel() {}

    /** Runs a command in the repository; returns its output, which is also kept in {@code target/lab}. */
    static String run(String name, String... command) throws Exception {
        Files.createDirectories(LOGS);
        Path log = LOGS.resolve(name + ".log");
        List<String> words =
                new ArrayList<>(List.of(REPOSITORY.resolve("lab/run").toString()));
        words.addAll(List.of(command));
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(REPOSITORY.toFile())
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(log.toFile());
        builder.environment()
                .putAll(Map.of(
                        "ONLINK", HOME.resolve("bin/onlink").toString(),
                        "LAB_OUT", LOGS.resolve(name).toString(),
                        "LAB_PREFIX", "onlink-it-" + name + "-",
                        "LAB_TIMEOUT", Integer.toString(SECONDS)));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(SECONDS + CLEAN_UP_SECONDS, TimeUnit.SECONDS))
                    .as("lab/run ends")
                    .isTrue();
            String output = Files.readString(log);
            assertThat(process.exitValue()).as("%s", output).isZero();
            return output;
        } finally {
            process.destroy();
        }
    }
}
