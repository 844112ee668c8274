package io.onlink.feature.nat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.RejoinPlaces;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the members that an {@link AddressCheck} asks, and connects the check to the sockets. */
record Witnesses(GossipSettings settings, GossipSockets sockets, Membership membership) implements AddressCheck.Mesh {
    private static final int MAX_ASKED = 3;

    /** A host that hears no member asks this many addresses, because many of them may be out of date. */
    private static final int MAX_ASKED_ALONE = 16;

    @Override
    public List<Contact> witnesses() {
        List<Advertisement> alive = membership.alive();
        List<Contact> live =
                alive.stream().filter(this::canAnswer).map(RejoinPlaces::of).toList();
        // A changed address may be the reason why no public member is heard, so lost members are asked too.
        Stream<Contact> known = live.isEmpty() ? unheard(alive) : live.stream();
        List<Contact> all = known.distinct().collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(all);
        return all.stream().limit(alive.isEmpty() ? MAX_ASKED_ALONE : MAX_ASKED).toList();
    }

    private Stream<Contact> unheard(List<Advertisement> alive) {
        Set<Contact> unfit = Stream.concat(alive.stream(), settings.remembered().stream())
                .filter(node -> !canAnswer(node))
                .map(RejoinPlaces::of)
                .collect(Collectors.toSet());
        return membership.places().stream().filter(place -> place.ip().isPublic() && !unfit.contains(place));
    }

    /** Returns whether the node receives packets at a public address. */
    private boolean canAnswer(Advertisement node) {
        return node.nodeIp().isPublic() && !node.isBehindSharedNat();
    }

    @Override
    public boolean isAlone() {
        return membership.isAlone();
    }

    @Override
    public boolean isOutside(Set<Ipv4> addresses) {
        return membership.alive().stream()
                .anyMatch(node -> addresses.contains(node.gossipIp())
                        && !node.attachment()
                                .site()
                                .network()
                                .equals(settings.site().network()));
    }

    @Override
    public void ask(Contact member) {
        sockets.send(member, FrameType.WHERE, new byte[0]);
    }

    @Override
    public void hideSender(boolean hide) {
        sockets.sessions().hideSender(hide);
    }

    @Override
    public void closeHidden() {
        sockets.sessions().closeHidden();
    }

    @Override
    public void after(Duration delay, Runnable task) {
        var unused = sockets.schedule(task, delay.toNanos());
    }
}
