package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.List;

/** Collects the gossip messages that {@link Swim} wants to send, in order, until its caller takes and sends them. */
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
