package io.onlink.feature.grants.command;

import io.onlink.base.error.Suggestions;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.GrantReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every grant passes this class, which decides what the authority signs and revokes, and keeps the {@link GrantList}.
 *
 * <h2>The life of a grant</h2>
 *
 * <pre>
 * invited    The grant is listed as valid, and holds its name and its subnets. It holds no address.
 * in use     Its host is a member. A member holds the address that it has, or is expected back at.
 * renewed    The same node key gets a further grant. The earlier grants stay valid.
 * renamed    The same node key gets a grant for another name. The old name is revoked when another host needs it.
 * replaced   The grants are revoked, and a new node key gets their subnets.
 * retired    The host has left or was forgotten. Its grant stays valid, because the host may have kept the mesh key.
 * revoked    The members refuse the name with that node key. The name and the subnets are free.
 * outdated   The mesh key was changed without the holder. The name and the subnets are free.
 * </pre>
 *
 * <p>The usual mistake is to take the newest entry for the true one. An invitation may never be used, and a signed
 * grant never expires. So only the members show which grant is in use, and only a revocation or a new mesh key ends a
 * grant. The hosts of a group such as {@code web-*} share one entry, so they use nothing up.
 *
 * <p>The methods change the list in memory only, and a refusal is an {@link IllegalArgumentException} with a message
 * for people. {@link GrantSession} carries out the {@link #revocations}, and then stores the list.
 */
public final class Granting {
    /** A group's pool has 2 to this power subnets (32), if they fit into a quarter of the overlay's range. */
    private static final int POOL_BITS = 5;

    /**
     * The authority allows this many removals under one mesh key. Agents keep only the last {@link
     * Exclusions#MAX_REMOVALS} removals, and the difference leaves room for the removal of stolen hosts.
     */
    private static final int MAX_PLANNED_REMOVALS = 200;

    private final MeshFacts mesh;
    private final GrantList list;

    /** This text follows each command that a refusal advises; see {@link AuthorityDirectory#option}. */
    private final String authorityOption;

    private final List<Holder> revocations = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * The values that the user requests for a grant.
     *
     * @param subnets empty if the authority is to choose the subnets
     */
    public record Wish(String name, List<Ipv4> addresses, List<Prefix> subnets, List<Prefix> lans) {}

    /** Brings the list up to date with the members and the mesh keys. */
    Granting(MeshFacts mesh, GrantList list, String authorityOption) {
        this.authorityOption = authorityOption;
        this.mesh = mesh;
        this.list = list;
        List<Holder> members = mesh.members();
        list.revive(grant -> members.stream().anyMatch(grant::isSameHolder));
        for (GrantList.Revoked one : List.copyOf(list.revoked)) {
            if (Collections.disjoint(one.meshKeys(), mesh.meshKeys())) {
                list.revoked.remove(one);
                if (one.grant().isGroup() && hostsOf(one.grant().name()).isEmpty()) {
                    endGroup(one.grant().name());
                }
            }
        }
    }

    /**
     * Adds to the list the grants that members use and that this authority has signed. The list can lack them after a
     * restore from an old backup. An added entry has only the subnets that its member uses, and the granted LANs.
     */
    void adoptGrantsInUse(Authority signer) {
        Set<List<?>> listed = new HashSet<>();
        list.valid.forEach(one -> listed.add(List.of(one.name(), one.key())));
        // A group's entry covers all its hosts, so none gets its own entry, even if it claims to be a lasting host.
        list.valid.stream()
                .filter(Holder::isGroup)
                .flatMap(group -> hostsOf(group.name()).stream())
                .forEach(host -> listed.add(List.of(host.name(), host.key())));
        for (Advertisement advert : mesh.adverts()) {
            String name = advert.name().text();
            if (advert.isEphemeral() || !advert.grant().namesKey() || listed.contains(List.of(name, advert.key()))) {
                continue;
            }
            Grant grant = signer.verify(advert.grant()).grant();
            if (grant != null
                    && grant.excess(name, advert.nodeIp(), advert.subnets(), advert.key())
                            .isEmpty()
                    && mesh.member(name).flatMap(Holder::key).equals(advert.key())) {
                List<Prefix> prefixes = new ArrayList<>(advert.subnets());
                grant.subnets().stream().filter(prefix -> !isInOverlay(prefix)).forEach(prefixes::add);
                list.add(new Holder(name, advert.key(), grant.nodeIps(), prefixes));
            }
        }
    }

    private boolean isInOverlay(Prefix prefix) {
        return mesh.config().overlay().stream().anyMatch(prefix::overlaps);
    }

    /** Returns the grants that the members must refuse before the list is stored, one for each name and node key. */
    List<Holder> revocations() {
        return List.copyOf(revocations);
    }

    /** Returns the warnings for the user that the decisions of this object have produced so far. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns whether a member or a valid grant has this name. */
    public boolean knows(String name) {
        return names().contains(name);
    }

    /** Returns whether a change of the mesh key has ended a grant of this host, or the pool of this removed group. */
    public boolean isOutdated(String name) {
        return list.outdated.stream().anyMatch(named(name));
    }

    /** Returns whether {@code onlink remove} has ended this group, and {@link #choosePool} has not listed it again. */
    public boolean isRemovedGroup(String group) {
        return isOutdated(group)
                || list.revoked.stream().anyMatch(one -> one.grant().name().equals(group));
    }

    /** Returns the names of the members and of the valid grants. */
    Set<String> names() {
        return Stream.concat(mesh.members().stream(), list.valid.stream())
                .map(Holder::name)
                .collect(Collectors.toSet());
    }

    /** Returns whether the host's name also has a valid grant for another node key. */
    boolean hasOtherKeys(Holder host) {
        return list.valid.stream().anyMatch(named(host.name()).and(one -> !one.isSameHolder(host)));
    }

    /** Returns a new node key whose placeholder no known host has. */
    NodeKeyPair newKey(RandomGenerator random) {
        FreeSpace space = new FreeSpace(mesh, list, authorityOption, any -> false);
        NodeKeyPair pair;
        do {
            pair = NodeKeyPair.generate(random);
        } while (!space.hasFreePlaceholder(pair.key()));
        return pair;
    }

    /**
     * Returns and lists a grant for a host with a new node key. A known name is accepted only at its known address, as
     * after a failed join or a reinstallation. Its earlier grants stay valid, so that a host that is off can return.
     */
    Holder invite(Wish wish, NodeKey key) {
        if (mesh.isLive(wish.name)) {
            throw new IllegalArgumentException(wish.name + " is a member; choose another name, or add --renew for a new"
                    + " grant of that host. If it was reinstalled or has died, add --replace");
        }
        revokeAliases(wish.name);
        List<Holder> earlier = Stream.concat(mesh.absent().stream(), list.valid.stream())
                .filter(named(wish.name))
                .toList();
        if (!earlier.isEmpty() && earlier.stream().allMatch(one -> !one.hasAny(wish.addresses))) {
            throw new IllegalArgumentException("the name " + wish.name + " is taken by a host at another address; add"
                    + " --renew if that host has moved, or --replace if it is gone for good");
        }
        return grantNewKey(wish, key, prefixesOf(wish.name, named(wish.name)), wish.name);
    }

    /** Revokes all grants of the name, and gives the name and its subnets to a new node key at any free address. */
    Holder replace(Wish wish, NodeKey key) {
        boolean removed = mesh.removals().stream()
                .anyMatch(removal -> removal.node().name().text().equals(wish.name));
        if (!knows(wish.name) && !isOutdated(wish.name) && !removed) {
            throw new IllegalArgumentException("no member and no listed grant has the name " + wish.name
                    + Suggestions.suggest(wish.name, new TreeSet<>(names()))
                    + "\nNothing was revoked. Check the name, or invite that host without --replace.");
        }
        Optional<Holder> member = mesh.member(wish.name);
        boolean heard = mesh.isLive(wish.name) && !mesh.silent().contains(wish.name);
        if (heard
                && !member.orElseThrow().hasAny(wish.addresses)
                && !member.get().hasPlaceholder()) {
            throw new IllegalArgumentException(wish.name + " is running at "
                    + member.get().addresses().get(0) + "; shut it down first, or give --renew if it is about to move");
        }
        return takeOver(wish.name, wish, key);
    }

    private Holder takeOver(String old, Wish wish, NodeKey key) {
        revokeAliases(old);
        List<Prefix> kept = prefixesOf(old, named(old));
        List<Prefix> used = mesh.member(old).map(Holder::prefixes).orElse(List.of());
        if (!used.isEmpty()) {
            // Keep only the subnets in use, because the old grant may cover a range that other hosts share.
            kept.removeIf(this::isInOverlay);
            kept.addAll(used);
        }
        revokeName(old);
        return grantNewKey(wish, key, kept, old);
    }

    private Holder grantNewKey(Wish wish, NodeKey key, List<Prefix> kept, String old) {
        return grant(
                wish, key, wish.subnets.isEmpty() ? kept : List.of(), named(old).or(named(wish.name)));
    }

    /** Gives a further grant to a host that keeps its name, its node key and its prefixes. */
    Holder renew(Wish wish, Optional<NodeKey> given) {
        if (!knows(wish.name) && !isOutdated(wish.name)) {
            Optional<Holder> there = GrantList.latest(mesh.members(), one -> one.hasAny(wish.addresses));
            throw new IllegalArgumentException(wish.name + " is no member; check the name, or "
                    + (there.isPresent()
                            ? "rename the host at that address with --rename "
                                    + there.get().name() + " in place of --renew"
                            : "invite that host without --renew"));
        }
        NodeKey key = keyOf(wish.name, given);
        if (list.isDisplaced(key)) {
            throw new IllegalArgumentException(wish.name + " has missed a change of the mesh key, and another host has"
                    + " got a part of its grant; give --replace in place of --renew");
        }
        return grantAgain(wish.name, wish, key);
    }

    /**
     * Gives the member {@code old} a grant for another name. The member keeps its node key, and runs on until it
     * installs the grant. If peers would not accept that key under the new name, the member is replaced instead, and
     * the grant is for {@code newKey}.
     */
    Holder rename(String old, Wish wish, Optional<NodeKey> given, NodeKey newKey) {
        Holder member = mesh.member(old)
                .orElseThrow(() -> new IllegalArgumentException(
                        old + " is no member; check the name, or invite the host without --rename"));
        NodeKey key = keyOf(old, given);
        Predicate<Holder> ofOtherKey = one -> !one.key().equals(Optional.of(key));
        if (mesh.isLive(wish.name)) {
            throw new IllegalArgumentException(wish.name + " is a member; choose another name");
        }
        revoke(named(wish.name).and(ofOtherKey).and(this::isAlias));
        if (mesh.member(wish.name).isPresent()
                || list.valid.stream().anyMatch(named(wish.name).and(ofOtherKey))) {
            throw new IllegalArgumentException("the name " + wish.name + " is taken by a host that is not running; if"
                    + " that host is gone for good, run 'onlink remove " + wish.name + " --keep-key" + authorityOption
                    + "' first");
        }
        // Replace the member if this key was removed under the new name, or if the member is behind shared NAT. There,
        // the old name would keep its routes for as long as the same key answers.
        if (member.hasPlaceholder() || mesh.removalOf(wish.name, Optional.of(key)) >= 0) {
            return takeOver(old, wish, newKey);
        }
        // Revoke the old name's grants for other keys, or an unused invitation could still claim the subnets.
        revoke(named(old).and(ofOtherKey));
        return grantAgain(old, wish, key);
    }

    /** Returns the node key of a present or former member. The key must be listed, or {@code given} by the user. */
    private NodeKey keyOf(String name, Optional<NodeKey> given) {
        Optional<NodeKey> inUse = mesh.member(name).flatMap(Holder::key);
        List<NodeKey> listed = Stream.concat(list.outdated.stream(), list.valid.stream())
                .filter(named(name))
                .flatMap(one -> one.key().stream())
                .toList();
        if (given.isPresent()) {
            if (!given.equals(inUse) && !listed.contains(given.get())) {
                throw new IllegalArgumentException(
                        name + " has another node key; if that host was reinstalled, invite it with --replace instead");
            }
            return given.get();
        }
        if (listed.isEmpty() || (inUse.isPresent() && !listed.contains(inUse.get()))) {
            throw new IllegalArgumentException("the authority has not listed the node key of " + name
                    + "; add --node-key, as 'onlink address --json' prints it on that host");
        }
        return inUse.orElse(listed.get(listed.size() - 1));
    }

    /**
     * Returns and lists a further grant for the node key of the host {@code old}. A running host also keeps its present
     * addresses, so that it can install the grant before it moves.
     */
    private Holder grantAgain(String old, Wish wish, NodeKey key) {
        Predicate<Holder> ofKey = one -> one.key().equals(Optional.of(key));
        Set<Ipv4> addresses = new LinkedHashSet<>(wish.addresses);
        if (mesh.isLive(old) && !mesh.silent().contains(old)) {
            mesh.member(old).orElseThrow().addresses().stream()
                    .filter(address -> !Placeholder.RANGE.contains(address))
                    .filter(address -> list.valid.stream().anyMatch(ofKey.and(one -> one.hasAny(List.of(address)))))
                    .forEach(addresses::add);
        }
        List<Ipv4> wanted = addresses.size() <= Grant.MAX_NODE_IPS_WITH_KEY ? List.copyOf(addresses) : wish.addresses;
        List<Prefix> kept = prefixesOf(old, ofKey);
        if (kept.isEmpty()) {
            // After a restore, the authority's host has a new node key and no subnet, so look up its name instead.
            kept = prefixesOf(old, named(old));
        }
        List<Holder> returning = list.outdated.stream().filter(ofKey).toList();
        Holder grant = grant(
                new Wish(wish.name, wanted, wish.subnets, wish.lans),
                key,
                kept,
                named(old).or(ofKey));
        // The invitation contains the mesh key, so the host's outdated grants become valid again.
        list.valid.addAll(
                0, returning.stream().filter(one -> !list.valid.contains(one)).toList());
        list.outdated.removeIf(ofKey);
        return grant;
    }

    /** Returns the prefixes of the latest matching grant. If it has no subnet, adds those of the named member. */
    private List<Prefix> prefixesOf(String name, Predicate<Holder> which) {
        List<Holder> grants = Stream.concat(list.outdated.stream(), list.valid.stream())
                .filter(which)
                .toList();
        // Skip the grants without a listed key. They were signed by hand, and may cover a range that hosts share.
        Optional<Holder> latest = GrantList.latest(grants, one -> one.key().isPresent());
        List<Prefix> prefixes = new ArrayList<>();
        latest.ifPresent(grant -> prefixes.addAll(grant.narrow(mesh.config()).prefixes()));
        if (prefixes.stream().noneMatch(this::isInOverlay)) {
            mesh.member(name).ifPresent(member -> prefixes.addAll(member.prefixes()));
        }
        return prefixes;
    }

    /** Checks a wish, adds missing subnets, and lists the grant. {@code own} matches the host's own entries. */
    private Holder grant(Wish wish, NodeKey key, List<Prefix> kept, Predicate<Holder> own) {
        FreeSpace space = new FreeSpace(mesh, list, authorityOption, own);
        List<Prefix> prefixes = prefixes(wish, kept, own);
        Holder grant = new Holder(wish.name, Optional.of(key), addresses(wish.addresses, key, space, own), prefixes);
        list.add(grant);
        return grant;
    }

    private List<Prefix> prefixes(Wish wish, List<Prefix> kept, Predicate<Holder> own) {
        FreeSpace space = new FreeSpace(mesh, list, authorityOption, own);
        List<Prefix> prefixes = new ArrayList<>(kept);
        wish.subnets.forEach(space::requireInOverlay);
        prefixes.addAll(wish.subnets);
        if (wish.subnets.isEmpty()) {
            space.addMissingFamilies(prefixes, 0);
        }
        // Skip the check for a subnet that a member was granted before. A stored list can have one
        // subnet under two names, and the member must still be able to renew.
        boolean isMember = mesh.members().stream().anyMatch(own);
        Set<Prefix> granted = Stream.concat(list.valid.stream(), revocations.stream())
                .filter(own)
                .flatMap(one -> one.narrow(mesh.config()).prefixes().stream())
                .collect(Collectors.toSet());
        for (Prefix prefix : prefixes) {
            if (space.isInOverlay(prefix) && !(isMember && prefix.isWithin(granted))) {
                space.checkSubnet(prefix);
            }
        }
        for (Prefix lan : wish.lans) {
            if (space.isInOverlay(lan)) {
                throw new IllegalArgumentException("the LAN " + lan + " overlaps overlay-cidr; give it as --subnet");
            }
            prefixes.add(lan);
        }
        return prefixes;
    }

    /**
     * Checks and returns the addresses for a grant. A host with a private address may be behind shared NAT, so its
     * {@link Placeholder} is added if the grant has room.
     */
    private List<Ipv4> addresses(List<Ipv4> wanted, NodeKey key, FreeSpace space, Predicate<Holder> own) {
        List<Ipv4> addresses = new ArrayList<>(wanted.stream().distinct().toList());
        for (Ipv4 address : addresses) {
            if (mesh.live().stream().noneMatch(own.and(member -> member.hasAny(List.of(address))))) {
                space.checkAddress(address);
            }
        }
        if (addresses.size() < Grant.MAX_NODE_IPS_WITH_KEY
                && addresses.stream().anyMatch(Ipv4::isPrivate)
                && space.hasFreePlaceholder(key)) {
            addresses.add(Placeholder.of(key));
        }
        return addresses;
    }

    /** Returns the granted subnets that the host needs as a setting, or none if it would choose them by itself. */
    List<Prefix> subnetsToSet(Holder grant) {
        FreeSpace space = new FreeSpace(mesh, list, authorityOption, any -> false);
        List<Prefix> subnets =
                grant.prefixes().stream().filter(this::isInOverlay).toList();
        boolean oneOfEachFamily =
                subnets.stream().map(Prefix::family).distinct().count() == subnets.size();
        boolean usualSize = subnets.stream().allMatch(one -> one.length() == space.subnetLength(one.family()));
        return mesh.config().hasChosenOverlay() && oneOfEachFamily && usualSize ? List.of() : subnets;
    }

    /**
     * Returns and lists the pool of a group such as {@code web-*}: the {@code given} prefixes, its earlier pool, or a
     * free range. The group's hosts share the pool, so a subnet is free again when its host is gone.
     */
    public Holder pool(String group, List<Prefix> given) {
        List<Holder> hosts = hostsOf(group);
        FreeSpace space =
                new FreeSpace(mesh, list, authorityOption, named(group).or(hosts::contains));
        given.forEach(space::requireInOverlay);
        List<Prefix> prefixes = new ArrayList<>(given);
        if (given.isEmpty()) {
            GrantList.latest(list.valid, named(group)).ifPresent(earlier -> prefixes.addAll(earlier.prefixes()));
        }
        space.addMissingFamilies(prefixes, POOL_BITS);
        prefixes.forEach(space::checkSubnet);
        Holder pool = new Holder(group, Optional.empty(), List.of(), prefixes);
        if (!list.valid.contains(pool)) {
            list.add(pool);
        }
        list.revoked.removeIf(one -> one.grant().name().equals(group));
        return pool;
    }

    /** Calls {@link #pool}, and makes the result the default for the group's tokens that name no pool. */
    public Holder choosePool(String group, List<Prefix> given) {
        Holder pool = pool(group, given);
        list.add(pool);
        return pool;
    }

    /** Returns whether the members use all subnets of the pool. */
    public boolean isFull(Holder pool) {
        Prefix first = pool.prefixes().get(0);
        long used =
                mesh.live().stream().filter(one -> one.overlaps(List.of(first))).count();
        int length = new FreeSpace(mesh, list, authorityOption, any -> false).subnetLength(first.family());
        return used >= Math.pow(2, length - first.length());
    }

    /** Returns a grant with a random name in the group. A token's holder is less trusted, so it chooses nothing. */
    Holder groupHost(Holder pool, Ipv4 address, NodeKey key) {
        FreeSpace space = new FreeSpace(mesh, list, authorityOption, any -> false);
        List<Ipv4> addresses = addresses(List.of(address), key, space, any -> false);
        Prefix first = pool.prefixes().get(0);
        if (isFull(pool)) {
            throw new IllegalArgumentException("the pool " + first + " of " + pool.name()
                    + " is full; for a larger one, run on the authority's host: onlink token create '" + pool.name()
                    + "' --subnet PREFIX");
        }
        String name = pool.name().replace("*", key.fingerprint().substring(4, 4 + GrantReport.RANDOM_END));
        return new Holder(name, Optional.of(key), addresses, pool.prefixes());
    }

    /** Returns the members that have a name of the group, and either a subnet of its pool or no subnet yet. */
    public List<Holder> hostsOf(String group) {
        List<Prefix> pool = list.valid.stream()
                .filter(named(group))
                .flatMap(one -> one.prefixes().stream())
                .toList();
        String start = group.replace("*", "");
        return mesh.members().stream()
                .filter(one -> one.name().startsWith(start)
                        && one.name().length() == start.length() + GrantReport.RANDOM_END
                        && (one.prefixes().isEmpty() || one.overlaps(pool))
                        && list.valid.stream().noneMatch(named(one.name())))
                .toList();
    }

    /** Revokes the listed grants of a host. For a group, records that the next mesh key will free the pool. */
    public void remove(String name) {
        if (name.endsWith("*")) {
            list.revoked.removeIf(one -> one.grant().name().equals(name));
            GrantList.latest(list.valid, named(name)).ifPresent(this::noteRevoked);
        } else if (Stream.concat(list.valid.stream(), list.outdated.stream()).anyMatch(named(name))) {
            revokeName(name);
        }
    }

    /** Revokes a host's grants, also those for its earlier names, because a thief could run it under any of them. */
    public void expel(String name) {
        Holder self = mesh.member(mesh.config().nodeName()).orElseThrow();
        List<Holder> all =
                Stream.concat(list.outdated.stream(), list.valid.stream()).toList();
        List<Holder> latest = all.stream()
                .filter(named(name).and(one -> !one.isSameHolder(self)))
                .filter(one -> GrantList.latest(all, one::isSameHolder).equals(Optional.of(one)))
                .toList();
        Predicate<Holder> ofThatHost = one -> latest.stream().anyMatch(one::isSameHolder);
        list.revive(ofThatHost);
        remove(name);
        revoke(ofThatHost);
    }

    private void revokeName(String name) {
        if (name.equals(mesh.config().nodeName())) {
            throw new IllegalArgumentException(name + " is this host, which has the authority; move the authority to"
                    + " another member, and run the command there. To leave with the key: onlink reset");
        }
        list.revive(named(name));
        revokeAliases(name);
        // Revoke the member's present node key too, because a list from a backup may lack it. A grant that names no key
        // ends with any revocation of its name.
        mesh.member(name)
                .filter(member ->
                        member.key().isPresent() || list.valid.stream().noneMatch(named(name)))
                .ifPresent(list.valid::add);
        if (mesh.member(name).isEmpty()
                && list.valid.stream().anyMatch(named(name).and(one -> one.key().isEmpty()))) {
            warnings.add("the authority does not know the node key of " + name + ". A grant that 'onlink authority sign"
                    + " --node-key' has made for it may work until the mesh key changes");
        }
        revoke(named(name));
    }

    /**
     * Prepares a name for another node key. It revokes the grants that renamed hosts still have for the name, and the
     * grants that the name's present holder has for other names.
     */
    private void revokeAliases(String name) {
        revoke(one ->
                isAlias(one) && (one.name().equals(name) || presentName(one).equals(name)));
    }

    /** Returns whether the grant's name differs from the {@link #presentName} of its host, as after a rename. */
    private boolean isAlias(Holder grant) {
        return !presentName(grant).equals(grant.name());
    }

    /** Returns the name of the member that has the grant's node key, or else the name last granted to that key. */
    private String presentName(Holder grant) {
        Optional<Holder> member = mesh.member(grant.name());
        if (member.isPresent() && (member.get().key().isEmpty() || grant.isSameHolder(member.get()))) {
            return grant.name();
        }
        return GrantList.latest(
                        Stream.concat(list.valid.stream(), mesh.members().stream())
                                .toList(),
                        grant::isSameHolder)
                .orElse(grant)
                .name();
    }

    private void revoke(Predicate<Holder> which) {
        List<Holder> grants = list.valid.stream().filter(which).toList();
        list.valid.removeAll(grants);
        for (Holder grant : grants) {
            if (revocations.stream().noneMatch(named(grant.name()).and(grant::isSameHolder))) {
                revocations.add(grant);
                noteRevoked(grant);
            }
        }
    }

    private void noteRevoked(Holder grant) {
        if (!mesh.meshKeys().isEmpty()) {
            list.revoked.add(new GrantList.Revoked(grant, mesh.meshKeys()));
        } else if (grant.isGroup()) {
            endGroup(grant.name());
        }
    }

    /** Frees a removed group's pool. The name stays listed, to tell a repeated removal from a mistyped group. */
    private void endGroup(String group) {
        if (list.valid.removeIf(named(group))) {
            list.outdated.add(new Holder(group, Optional.empty(), List.of(), List.of()));
        }
    }

    /**
     * Fails if the {@link #revocations} and {@code more} further removals would exceed {@link #MAX_PLANNED_REMOVALS}.
     * Agents could soon forget a revocation whose holder still has the mesh key, and it could claim its subnets again.
     */
    public void requireRoomForRemovals(int more) {
        List<Holder> earlier = list.revoked.stream()
                .map(GrantList.Revoked::grant)
                .filter(grant -> !grant.isGroup() && !revocations.contains(grant))
                .toList();
        int added = revocations.size() + more;
        if (earlier.isEmpty() || added == 0) {
            return;
        }
        int oldest = mesh.removalOf(earlier.get(0).name(), earlier.get(0).key());
        int since = Math.max(earlier.size(), oldest < 0 ? 0 : mesh.removals().size() - oldest);
        if (since + added > MAX_PLANNED_REMOVALS) {
            throw new IllegalArgumentException(
                    "the mesh has had " + since + " removals with the same mesh key, and" + " agents keep only "
                            + Exclusions.MAX_REMOVALS + "; run 'onlink key rotate" + authorityOption + "' first");
        }
    }

    /** Returns the valid grants that no member uses: those of retired and forgotten hosts, and unused invitations. */
    public List<Holder> unused() {
        Set<Object> inUse = new HashSet<>();
        for (Holder member : mesh.members()) {
            inUse.add(member.name());
            member.key().ifPresent(inUse::add);
        }
        // Skip the entries without a key: groups, and grants signed by hand. Their holders may get the mesh key later.
        List<Holder> hosts =
                list.valid.stream().filter(one -> one.key().isPresent()).toList();
        // A host that was just renamed is known only by its new name, so its node key keeps its other grants in use.
        hosts.stream()
                .filter(one -> inUse.contains(one.name()))
                .forEach(one -> one.key().ifPresent(inUse::add));
        return hosts.stream()
                .filter(one ->
                        !inUse.contains(one.name()) && !inUse.contains(one.key().orElse(null)))
                .toList();
    }

    /**
     * Frees the names and subnets of the grants whose holders have not got the new mesh key.
     *
     * @param unusedBefore the result of {@link #unused} before the change of the key began
     */
    public void meshKeyChanged(List<Holder> unusedBefore) {
        List<Holder> without = unused().stream().filter(unusedBefore::contains).toList();
        list.valid.removeAll(without);
        list.outdated.addAll(without);
    }

    /**
     * Adds a grant from {@code onlink authority sign} to the list, without any check. That command needs no agent.
     *
     * @return the names of the other holders whose prefixes the grant overlaps
     */
    public static List<String> signedByHand(GrantList list, Grant grant) {
        Optional<NodeKey> key = Stream.concat(list.outdated.stream(), list.valid.stream())
                .flatMap(one -> one.key().stream())
                .filter(one -> grant.nodeKey().equals(Optional.of(one.fingerprint())))
                .findFirst();
        Holder entry = new Holder(grant.node(), key, grant.nodeIps(), grant.subnets());
        list.add(entry);
        return list.valid.stream()
                .filter(one -> !one.name().equals(entry.name()) && !one.isSameHolder(entry))
                .filter(one -> one.overlaps(entry.prefixes()))
                .map(Holder::name)
                .distinct()
                .toList();
    }

    private static Predicate<Holder> named(String name) {
        return one -> one.name().equals(name);
    }
}
