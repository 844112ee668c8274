package io.onlink.feature.services.command.containers;

import java.io.IOException;
import java.time.Duration;

/** A {@link ContainerLoop} gets the containers of Docker or of Podman through this interface. */
interface ContainerSource {
    /** A question to a runtime fails after this time, and a later pass repeats it. */
    Duration DEADLINE = Duration.ofSeconds(30);

    /** Returns "docker" or "podman". */
    String name();

    /**
     * Returns a value that changes when the runtime is installed, starts or stops. It is read every few seconds, so it
     * must start no process. Any thread may call this method.
     */
    Object fingerprint();

    /** Returns whether the runtime can be asked now. */
    boolean isAvailable();

    /** Returns whether the containers keep running while the runtime is not available. */
    boolean keepsContainers();

    /**
     * Asks the runtime for the containers that have not ended, and stores them in {@code answers}. It may leave out
     * those that have nothing to do with the mesh. The method does not wait for the answer about a busy container.
     */
    void read(LastAnswers answers) throws IOException;

    /**
     * Runs {@code trigger} after each event that may matter, and blocks until the runtime closes its event stream. The
     * caller gives this method a thread of its own.
     */
    void followEvents(Runnable trigger) throws IOException;
}
