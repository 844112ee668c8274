package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.Keyring;

/** The mesh keys with which gossip seals its packets. Any thread. */
public interface GossipKeys {
    /** Replaces the keys before any later task runs; sessions and members stay. */
    void keyring(Keyring keyring);

    /** Runs the task on the thread of gossip. */
    void execute(Runnable task);

    RetiredKeyUsers retiredKeyUsers();
}
