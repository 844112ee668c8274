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
 * The world outside of a {@link GossipDriver}: sockets, threads and the clock. Production has {@code GossipSockets}, the
 * simulation a model network.
 *
 * <p>Every task, message and result is delivered on one thread, the driver's.
 */
public interface GossipIo {

    /** Receives what arrives. */
    interface Receiver {
        void message(Contact from, Message message);

        /** Takes the payload of a {@link FrameType#DETOUR}. Returns false if it is malformed. */
        default boolean detour(Contact from, byte[] payload) {
            return true;
        }

        /** A frame of another type has come straight from this run. */
        default void heard(Contact from) {}

        /** This run has repeated its request for a session. */
        default void waiting(Contact from) {}
    }

    /** A task that has not run yet. */
    interface Timer {
        void cancel();
    }

    /** What came of trying to connect to a host. */
    enum Answer {
        ACCEPTED_OR_REFUSED,
        /** An attempt has failed on this host. */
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

    /** Runs the task on the driver's thread; does nothing after {@link #close}. Any thread. */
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
     * Tries to connect to the peer's gossip port. A silent host gives no result. The caller ends the attempts by cancelling it.
     *
     * @param took told how many milliseconds the answer took
     */
    CompletableFuture<Answer> connect(Contact peer, LongConsumer took);

    /** The same from another address of this host. */
    CompletableFuture<Answer> connectFrom(Ipv4 source, Contact peer);

    /** The bytes that say what this node is. */
    default byte[] encode(Advertisement self) {
        return AdvertisementCodec.encode(self);
    }

    /** Members should be at these addresses and no others. Packets from there with an unknown key are worth a warning. */
    default void expect(Predicate<InetAddress> addresses) {}

    /** The runs with these boot ids are behind shared NAT, so they have to open the connections for long messages. */
    default void callsBack(LongPredicate boots) {}

    void close();

    /** For how many nanoseconds the driver's thread has been reading datagrams without a break. Its timers wait meanwhile. */
    default long backlog() {
        return 0;
    }

    /** This process gets too little CPU time: repetitions should wait this many nanoseconds longer. 0 ends that. */
    default void overloaded(long delay) {}
}
