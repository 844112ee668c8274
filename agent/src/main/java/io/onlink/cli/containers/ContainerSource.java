package io.onlink.cli.containers;

import java.io.IOException;
import java.util.List;

/** A {@link ContainerLoop} gets the containers of Docker or of Podman through this interface. */
interface ContainerSource {
    /** Returns "docker" or "podman". */
    String name();

    /**
     * Returns a value that changes when the runtime is installed, starts or stops. It is read every few seconds, so it
     * starts no process. Any thread may call this method.
     */
    Object fingerprint();

    /** Returns whether the runtime can be asked now. */
    boolean isAvailable();

    /** Returns whether the containers go on while the runtime is not available. */
    boolean keepsContainers();

    /** Returns the containers that have not ended. It may leave out those that have nothing to do with the mesh. */
    List<Container> read() throws IOException;

    /**
     * Runs {@code trigger} after each event that may matter, and returns when the runtime ends the events.
     * The caller gives this method a thread of its own.
     */
    void followEvents(Runnable trigger) throws IOException;
}
