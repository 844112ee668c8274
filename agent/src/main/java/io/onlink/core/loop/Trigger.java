package io.onlink.core.loop;

import java.util.Locale;

/** Says what has caused a pass. */
public enum Trigger {
    STARTUP("at the start"),
    /** The pass was caused by gossip, by the result of a probe, or by a request from another part of the agent. */
    EVENT("after news from the mesh"),
    /** The pass was caused by the kernel's notification of a change, for example to a link or a route. */
    NETLINK("after a change on this host"),
    /** No event caused the pass: a resync, a retry or another deadline was due. */
    TIMER("at a scheduled check");

    private final String words;

    Trigger(String words) {
        this.words = words;
    }

    /** Returns the words with which a log line says why a pass ran, such as "after a change on this host". */
    String words() {
        return words;
    }

    /** Returns the value that stands for this trigger in the labels of metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
