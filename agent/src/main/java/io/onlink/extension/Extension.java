package io.onlink.extension;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Endpoint;
import io.onlink.base.inet.Ip;
import io.onlink.command.call.Command;
import io.onlink.command.client.AgentClient;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.status.NodeStatus;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * An extension says what one feature adds to Onlink. Each folder below {@code feature} has one, and {@code Features}
 * lists them. The agent calls the methods from {@link #awaitStart} to {@link #connect} in this order, and in each step
 * the features in the order of that list. So a feature can {@linkplain Subsystems#get get} the parts of earlier ones.
 *
 * <p>Each command loads all extensions, to find their commands. So an extension must not create the agent's objects in
 * its constructor or in a static field. The instance that adds the parts serves all runs in a process.
 */
public interface Extension {
    /** Returns the feature's commands. Their code is in the feature's subfolder {@code command}, and runs as root. */
    default List<Command> commands() {
        return List.of();
    }

    /** Resolves a name that belongs to no host, such as a service's, for {@code onlink ip} and {@code explain}. */
    default List<Ip> lookUp(AgentClient agent, String name) {
        return List.of();
    }

    /** Removes what the feature has left in the kernel, for {@code onlink cleanup}, and prints what it has removed. */
    default void cleanUp() throws KernelException {}

    /** Returns the feature's HTTP pages. They find their state in {@code parts}, which may not have it yet. */
    default List<Endpoint> pages(Config config, Subsystems parts, Supplier<NodeStatus> status) {
        return List.of();
    }

    /** Blocks until the files exist that the feature needs before the agent can start. */
    default void awaitStart(Config config) throws InterruptedException {}

    /** Adds the feature's subsystems that must already run while this host may have no subnet. */
    default void open(AgentParts agent) throws ExitException, KernelException {}

    /** Adds the feature's subsystems that need this host's subnets. The tunnel does not exist yet. */
    default void prepare(AgentParts agent, HostParts host) throws ExitException, KernelException, IOException {}

    /** Adds the feature's subsystems that need this host's advertisement. Gossip has not started yet. */
    default void join(AgentParts agent, HostParts host, Advertisement self, GossipDriver gossip) {}

    /** Connects the feature to gossip just before gossip starts. A host that chooses its subnet starts it twice. */
    default void connect(AgentParts agent, GossipSockets sockets, GossipDriver gossip) {}
}
