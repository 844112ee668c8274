package io.onlink.extension;

import io.onlink.base.crypto.Keyring;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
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
 * each pass. The {@link Extension} of its feature creates it, and connects it to other subsystems.
 */
public interface Subsystem extends Source, AutoCloseable {
    /** Returns the attachment with this subsystem's offers. The loop calls this in each pass, so it must not wait. */
    default Attachment offer(Attachment attachment) {
        return attachment;
    }

    /** Takes this run's first advertisement, before the agent asks for the offers once more and publishes it. */
    default void begin(Advertisement first) {}

    /** Returns whether a restart of the agent would interrupt work that other hosts wait for. Any thread may ask. */
    default boolean isBusy() {
        return false;
    }

    /** Adds to the facts that {@code onlink explain} prints about a route. */
    default void explain(PeerStatus peer, PeerStatus.Route route, Map<String, Object> facts) {}

    /** Withdraws offers, because the whole host shuts down. See {@code Agent.LastWord}. */
    default Attachment shutDown(Attachment offered, PeerView view, Set<NodeName> late) {
        return offered;
    }

    /** Stops what must not outlast the routes, because this host leaves the mesh. */
    default void beforeLeave() {}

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
