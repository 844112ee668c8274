package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.Rejection.Reason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The peers that this host routes to, and the claims that it has refused.
 *
 * <p>{@link Ownership} first decides which node owns which subnet, with the same result on every node. Only then are
 * claims checked against this host's own addresses and networks, so that these cannot change the ownership. If this
 * node's own claim loses, it is among the rejections too.
 *
 * @param peers ordered by name
 * @param rejections ordered by member
 * @param lans the LANs that peers or this node offer
 * @param absent absent peers, with only their tunnel addresses as subnets, so that liveness probes have a route
 */
public record PeerView(List<Peer> peers, List<Rejection> rejections, List<Lan> lans, List<Peer> absent) {
    /** The maximum number of members with accepted claims; those with the newest claims are rejected. */
    public static final int MAX_MEMBERS = 10_000;

    public static final PeerView EMPTY = new PeerView(List.of(), List.of());

    public PeerView {
        peers = List.copyOf(peers);
        rejections = List.copyOf(rejections);
        lans = List.copyOf(lans);
        absent = List.copyOf(absent);
    }

    /** Holds the accepted peers, the refused claims and the offered LANs, when no peer is absent. */
    public PeerView(List<Peer> peers, List<Rejection> rejections, List<Lan> lans) {
        this(peers, rejections, lans, List.of());
    }

    /** Returns the peer with this name, if this host has accepted its claim. */
    public Optional<Peer> named(NodeName name) {
        int index =
                Collections.binarySearch(peers, new Peer(name, Ipv4.ANY, List.of()), Comparator.comparing(Peer::name));
        return index < 0 ? Optional.empty() : Optional.of(peers.get(index));
    }

    /**
     * Returns whether the named host's claim was refused because of an address conflict or a full mesh. Other reasons,
     * such as a duplicate name, do not count: they may concern a different host that uses the same name.
     */
    public boolean hasLost(String name) {
        return rejections.stream()
                .filter(claim -> claim.member().equals(name))
                .anyMatch(claim -> switch (claim.reason()) {
                    case CONTESTED, OWN_SUBNET, UNDERLAY, NODE_IP, TOO_MANY -> true;
                    default -> false;
                });
    }

    /**
     * Returns the refused claims that this host, named {@code self}, shows to its user. If its own claim has lost, the
     * result omits the hosts that were refused for overlapping this host's subnet, because they are not at fault.
     */
    public List<Rejection> reportedBy(String self) {
        if (!hasLost(self)) {
            return rejections;
        }
        return rejections.stream()
                .filter(claim ->
                        claim.reason() != Reason.OWN_SUBNET || claim.member().equals(self))
                .toList();
    }

    /** Returns all hosts that need a route: the accepted peers, followed by the absent peers. */
    public List<Peer> routed() {
        return absent.isEmpty()
                ? peers
                : Stream.concat(peers.stream(), absent.stream()).toList();
    }

    /** Holds the accepted peers and the refused claims, when no LAN is offered and no peer is absent. */
    public PeerView(List<Peer> peers, List<Rejection> rejections) {
        this(peers, rejections, List.of());
    }

    /** Decides to which of the nodes in {@code adverts} this host routes, and why it refuses the other claims. */
    public static PeerView of(LocalConstraints here, Collection<Advertisement> adverts) {
        return of(here, adverts, UnaryOperator.identity());
    }

    /**
     * Decides to which of the nodes in {@code adverts} this host routes, and why it refuses the other claims. {@code
     * advertised} adjusts each host's seniority for the choice of gateways; see {@link ClaimPolicy.LanPolicy#add}.
     */
    public static PeerView of(
            LocalConstraints here, Collection<Advertisement> adverts, UnaryOperator<Advertisement> advertised) {
        List<Advertisement> all = new ArrayList<>(adverts);
        all.add(here.self());
        Ownership ownership = Ownership.of(here.rules(), all, here.self());
        LocalCheck local = new LocalCheck(
                here,
                ownership.rejections().stream()
                        .filter(one -> one.reason() != Reason.DUPLICATE_NAME
                                || !one.member().equals(here.self().name().text()))
                        .toList());
        adverts.forEach(local::checkName);
        List<Peer> peers = new ArrayList<>();
        for (Peer owner : ownership.owners().values()) {
            List<Prefix> subnets = local.usable(owner);
            if (!subnets.isEmpty()) {
                peers.add(owner.withSubnets(subnets));
            }
        }
        local.rejections.sort(Comparator.comparing(Rejection::member).thenComparing(Rejection::text));
        return here.rules().lans().add(new PeerView(peers, local.rejections), here, all, advertised);
    }

    /** Refuses a peer's node IP or subnet that conflicts with this host's own addresses and networks. */
    private static final class LocalCheck {
        private final LocalConstraints here;
        private final List<Rejection> rejections;
        private final TreeSet<Ip> reserved;
        private final Set<Ip> broadcasts = new HashSet<>();

        LocalCheck(LocalConstraints here, List<Rejection> rejections) {
            this.here = here;
            this.rejections = new ArrayList<>(rejections);
            this.reserved = new TreeSet<>(here.reserved());
            reserved.add(here.self().nodeIp());
            for (Prefix network : Family.IPV4.among(here.connected())) {
                // In a /31, both addresses are hosts (RFC 3021).
                if (network.length() < 31) {
                    broadcasts.add(network.last());
                }
            }
        }

        void checkName(Advertisement advert) {
            if (advert.name().equals(here.self().name())) {
                rejections.add(new Rejection(
                        advert.name().text(),
                        Reason.OWN_NAME,
                        "the host at " + advert.address() + " has this host's name; give one of them another node-name",
                        advert.subnets()));
            }
        }

        List<Prefix> usable(Peer owner) {
            if (owner.name().equals(here.self().name())) {
                return List.of();
            }
            if (owner.nodeIp().equals(here.self().nodeIp()) || here.local().contains(owner.nodeIp())) {
                reject(owner, owner.subnets(), Reason.NODE_IP, owner.describeNodeIp() + " belongs to this host");
                return List.of();
            }
            if (broadcasts.contains(owner.nodeIp())) {
                // The kernel would refuse a broadcast address as a gateway, and this host would never be ready.
                reject(owner, owner.subnets(), Reason.NODE_IP, owner.describeNodeIp() + " is a broadcast address here");
                return List.of();
            }
            List<Prefix> usable = new ArrayList<>(owner.subnets());
            usable.removeIf(subnet -> !isUsable(owner, subnet));
            return usable;
        }

        private boolean isUsable(Peer owner, Prefix subnet) {
            for (Prefix own : here.self().subnets()) {
                if (own.overlaps(subnet)) {
                    return reject(
                            owner, List.of(subnet), Reason.OWN_SUBNET, subnet + " overlaps this host's subnet " + own);
                }
            }
            for (Prefix connected : here.connected()) {
                // A single local address inside the subnet is no conflict: the kernel delivers it locally, and the
                // route serves the other addresses.
                if (connected.isSingleAddress() ? connected.equals(subnet) : connected.overlaps(subnet)) {
                    return reject(
                            owner,
                            List.of(subnet),
                            Reason.UNDERLAY,
                            subnet + " overlaps " + connected + ", which this host is connected to");
                }
            }
            Ip inside = reserved.ceiling(subnet.base());
            if (inside != null && subnet.contains(inside)) {
                return reject(
                        owner,
                        List.of(subnet),
                        Reason.UNDERLAY,
                        subnet + " contains " + inside + ", which is this host, a gateway or a seed");
            }
            return true;
        }

        private boolean reject(Peer owner, List<Prefix> subnets, Reason reason, String text) {
            rejections.add(new Rejection(owner.name().text(), reason, text, subnets));
            return false;
        }
    }
}
