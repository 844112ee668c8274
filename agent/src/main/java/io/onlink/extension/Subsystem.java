package io.onlink.extension;

import io.onlink.base.crypto.Keyring;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.status.NodeStatus;
import io.onlink.linux.model.KernelException;
import io.onlink.observe.metrics.Readings;
import io.onlink.observe.metrics.Source;
import java.io.IOException;

/**
 * A part of the agent that runs beside the loop. It learns what the loop has done from the report of each pass, and from
 * no other subsystem.
 */
public interface Subsystem extends Source, AutoCloseable {
    /** Gossip runs, and the loop is about to. With {@code subnet: auto}, subsystems that exist by then get it twice. */
    default void start(Messenger messenger, Membership membership) throws KernelException {}

    /** On the loop's thread; never waits. */
    default void afterPass(PassReport report) {}

    /** The mesh keys have changed. Any thread. */
    default void keysChanged(Keyring keys) {}

    /** A mesh key was deleted, and gossip no longer accepts it. Any thread. */
    default void keyDeleted() {}

    /** Adds its facts and problems. Any thread; reads the kernel only if {@link NodeStatus.Builder#isThorough}. */
    default void describe(NodeStatus.Builder to) {}

    @Override
    default void measure(Readings to) throws KernelException {}

    /** This host has left the mesh. {@code clean} means that all its routes are removed. */
    default void leave(boolean clean) {}

    /** What it has put into the kernel or on disk stays. */
    @Override
    default void close() throws IOException {}
}
