package io.onlink.core.mesh.member;

import io.onlink.core.mesh.NodeName;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One run of {@code onlink forget}. Each host carries it out once, so it has no effect on a host that returns and dies again.
 *
 * @param number 1 to {@value #MAX_NUMBER}; higher than those of the earlier runs that its host knew
 * @param names at least one
 * @param approval the authority's signature of the {@link #statement} in hexadecimal, or {@link KnownNode#NONE}
 */
public record Forgetting(long number, List<NodeName> names, String approval) {
    public static final long MAX_NUMBER = 1L << 62;

    public Forgetting {
        if (number < 1 || number > MAX_NUMBER || names.isEmpty() || !approval.matches("-|[0-9a-f]{128}")) {
            throw new IllegalArgumentException("a line is not NUMBER NAMES SIGNATURE");
        }
        names = List.copyOf(names);
    }

    /** The opposite of {@link #toString}; throws {@link IllegalArgumentException}. */
    public static Forgetting parse(String line) {
        String[] words = line.split(" ", 4);
        if (words.length != 3) {
            throw new IllegalArgumentException("a line is not NUMBER NAMES SIGNATURE");
        }
        return new Forgetting(
                Long.parseLong(words[0]),
                Stream.of(words[1].split(",", -1)).map(NodeName::new).toList(),
                words[2]);
    }

    /** What the authority signs. */
    public String statement() {
        return "forget " + content();
    }

    private String content() {
        return number + " " + names.stream().map(NodeName::text).collect(Collectors.joining(","));
    }

    /** One line of ASCII. */
    @Override
    public String toString() {
        return content() + " " + approval;
    }
}
