package io.onlink.core.gossip;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Gives a {@link GossipDriver} its sockets, thread and clock. Production uses {@code GossipSockets}, and the simulation
 * uses a model network.
 *
 * <p>Every task, message and result is delivered on the gossip thread.
 */
public interface GossipIo {

    /** Receives the messages and frames that arrive from other agents. */
    interface Receiver {
        void message(Contact from, Message message);

        /** Handles a detour frame, for which this node is helper or receiver. Returns false if it is malformed. */
        default boolean detour(Contact from, byte[] payload) {
            return true;
        }

        /** Notes that a frame other than a SWIM message has come from {@code from} directly, without a helper. */
        default void heard(Contact from) {}

        /** Notes that {@code from} has repeated its request for a session, so this node's answer was lost or late. */
        default void waiting(Contact from) {}
    }

    /** A task that {@link #schedule} will run later, unless it is cancelled. */
    interface Timer {
        void cancel();
    }

    /** How a liveness probe, which is a TCP connection attempt to a host's gossip port, has ended. */
    enum Answer {
        ACCEPTED_OR_REFUSED,
        /** The liveness probe has failed on this host, such as without a route, so it says nothing about the peer. */
        NOT_SENT
    }

    /** Monotonic clock in nanoseconds. */
    long now();

    /**
     * Opens the UDP and TCP sockets of gossip. {@code receiver} gets the messages that arrive on them.
     *
     * @throws MembershipException if the port is taken or the address is not this host's
     */
    void open(Receiver receiver) throws MembershipException;

    /** Runs the task on the gossip thread, or does nothing after {@link #close}. Any thread may call this. */
    void execute(Runnable task);

    Timer schedule(Runnable task, long nanos);

    /** Sends a SWIM message straight to {@code to}, and returns its length in bytes. The message can be lost. */
    int send(Contact to, Message message);

    /** Sends a frame other than a SWIM message straight to {@code to}. The frame can be lost. */
    default void send(Contact to, FrameType type, byte[] payload) {}

    /** Hands a frame that came by a detour to the handler registered for {@code type}. Returns false if malformed. */
    default boolean deliver(Contact from, FrameType type, byte[] payload) {
        return true;
    }

    /**
     * Sends a liveness probe: TCP connection attempts to the peer's gossip port. The future does not complete while the
     * host is silent. The caller ends the attempts by cancelling the future.
     *
     * @param took receives the number of milliseconds that the answer took
     */
    CompletableFuture<Answer> connect(Contact peer, LongConsumer took);

    /** Sends a liveness probe like {@link #connect}, but with one attempt, whose SYN the kernel repeats. */
    default CompletableFuture<Answer> connectOnce(Contact peer, LongConsumer took) {
        return connect(peer, took);
    }

    /** Sends a liveness probe like {@link #connect}, but from the given address of this host. */
    CompletableFuture<Answer> connectFrom(Ipv4 source, Contact peer);

    /** Encodes this node's advertisement for gossip, without a signature. */
    default byte[] encode(Advertisement self) {
        return AdvertisementCodec.encode(self);
    }

    /** Sets the test for addresses of seeds and members. Their packets get a warning if the mesh key is unknown. */
    default void expect(Predicate<InetAddress> addresses) {}

    /**
     * Sets the test for runs, by boot id, that accept no TCP connection. To send such a run a frame that is too big for
     * UDP, this node asks the run to open the connection.
     */
    default void callsBack(LongPredicate boots) {}

    void close();

    /** Returns for how many nanoseconds the gossip thread has read datagrams without a break, delaying its timers. */
    default long backlog() {
        return 0;
    }

    /** Delays repeated session handshakes by {@code delay} nanoseconds, as this process lacks CPU time. 0 ends that. */
    default void overloaded(long delay) {}
}
