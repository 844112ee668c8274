package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.ServiceNames;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's name. It should be unique in the mesh. */
public final class NodeName implements Comparable<NodeName> {
    /** Longest name, in characters: a DNS label (RFC 1035 section 2.3.4). */
    public static final int MAX_LENGTH = 63;

    /** The DNS suffix {@code .onlink}, with which programs resolve a node's name, as in {@code web1.onlink}. */
    public static final String DOMAIN = ServiceNames.DOMAIN;

    private final String text;

    /**
     * The hash code is cached, because every pass uses names as hash keys, and reading the text misses the CPU cache.
     */
    private final int hash;

    /**
     * Creates a node name, and checks its syntax.
     *
     * @param text 1 to 63 characters of {@code A-Z a-z 0-9 . _ -}, safe in logs and metric labels
     * @throws IllegalArgumentException if the text is invalid, with a message for the user
     */
    public NodeName(String text) {
        if (text.isEmpty() || text.length() > MAX_LENGTH || !text.chars().allMatch(NodeName::allowed)) {
            throw new IllegalArgumentException("a node name has 1 to " + MAX_LENGTH
                    + " characters of A-Z a-z 0-9 . _ - , not '" + printable(text) + "'");
        }
        this.text = text;
        // Spread the hashes of names such as node1 and node2, which would cluster in the table of Map.copyOf.
        this.hash = text.hashCode() * 0x9e3779b9;
    }

    public String text() {
        return text;
    }

    /** Returns the node's name up to the first dot, such as {@code web1} for {@code web1.example.com}. */
    public String firstLabel() {
        return text.split("\\.", 2)[0];
    }

    /**
     * Returns which of the node names a user can mean by typing {@code word}. That is the name that equals the word,
     * with or without {@code .onlink}. If there is none, the result has all names with the word before their first dot.
     */
    public static List<NodeName> called(String word, Collection<NodeName> names) {
        String bare = word.endsWith(DOMAIN) ? word.substring(0, word.length() - DOMAIN.length()) : word;
        List<NodeName> exact = names.stream()
                .filter(name -> word.equals(name.text) || bare.equals(name.text))
                .limit(1)
                .toList();
        return exact.isEmpty()
                ? names.stream()
                        .filter(name -> name.firstLabel().equals(word))
                        .distinct()
                        .toList()
                : exact;
    }

    private static boolean allowed(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '_'
                || c == '-';
    }

    private static String printable(String text) {
        String start = text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "..." : text;
        return start.replaceAll("[^\\x20-\\x7e]", "?");
    }

    @Override
    public int compareTo(NodeName other) {
        return text.compareTo(other.text);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeName name && name.hash == hash && name.text.equals(text);
    }

    @Override
    public String toString() {
        return text;
    }

    /** Returns an {@code onlink set} command that ends a name conflict, by a new name such as {@code web-192-0-2-1}. */
    public String renaming(Ipv4 address) {
        String end = "-" + address.toString().replace('.', '-');
        String label = firstLabel();
        return "onlink set --force node-name=" + label.substring(0, Math.min(label.length(), MAX_LENGTH - end.length()))
                + end;
    }
}
