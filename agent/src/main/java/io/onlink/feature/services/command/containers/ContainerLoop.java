package io.onlink.feature.services.command.containers;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.error.NoAnswerException;
import io.onlink.base.thread.Job;
import io.onlink.base.thread.Worker;
import io.onlink.command.system.HostFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Keeps the name and service files of one runtime, Docker or Podman, in line with its containers.
 *
 * <p>It works like the agent's loop. A pass reads all containers, computes the {@link ContainerFiles}, and writes those
 * that differ. An event only asks for a pass, and so does a slow timer. So a lost event only delays a change, and the
 * loop needs no time of day.
 *
 * <p>A separate thread writes the files, and never waits for the runtime. It takes the {@link LastAnswers}, and leaves
 * out the processes that have ended.
 */
final class ContainerLoop {
    private static final Duration RESYNC = Duration.ofMinutes(2);

    /** The delay before the next pass while the runtime fails, or is stopped although its containers still run. */
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** The delay before the next pass once the same failure has happened twice. */
    private static final Duration SLOW_RETRY = Duration.ofSeconds(10);

    private final ContainerSource source;
    private final Place place;
    private final Duration late;
    private final Runnable beforeRead;
    private final Job job;
    private final Job writer;
    private final Worker events;
    private final LastAnswers answers;
    private final AtomicBoolean following = new AtomicBoolean();
    private final Set<String> errors = ConcurrentHashMap.newKeySet();
    private Object fingerprint = "";

    /** The lines that the files had when this process started. They stay until the runtime's answers replace them. */
    private ContainerFiles inherited;

    private ContainerFiles files;

    /** The values from which {@link #files} was computed. */
    private List<Object> basis = List.of();

    /** The {@link System#nanoTime} at which the first unfinished pass began. Empty after a pass has finished. */
    private volatile OptionalLong askedAt = OptionalLong.empty();

    private volatile boolean wasRead;
    private volatile boolean available = true;
    private volatile boolean stopping;
    private volatile List<Long> processes;
    private volatile List<String> reported = List.of();

    /**
     * Where the files go, and who learns of a change. The callbacks must return at once.
     *
     * @param domain this host's DNS domain
     */
    record Place(Path directory, String domain, Runnable onNewServices, Runnable onNewNames) {}

    /**
     * Creates the loop for one runtime. {@code beforeRead} runs in each pass before the containers are read. {@code
     * onlink status} reports a query that the runtime leaves unanswered for {@code late}.
     */
    ContainerLoop(ContainerSource source, Place place, Duration late, Runnable beforeRead) throws IOException {
        this.source = source;
        this.place = place;
        this.late = late;
        this.beforeRead = beforeRead;
        this.job = new Job(source.name(), this::pass);
        this.writer = new Job(source.name() + "-files", this::write);
        this.events = new Worker(source.name() + "-events", 2);
        this.answers = new LastAnswers(() -> writer.runWithin(Duration.ZERO), this::failed);
        this.inherited = new ContainerFiles(lines(names()), lines(file(".services")), lines(file(".shared")));
        this.files = inherited;
        this.processes = inherited.processes();
    }

    /**
     * Asks for a pass on the first call, and whenever the runtime has started or stopped. It also notices what a frozen
     * runtime does not tell: an ended process, and a missing answer. One thread calls it every few seconds.
     */
    void check() {
        Object now = source.fingerprint();
        boolean ended = false;
        for (long pid : processes) {
            ended |= !runs(pid);
        }
        if (ended || !unanswered().equals(reported)) {
            writer.runWithin(Duration.ZERO);
        }
        if (ended || !now.equals(fingerprint)) {
            fingerprint = now;
            trigger();
        }
    }

    /** Asks for a pass. Any thread may call this method. */
    void trigger() {
        job.runWithin(Duration.ZERO);
    }

    /** Ends all passes and writes. */
    void close() {
        job.close();
        writer.close();
    }

    private void pass() {
        job.runWithin(RESYNC);
        askedAt = OptionalLong.of(askedAt.orElse(System.nanoTime()));
        try {
            available = source.isAvailable();
            if (available) {
                follow();
                beforeRead.run();
                source.read(answers);
                wasRead = true;
            } else if (!processes.isEmpty()) {
                job.runWithin(RETRY);
            }
            stopping = !available && !source.keepsContainers();
            askedAt = OptionalLong.empty();
        } catch (IOException e) {
            failed(IoErrors.text(e));
        } catch (NoAnswerException e) {
            failed(e.text());
        }
        writer.runWithin(Duration.ZERO);
    }

    private void failed(String error) {
        boolean isNew = errors.add(error);
        if (isNew) {
            System.err.println("onlink: cannot follow the containers of " + source.name() + "; trying again: " + error);
        }
        job.runWithin(isNew ? RETRY : SLOW_RETRY);
    }

    private void follow() {
        if (following.compareAndSet(false, true)) {
            events.execute(() -> {
                long start = System.nanoTime();
                try {
                    source.followEvents(this::trigger);
                } catch (IOException | NoAnswerException e) {
                    // The next pass subscribes again, and reports the error if it cannot read the containers either.
                }
                following.set(false);
                // Wait longer if the event stream ended at once, so that the runtime is not asked without a pause.
                job.runWithin(System.nanoTime() - start > RETRY.toNanos() ? RETRY : SLOW_RETRY);
            });
            // Podman does not confirm the subscription, so a further pass finds changes from before it began.
            events.after(RETRY, () -> {
                if (following.get()) {
                    trigger();
                }
            });
        }
    }

    private static boolean runs(long pid) {
        return new File("/proc/" + pid).exists();
    }

    /** Returns the containers' IDs whose answers are late. {@link LastAnswers#LIST} stands for the whole runtime. */
    private List<String> unanswered() {
        List<String> ids = available ? answers.unanswered(late) : List.of();
        long now = System.nanoTime();
        boolean stuck = now - askedAt.orElse(now) >= late.toNanos();
        return ids.isEmpty() && stuck ? List.of(LastAnswers.LIST) : ids;
    }

    private void write() {
        boolean complete = wasRead
                && askedAt.isEmpty()
                && answers.unanswered(Duration.ZERO).isEmpty();
        List<Container> running = answers.running(ContainerLoop::runs);
        inherited = inherited.ofRunning(
                pid -> !complete && runs(pid) && running.stream().noneMatch(one -> one.pid() == pid), false);
        // Compute the lines only after a change: most passes find none, and computing costs more than asking.
        List<Object> now = List.of(running, inherited, stopping);
        if (!now.equals(basis)) {
            basis = now;
            files = ContainerFiles.of(running, place.domain()).and(inherited);
            files = stopping ? files.ofRunning(pid -> true, true) : files;
            processes = files.processes();
        }
        reported = unanswered();
        try {
            if (update(file(".services"), files.services())) {
                place.onNewServices().run();
            }
            if (update(names(), files.names())) {
                place.onNewNames().run();
            }
            var unusedShared = update(file(".shared"), files.shared());
            var unusedLate = update(file(".unanswered"), reported);
            if (complete) {
                errors.clear();
            }
        } catch (IOException e) {
            failed(IoErrors.text(e));
        } catch (ExitException e) {
            failed(e.text());
        }
    }

    private boolean update(Path file, List<String> lines) throws IOException, ExitException {
        // The directory is gone if the user has just turned DNS off.
        if (lines(file).equals(lines) || !Files.isDirectory(place.directory())) {
            return false;
        }
        HostFiles.writePublic(file, lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
        return true;
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private Path names() {
        return place.directory().resolve("names").resolve(source.name());
    }

    private Path file(String ending) {
        return place.directory().resolve(source.name() + ending);
    }
}
