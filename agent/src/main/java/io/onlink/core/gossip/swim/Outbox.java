package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.List;

/** Messages to send, in order. */
final class Outbox {
    private List<Send> sends = new ArrayList<>();

    void send(Contact to, Message message) {
        sends.add(new Send(to, message));
    }

    /** The messages since the last call. */
    List<Send> drain() {
        List<Send> drained = sends;
        sends = new ArrayList<>();
        return drained;
    }
}
