package io.onlink.core.gossip;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.claim.PeerView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps the public address in a member's record to its private address, if the member is in this host's private network.
 * It also remembers members that have died. It is not thread-safe.
 */
final class PrivateAddresses {
    private final Site own;

    /**
     * The private addresses by public contact. An advertisement may be false, so it counts only for its own run, and
     * for packets to its address that name no run.
     */
    private final Map<Contact, Ipv4> byPublic = new LinkedHashMap<>();

    PrivateAddresses(Site own) {
        this.own = own;
    }

    /** Records the member's private address if this host can use it. Returns the result of {@link Site#localize}. */
    Advertisement learn(Advertisement advert) {
        Advertisement local = own.localize(advert);
        Contact run = new Contact(local.publicIp(), local.gossipPort(), local.boot());
        for (Contact contact : List.of(run, run.anyBoot())) {
            byPublic.remove(contact);
            if (!local.nodeIp().equals(local.publicIp())) {
                byPublic.put(contact, local.nodeIp());
            }
            if (byPublic.size() > 2 * PeerView.MAX_MEMBERS) {
                byPublic.remove(byPublic.keySet().iterator().next());
            }
        }
        return local;
    }

    /** Returns the member's contact with its private address, or unchanged if no private address is recorded. */
    Contact of(Contact member) {
        Ipv4 near = byPublic.get(member);
        return near == null ? member : new Contact(near, member.port(), member.boot());
    }
}
