package io.onlink.core.loop;

import java.util.Locale;

/** What has caused a pass. */
public enum Trigger {
    STARTUP("at the start"),
    /** News from gossip, probes or encryption. */
    EVENT("after news from the mesh"),
    /** A notification from the kernel. */
    NETLINK("after a change on this host"),
    /** A resync, a retry or another deadline. */
    TIMER("at a scheduled check");

    private final String words;

    Trigger(String words) {
        this.words = words;
    }

    /** The cause as the log names it. */
    String words() {
        return words;
    }

    /** The name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
