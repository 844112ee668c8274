package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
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
