package io.onlink.feature.grants.command;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.status.Problem;
import io.onlink.feature.subnet.SubnetPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which addresses and subnets one host or group may get, and chooses free subnets for it. Only members hold
 * addresses. Subnets are held by members and by valid grants. A refusal is an {@link IllegalArgumentException} with a
 * message for people.
 */
final class FreeSpace {
    private final MeshFacts mesh;
    private final Config config;
    private final String authorityOption;
    private final Predicate<Holder> own;

    /** All members and valid grants, except those of the host or group that is to get the grant. */
    private final List<Holder> others;

    /** Creates the checks for one host or group. {@code own} tests whether a member or a grant belongs to it. */
    FreeSpace(MeshFacts mesh, GrantList list, String authorityOption, Predicate<Holder> own) {
        this.authorityOption = authorityOption;
        this.mesh = mesh;
        this.config = mesh.config();
        this.own = own;
        this.others = Stream.concat(mesh.members().stream(), list.valid.stream().map(one -> one.narrow(config)))
                .filter(own.negate())
                .toList();
    }

    /** Refuses an address that another member has or is expected back at, and an address within the mesh. */
    void checkAddress(Ipv4 address) {
        for (Holder member : mesh.members()) {
            if (own.test(member) || !member.addresses().contains(address)) {
                continue;
            }
            throw new IllegalArgumentException(
                    mesh.isLive(member.name())
                            ? "the member " + member.name() + " has the address " + address + "; check the address"
                            : member.name() + " is gone, and is expected back at " + address
                                    + "; if it is gone for good, run 'onlink forget " + member.name()
                                    + authorityOption
                                    + (authorityOption.isEmpty() ? "' on the authority's host" : "'"));
        }
        boolean ownsOverlay = config.overlayUnreachable();
        boolean inMesh = ownsOverlay
                ? config.overlay().stream().anyMatch(range -> range.contains(address))
                : Stream.concat(mesh.members().stream(), others.stream())
                        .flatMap(one -> one.prefixes().stream())
                        .anyMatch(prefix -> isInOverlay(prefix) && prefix.contains(address));
        if (inMesh || Placeholder.RANGE.contains(address)) {
            throw new IllegalArgumentException(address
                    + " is an address within the mesh; give the host's address in the network between the hosts");
        }
    }

    /** Returns whether no other host has the {@link Placeholder} of this node key. */
    boolean hasFreePlaceholder(NodeKey key) {
        Ipv4 placeholder = Placeholder.of(key);
        return others.stream().noneMatch(one -> one.addresses().contains(placeholder));
    }

    /** Refuses a subnet that another holder has, or that contains the address of another host. */
    void checkSubnet(Prefix subnet) {
        for (Holder other : others) {
            if (other.overlaps(List.of(subnet)) || other.addresses().stream().anyMatch(subnet::contains)) {
                String removal =
                        ", or, if that holder is gone for good, first run: onlink remove " + Problem.word(other.name())
                                + (other.name().contains("*") ? "" : " --keep-key") + authorityOption;
                throw new IllegalArgumentException(subnet + " is taken by " + other.name() + "; choose another subnet"
                        + (mesh.isLive(other.name()) ? "" : removal));
            }
        }
    }

    void requireInOverlay(Prefix subnet) {
        if (config.overlay().stream().noneMatch(range -> range.contains(subnet))) {
            throw new IllegalArgumentException(subnet + " is not within overlay-cidr " + config.overlay());
        }
    }

    /** Returns whether the prefix is a subnet of the mesh, and not a LAN. */
    boolean isInOverlay(Prefix prefix) {
        return config.overlay().stream().anyMatch(prefix::overlaps);
    }

    /** Returns the prefix length, in bits, of the subnets that agents of this mesh choose. */
    int subnetLength(Family family) {
        return config.autoSubnet().orElse(new PrefixLengths(24, 64)).of(family);
    }

    /**
     * Adds a free prefix to {@code prefixes} for each address family of the overlay that the list lacks. The first
     * added prefix has room for up to 2^bits subnets.
     */
    void addMissingFamilies(List<Prefix> prefixes, int bits) {
        if (!config.hasChosenOverlay()) {
            if (prefixes.isEmpty()) {
                throw new IllegalArgumentException("this mesh has no overlay-cidr to choose from; add --subnet PREFIX");
            }
            return;
        }
        for (Family family : Family.values()) {
            List<Prefix> subnets = prefixes.stream().filter(this::isInOverlay).toList();
            List<Prefix> ranges = family.among(config.overlay());
            if (!ranges.isEmpty() && family.among(subnets).isEmpty()) {
                prefixes.add(choose(ranges, Family.IPV4.among(subnets), bits));
            }
        }
    }

    /** Returns a free prefix within {@code ranges}. {@code ipv4} has the holder's IPv4 subnets, if it has any. */
    private Prefix choose(List<Prefix> ranges, List<Prefix> ipv4, int bits) {
        List<Prefix> used = new ArrayList<>();
        for (Holder other : others) {
            used.addAll(other.prefixes());
            other.addresses().forEach(address -> used.add(Prefix.of(address, 32)));
        }
        Prefix range = ranges.get(0);
        int longest = subnetLength(range.family());
        // An agent derives its IPv6 subnet from the last bits of its IPv4 subnet; see SubnetPool.
        int room = bits > 0 && !ipv4.isEmpty() ? 32 - ipv4.get(0).length() : bits;
        int shortest = Math.max(Math.min(longest, range.length() + 2), longest - room);
        if (!ipv4.isEmpty() && range.length() <= longest) {
            long index = Integer.toUnsignedLong(ipv4.get(0).base().v4().bits());
            Prefix twin = Prefix.of(range.subnet(longest, index).base(), shortest);
            if (used.stream().noneMatch(twin::overlaps)) {
                return twin;
            }
        }
        for (int length = shortest; length <= longest; length++) {
            // All searches start at the same place, so that large blocks stay free for pools.
            Optional<Prefix> free = new SubnetPool(ranges, new PrefixLengths(length, length), List.of())
                    .find(new NodeName(config.nodeName()), used);
            if (free.isPresent()) {
                return free.get();
            }
        }
        throw new IllegalArgumentException(ranges + " has no free subnet; enlarge overlay-cidr, or free the subnets of"
                + " retired hosts and unused invitations with 'onlink key rotate" + authorityOption + "'");
    }
}
