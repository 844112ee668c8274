package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;

/** Learns which members gossip may soon declare dead. All calls come on the thread of gossip. */
public interface Suspects {
    /** The member has not answered a ping. */
    default void suspected(Advertisement member) {}

    /** Gossip hears the member at this address again. */
    default void refuted(Contact member) {}

    /** Gossip has a new member. */
    default void memberAppeared() {}
}
