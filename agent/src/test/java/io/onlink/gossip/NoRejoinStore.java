package io.onlink.gossip;

import io.onlink.gossip.swim.Contact;
import java.util.List;

/** Stores nothing. */
public final class NoRejoinStore implements RejoinStore {
    @Override
    public List<Contact> last() {
        return List.of();
    }

    @Override
    public void keep(List<Contact> members) {}
}
