package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.List;

/** Collects the messages that the protocol wants to send, in order, until {@link Swim#drain} takes them. */
final class Outbox {
    private List<Send> sends = new ArrayList<>();

    void send(Contact to, Message message) {
        sends.add(new Send(to, message));
    }

    /** Removes and returns the messages that were queued since the last call. */
    List<Send> drain() {
        List<Send> drained = sends;
        sends = new ArrayList<>();
        return drained;
    }
}
