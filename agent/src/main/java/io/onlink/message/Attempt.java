package io.onlink.message;

/** Why a message is sent. Gossip concludes from it whether the direct path may be broken. */
public enum Attempt {
    /** The sender expects an answer. */
    FIRST,
    /** The sender has asked before, and has had no answer. Gossip also sends the message through other members. */
    REPEAT,
    /** The sender expects no answer. */
    REPLY
}
