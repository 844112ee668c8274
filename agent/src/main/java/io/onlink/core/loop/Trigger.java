package io.onlink.core.loop;

import java.util.Locale;

/** Says what has caused a pass. */
public enum Trigger {
    STARTUP("at the start"),
    /** Gossip, a probe or a feature has reported news. */
    EVENT("after news from the mesh"),
    /** The kernel has sent a notification. */
    NETLINK("after a change on this host"),
    /** A resync, a retry or another deadline was due. */
    TIMER("at a scheduled check");

    private final String words;

    Trigger(String words) {
        this.words = words;
    }

    /** Returns the words with which a log line names this cause. */
    String words() {
        return words;
    }

    /** Returns the value that stands for this trigger in the labels of metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
