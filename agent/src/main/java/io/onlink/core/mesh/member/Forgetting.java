package io.onlink.core.mesh.member;

import io.onlink.core.mesh.NodeName;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The order from one call of {@code onlink forget}, which tells all hosts to stop expecting some lost hosts back. Each
 * host carries the order out once, so it has no effect on a forgotten host that returns and dies again.
 *
 * @param number the order's serial number, 1 to {@value #MAX_NUMBER}; above that of each order known to its issuer
 * @param names the hosts to forget, at least one
 * @param approval the authority's signature of the {@link #statement} in hexadecimal, or "-" if there is none
 */
public record Forgetting(long number, List<NodeName> names, String approval) {
    public static final long MAX_NUMBER = 1L << 62;

    public Forgetting {
        if (number < 1 || number > MAX_NUMBER || names.isEmpty() || !approval.matches("-|[0-9a-f]{128}")) {
            throw new IllegalArgumentException("a line is not NUMBER NAMES SIGNATURE");
        }
        names = List.copyOf(names);
    }

    /** Parses a line that {@link #toString} has written, or throws {@link IllegalArgumentException}. */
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

    /** Returns the text that the authority signs to approve this order. */
    public String statement() {
        return "forget " + content();
    }

    private String content() {
        return number + " " + names.stream().map(NodeName::text).collect(Collectors.joining(","));
    }

    /** Returns {@code NUMBER NAMES SIGNATURE} as one line of ASCII, which {@link #parse} reads. */
    @Override
    public String toString() {
        return content() + " " + approval;
    }
}
