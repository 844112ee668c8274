package io.onlink.base.crypto;

/** Waits for a session. Exactly one of the two methods is called, once. */
public interface SessionCallback {
    /** The session is open. */
    void ready(Session session);

    /** The session cannot be opened, for this reason. */
    void failed(String reason);
}
