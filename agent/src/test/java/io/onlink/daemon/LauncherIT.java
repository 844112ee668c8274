package io.onlink.daemon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.daemon.warmup.CdsWarmup;
import io.onlink.extension.Subsystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code bin/onlink} of the packaged distribution. */
class LauncherIT {
    private static final Path LAUNCHER = Path.of(System.getProperty("onlink.home"), "bin", "onlink");

    /** A hidden class (JEP 371). Their number depends on timing. */
    private static final Pattern HIDDEN = Pattern.compile("/0x\\p{XDigit}+ source:");

    @TempDir
    private Path directory;

    @Test
    void startsThroughASymbolicLink() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("onlink"), LAUNCHER);

        assertThat(run(link, Map.of())).matches("0: onlink \\d+\\.\\d+\\.\\d+.*\n");
        Files.delete(link);
    }

    @Test
    void printsNoJvmMessages() throws Exception {
        assertThat(run(LAUNCHER, Map.of("ONLINK_JAVA_OPTS", "-Xmx32m -XX:SharedArchiveFile=/nonexistent.jsa")))
                .matches("0: onlink \\d+\\.\\d+\\.\\d+.*\n");
    }

    @Test
    void runsOnTheBundledJava() throws Exception {
        assertThat(javaUsed(Map.of())).isEqualTo(bundledJava());
    }

    @Test
    void aUsableJavaHomeIsUsed() throws Exception {
        String jdk = System.getProperty("java.home");

        assertThat(javaUsed(Map.of("JAVA_HOME", jdk))).isEqualTo(jdk);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "JAVA_VERSION=\"1.8.0_402\"", "JAVA_VERSION=\"21\"\nMODULES=\"java.base java.xml\""})
    void bundledJavaReplacesAnUnusableOne(String release) throws Exception {
        java11();
        Files.writeString(directory.resolve("release"), release);

        assertThat(javaUsed(Map.of("JAVA_HOME", directory.toString()))).isEqualTo(bundledJava());
    }

    @Test
    void bundledJavaReplacesAMissingOne() throws Exception {
        assertThat(javaUsed(Map.of("JAVA_HOME", "/nonexistent"))).isEqualTo(bundledJava());
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void optionsForOtherProgramsAreIgnored(String variable) throws Exception {
        assertThat(run(LAUNCHER, Map.of(variable, "-XX:+UseG1GC"))).matches("0: onlink \\d+\\.\\d+\\.\\d+.*\n");
    }

    @Test
    void aWrongJavaHomeIsExplained() throws Exception {
        assertThat(run(withoutJava(), Map.of("JAVA_HOME", "/nonexistent")))
                .isEqualTo(
                        "1: onlink: JAVA_HOME is /nonexistent, but there is no bin/java in it; correct or unset it\n");
    }

    @Test
    void anOldJavaIsRefused() throws Exception {
        Path java = java11();

        assertThat(run(withoutJava(), Map.of("JAVA_HOME", directory.toString())))
                .isEqualTo("1: onlink: " + java + " is version 11.0.2; install Java 17 or newer, or set JAVA_HOME\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.3.6", "2.5"})
    void anOldGlibcIsExplained(String version) throws Exception {
        assertThat(run(LAUNCHER, Map.of("PATH", pathWith("getconf", "echo glibc " + version))))
                .isEqualTo(refusal("glibc " + version));
    }

    @Test
    void muslIsExplained() throws Exception {
        pathWith("getconf", "echo 'getconf: GNU_LIBC_VERSION: unknown variable' >&2; exit 1");
        String path = pathWith("ldd", "printf 'musl libc (x86_64)\\nVersion 1.2.5\\n' >&2; exit 1");

        assertThat(run(LAUNCHER, Map.of("PATH", path))).isEqualTo(refusal("musl"));
    }

    @Test
    void exactlyTheNeededGlibcIsEnough() throws Exception {
        assertThat(javaUsed(Map.of("PATH", pathWith("getconf", "echo glibc " + neededGlibc()))))
                .isEqualTo(bundledJava());
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo glibc 2.100.9000", "echo glibc 3.0", "exit 127"})
    void aNewerOrUnknownGlibcIsTried(String getconf) throws Exception {
        assertThat(javaUsed(Map.of("PATH", pathWith("getconf", getconf)))).isEqualTo(bundledJava());
    }

    @Test
    void javaHomeWorksWithAnOldGlibc() throws Exception {
        String jdk = System.getProperty("java.home");

        assertThat(javaUsed(Map.of("JAVA_HOME", jdk, "PATH", pathWith("getconf", "echo glibc 2.5"))))
                .isEqualTo(jdk);
    }

    @Test
    void aLowLimitOfOpenFilesIsExplained() throws Exception {
        Path limited = directory.resolve("limited");
        Files.writeString(limited, "#!/bin/sh\nulimit -n 64\nexec " + LAUNCHER + " \"$@\"\n");
        assertThat(limited.toFile().setExecutable(true)).isTrue();

        assertThat(run(limited, Map.of())).startsWith("1: onlink: the limit of open files is 64; ");
    }

    @Test
    void theClassArchiveHoldsTheAgentsClasses() throws Exception {
        Path loaded = directory.resolve("loaded");

        assertThat(run(LAUNCHER, Map.of("ONLINK_JAVA_OPTS", "-Xlog:class+load:file=" + loaded), CdsWarmup.COMMAND))
                .startsWith("0: ");

        List<String> classes = Files.readAllLines(loaded);
        List<String> elsewhere = classes.stream()
                .filter(line -> !line.contains("source: shared objects file"))
                .filter(line -> !HIDDEN.matcher(line).find())
                .toList();
        assertThat(classes).hasSizeGreaterThan(2000).anyMatch(line -> line.contains("io.onlink.core.loop.Agent "));
        assertThat(elsewhere).hasSizeLessThan(classes.size() / 50);
        assertThat(elsewhere).noneMatch(line -> line.contains("/lib/onlink.jar"));
    }

    @Test
    @Tag("slow")
    void aClassArchiveCanBeWritten() throws Exception {
        Path archive = directory.resolve("own.jsa");

        assertThat(run(LAUNCHER, Map.of("ONLINK_CDS_DUMP", archive.toString()), "agent"))
                .isEqualTo("0: created the class archive: " + archive + "\n");

        assertThat(directory).isDirectoryContaining(file -> file.equals(archive));
        assertThat(directory.toFile().list()).hasSize(1);
        assertThat(run(LAUNCHER, Map.of("ONLINK_JAVA_OPTS", "-Xshare:on -XX:SharedArchiveFile=" + archive)))
                .matches("0: onlink \\d+\\.\\d+\\.\\d+.*\n");
    }

    @Test
    void anUnwritableClassArchiveIsReported() throws Exception {
        assertThat(run(LAUNCHER, Map.of("ONLINK_CDS_DUMP", "/nonexistent/own.jsa")))
                .startsWith("1: ")
                .endsWith("onlink: cannot write /nonexistent/own.jsa; choose a file in a writable directory\n");
    }

    @Test
    void aFailedClassArchiveShowsTheReason() throws Exception {
        Path archive = directory.resolve("own.jsa");

        assertThat(run(LAUNCHER, Map.of("ONLINK_CDS_DUMP", archive.toString(), "ONLINK_JAVA_OPTS", "-XX:NoSuchOption")))
                .startsWith("1: ")
                .contains("NoSuchOption")
                .endsWith("onlink: cannot create the class archive; the errors are above\n");
        assertThat(directory).isEmptyDirectory();
    }

    /** Returns a PATH in which the script replaces the command. */
    private String pathWith(String command, String script) throws IOException {
        Path file = Files.writeString(directory.resolve(command), "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return directory + ":" + System.getenv("PATH");
    }

    private static String neededGlibc() throws IOException {
        String release = Files.readString(Path.of(bundledJava(), "release"));
        return release.replaceAll("(?s).*GLIBC_VERSION=\"([0-9.]+)\".*", "$1");
    }

    private static String refusal(String libc) throws IOException {
        return "1: onlink: the included Java needs glibc " + neededGlibc() + " or newer, but this system has " + libc
                + "; use the container image or the archive without Java\n";
    }

    /** Makes the temporary directory the home of a Java that only prints its version. */
    private Path java11() throws IOException {
        Path java = Files.createDirectories(directory.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho 'openjdk version \"11.0.2\" 2019-01-15' >&2\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return java;
    }

    /** A copy of the launcher that has no bundled Java. */
    private Path withoutJava() throws IOException {
        return Files.copy(
                LAUNCHER,
                Files.createDirectories(directory.resolve("plain/bin")).resolve("onlink"));
    }

    private static String bundledJava() throws IOException {
        return Path.of(System.getProperty("onlink.home"), "jre").toRealPath().toString();
    }

    /** The home of the Java that the launcher starts. */
    private static String javaUsed(Map<String, String> environment) throws IOException, InterruptedException {
        Map<String, String> verbose = new HashMap<>(environment);
        verbose.put("ONLINK_JAVA_OPTS", "-XshowSettings:properties");
        return run(LAUNCHER, verbose).replaceAll("(?s)^0: .* java\\.home = ([^\n]*).*", "$1");
    }

    /** Returns {@code status: output}. */
    private static String run(Path command, Map<String, String> environment) throws IOException, InterruptedException {
        return run(command, environment, "--version");
    }

    private static String run(Path command, Map<String, String> environment, String argument)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(List.of(command.toString(), argument)).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return process.exitValue() + ": " + output;
    }

    /**
     * Each command loads the commands of all features. Without the class archive, the JVM also loads classes to verify
     * them.
     */
    @Test
    void aCommandLoadsNoClassOfTheAgent() throws Exception {
        Path loaded = directory.resolve("loaded");
        Map<String, String> options = Map.of(
                "ONLINK_RUN_DIR",
                directory.toString(),
                "ONLINK_STATE_DIR",
                directory.toString(),
                "ONLINK_JAVA_OPTS",
                "-Xshare:off -Xlog:class+load:file=" + loaded + ":none");

        assertThat(run(LAUNCHER, options, "status")).contains("no agent is running");

        List<String> names = Files.readAllLines(loaded).stream()
                .map(line -> line.split(" ", 2)[0])
                .toList();
        assertThat(names)
                .contains("io.onlink.feature.services.command.ServiceCommands")
                .noneMatch(name -> name.matches("io\\.(netty|atomix|micrometer)\\..*"));
        for (String name : names) {
            Class<?> type = name.startsWith("io.onlink.")
                    ? Class.forName(name.split("\\$", 2)[0], false, getClass().getClassLoader())
                    : Object.class;
            // The verifier loads a few interfaces that the commands name.
            if (!type.isInterface()) {
                assertThat(name).doesNotMatch("io\\.onlink\\.(daemon|core\\.(gossip|loop))\\..*");
                assertThat(Subsystem.class.isAssignableFrom(type)).as(name).isFalse();
            }
        }
    }
}
