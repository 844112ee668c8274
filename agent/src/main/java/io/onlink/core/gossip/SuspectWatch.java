package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Swim;
import io.onlink.core.mesh.Advertisement;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Tells {@link Suspects} of suspected, recovered and returned members. It reads the suspicions from the protocol,
 * because a snapshot can come seconds later in a busy mesh. It runs on the gossip thread.
 */
final class SuspectWatch {
    /** The addresses of this many lost members are remembered, the latest ones. */
    private static final int MAX_LOST = 12_000;

    private final Swim swim;
    private final NatMappings nat;
    private final LongFunction<Optional<Advertisement>> adverts;

    /** The addresses at which members were lost, the latest last. */
    private final Set<Contact> lost = new LinkedHashSet<>();

    private final Set<Long> suspected = new HashSet<>();
    private Suspects listener = new Suspects() {};
    private long version;

    /** {@code adverts} finds the advertisement of a member of the last snapshot by its boot id. */
    SuspectWatch(Swim swim, NatMappings nat, LongFunction<Optional<Advertisement>> adverts) {
        this.swim = swim;
        this.nat = nat;
        this.adverts = adverts;
    }

    void tell(Suspects suspects) {
        listener = suspects;
    }

    /** Suspicions are not passed on while this host is overloaded, because most are then wrong. */
    void afterStep() {
        if (swim.version() == version) {
            return;
        }
        version = swim.version();
        Set<Long> now = swim.suspects();
        for (long boot : suspected) {
            Member member = now.contains(boot) ? null : swim.member(boot);
            if (member != null) {
                listener.refuted(nat.nearest(member.contact()));
            }
        }
        suspected.retainAll(now);
        for (long boot : now) {
            if (suspected.add(boot) && swim.overloadDelay() == 0) {
                adverts.apply(boot).ifPresent(listener::suspected);
            }
        }
    }

    /** A host that merely joins says nothing about the end of a fault, unless it is the {@code first} member. */
    void added(Contact member, boolean first) {
        // A restarted agent may appear before its last run is lost.
        listener.refuted(nat.nearest(member));
        if (lost.remove(member.anyBoot()) || first) {
            listener.memberReturned();
        }
    }

    void removed(Contact member) {
        if (lost.add(member.anyBoot()) && lost.size() > MAX_LOST) {
            lost.remove(lost.iterator().next());
        }
    }
}
