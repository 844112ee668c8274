package io.onlink.core.gossip.transport;

import io.onlink.core.gossip.swim.Contact;

/** The real receiver of one type of frame, ready for a message from a peer. */
public interface Topic extends Messenger.Receiver {
    /** The address and the run of the peer. */
    Contact sender();

    /** A message of the peer. With {@code forged}, another member has signed it. */
    byte[] message(boolean forged);

    /** Whether the receiver has acted on a message. */
    boolean hasActed() throws Exception;
}
