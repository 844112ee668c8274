package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.encryption.ipsec.EspPolicy.Selector;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the desired policies for one peer.
 *
 * <p>An outgoing policy names the SPI, because the kernel's choice between two states of the same second is undefined.
 */
final class Policies {
    private static final int UDP = 17;

    private final EspSettings settings;
    private final Ipv4 peer;
    private final boolean required;
    private final List<EspPolicy> all = new ArrayList<>();

    /** With {@code required}, the outgoing policies also cover a tunnel packet with another source than the node IP. */
    Policies(EspSettings settings, Ipv4 peer, boolean required) {
        this.required = required;
        this.settings = settings;
        this.peer = peer;
    }

    /** Traffic leaves with this key. */
    void send(EspState key) {
        if (key.tunnel()) {
            all.add(new EspPolicy(vti(true, Ipv4.ANY), key, false));
        } else {
            carriersOut(key, false);
        }
    }

    /** No carrier except vti sends anything. */
    void block() {
        carriersOut(new EspState(settings.self(), peer, 0, false), true);
    }

    private void carriersOut(EspState key, boolean block) {
        // A packet from another address finds no state and is dropped. Links of an earlier run may have such a source.
        Ipv4 source = required ? Ipv4.ANY : settings.self();
        for (Outer outer : Outer.ALL) {
            all.add(new EspPolicy(new Selector(true, source, peer, outer.protocol(), 0, outer.port(), 0), key, block));
        }
        // An ICMP error quotes the decrypted packet, and takes the policy of that packet's reverse flow.
        all.add(new EspPolicy(new Selector(true, source, peer, UDP, Outer.FOU.port(), 0, 0), key, block));
    }

    /** These packets are accepted only if they were encrypted. */
    void enforce(List<Outer> outers) {
        EspState anyKey = new EspState(peer, settings.self(), 0, false);
        for (Outer outer : outers) {
            Ipv4 local = settings.shared().contains(outer) ? Ipv4.ANY : settings.self();
            all.add(new EspPolicy(
                    new Selector(false, peer, local, outer.protocol(), 0, outer.port(), 0), anyKey, false));
        }
    }

    /** The peer's vti link receives. Test packets end here, because the guard would report their source. */
    void receiveOnVti() {
        EspState anyKey = new EspState(peer, settings.self(), 0, true);
        all.add(new EspPolicy(vti(false, Ipv4.ANY), anyKey, false));
        all.add(new EspPolicy(vti(false, peer), anyKey, true));
    }

    /** Test packets leave with this key. */
    void test(EspState key, int gossipPort) {
        all.add(new EspPolicy(
                new Selector(true, settings.self(), peer, UDP, settings.testPort(), gossipPort, 0), key, false));
    }

    private Selector vti(boolean out, Ipv4 source) {
        return new Selector(out, source, Ipv4.ANY, 0, 0, 0, peer.bits());
    }

    List<EspPolicy> list() {
        return all;
    }
}
