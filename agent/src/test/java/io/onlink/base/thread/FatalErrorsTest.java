package io.onlink.base.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.onlink.Main;
import io.onlink.base.log.Logging;
import io.onlink.lab.Netns;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class FatalErrorsTest {
    /** A process with the error handling of an agent, in which the named thread fails. */
    static final class Faulty {
        private Faulty() {}

        public static void main(String[] args) throws InterruptedException {
            Logging.begin("INFO", false);
            Main.exitOnError();
            if (args[0].equals("onlink-log")) {
                failNextLogLine();
                LoggerFactory.getLogger(Faulty.class).info("a line");
            } else if (args[0].equals("onlink-starter")) {
                new Worker(args[0]).execute(FatalErrorsTest::reachTaskLimit);
            } else {
                new Worker(args[0]).execute(FatalErrorsTest::throwException);
            }
            System.exit(new CountDownLatch(1).await(30, TimeUnit.SECONDS) ? 0 : 1);
        }

        private static void failNextLogLine() {
            PrintStream original = System.err;
            System.setErr(new PrintStream(original, true, StandardCharsets.UTF_8) {
                @Override
                public void flush() {
                    System.setErr(original);
                    throwError();
                }
            });
        }
    }

    private static void throwException() {
        throw new IllegalStateException("thrown by the test");
    }

    private static void throwError() {
        throw new NoClassDefFoundError("thrown by the test");
    }

    /** Throws what HotSpot throws if {@code pthread_create} fails, inside the exception of a library. */
    private static void reachTaskLimit() {
        throw new IllegalStateException(new OutOfMemoryError(
                "unable to create native thread: possibly out of memory or process/resource limits reached"));
    }

    @Test
    void limitOfTasksIsNamedAndIsNoBug() throws Exception {
        Process process = new ProcessBuilder(Netns.java(Faulty.class, "onlink-starter"))
                .redirectErrorStream(true)
                .start();
        String log = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isEqualTo(69);
        assertThat(log).contains("cannot start a thread", "TasksMax").doesNotContain("bug", "\tat ");
    }

    @ParameterizedTest
    @CsvSource({"onlink-keys, IllegalStateException", "onlink-log, NoClassDefFoundError"})
    void errorInAnyThreadEndsTheAgent(String thread, String fault) throws Exception {
        Process process = new ProcessBuilder(Netns.java(Faulty.class, thread))
                .redirectErrorStream(true)
                .start();
        String log = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isEqualTo(70);
        assertThat(log)
                .contains("ERROR thread " + thread + " failed: this is a bug in Onlink, please report it;")
                .contains(fault + ": thrown by the test");
    }

    @Test
    void noKindOfTaskHidesAFault() throws Exception {
        IoEventLoopGroup group = EventLoops.create("loop", NioIoHandler.newFactory());
        try (Worker worker = new Worker("worker")) {
            assertReported(task -> Worker.thread("thread", task).start());
            assertReported(worker::execute);
            assertReported(task -> worker.after(Duration.ofMillis(1), task));
            assertReported(task -> {
                Worker repeating = new Worker("repeating");
                repeating.every(Duration.ofMillis(1), () -> {
                    repeating.close();
                    task.run();
                });
            });
            assertReported(task -> EventLoops.execute(group.next(), task));
            assertReported(task -> {
                var unused = EventLoops.schedule(group.next(), 1, task);
            });
            assertReported(task -> EventLoops.onDone(group.next().newSucceededFuture(1), done -> task.run()));
            assertReported(task -> FatalErrors.onResult(CompletableFuture.completedFuture(1), one -> task.run()));
            assertReported(task -> FatalErrors.onResult(CompletableFuture.runAsync(task), none -> {}));
        } finally {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private static void assertReported(Consumer<Runnable> runner) throws Exception {
        for (Runnable task : List.<Runnable>of(FatalErrorsTest::throwException, FatalErrorsTest::throwError)) {
            try (Uncaught uncaught = new Uncaught()) {
                runner.accept(task);
                assertThat(uncaught.fault()).hasMessageContaining("thrown by the test");
            }
        }
    }

    @Test
    void brokenEventLoopEndsTheAgent() throws Exception {
        IoHandler broken = (IoHandler) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {IoHandler.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("run")) {
                        throwError();
                    }
                    return null;
                });
        try (Uncaught uncaught = new Uncaught()) {
            EventLoops.execute(EventLoops.create("loop", executor -> broken).next(), () -> {});
            assertThat(uncaught.fault()).hasRootCauseMessage("thrown by the test");
        }
    }

    @Test
    void stoppingAndCancellingAreNoFaults() throws Exception {
        try (Uncaught uncaught = new Uncaught()) {
            Worker worker = new Worker("worker");
            worker.after(Duration.ofHours(1), FatalErrorsTest::throwError);
            worker.close();
            worker.execute(FatalErrorsTest::throwError);
            assertThat(worker.await(Duration.ofSeconds(30))).isTrue();

            IoEventLoopGroup group = EventLoops.create("loop", NioIoHandler.newFactory());
            assertThat(group.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(30, TimeUnit.SECONDS))
                    .isTrue();
            EventLoops.execute(group.next(), FatalErrorsTest::throwError);
            assertThat(EventLoops.schedule(group.next(), 0, FatalErrorsTest::throwError)
                            .cause())
                    .isNotNull();

            CompletableFuture<Boolean> question = new CompletableFuture<>();
            FatalErrors.onResult(question, answer -> throwError());
            question.cancel(false);
            assertThat(uncaught.agentEnded()).isFalse();
        }
    }
}
