package io.onlink.core.gossip.transport;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.Delivery;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.RunKeys;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Carries the messages of subsystems between agents, in the sealed sessions of gossip. Each subsystem's protocol has
 * its own format and signature, and repeats lost messages with {@code Retry} or {@code Round}.
 *
 * <p>The messenger hands outgoing messages to {@link Delivery}, and limits the size and number of incoming messages. No
 * subsystem gets the sockets of gossip. Any thread may call these methods.
 */
public final class Messenger {
    /** Received messages of one frame type may queue for their receiver up to this many bytes. More are dropped. */
    static final int MAX_WAITING_BYTES = 4 << 20;

    static final int LEAST_BYTES = 1024;

    /** Replaces {@link #MAX_WAITING_BYTES} for frame types of at most 1,024 bytes: this many messages may queue. */
    private static final int MAX_WAITING_SHORT = 1000;

    private final GossipSockets sockets;
    private final Delivery delivery;

    /** A subsystem's handler for the messages of one {@link FrameType} that arrive from other agents. */
    public interface Receiver {
        /**
         * Handles a message from the run with the boot id {@code boot} at the address {@code from}. If another member
         * has forwarded the message, these two values are not authenticated.
         *
         * @return false if the message is malformed
         */
        boolean receive(Ipv4 from, long boot, byte[] payload);
    }

    public Messenger(GossipSockets sockets, GossipDriver driver) {
        this.sockets = sockets;
        this.delivery = driver.delivery();
    }

    /** Returns this run's secrets, among them the node key with which subsystems sign their messages. */
    public RunKeys keys() {
        return sockets.keys().orElseThrow();
    }

    /**
     * Sends a message to the run with this boot id, if that run is a member. The message can be lost. If {@code
     * attempt} says that it repeats an unanswered message, it also goes through other members.
     */
    public void send(long boot, FrameType type, byte[] payload, Attempt attempt) {
        delivery.send(boot, type, payload, attempt);
    }

    /**
     * Sends a message only to the address that the peer has signed, so that no other member can redirect it. The
     * message can be lost. It takes a detour only if shared NAT leaves no direct path ({@code NatMappings}).
     */
    public void sendDirectly(Advertisement advert, FrameType type, byte[] payload) {
        delivery.sendDirectly(advert, type, payload);
    }

    /** Runs the task on the gossip thread, once all earlier messages are sent. It must not block. */
    public void afterSending(Runnable task) {
        sockets.execute(task);
    }

    /** Sets the handler for incoming messages of this type. It runs on the gossip thread, so it must not block. */
    public void listen(FrameType type, Receiver receiver) {
        listen(type, Runnable::run, receiver);
    }

    /** Sets the handler for incoming messages of this type, and runs it on {@code owner}. A full queue drops them. */
    public void listen(FrameType type, Executor owner, Receiver receiver) {
        Semaphore room =
                new Semaphore(type.maxBytes <= LEAST_BYTES ? MAX_WAITING_SHORT * LEAST_BYTES : MAX_WAITING_BYTES);
        sockets.handle(type, (from, boot, payload) -> {
            if (payload.length > type.maxBytes) {
                return false;
            }
            int size = Math.max(LEAST_BYTES, payload.length);
            if (room.tryAcquire(size)) {
                owner.execute(() -> {
                    room.release(size);
                    if (!receiver.receive(from, boot, payload)) {
                        sockets.countMalformed();
                    }
                });
            }
            return true;
        });
    }
}
