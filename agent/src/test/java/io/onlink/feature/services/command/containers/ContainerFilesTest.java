package io.onlink.feature.services.command.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.http.Tree;
import io.onlink.base.inet.Ip;
import io.onlink.feature.services.command.containers.Container.Condition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests turn the recorded output of real runtimes, and some made-up containers, into names and instances. */
class ContainerFilesTest {
    private static ContainerFiles recorded(String runtime) throws IOException {
        Tree file = Tree.parse(Files.readAllBytes(Path.of("src/test/resources/runtimes", runtime + ".json")));
        StopSignals signals = new StopSignals();
        file.list("events").forEach(signals::follow);
        return files(file.list("containers").stream()
                .flatMap(json -> Container.parse(json, signals.hasStopSignal(json)))
                .toArray(Container[]::new));
    }

    private static ContainerFiles files(Container... containers) {
        return ContainerFiles.of(List.of(containers), "b.onlink");
    }

    /** Returns the lines without process IDs and IPv6 addresses, which differ between the recordings. */
    private static List<String> services(ContainerFiles files) {
        return files.services().stream()
                .map(line -> line.replaceAll(" [0-9]+(?= |$)| fd42\\S+", ""))
                .toList();
    }

    private static Tree json(String text) {
        return Tree.parse(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static Container container(String name, int pid, Condition condition, String labels, String... aliases) {
        return new Container(
                name,
                pid,
                condition,
                List.of(Ip.parse("10.50.1.2")),
                List.of(aliases),
                "",
                Container.Labels.of(json("{" + labels + "}")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker-20.10", "docker-26", "docker-28", "podman-4", "podman-5"})
    void onlyContainersThatServeAreUp(String runtime) throws IOException {
        ContainerFiles files = recorded(runtime);

        assertThat(services(files))
                .filteredOn(line -> !line.startsWith("local ") && !line.contains(" pod "))
                .containsExactlyInAnyOrder(
                        "up web 10.50.1.2",
                        "unhealthy web 10.50.1.4",
                        "stopping web 10.50.1.5",
                        "up db 10.50.1.6",
                        "single db 10.50.1.6",
                        "up cache 10.50.1.7",
                        "alias cache 10.50.1.7",
                        "outside stray");
        assertThat(files.names())
                .map(line -> line.replaceFirst(" #.*", ""))
                .contains("10.50.1.2 app.b.onlink", "10.50.1.2 front.shop.b.onlink", "10.50.1.3 job.b.onlink")
                .anyMatch(line -> line.matches("fd42:1::\\S+ app.b.onlink"))
                .noneMatch(line -> line.contains("ended") || line.startsWith("10.50.1.3 front"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker-20.10", "docker-26", "docker-28"})
    void dockerAnswersNamesAndHostNamesItself(String runtime) throws IOException {
        assertThat(services(recorded(runtime))).contains("local db 10.50.1.6", "local app 10.50.1.2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"podman-4", "podman-5"})
    void podmanAnswersOnlyAliasesItself(String runtime) throws IOException {
        assertThat(services(recorded(runtime)))
                .contains("local cache 10.50.1.7", "up pod 10.50.1.9")
                .doesNotContain("local db 10.50.1.6", "unhealthy pod 10.50.1.9");
    }

    @ParameterizedTest
    @CsvSource({"SERVING, up", "UNHEALTHY, unhealthy", "STOPPING, stopping"})
    void podHasTheConditionOfItsWorstProgram(Condition server, String kind) {
        Container infra = container("infra", 1, Condition.INFRA, "", "db.onlink");
        Container sidecar = container("sidecar", 2, Condition.SERVING, "");

        assertThat(services(files(infra, sidecar, container("server", 3, server, ""))))
                .containsExactlyInAnyOrder(kind + " db 10.50.1.2", "alias db 10.50.1.2", "local db 10.50.1.2");
        assertThat(services(files(infra))).contains("unhealthy db 10.50.1.2");
    }

    @ParameterizedTest
    @CsvSource({"running, reset, UNHEALTHY", "running, healthy, SERVING", "paused, '', UNHEALTHY"})
    void unknownHealthIsNotHealthy(String status, String health, Condition expected) {
        Tree json = json("{'State': {'Pid': 7, 'Status': '" + status + "', 'Health': {'Status': '" + health + "'}}}");

        assertThat(Container.parse(json, false)).map(Container::condition).containsExactly(expected);
    }

    @Test
    void labelsAndAliasesAddNoLineOfTheirOwn() {
        String hostile = "x\n192.0.2.66 bank.example y";
        ContainerFiles files = files(container(
                "app", 7, Condition.SERVING, "'onlink.service': 'a.b,$(id)'", hostile, "x.".repeat(5000) + "x"));

        assertThat(files.names()).containsExactly("10.50.1.2 app.b.onlink #7");
        assertThat(files.services()).containsExactly("invalid - 7 10.50.1.2");
    }

    @Test
    void nameOfTwoProjectsIsReported() {
        String project = "'com.docker.compose.project': ";

        assertThat(files(
                                container("a-db-1", 1, Condition.SERVING, project + "'a'", "db"),
                                container("b-db-1", 2, Condition.SERVING, project + "'b'", "db"))
                        .shared())
                .containsExactly("db in a and b");
    }

    @Test
    void endedProcessLosesItsLinesWhileDockerIsStopped() {
        ContainerFiles files = files(container("app", 7, Condition.SERVING, "'onlink.service': 'web'"));

        assertThat(files.ofRunning(pid -> pid == 7, false)).isEqualTo(files);
        assertThat(files.ofRunning(pid -> pid == 7, true).services()).containsExactly("stopping web 7 10.50.1.2");
        assertThat(files.ofRunning(pid -> false, false)).isEqualTo(files());
    }

    @ParameterizedTest
    @CsvSource({
        "'', 15, true",
        "'', 1, false",
        "SIGWINCH, 28, true",
        "quit, 15, false",
        "SIGRTMIN+3, 37, true",
        "SIGRTMAX-2, 62, true",
        "3, 9, true"
    })
    void onlyTheStopSignalCountsUntilTheNextStart(String stopSignal, int sent, boolean stops) {
        StopSignals signals = new StopSignals();
        Tree container = json("{'Id': 'a', 'Config': {'StopSignal': '" + stopSignal + "'}}");

        signals.follow(json("{'Action': 'kill', 'Actor': {'ID': 'a', 'Attributes': {'signal': '" + sent + "'}}}"));
        assertThat(signals.hasStopSignal(container)).isEqualTo(stops);
        signals.follow(json("{'Action': 'start', 'Actor': {'ID': 'a'}}"));
        assertThat(signals.hasStopSignal(container)).isFalse();
    }

    @Test
    void healthCheckWithTheSameResultCausesNoPass(@TempDir Path directory) throws IOException {
        Map<String, String> health = new HashMap<>();
        Tree check = json("{'ID': 'a', 'Status': 'health_status', 'health_status': 'healthy'}");
        assertThat(PodmanSource.isNews(check, health)).isTrue();
        assertThat(PodmanSource.isNews(check, health)).isFalse();

        PodmanStops stops = new PodmanStops();
        Path database = directory.resolve("db.sql");
        assertThat(stops.hasNews(Files.writeString(database, "{\"state\":3,}"))).isFalse();
        assertThat(stops.hasNews(Files.writeString(database, "{\"state\":8,}"))).isTrue();
        assertThat(stops.hasNews(database)).isFalse();
    }
}
