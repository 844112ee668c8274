package io.onlink.extension;

import io.onlink.base.crypto.Keyring;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.linux.model.KernelException;
import io.onlink.observe.metrics.Readings;
import io.onlink.observe.metrics.Source;
import java.io.IOException;
import java.util.Map;
import java.util.Set;

/**
 * A subsystem is a part of the agent that runs beside the loop. It learns what the loop has done from the report of
 * each pass. {@code Wiring} creates it, and passes it the parts that it needs.
 */
public interface Subsystem extends Source, AutoCloseable {
    /** Adds this subsystem's offers to what this host advertises. Each pass calls this, so it must not block. */
    default Attachment offer(Attachment attachment) {
        return attachment;
    }

    /** Returns the advertised features with this subsystem's present bits. Each pass calls this. */
    default Set<Feature> advertise(Set<Feature> features) {
        return features;
    }

    /** Receives this run's first advertisement. The agent then calls {@link #offer} again, and publishes it. */
    default void begin(Advertisement first) {}

    /** Returns whether a restart of the agent would interrupt work that other hosts wait for. Any thread may ask. */
    default boolean isBusy() {
        return false;
    }

    /** Adds to the facts that {@code onlink explain} prints about a route. */
    default void explain(PeerStatus peer, PeerStatus.Route route, Map<String, Object> facts) {}

    /** Is called when this host leaves the mesh, before its routes are removed, to stop work that needs them. */
    default void beforeLeave() {}

    /**
     * Starts this subsystem, after gossip and before the loop. A host that chooses its subnet starts gossip twice, so
     * this method is called twice for the subsystems that exist before the choice.
     */
    default void start(Messenger messenger, Membership membership) throws KernelException {}

    /** Receives the report of each pass. It runs on the loop's thread, so it must not block. */
    default void afterPass(PassReport report) {}

    /** Is called, on any thread, when a container has got or lost a port of a bridge. That causes no pass. */
    default void portsChanged() {}

    /** Receives the mesh keys after they have changed. Any thread may call this. */
    default void keysChanged(Keyring keys) {}

    /** Is called, on any thread, when a mesh key was deleted and gossip no longer accepts it. */
    default void keyDeleted() {}

    /**
     * Adds this subsystem's facts and problems to the status. Any thread may call this. It may read the kernel only if
     * {@link NodeStatus.Builder#isThorough} is true.
     */
    default void describe(NodeStatus.Builder to) {}

    @Override
    default void measure(Readings to) throws KernelException {}

    /** Is called after this host has left the mesh. {@code clean} means that all its routes are removed. */
    default void leave(boolean clean) {}

    /** Stops this subsystem. What it has written to the kernel or the disk stays there. */
    @Override
    default void close() throws IOException {}
}
