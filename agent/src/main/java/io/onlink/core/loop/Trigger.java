package io.onlink.core.loop;

import java.util.Locale;

/** What has caused a pass. */
public enum Trigger {
    STARTUP,
    /** News from gossip, probes or encryption. */
    EVENT,
    /** A notification from the kernel. */
    NETLINK,
    /** A resync, a retry or another deadline. */
    TIMER;

    /** The name in log and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
