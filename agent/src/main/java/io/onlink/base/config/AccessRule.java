package io.onlink.base.config;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.ServiceNames;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One value of the setting {@code allow}: {@code FROM:PORT[@TO]}.
 *
 * @param to {@link Hosts#ALL} if the rule has no TO
 */
public record AccessRule(Hosts from, Ports ports, Hosts to) {
    /** The largest number of rules. */
    public static final int MAX_RULES = 64;

    /**
     * A pattern for node names, or a prefix.
     *
     * @param pattern {@code *} stands for any characters; empty for a prefix
     */
    public record Hosts(String pattern, Optional<Prefix> prefix) {
        public static final Hosts ALL = new Hosts("*", Optional.empty());

        /** Throws {@link IllegalArgumentException} with a message for people. */
        public static Hosts parse(String text) {
            if (text.contains("/")) {
                return new Hosts("", Optional.of(Prefix.parse(text)));
            } else if (Ip.isMeant(text)) {
                return at(Ip.parse(text));
            } else if (!text.matches("[A-Za-z0-9._*-]{1," + ValueParser.MAX_NODE_NAME + "}")) {
                throw new IllegalArgumentException(
                        "'" + text + "' is neither a prefix nor a name of 1 to 63 characters of A-Z a-z 0-9 . _ - *");
            }
            return new Hosts(text, Optional.empty());
        }

        /** Parses the TO of a rule. It can be longer than a node name, because a service has the ending .onlink. */
        static Hosts parseTarget(String text) {
            Hosts target = new Hosts(text, Optional.empty());
            boolean isService =
                    text.matches("[A-Za-z0-9._-]+") && target.service().isPresent();
            return isService ? target : parse(text);
        }

        /** The host with this name. Empty if a rule would read the name as an address. */
        public static Optional<Hosts> named(String name) {
            return Ip.isMeant(name) ? Optional.empty() : Optional.of(new Hosts(name, Optional.empty()));
        }

        public static Hosts at(Ip address) {
            return new Hosts("", Optional.of(Prefix.of(address, address.family().bits())));
        }

        /** Whether the pattern covers the whole name. Case matters, as it does for node names and grants. A prefix covers no name. */
        public boolean covers(String name) {
            String[] parts = pattern.split("\\*", -1);
            if (parts.length == 1 || !name.startsWith(parts[0])) {
                return prefix.isEmpty() && name.equals(pattern);
            }
            // A regular expression could take exponential time.
            int end = parts[0].length();
            for (int i = 1; i < parts.length - 1; i++) {
                int found = name.indexOf(parts[i], end);
                if (found < 0) {
                    return false;
                }
                end = found + parts[i].length();
            }
            return name.substring(end).endsWith(parts[parts.length - 1]);
        }

        /** The service that a pattern such as {@code db.onlink} names. */
        public Optional<String> service() {
            return Optional.of(ServiceNames.withoutDomain(pattern))
                    .filter(name -> name.length() < pattern.length() && ServiceNames.isName(name));
        }

        /** Whether the prefix contains the address. A pattern contains no address. */
        public boolean contains(Ip address) {
            return prefix.filter(one -> one.contains(address)).isPresent();
        }

        @Override
        public String toString() {
            return prefix.map(Prefix::toString).orElse(pattern);
        }
    }

    /** ICMP includes ICMPv6. */
    public enum Protocol {
        TCP,
        UDP,
        ICMP,
        ALL
    }

    /** A protocol with a range of destination ports, 0 to 65535. Both ends are 0 for a protocol without ports. */
    public record Ports(Protocol protocol, int first, int last) {
        public static final Ports ICMP = of(Protocol.ICMP, 0);
        public static final Ports ALL = of(Protocol.ALL, 0);

        private static final Pattern RANGE = Pattern.compile("(tcp|udp)/([0-9]+)(?:-([0-9]+))?");

        public static Ports of(Protocol protocol, int port) {
            return new Ports(protocol, port, port);
        }

        /** Throws {@link IllegalArgumentException} with a message for people. */
        public static Ports parse(String text) {
            String lower = text.toLowerCase(Locale.ROOT);
            if (lower.equals("icmp") || lower.equals("all")) {
                return lower.equals("all") ? ALL : ICMP;
            }
            // Docker, ufw and firewalld write the protocol last.
            Matcher range = RANGE.matcher(lower.replaceFirst("^([0-9-]+)/(tcp|udp)$", "$2/$1"));
            if (!range.matches()) {
                throw new IllegalArgumentException(
                        "the port '" + text + "' is not tcp/N, udp/N, a range such as tcp/8000-8099, icmp or all");
            }
            int first = ValueParser.port(range.group(2));
            int last = range.group(3) == null ? first : ValueParser.port(range.group(3));
            if (last < first) {
                throw new IllegalArgumentException("the range '" + text + "' must begin with its lower port");
            }
            return new Ports(ValueParser.choice(Protocol.class, range.group(1)), first, last);
        }

        public boolean hasNumbers() {
            return protocol == Protocol.TCP || protocol == Protocol.UDP;
        }

        public boolean contains(Ports other) {
            return protocol == Protocol.ALL
                    || (protocol == other.protocol && first <= other.first && other.last <= last);
        }

        @Override
        public String toString() {
            return ValueParser.lower(protocol) + (hasNumbers() ? "/" + first : "") + (last > first ? "-" + last : "");
        }
    }

    /**
     * Parses the access rules of one list, in their order. A comma separates rules, so {@code web:tcp/80,443} arrives here as two
     * values. The parser remembers the first value, so that its error for the second one can show both rules. Not thread-safe.
     */
    public static final class ListParser {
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
                previous = parse(text);
                return previous;
            }
            String protocol = parts.group(1).contains("/")
                    ? ""
                    : ValueParser.lower(first.ports().protocol()) + "/";
            Hosts to = parts.group(2) == null ? first.to() : Hosts.parseTarget(parts.group(2));
            AccessRule second = new AccessRule(first.from(), Ports.parse(protocol + parts.group(1)), to);
            throw new IllegalArgumentException("'" + text + "' is only a port; each port needs its own rule: "
                    + (first.to().equals(Hosts.ALL) ? new AccessRule(first.from(), first.ports(), to) : first)
                    + "," + second);
        }
    }

    /** Throws {@link IllegalArgumentException} with a message that names the wrong part and shows a correct rule. */
    public static AccessRule parse(String text) {
        try {
            String[] parts = text.split("@", 2);
            int colon = parts[0].lastIndexOf(':');
            if (colon < 0) {
                throw new IllegalArgumentException("it needs a source and a port");
            } else if (text.endsWith(":") && parts.length == 1) {
                throw new IllegalArgumentException("the port must follow the colon, without a space");
            }
            Ports ports = Ports.parse(parts[0].substring(colon + 1));
            Hosts from = Hosts.parse(parts[0].substring(0, colon));
            AccessRule rule = new AccessRule(from, ports, parts.length == 1 ? Hosts.ALL : Hosts.parseTarget(parts[1]));
            if (Stream.of(Family.values()).noneMatch(rule::has)) {
                throw new IllegalArgumentException("it mixes IPv4 and IPv6");
            }
            return rule;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is no rule like web-*:tcp/5432@db-* or 10.50.2.0/24:all: " + e.getMessage(), e);
        }
    }

    /** Whether the rule can match packets of this family. */
    public boolean has(Family family) {
        return Stream.concat(from.prefix.stream(), to.prefix.stream()).allMatch(prefix -> prefix.family() == family);
    }

    @Override
    public String toString() {
        return from + ":" + ports + (to.equals(Hosts.ALL) ? "" : "@" + to);
    }
}
