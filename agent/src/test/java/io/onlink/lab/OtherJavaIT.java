package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This test runs agents from the release archive that bundles no Java. The agents run on the current JDK, and on each
 * JDK in the colon-separated system property {@code onlink.test.java.homes}.
 */
@Tag("netns")
@Timeout(600)
class OtherJavaIT {
    @TempDir
    private Path work;

    static Stream<String> homes() {
        String others = System.getProperty("onlink.test.java.homes", "");
        return Stream.concat(Stream.of(System.getProperty("java.home")), Stream.of(others.split(":", -1)))
                .filter(home -> !home.isEmpty())
                .distinct();
    }

    @ParameterizedTest(name = "Java of {0}")
    @MethodSource("homes")
    void agentsRunWithoutJvmWarnings(String home) throws Exception {
        try (Netns net = new Netns(2, work)) {
            Netns.run("tar", "-C", work.toString(), "-xzf", System.getProperty("onlink.archive"));
            assertThat(work.resolve("onlink/jre")).doesNotExist();
            String launcher = work.resolve("onlink/bin/onlink").toString();
            net.joinTunnels();
            net.agent(2);
            await().atMost(Netns.SOON).until(() -> net.log(2).contains(" advertises "));
            net.environment("JAVA_HOME", home);
            net.start(1, launcher, "--version").waitFor();
            assertThat(net.log(1)).matches("onlink \\d+\\.\\d+\\.\\d+.*\n");
            String[] command =
                    net.agentCommand(1, "--node-ip", "172.31.7.1", "--subnet", "10.42.1.0/24", "--seed", "172.31.7.2");
            command[0] = launcher;
            Process agent = net.start(1, command);
            net.awaitRoutes(1, net.routesTo(2));
            net.awaitRoutes(2, net.routesTo(1));
            String version = Netns.run("sed", "-n", "s/^JAVA_VERSION=\"\\(.*\\)\"/\\1/p", home + "/release")
                    .strip();
            assertThat(net.metrics(1)).contains("onlink_build_info{java=\"" + version);
            await().until(() -> net.onlink(1, "paths").endsWith(": ok\n"));
            net.onlink(1, "leave");
            Netns.awaitEnd(agent, 0);
            // Each checked line must start with a timestamp and the log level INFO, so a JVM warning fails the test.
            String log = SlowMachine.withoutAnyDelays(net.log(1));
            assertThat(log.lines().skip(1).filter(line -> !line.contains("tunl0 is of kind veth")))
                    .allMatch(line -> line.matches("\\d{4}-\\d\\d-\\d\\dT.* INFO  .*"));
        }
    }
}
