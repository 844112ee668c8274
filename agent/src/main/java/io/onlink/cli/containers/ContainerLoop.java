package io.onlink.cli.containers;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.thread.Job;
import io.onlink.base.thread.Worker;
import io.onlink.cli.system.HostFiles;
import io.onlink.cli.system.ResolverService;
import io.onlink.feature.names.ResolverFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * This loop keeps the files of one runtime equal to its containers.
 *
 * <p>It works like the agent's route loop. A pass reads all containers, computes the {@link ContainerFiles}, and writes
 * those that differ. An event only asks for a pass, and so does a slow timer. So a lost event only delays a change, and
 * the loop needs no time of day.
 */
final class ContainerLoop {
    private static final Duration RESYNC = Duration.ofMinutes(1);

    /** The loop looks again after this time while the runtime fails, or while containers outlast their runtime. */
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** The loop waits this long after the same failure has happened twice. */
    private static final Duration SLOW_RETRY = Duration.ofSeconds(10);

    private final ContainerSource source;
    private final String domain;
    private final Runnable beforeRead;
    private final Runnable onNewServices;
    private final Job job;
    private final Worker events;
    private final AtomicBoolean following = new AtomicBoolean();
    private Object fingerprint = "";
    private String lastError = "";

    /** {@code beforeRead} runs in each pass that asks the runtime. {@code domain} is that of this host. */
    ContainerLoop(ContainerSource source, String domain, Runnable beforeRead, Runnable onNewServices) {
        this.source = source;
        this.domain = domain;
        this.beforeRead = beforeRead;
        this.onNewServices = onNewServices;
        this.job = new Job(source.name(), this::pass);
        this.events = new Worker(source.name() + "-events", 2);
    }

    /** Asks for a pass on the first call, and whenever the runtime has started or stopped. For one thread. */
    void check() {
        Object now = source.fingerprint();
        if (!now.equals(fingerprint)) {
            fingerprint = now;
            trigger();
        }
    }

    /** Asks for a pass. Any thread may call this method. */
    void trigger() {
        job.runWithin(Duration.ZERO);
    }

    private void pass() {
        job.runWithin(RESYNC);
        try {
            if (source.isAvailable()) {
                follow();
                beforeRead.run();
                write(ContainerFiles.of(source.read(), domain));
            } else if (keepRunning(!source.keepsContainers())) {
                job.runWithin(RETRY);
            }
            lastError = "";
        } catch (IOException e) {
            failed(IoErrors.text(e));
        } catch (ExitException e) {
            failed(e.text());
        }
    }

    private void failed(String error) {
        if (!error.equals(lastError)) {
            System.err.println("onlink: cannot follow the containers of " + source.name() + "; trying again: " + error);
        }
        job.runWithin(error.equals(lastError) ? SLOW_RETRY : RETRY);
        lastError = error;
        try {
            var unused = keepRunning(false);
        } catch (IOException | ExitException e) {
            // The next pass tries again.
        }
    }

    private void follow() {
        if (following.compareAndSet(false, true)) {
            events.execute(() -> {
                long start = System.nanoTime();
                try {
                    source.followEvents(this::trigger);
                } catch (IOException e) {
                    // The next pass subscribes again, and reports the error if it cannot read the containers either.
                }
                following.set(false);
                // A runtime that ends the events at once would otherwise be asked without a pause.
                job.runWithin(System.nanoTime() - start > RETRY.toNanos() ? RETRY : SLOW_RETRY);
            });
            // Podman does not say when its events begin, so a further pass covers the time before that.
            events.after(RETRY, () -> {
                if (following.get()) {
                    trigger();
                }
            });
        }
    }

    /** Deletes the lines of the containers whose processes have ended. Returns whether any line is left. */
    private boolean keepRunning(boolean stopping) throws IOException, ExitException {
        ContainerFiles left = new ContainerFiles(lines(names()), lines(file(".services")), lines(file(".shared")))
                .ofRunning(pid -> Files.exists(Path.of("/proc", Long.toString(pid))), stopping);
        write(left);
        return !left.names().isEmpty() || !left.services().isEmpty();
    }

    private void write(ContainerFiles files) throws IOException, ExitException {
        if (update(file(".services"), files.services())) {
            onNewServices.run();
        }
        var unusedChanged = update(file(".shared"), files.shared());
        if (update(names(), files.names())) {
            var unusedRuns = ResolverService.signal();
        }
    }

    private static boolean update(Path file, List<String> lines) throws IOException, ExitException {
        // The directory is gone if the user has just turned DNS off.
        if (lines(file).equals(lines) || !Files.isDirectory(ResolverFiles.DIRECTORY)) {
            return false;
        }
        HostFiles.writePublic(file, lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
        return true;
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private Path names() {
        return ResolverFiles.DIRECTORY.resolve("names").resolve(source.name());
    }

    private Path file(String ending) {
        return ResolverFiles.DIRECTORY.resolve(source.name() + ending);
    }
}
