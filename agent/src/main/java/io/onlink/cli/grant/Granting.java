package io.onlink.cli.grant;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.claim.SubnetPool;
import io.onlink.feature.address.GrantReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides what the authority grants. A grant cannot be taken back without removing its host, so each method first checks that no other
 * name has the addresses and subnets. docs/internals/trust.md gives the rules. A refusal is an {@link IllegalArgumentException} for people.
 *
 * @param config the settings of the authority's host
 * @param live the members that have routes, with the subnets that they own
 * @param absent the hosts that the mesh expects back
 * @param listed what the authority has granted, the oldest first
 */
public record Granting(Config config, List<Holder> live, List<Holder> absent, List<Holder> listed) {
    /** A pool has 32 subnets, if a quarter of the overlay has room for them. */
    private static final int POOL_BITS = 5;

    /**
     * What the user has asked for.
     *
     * @param subnets none if the authority is to choose
     */
    public record Wish(String name, List<Ipv4> addresses, List<Prefix> subnets, List<Prefix> lans) {}

    static Optional<Holder> latest(List<Holder> holders, String name) {
        return holders.stream().filter(one -> one.name().equals(name)).reduce((first, last) -> last);
    }

    /** A key whose placeholder no known host has. */
    public NodeKeyPair newKey(RandomGenerator random) {
        return Stream.generate(() -> NodeKeyPair.generate(random))
                .filter(pair -> hasFreePlaceholder("", pair.key()))
                .findFirst()
                .orElseThrow();
    }

    /** For a host with a new key. A known name passes only at its known address, as after a failed join or a reinstallation. */
    public Holder newHost(Wish wish, NodeKey key) {
        refuse(
                latest(live, wish.name),
                any -> wish.name + " is a member; choose another name, or add --renew for a new grant of that host");
        Optional<Holder> earlier = latest(listed, wish.name).or(() -> latest(absent, wish.name));
        refuse(
                earlier.filter(one -> Collections.disjoint(one.addresses(), wish.addresses)),
                one -> "the name " + wish.name
                        + " is taken by a host at another address; add --renew if that host has moved, or free the name: onlink remove "
                        + wish.name);
        return complete(
                wish,
                key,
                earlier.filter(any -> wish.subnets.isEmpty())
                        .map(Holder::prefixes)
                        .orElse(List.of()));
    }

    /** For a host that keeps its key and its prefixes. The key of an unlisted host must come from that host itself, and never from gossip alone. */
    public Holder renew(Wish wish, Optional<NodeKey> given) {
        NodeKey key = given.or(() -> latest(listed, wish.name).flatMap(Holder::key))
                .orElseThrow(() -> new IllegalArgumentException("the authority has not listed " + wish.name
                        + "; add --node-key, as 'onlink address --json' prints it on that host"));
        List<Holder> known = Stream.concat(live.stream(), listed.stream())
                .filter(one -> one.name().equals(wish.name))
                .toList();
        Optional<Holder> same =
                known.stream().filter(one -> one.key().equals(Optional.of(key))).reduce((first, last) -> last);
        if (same.isEmpty()) {
            throw new IllegalArgumentException(
                    known.isEmpty()
                            ? wish.name + " is no member; check the name, or invite that host without --renew"
                            : wish.name
                                    + " has another node key; if that host was reinstalled, invite it without --renew");
        }
        return complete(
                wish,
                key,
                same.map(Holder::prefixes)
                        .filter(prefixes -> !prefixes.isEmpty())
                        .or(() -> latest(listed, wish.name).map(Holder::prefixes))
                        .orElse(List.of()));
    }

    private Holder complete(Wish wish, NodeKey key, List<Prefix> kept) {
        List<Prefix> prefixes = new ArrayList<>(kept);
        for (Prefix subnet : wish.subnets) {
            requireInOverlay(subnet);
        }
        prefixes.addAll(wish.subnets);
        if (wish.subnets.isEmpty()) {
            addMissingFamilies(wish.name, prefixes, 0);
        }
        prefixes.stream().filter(this::isInOverlay).forEach(subnet -> checkSubnet(wish.name, subnet));
        refuse(
                wish.lans.stream().filter(this::isInOverlay).findFirst(),
                lan -> "the LAN " + lan + " overlaps overlay-cidr; give it as --subnet");
        prefixes.addAll(wish.lans);
        return new Holder(wish.name, Optional.of(key), addresses(wish.name, wish.addresses, key), prefixes);
    }

    /** The entry of a group such as {@code web-*}. Its hosts share one pool, so that the end of a host frees its subnet. */
    public Holder pool(String group, List<Prefix> given) {
        List<Prefix> prefixes = new ArrayList<>(
                given.isEmpty() ? latest(listed, group).map(Holder::prefixes).orElse(List.of()) : given);
        given.forEach(this::requireInOverlay);
        addMissingFamilies(group, prefixes, POOL_BITS);
        prefixes.forEach(prefix -> checkSubnet(group, prefix));
        return new Holder(group, Optional.empty(), List.of(), prefixes);
    }

    /** For the holder of a token, who is trusted less than the operator. */
    public Holder groupHost(Holder pool, Ipv4 address, NodeKey key) {
        String name = pool.name().replace("*", key.fingerprint().substring(4, 4 + GrantReport.RANDOM_END));
        refuse(
                listed.stream().filter(one -> one.addresses().contains(address)).findFirst(),
                one -> belongs(address, one));
        Prefix first = pool.prefixes().get(0);
        if (live.stream()
                        .filter(one -> one.prefixes().stream().anyMatch(first::contains))
                        .count()
                >= Math.pow(2, length(first.family()) - first.length())) {
            throw new IllegalArgumentException(
                    "the pool " + first + " of " + pool.name() + " is full; give a larger one with --subnet");
        }
        return new Holder(name, Optional.of(key), addresses(name, List.of(address), key), pool.prefixes());
    }

    /** Refuses a subnet that another name has or may claim. */
    public void checkSubnet(String name, Prefix subnet) {
        refuse(
                others(name)
                        .filter(one -> one.prefixes().stream().anyMatch(subnet::overlaps)
                                || one.addresses().stream().anyMatch(subnet::contains))
                        .findFirst(),
                one -> subnet + " is taken by " + one.name() + "; choose another subnet");
    }

    /** A host with a private address may be behind shared NAT, so it also gets its placeholder. */
    private List<Ipv4> addresses(String name, List<Ipv4> wanted, NodeKey key) {
        for (Ipv4 address : wanted) {
            refuse(
                    live.stream()
                            .filter(one ->
                                    !one.name().equals(name) && one.addresses().contains(address))
                            .findFirst(),
                    one -> "the member " + one.name() + " has the address " + address + "; check the address");
            refuse(
                    absent.stream()
                            .filter(one ->
                                    !one.name().equals(name) && one.addresses().contains(address))
                            .findFirst(),
                    one -> belongs(address, one));
            if (Placeholder.RANGE.contains(address)
                    || (config.isSet(Setting.OVERLAY_CIDR) && config.overlayUnreachable()
                                    ? config.overlay().stream()
                                    : all().flatMap(one -> one.prefixes().stream())
                                            .filter(this::isInOverlay))
                            .anyMatch(prefix -> prefix.contains(address))) {
                throw new IllegalArgumentException(address
                        + " is an address within the mesh; give the host's address in the network between the hosts");
            }
        }
        boolean nat = wanted.stream().anyMatch(Ipv4::isPrivate) && hasFreePlaceholder(name, key);
        return nat
                ? Stream.concat(wanted.stream(), Stream.of(Placeholder.of(key))).toList()
                : wanted;
    }

    private static String belongs(Ipv4 address, Holder owner) {
        return address + " belongs to " + owner.name() + "; if that host is gone, run: onlink remove " + owner.name();
    }

    private boolean hasFreePlaceholder(String name, NodeKey key) {
        Ipv4 placeholder = Placeholder.of(key);
        return others(name).noneMatch(one -> one.addresses().contains(placeholder));
    }

    /** Adds a free prefix for each family of the overlay that the list lacks. The first one has room for up to 2^bits subnets. */
    private void addMissingFamilies(String name, List<Prefix> prefixes, int bits) {
        if (!config.isSet(Setting.OVERLAY_CIDR)) {
            if (prefixes.isEmpty()) {
                throw new IllegalArgumentException("this mesh has no overlay-cidr to choose from; add --subnet PREFIX");
            }
            return;
        }
        List<Prefix> used = others(name)
                .flatMap(one -> Stream.concat(
                        one.prefixes().stream(), one.addresses().stream().map(address -> Prefix.of(address, 32))))
                .toList();
        for (Family family : Family.values()) {
            List<Prefix> ranges = family.among(config.overlay());
            Optional<Prefix> ipv4 = Family.IPV4.among(prefixes).stream()
                    .filter(this::isInOverlay)
                    .findFirst();
            if (ranges.isEmpty() || family.among(prefixes).stream().anyMatch(this::isInOverlay)) {
                continue;
            }
            int longest = length(family);
            // An agent fills its IPv6 range with the last bits of its IPv4 subnet; see SubnetPool.
            int shortest = Math.max(
                    Math.min(longest, ranges.get(0).length() + 2),
                    longest
                            - ipv4.filter(any -> bits > 0)
                                    .map(pool -> 32 - pool.length())
                                    .orElse(bits));
            prefixes.add(
                    ipv4.filter(any -> ranges.get(0).length() <= longest)
                            .map(subnet -> Prefix.of(
                                    ranges.get(0)
                                            .subnet(
                                                    longest,
                                                    Integer.toUnsignedLong(
                                                            subnet.base().v4().bits()))
                                            .base(),
                                    shortest))
                            .filter(twin -> used.stream().noneMatch(twin::overlaps))
                            .or(() -> IntStream.rangeClosed(shortest, longest)
                                    .mapToObj(length -> free(ranges, length, used))
                                    .flatMap(Optional::stream)
                                    .findFirst())
                            .orElseThrow(
                                    () -> new IllegalArgumentException(
                                            ranges
                                                    + " has no free subnet; enlarge overlay-cidr, or run 'onlink remove' for hosts that are gone")));
        }
    }

    /** All searches start at the same place, so that large blocks stay free for pools. */
    private Optional<Prefix> free(List<Prefix> ranges, int length, List<Prefix> used) {
        return new SubnetPool(ranges, new PrefixLengths(length, length), List.of())
                .find(new NodeName(config.nodeName()), used);
    }

    private int length(Family family) {
        return config.autoSubnet().orElse(new PrefixLengths(24, 64)).of(family);
    }

    private boolean isInOverlay(Prefix prefix) {
        return config.overlay().stream().anyMatch(prefix::overlaps);
    }

    private void requireInOverlay(Prefix subnet) {
        if (config.overlay().stream().noneMatch(range -> range.contains(subnet))) {
            throw new IllegalArgumentException(subnet + " is not within overlay-cidr " + config.overlay());
        }
    }

    private Stream<Holder> all() {
        return Stream.of(live, absent, listed).flatMap(List::stream);
    }

    /** The hosts within a group's pool count as that group. */
    private Stream<Holder> others(String name) {
        Set<Prefix> pools = listed.stream()
                .filter(one -> name.endsWith("*") && one.name().equals(name))
                .flatMap(one -> one.prefixes().stream())
                .collect(Collectors.toSet());
        return all().filter(one -> !one.name().equals(name))
                .filter(one -> !one.name().startsWith(name.replace("*", ""))
                        || one.prefixes().stream().noneMatch(prefix -> prefix.isWithin(pools)));
    }

    private static <T> void refuse(Optional<T> obstacle, Function<T, String> why) {
        if (obstacle.isPresent()) {
            throw new IllegalArgumentException(why.apply(obstacle.get()));
        }
    }
}
