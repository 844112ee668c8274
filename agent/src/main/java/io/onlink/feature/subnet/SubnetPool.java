package io.onlink.feature.subnet;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.mesh.NodeName;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The subnets among which a node with {@code subnet: auto} chooses.
 *
 * <p>The node chooses in one family only. With ranges of both families, it chooses an IPv4 subnet, and the IPv6 subnet
 * follows: the first IPv6 range, filled up with the last bits of the IPv4 network address. So IPv6 can be added to a
 * running mesh without a new choice.
 *
 * @param ranges prefixes in which the subnets must lie
 * @param lengths prefix lengths of the subnets
 * @param claimed the subnets of the last run; they stay together, even if one does not follow from the other
 */
public record SubnetPool(List<Prefix> ranges, PrefixLengths lengths, List<Prefix> claimed) {
    public SubnetPool {
        ranges = List.copyOf(ranges);
        claimed = List.copyOf(claimed);
    }

    /** Returns the address family in which the node chooses: IPv4, unless all ranges are IPv6. */
    public Family family() {
        return ranges.stream().map(Prefix::family).sorted().findFirst().orElse(Family.IPV4);
    }

    /** Prefix length of the subnet that the node chooses, in bits. */
    public int length() {
        return lengths.of(family());
    }

    /** Whether the node may choose this subnet. */
    public boolean allows(Prefix subnet) {
        return subnet.family() == family() && contains(subnet);
    }

    private boolean contains(Prefix subnet) {
        return subnet.length() == lengths.of(subnet.family())
                && ranges.stream().anyMatch(range -> range.contains(subnet));
    }

    /** Returns the chosen subnet, followed by the IPv6 subnet that belongs to it, if there is one. */
    public List<Prefix> subnets(Prefix chosen) {
        if (!(chosen.base() instanceof Ipv4 address)) {
            return List.of(chosen);
        }
        return Family.IPV6.among(claimed).stream()
                .filter(subnet -> claimed.contains(chosen) && contains(subnet))
                .findFirst()
                .or(() -> derive(address))
                .map(ipv6 -> List.of(chosen, ipv6))
                .orElse(List.of(chosen));
    }

    private Optional<Prefix> derive(Ipv4 address) {
        return Family.IPV6.among(ranges).stream()
                .filter(range -> range.length() <= lengths.ipv6())
                .findFirst()
                .map(range -> range.subnet(lengths.ipv6(), Integer.toUnsignedLong(address.bits())));
    }

    /** Returns the node's first choice that, with its IPv6 subnet, overlaps none of the used prefixes. */
    public Optional<Prefix> find(NodeName name, Collection<Prefix> used) {
        return FreeSubnet.find(family().among(ranges), length(), name, used, subnet -> isFree(subnet, used));
    }

    boolean isFree(Prefix chosen, Collection<Prefix> used) {
        return subnets(chosen).stream().allMatch(subnet -> used.stream().noneMatch(subnet::overlaps));
    }

    /** Returns the number of subnets in the ranges of the {@link #family}. */
    public long size() {
        return FreeSubnet.count(family().among(ranges), length());
    }

    /** Returns how many subnets of the pool overlap no used prefix. The used prefixes must not overlap each other. */
    public long free(Collection<Prefix> used) {
        Set<Prefix> whole = new HashSet<>();
        for (Prefix prefix : used) {
            for (Prefix range : family().among(ranges)) {
                if (range.overlaps(prefix)) {
                    // A small prefix takes a whole subnet. A large prefix takes at most the whole range.
                    whole.add(
                            range.contains(prefix)
                                    ? Prefix.of(prefix.base(), Math.min(prefix.length(), length()))
                                    : range);
                }
            }
        }
        return Math.max(0, size() - FreeSubnet.count(List.copyOf(whole), length()));
    }

    /** Returns a value of the setting {@code subnet} that gives more and smaller subnets, for advice to the user. */
    public String smaller() {
        return "auto/" + Math.min(family().bits(), length() + 2);
    }
}
