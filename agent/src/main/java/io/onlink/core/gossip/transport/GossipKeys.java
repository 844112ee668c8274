package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.Keyring;

/** Gives access to the mesh keys with which gossip seals its packets. Any thread may call these methods. */
public interface GossipKeys {
    /** Replaces gossip's mesh keys, keeping its sessions. Tasks given to {@link #execute} later see the new keys. */
    void keyring(Keyring keyring);

    /** Runs the task on the gossip thread. */
    void execute(Runnable task);

    RetiredKeyUsers retiredKeyUsers();
}
