package io.onlink.feature.services.command.containers;

import io.onlink.base.error.IoErrors;
import io.onlink.base.error.NoAnswerException;
import io.onlink.base.thread.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Keeps the last answer of a runtime about each container. Any thread may call it.
 *
 * <p>A runtime locks a container for a whole copy or export, and a question about that container waits as long. So a
 * slow question keeps its thread, and the other questions get a new thread. An answer stays valid until the next.
 */
final class LastAnswers {
    /** The pseudo container ID under which the question for the list of all containers is tracked. */
    static final String LIST = "list";

    /** A query to the runtime. It must enforce its own deadline, because this class never cancels it. */
    interface Question {
        List<Container> ask() throws IOException;
    }

    private static final class Subject {
        List<Container> containers = List.of();
        OptionalLong unansweredSince = OptionalLong.empty();
        boolean asking;
        boolean askAgain;
        boolean awaited;
    }

    private final Map<String, Subject> subjects = new TreeMap<>();
    private final Runnable onLateAnswer;
    private final Consumer<String> onError;
    private Worker worker = new Worker("question");

    /** {@code onLateAnswer} runs for an answer that {@link #ask} did not await. Both callbacks must return at once. */
    LastAnswers(Runnable onLateAnswer, Consumer<String> onError) {
        this.onLateAnswer = onLateAnswer;
        this.onError = onError;
    }

    /**
     * Asks about one container, and waits at most for {@code patience}. If an earlier question about the container is
     * still open, the method returns at once. That question is then repeated, because its answer may be out of date.
     */
    synchronized void ask(String id, Duration patience, Question question) {
        Subject subject = expect(id);
        subject.askAgain = subject.asking;
        if (!subject.asking) {
            subject.asking = true;
            subject.awaited = true;
            worker.execute(() -> answer(subject, question));
            long end = System.nanoTime() + patience.toNanos();
            try {
                while (subject.asking && end - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            subject.awaited = false;
            worker = subject.asking ? new Worker("question") : worker;
        }
    }

    private void answer(Subject subject, Question question) {
        try {
            while (store(subject, question.ask())) {
                // Repeat the question, because a newer pass has asked while it was open.
            }
        } catch (IOException | NoAnswerException e) {
            synchronized (this) {
                subject.asking = false;
                notifyAll();
            }
            onError.accept(e instanceof IOException io ? IoErrors.text(io) : String.valueOf(e.getMessage()));
        }
    }

    /** Stores an answer, and returns whether the question must be repeated. */
    private synchronized boolean store(Subject subject, List<Container> containers) {
        subject.containers = containers;
        subject.asking = subject.askAgain;
        subject.askAgain = false;
        subject.unansweredSince = subject.asking ? OptionalLong.of(System.nanoTime()) : OptionalLong.empty();
        notifyAll();
        if (!subject.awaited) {
            onLateAnswer.run();
        }
        return subject.asking;
    }

    private Subject expect(String id) {
        Subject subject = subjects.computeIfAbsent(id, absent -> new Subject());
        subject.unansweredSince = OptionalLong.of(subject.unansweredSince.orElse(System.nanoTime()));
        return subject;
    }

    /** Stores an answer that the caller got from the runtime without {@link #ask}. */
    synchronized void put(String id, List<Container> containers) {
        Subject subject = new Subject();
        subject.containers = containers;
        subjects.put(id, subject);
    }

    /** Forgets all containers except those with these IDs. */
    synchronized void keepOnly(Collection<String> ids) {
        subjects.keySet().removeIf(id -> !id.equals(LIST) && !ids.contains(id));
    }

    /** Returns the IDs of the containers whose questions have been unanswered for at least this time. */
    synchronized List<String> unanswered(Duration time) {
        long now = System.nanoTime();
        List<String> ids = new ArrayList<>();
        for (Map.Entry<String, Subject> one : subjects.entrySet()) {
            OptionalLong since = one.getValue().unansweredSince;
            if (since.isPresent() && now - since.getAsLong() >= time.toNanos()) {
                ids.add(one.getKey());
            }
        }
        return ids;
    }

    /** Returns the containers whose processes run. Forgets the others, because the kernel may reuse their PIDs. */
    synchronized List<Container> running(LongPredicate runs) {
        List<Container> all = new ArrayList<>();
        for (Subject subject : subjects.values()) {
            subject.containers = new ArrayList<>(subject.containers);
            subject.containers.removeIf(one -> !runs.test(one.pid()));
            all.addAll(subject.containers);
        }
        return all;
    }
}
