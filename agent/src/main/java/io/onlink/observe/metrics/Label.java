package io.onlink.observe.metrics;

import io.onlink.gossip.swim.Message;
import io.onlink.status.PairStatus;
import io.onlink.status.PathVerdict;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A label of a metric.
 *
 * @param values all possible values; empty if they are not known in advance
 */
record Label(String name, List<String> values) {
    /** Replaces every value that is not listed. */
    static final String OTHER = "other";

    boolean isOpen() {
        return values.isEmpty();
    }

    boolean allows(String value) {
        return isOpen() || values.contains(value);
    }

    static Label of(String name, String... values) {
        return new Label(name, List.of(values));
    }

    static Label open(String name) {
        return new Label(name, List.of());
    }

    static Label peer() {
        return open("peer");
    }

    static Label verdict() {
        return new Label(
                "verdict",
                Arrays.stream(PathVerdict.values()).map(PathVerdict::label).toList());
    }

    static Label encryption() {
        return new Label(
                "state",
                Arrays.stream(PairStatus.Kind.values())
                        .map(PairStatus.Kind::label)
                        .toList());
    }

    static Label messageKind() {
        return new Label(
                "type",
                Arrays.stream(Message.Kind.values())
                        .map(kind -> kind.name().toLowerCase(Locale.ROOT))
                        .toList());
    }

    static Label direction() {
        return of("direction", "receive", "transmit");
    }

    /** The most common errors. All others are {@value #OTHER}. */
    static Label errno() {
        return of(
                "errno",
                "EEXIST",
                "EINVAL",
                "ENETDOWN",
                "ENETUNREACH",
                "ENOBUFS",
                "ENODEV",
                "EOPNOTSUPP",
                "EPERM",
                "ESRCH",
                OTHER);
    }
}
