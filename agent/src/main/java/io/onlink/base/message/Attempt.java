package io.onlink.base.message;

import java.time.Duration;

/** Why a message is sent. Gossip concludes from it whether the direct path may be broken. */
public enum Attempt {
    /** The sender expects an answer. */
    FIRST,
    /** The sender has asked before, and has had no answer. Gossip also sends the message through other members. */
    REPEAT,
    /** The sender expects no answer, as for a reply or for news. */
    REPLY;

    /** How long an answer may take before the direct path is in doubt. The failure detector suspects a member after 850 ms. */
    public static final Duration PATIENCE = Duration.ofMillis(380);
}
