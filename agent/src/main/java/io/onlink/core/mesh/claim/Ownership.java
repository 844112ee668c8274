package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.Rejection.Reason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node owns which subnet. The result depends only on the mesh's rules and the set of claims, so every
 * node gets the same result.
 *
 * <p>Of several claims under one name, only one counts ({@link DuplicateNames}). Claims are then handled by seniority,
 * and by name if that is equal. Claims without seniority come last. The first claim to an address keeps it, whether as
 * a node IP or as part of a subnet. So a newer claim can neither take over a subnet, nor split or cover it, nor make it
 * unusable by placing a node IP in it.
 *
 * @param owners the nodes with a valid node IP, and the subnets that each owns, perhaps none; ordered by name
 * @param rejections the claims, or parts of claims, that lost or are invalid
 */
public record Ownership(Map<NodeName, Peer> owners, List<Rejection> rejections) {
    public static final Comparator<Advertisement> BY_SENIORITY = (a, b) -> {
        int order = Long.compareUnsigned(a.seniority() - 1, b.seniority() - 1); // 0 (not ranked) becomes the highest
        return order != 0 ? order : a.name().compareTo(b.name());
    };

    /**
     * Decides which of the claims in {@code adverts} win.
     *
     * @param self this node's advertisement; it does not influence who owns what
     */
    public static Ownership of(ClaimPolicy rules, Collection<Advertisement> adverts, Advertisement self) {
        return new Contest(rules, self).decide(adverts);
    }

    private static final class Contest {
        private final ClaimPolicy rules;
        private final Advertisement self;
        private final Set<Prefix> mine;
        private final List<Rejection> rejections = new ArrayList<>();
        private final Map<NodeName, Peer> owners = new HashMap<>();
        private final TreeMap<Prefix, NodeName> subnetOwners = new TreeMap<>();
        private final TreeMap<Ip, NodeName> nodeIps = new TreeMap<>();

        Contest(ClaimPolicy rules, Advertisement self) {
            this.rules = rules;
            this.self = self;
            this.mine = Set.copyOf(self.subnets());
        }

        Ownership decide(Collection<Advertisement> adverts) {
            int seen = 0;
            List<Advertisement> valid = validClaims(adverts);
            for (Advertisement advert : valid.stream().sorted(BY_SENIORITY).toList()) {
                if (seen++ > PeerView.MAX_MEMBERS) {
                    reject(
                            advert,
                            Reason.TOO_MANY,
                            "the mesh is full: a host can have " + PeerView.MAX_MEMBERS + " peers");
                } else if (claimNodeIp(advert)) {
                    List<Prefix> subnets = new ArrayList<>(advert.subnets());
                    subnets.removeIf(subnet -> !claimSubnet(advert, subnet));
                    owners.put(advert.name(), Peer.of(advert, subnets, self));
                }
            }
            Map<NodeName, Peer> byName = new LinkedHashMap<>(2 * owners.size());
            valid.stream()
                    .map(advert -> owners.get(advert.name()))
                    .filter(Objects::nonNull)
                    .sorted(Comparator.comparing(Peer::name))
                    .forEach(owner -> byName.put(owner.name(), owner));
            return new Ownership(byName, rejections);
        }

        /** Returns one valid advertisement for each name, and records a rejection for invalid and duplicate ones. */
        private List<Advertisement> validClaims(Collection<Advertisement> adverts) {
            List<Advertisement> valid = new ArrayList<>();
            for (Advertisement advert : adverts) {
                Rejection refusal = rules.refuse(advert).orElse(null);
                if (refusal != null) {
                    rejections.add(refusal);
                } else {
                    valid.add(advert);
                }
            }
            DuplicateNames names = DuplicateNames.resolve(valid);
            for (Advertisement other : names.others()) {
                Advertisement keeper = Objects.requireNonNull(names.keepers().get(other.name()));
                reject(
                        other,
                        Reason.DUPLICATE_NAME,
                        "two hosts have this name, " + keeper.address() + " and " + other.address()
                                + "; only the first is used. Give the other one another node-name");
            }
            return List.copyOf(names.keepers().values());
        }

        private boolean claimNodeIp(Advertisement advert) {
            Map.Entry<Prefix, NodeName> around = subnetOwners.floorEntry(new Prefix(advert.nodeIp(), 32));
            if (around != null && around.getKey().contains(advert.nodeIp())) {
                String text = advert.describeNodeIp() + " is inside " + claimedFirst(around);
                return reject(advert, Reason.NODE_IP, text);
            }
            NodeName first = nodeIps.putIfAbsent(advert.nodeIp(), advert.name());
            return first == null || reject(advert, Reason.NODE_IP, advert.describeNodeIp() + " belongs to " + first);
        }

        private boolean claimSubnet(Advertisement advert, Prefix subnet) {
            if (!isInOverlay(subnet)) {
                return reject(advert, subnet, Reason.OUTSIDE_OVERLAY, subnet + " is not inside " + rules.overlay());
            }
            // Only IPv6 must be unicast: 0.8.0 has no such rule for IPv4, and all nodes must agree on owners.
            if (subnet.family() == Family.IPV6 && !subnet.base().isUnicast()) {
                return reject(advert, subnet, Reason.OUTSIDE_OVERLAY, subnet + " is neither unique local nor global");
            }
            int shortest = rules.minPrefixLength().of(subnet.family());
            if (subnet.length() < shortest) {
                return reject(advert, subnet, Reason.TOO_SHORT, subnet + " is shorter than a /" + shortest);
            }
            Map.Entry<Prefix, NodeName> owned = overlapping(subnet);
            if (owned != null) {
                Reason reason = mine.contains(owned.getKey()) ? Reason.OWN_SUBNET : Reason.CONTESTED;
                return reject(advert, subnet, reason, subnet + " overlaps " + claimedFirst(owned));
            }
            Ip inside = nodeIps.ceilingKey(subnet.base());
            if (inside != null && subnet.contains(inside)) {
                return reject(advert, subnet, Reason.UNDERLAY, subnet + " contains the node IP " + inside);
            }
            subnetOwners.put(subnet, advert.name());
            return true;
        }

        private boolean isInOverlay(Prefix subnet) {
            for (Prefix allowed : rules.overlay()) {
                if (allowed.contains(subnet)) {
                    return true;
                }
            }
            return false;
        }

        private static String claimedFirst(Map.Entry<Prefix, NodeName> owned) {
            return owned.getKey() + ", which " + owned.getValue() + " claimed first";
        }

        /**
         * Returns an owned subnet that overlaps {@code subnet}, or null. Owned subnets are disjoint, so only the two
         * entries next to {@code subnet} in the sorted map need to be checked.
         */
        private Map.@Nullable Entry<Prefix, NodeName> overlapping(Prefix subnet) {
            Map.Entry<Prefix, NodeName> below = subnetOwners.floorEntry(subnet);
            if (below != null && below.getKey().overlaps(subnet)) {
                return below;
            }
            Map.Entry<Prefix, NodeName> above = subnetOwners.higherEntry(subnet);
            return above != null && above.getKey().overlaps(subnet) ? above : null;
        }

        private boolean reject(Advertisement advert, Reason reason, String text) {
            rejections.add(new Rejection(advert.name().text(), reason, text, advert.subnets()));
            return false;
        }

        private boolean reject(Advertisement advert, Prefix subnet, Reason reason, String text) {
            rejections.add(new Rejection(advert.name().text(), reason, text, List.of(subnet)));
            return false;
        }
    }
}
