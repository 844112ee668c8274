package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;

/** Learns which members gossip may soon declare dead. All calls come on the gossip thread. */
public interface Suspects {
    /** Called when gossip begins to suspect a member, because it has not answered a ping. */
    default void suspected(Advertisement member) {}

    /** Called when the suspect at this address has turned out to be alive. */
    default void refuted(Contact member) {}

    /** Called when gossip has found a lost member again, which may mean that a network fault has ended. */
    default void memberReturned() {}
}
