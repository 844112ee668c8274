package io.onlink.feature.services.command.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.base.error.NoAnswerException;
import io.onlink.core.status.Problem;
import io.onlink.feature.names.ResolverHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scenario services has a real Docker and a real Podman. */
@Timeout(value = 3 * Patience.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ContainerLoopTest {
    @TempDir
    Path directory;

    private final List<ContainerLoop> loops = new ArrayList<>();
    private MockRuntime runtime;
    private ContainerLoop loop;

    /** The services after each change. */
    private final List<List<String>> history = new CopyOnWriteArrayList<>();

    private void start(String name) throws IOException {
        runtime = new MockRuntime(name, directory.resolve("runtime"), Duration.ofHours(1));
        runtime.start("backup", 2);
        runtime.start("db", 3);
        runtime.start("web", 4);
        startDaemon();
        awaitServices("up backup 2", "up db 3", "up web 4");
    }

    private void startDaemon() throws IOException {
        loops.forEach(ContainerLoop::close);
        ContainerLoop.Place place =
                new ContainerLoop.Place(directory, "a.onlink", () -> history.add(services()), () -> {});
        loop = new ContainerLoop(runtime, place, Duration.ofMillis(200), () -> {});
        loops.add(loop);
    }

    @AfterEach
    void stop() throws IOException {
        loops.forEach(ContainerLoop::close);
        if (runtime != null) {
            runtime.close();
        }
    }

    private List<String> lines(String file) {
        try {
            return Files.readAllLines(directory.resolve(file));
        } catch (IOException missing) {
            return List.of();
        }
    }

    /** Returns the condition, the name and the last byte of the address. */
    private List<String> services() {
        return lines(runtime.name() + ".services").stream()
                .map(line -> line.replaceFirst(" [0-9]+ 10.50.1.", " "))
                .toList();
    }

    /** The limit is below that of the regular pass and of Podman's deadline, which would hide a wait. */
    private void checkUntil(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(25)).untilAsserted(() -> {
            loop.check();
            assertion.run();
        });
    }

    private void awaitServices(String... expected) {
        checkUntil(() -> {
            assertThat(services()).containsExactlyInAnyOrder(expected);
            assertThat(lines("names/" + runtime.name()))
                    .map(line -> line.replaceFirst("10.50.1.(\\d+) (\\w+).a.onlink #.*", "$2 $1"))
                    .containsExactlyInAnyOrderElementsOf(services().stream()
                            .map(line -> line.split(" ", 2)[1])
                            .toList());
        });
    }

    private void awaitNotes(String... expected) {
        checkUntil(() -> assertThat(ResolverHost.silentRuntimes(directory))
                .map(Problem::text)
                .map(text -> text.replaceFirst(", so .*", ""))
                .containsExactly(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "podman"})
    void busyContainersDelayNoOtherOne(String name) throws IOException {
        start(name);
        history.clear();
        runtime.busy("backup", true);
        runtime.busy("db", true);

        runtime.remove("web");
        runtime.start("other", 4);
        loop.trigger();
        awaitServices("up backup 2", "up db 3", "up other 4");
        awaitNotes(name + " does not answer about 6261636b7570, 646200000000");

        runtime.describe("other", 4, "paused");
        loop.trigger();
        awaitServices("up backup 2", "up db 3", "unhealthy other 4");
        assertThat(history).allMatch(lines -> lines.containsAll(List.of("up backup 2", "up db 3")));
        assertThat(history).noneMatch(lines -> lines.containsAll(List.of("up web 4", "up other 4")));

        runtime.kill("db");
        awaitServices("up backup 2", "unhealthy other 4");

        runtime.describe("backup", 2, "paused");
        runtime.busy("backup", false);
        runtime.busy("db", false);
        awaitServices("unhealthy backup 2", "unhealthy other 4");
        awaitNotes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "podman"})
    void busyContainerKeepsItsNamesOverARestartOfTheDaemon(String name) throws IOException {
        start(name);
        history.clear();
        runtime.busy("backup", true);
        startDaemon();
        runtime.remove("web");
        runtime.start("other", 4);
        runtime.describe("db", 5, "running");

        awaitServices("up backup 2", "up db 5", "up other 4");
        assertThat(history).allMatch(lines -> lines.contains("up backup 2"));

        runtime.describe("backup", 6, "running");
        runtime.busy("backup", false);
        awaitServices("up backup 6", "up db 5", "up other 4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "podman"})
    void endedProcessLosesItsNamesWhileTheRuntimeIsFrozen(String name) throws IOException {
        start(name);
        runtime.frozen(true);

        runtime.kill("web");
        awaitServices("up backup 2", "up db 3");
        awaitNotes(name + " does not answer"
                + (name.equals("docker") ? "" : " about 6261636b7570, 646200000000, 776562000000"));

        runtime.kill("db");
        awaitServices("up backup 2");

        runtime.frozen(false);
        awaitNotes();
        awaitServices("up backup 2");
    }

    @Test
    void stoppedDockerHasStoppingInstancesAndNoNote() throws IOException {
        start("docker");
        runtime.busy("db", true);
        loop.trigger();
        awaitNotes("docker does not answer about 646200000000");

        runtime.available = false;
        awaitServices("stopping backup 2", "stopping db 3", "stopping web 4");
        awaitNotes();

        runtime.busy("db", false);
        runtime.available = true;
        awaitServices("up backup 2", "up db 3", "up web 4");
    }

    @Test
    void frozenDockerFailsAtTheDeadline() throws IOException {
        runtime = new MockRuntime("docker", directory.resolve("runtime"), Duration.ofSeconds(1));
        runtime.frozen(true);

        assertThatThrownBy(() -> runtime.read(new LastAnswers(() -> {}, error -> {})))
                .isInstanceOf(NoAnswerException.class)
                .hasMessage("Docker has not answered within 1 s");
    }

    @Test
    void manyPassesRepeatAnOpenQuestionOnce() {
        LastAnswers answers = new LastAnswers(() -> {}, error -> {});
        AtomicInteger asked = new AtomicInteger();
        Semaphore lock = new Semaphore(0);
        for (int pass = 0; pass < 10; pass++) {
            answers.ask("db", Duration.ZERO, () -> {
                asked.incrementAndGet();
                lock.acquireUninterruptibly();
                return List.of();
            });
        }

        lock.release(10);

        await().until(() -> answers.unanswered(Duration.ZERO).isEmpty());
        assertThat(asked).hasValue(2);
    }
}
