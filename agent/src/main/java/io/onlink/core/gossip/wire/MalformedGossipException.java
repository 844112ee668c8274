package io.onlink.core.gossip.wire;

/** A message of the membership protocol is invalid. Has no stack trace, because it may occur often. */
public final class MalformedGossipException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedGossipException(String reason) {
        super(reason, null, false, false);
    }
}
