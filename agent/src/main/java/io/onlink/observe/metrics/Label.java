package io.onlink.observe.metrics;

import io.onlink.core.gossip.swim.Message;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PathVerdict;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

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

    private static <T> Label ofAll(String name, T[] constants, Function<T, String> value) {
        return new Label(name, Arrays.stream(constants).map(value).toList());
    }

    static Label verdict() {
        return ofAll("verdict", PathVerdict.values(), PathVerdict::label);
    }

    static Label encryption() {
        return ofAll("state", PairStatus.Kind.values(), PairStatus.Kind::label);
    }

    static Label messageKind() {
        return ofAll("type", Message.Kind.values(), kind -> kind.name().toLowerCase(Locale.ROOT));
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
