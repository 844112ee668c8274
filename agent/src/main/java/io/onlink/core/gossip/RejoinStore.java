package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import java.util.List;

/**
 * Keeps addresses of members over a restart of the agent. They are contacted in addition to the seeds, because after a
 * network partition the two halves of a mesh may have no seed in common.
 */
public interface RejoinStore {

    /** Returns the gossip addresses of members that the agent's previous run has stored. */
    List<Contact> last();

    /** Replaces the stored gossip addresses, which the agent's next run will contact. Does not block. */
    void keep(List<Contact> members);
}
