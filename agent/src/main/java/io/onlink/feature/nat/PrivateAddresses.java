package io.onlink.feature.nat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.claim.PeerView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Member records have public addresses. This knows the private ones that count here, also of members that have died. One thread. */
public final class PrivateAddresses {
    private final Site own;

    /** A record counts for its own run only, and for questions to any run at its address: it may be false. */
    private final Map<Contact, Ipv4> byPublic = new LinkedHashMap<>();

    PrivateAddresses(Site own) {
        this.own = own;
    }

    /** Returns {@link Site#localize}. */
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

    /** Where packets for this member go. */
    Contact of(Contact member) {
        Ipv4 near = byPublic.get(member);
        return near == null ? member : new Contact(near, member.port(), member.boot());
    }
}
