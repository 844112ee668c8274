package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.claim.PeerView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The subnets of the hosts that the mesh expects back: absent and gone peers, and peers that have booted and ask for their subnet again.
 * Members tell a new host about these subnets, and the new host takes one only if no other subnet is free. Any thread.
 */
public final class ReservedSubnets {
    /** The maximum number of subnets. Beyond it, the oldest reservation ends. */
    private static final int MAX_SUBNETS = 2 * PeerView.MAX_MEMBERS;

    /** One subnet, with the name and the last node IP of its host. */
    public record Reserved(NodeName owner, Ipv4 nodeIp, Prefix subnet) {
        /** The opposite of {@link #toString}; throws {@link IllegalArgumentException}. */
        public static Reserved parse(String line) {
            String[] words = line.split(" ", 4);
            if (words.length != 3) {
                throw new IllegalArgumentException("a line is not NAME ADDRESS SUBNET");
            }
            return new Reserved(new NodeName(words[0]), Ipv4.parse(words[1]), Prefix.parse(words[2]));
        }

        /** Its line in the state file. */
        @Override
        public String toString() {
            return owner + " " + nodeIp + " " + subnet;
        }
    }

    private final List<Reserved> oldestFirst;
    private final Consumer<List<Reserved>> store;
    private final BiConsumer<Held, NodeName> givenOut;

    /**
     * Continues after the previous run.
     *
     * @param store keeps the list for the next run, without waiting
     * @param givenOut gets a reserved subnet, and the other host that has claimed it
     */
    public ReservedSubnets(List<Reserved> stored, Consumer<List<Reserved>> store, BiConsumer<Held, NodeName> givenOut) {
        this.oldestFirst = new ArrayList<>(stored);
        this.store = store;
        this.givenOut = givenOut;
    }

    /** A list that is not stored. */
    public static ReservedSubnets of(List<Reserved> reserved) {
        return new ReservedSubnets(reserved, list -> {}, (subnet, taker) -> {});
    }

    /** A copy for a host that has just booted. The peers of its previous run may be booting too, so their subnets count as reserved. */
    public ReservedSubnets with(List<Advertisement> cachedPeers) {
        Set<Reserved> all = new LinkedHashSet<>(all());
        cachedPeers.stream()
                .filter(peer -> !peer.isEphemeral())
                .forEach(peer ->
                        peer.subnets().forEach(subnet -> all.add(new Reserved(peer.name(), peer.nodeIp(), subnet))));
        return of(List.copyOf(all));
    }

    /** The oldest first. */
    public synchronized List<Reserved> all() {
        return List.copyOf(oldestFirst);
    }

    /** The subnets that a chooser should avoid, and its own. A lasting host at the address of an expected host has replaced that host. */
    public synchronized List<Held> heldFor(Advertisement chooser) {
        List<Held> held = new ArrayList<>();
        int age = oldestFirst.size();
        for (Reserved one : oldestFirst) {
            if (one.owner.equals(chooser.name()) || chooser.isEphemeral() || !one.nodeIp.equals(chooser.nodeIp())) {
                held.add(new Held(one.owner, one.subnet, age));
            }
            age--;
        }
        return held;
    }

    /** The peer is about to lose the routes to these subnets. The next {@link #claimedBy} stores that. */
    synchronized void reserve(Peer peer) {
        oldestFirst.removeIf(one -> one.owner.equals(peer.name()));
        peer.subnets().forEach(subnet -> oldestFirst.add(new Reserved(peer.name(), peer.nodeIp(), subnet)));
        oldestFirst.subList(0, Math.max(0, oldestFirst.size() - MAX_SUBNETS)).clear();
    }

    /** The mesh no longer expects these hosts. */
    public synchronized void free(Predicate<NodeName> owners) {
        if (oldestFirst.removeIf(one -> owners.test(one.owner))) {
            store.accept(all());
        }
    }

    /** Ends the reservations of the hosts that are back, and of the subnets that another peer has now. */
    public synchronized void claimedBy(PeerView view) {
        if (oldestFirst.isEmpty()) {
            return;
        }
        OwnedSubnets owned = new OwnedSubnets(view.peers());
        oldestFirst.removeIf(one -> {
            Optional<NodeName> taker = owned.ownerOf(one.subnet).filter(name -> !name.equals(one.owner));
            taker.ifPresent(name -> givenOut.accept(new Held(one.owner, one.subnet), name));
            return taker.isPresent() || view.named(one.owner).isPresent();
        });
        store.accept(all());
    }

    /** This host has taken a reserved subnet itself. */
    public synchronized void taken(Held subnet, NodeName self) {
        givenOut.accept(subnet, self);
        oldestFirst.removeIf(one -> one.subnet.equals(subnet.subnet()));
        store.accept(all());
    }
}
