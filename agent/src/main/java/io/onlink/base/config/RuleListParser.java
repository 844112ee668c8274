package io.onlink.base.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the access rules of one list, in their order. A comma separates rules, so {@code web:tcp/80,443} arrives here as two
 * values. The parser remembers the first value, so that its error for the second one can show both rules. Not thread-safe.
 */
public final class RuleListParser {
    private static final Pattern ONLY_PORT =
            Pattern.compile("(?i)((?:tcp/|udp/)?[0-9][0-9-]*(?:/tcp|/udp)?)(?:@(.+))?");

    private @Nullable AccessRule previous;

    /** Throws {@link IllegalArgumentException} with a message for people. */
    public AccessRule next(String text) {
        AccessRule first = previous;
        Matcher parts = ONLY_PORT.matcher(text);
        if (first == null || !first.ports().hasNumbers() || !parts.matches()) {
            // After a wrong rule, the source of a following port is unknown.
            previous = null;
            previous = AccessRule.parse(text);
            return previous;
        }
        String protocol = parts.group(1).contains("/")
                ? ""
                : ValueParser.lower(first.ports().protocol()) + "/";
        AccessRule.Hosts to = parts.group(2) == null ? first.to() : AccessRule.Hosts.parse(parts.group(2));
        AccessRule second = new AccessRule(first.from(), AccessRule.Ports.parse(protocol + parts.group(1)), to);
        throw new IllegalArgumentException("'" + text + "' is only a port; each port needs its own rule: "
                + (first.to().equals(AccessRule.Hosts.ALL) ? new AccessRule(first.from(), first.ports(), to) : first)
                + "," + second);
    }
}
