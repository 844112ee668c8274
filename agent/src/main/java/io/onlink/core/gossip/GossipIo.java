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

        /** Takes the payload of a {@link FrameType#DETOUR}. Returns false if it is malformed. */
        default boolean detour(Contact from, byte[] payload) {
            return true;
        }

        /** Notes that a frame other than a SWIM message has come straight from this run. */
        default void heard(Contact from) {}

        /** Notes that this run has repeated its request for a session, so the last answer was lost or late. */
        default void waiting(Contact from) {}
    }

    /** A task that has not run yet. */
    interface Timer {
        void cancel();
    }

    /** The result of trying to connect to a host's gossip port. */
    enum Answer {
        ACCEPTED_OR_REFUSED,
        /** The attempt has failed locally, for example without a route, so it says nothing about the peer. */
        NOT_SENT
    }

    /** Monotonic clock in nanoseconds. */
    long now();

    /**
     * Opens the sockets.
     *
     * @throws MembershipException if the port is taken or the address is not this host's
     */
    void open(Receiver receiver) throws MembershipException;

    /** Runs the task on the gossip thread, or does nothing after {@link #close}. Any thread may call this. */
    void execute(Runnable task);

    Timer schedule(Runnable task, long nanos);

    /** Sends a message and returns its length in bytes. Packets can be lost. */
    int send(Contact to, Message message);

    /** Sends a message of another type than {@link FrameType#MEMBERSHIP}. It can be lost. */
    default void send(Contact to, FrameType type, byte[] payload) {}

    /** Hands a frame that came by a detour to the receiver of its type. Returns false if it is malformed. */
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

    /** Sends a liveness probe like {@link #connect}, but from the given address of this host. */
    CompletableFuture<Answer> connectFrom(Ipv4 source, Contact peer);

    /** Encodes this node's advertisement for gossip, without a signature. */
    default byte[] encode(Advertisement self) {
        return AdvertisementCodec.encode(self);
    }

    /** Sets the addresses where members are expected. A packet from there with an unknown key gets a warning. */
    default void expect(Predicate<InetAddress> addresses) {}

    /** Sets which runs, by boot id, cannot accept connections, and so must open them to get long messages. */
    default void callsBack(LongPredicate boots) {}

    void close();

    /** Returns for how many nanoseconds the gossip thread has read datagrams without a break, delaying its timers. */
    default long backlog() {
        return 0;
    }

    /** Delays repeated handshakes, because this process gets too little CPU time. In nanoseconds; 0 ends the delay. */
    default void overloaded(long delay) {}
}
