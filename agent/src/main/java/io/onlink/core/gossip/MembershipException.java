package io.onlink.core.gossip;

/** Gossip cannot start. The message names the cause and the fix. */
public final class MembershipException extends Exception {
    public MembershipException(String message, Throwable cause) {
        super(message, cause);
    }
}
