package io.onlink.feature.grants.command;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.Grant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A host or group with its node key, addresses and prefixes. It describes either a grant or a member.
 *
 * @param name the name of a host, or of a group such as {@code web-*}
 * @param key the node key; empty for a group, or if it is unknown
 * @param prefixes subnets and LANs, or the pool of a group
 */
public record Holder(String name, Optional<NodeKey> key, List<Ipv4> addresses, List<Prefix> prefixes) {
    public Holder {
        addresses = addresses.stream().distinct().sorted().toList();
        prefixes = prefixes.stream().distinct().sorted().toList();
    }

    /** Parses the output of {@link #toString}. Throws {@link IllegalArgumentException} for an invalid line. */
    static Holder parse(String line) {
        String[] words = line.strip().split("\\s+", -1);
        if (words.length != 4) {
            throw new IllegalArgumentException("a line does not have the form NAME KEY ADDRESSES PREFIXES");
        }
        return new Holder(
                words[0],
                values(words[1]).map(NodeKey::parse).findFirst(),
                values(words[2]).map(Ipv4::parse).toList(),
                values(words[3]).map(Prefix::parse).toList());
    }

    private static Stream<String> values(String word) {
        return word.equals("-") ? Stream.empty() : Stream.of(word.split(",", -1));
    }

    /** Returns whether the text is the name of a group, such as {@code web-*}. */
    public static boolean isGroup(String text) {
        return text.matches("[\\w.-]+\\*");
    }

    boolean isGroup() {
        return name.endsWith("*");
    }

    /** Returns whether both holders have the same node key or, if neither has a key, the same name. */
    boolean isSameHolder(Holder other) {
        return key.equals(other.key) && (key.isPresent() || name.equals(other.name));
    }

    boolean hasAny(List<Ipv4> others) {
        return !Collections.disjoint(addresses, others);
    }

    /** Returns whether all addresses are {@link Placeholder}s. For a member, that means it is behind shared NAT. */
    boolean hasPlaceholder() {
        return addresses.stream().allMatch(Placeholder.RANGE::contains);
    }

    boolean overlaps(List<Prefix> others) {
        return prefixes.stream().anyMatch(prefix -> others.stream().anyMatch(prefix::overlaps));
    }

    /**
     * Returns this holder without the prefixes that cover a whole range of the overlay. Such a grant lets its host
     * choose any subnet, so it reserves none. A group keeps all its prefixes.
     */
    Holder narrow(Config config) {
        List<Prefix> parts = prefixes.stream()
                .filter(prefix -> isGroup() || config.overlay().stream().noneMatch(prefix::contains))
                .toList();
        return parts.size() == prefixes.size() ? this : new Holder(name, key, addresses, parts);
    }

    /** Converts this holder to an unsigned grant. Throws {@link IllegalArgumentException} for invalid values. */
    public Grant grant() {
        return new Grant(name, addresses, prefixes, key.map(NodeKey::fingerprint));
    }

    @Override
    public String toString() {
        return name
                + Stream.of(key.stream().toList(), addresses, prefixes)
                        .map(values -> values.isEmpty()
                                ? " -"
                                : values.stream().map(Object::toString).collect(Collectors.joining(",", " ", "")))
                        .collect(Collectors.joining());
    }
}
