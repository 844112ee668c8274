package io.onlink.base.config;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the value of a setting. An invalid one throws an IllegalArgumentException that says why. */
final class ValueParser {
    private static final Duration MIN_DURATION = Duration.ofSeconds(1);
    private static final Duration MAX_DURATION = Duration.ofHours(1);
    private static final Duration MAX_AGE = Duration.ofDays(7);
    private static final Pattern DURATION = Pattern.compile("([0-9]{1,8})(ms|s|m|h)");

    private static final Set<String> YES = Set.of("true", "yes", "on", "y", "1");
    private static final Set<String> NO = Set.of("false", "no", "off", "n", "0");
    private static final Set<Setting> CAN_BE_OFF =
            Set.of(Setting.HTTP, Setting.GUARD, Setting.ENCRYPT, Setting.DIRECT, Setting.RELAY, Setting.ACCESS);
    private static final Set<Setting> CAN_BE_NEVER = Set.of(Setting.UDP, Setting.WIREGUARD, Setting.NEXTHOPS);

    /** The longest node name, in characters. A host name may have one more. */
    static final int MAX_NODE_NAME = 63;

    /** A mesh of this size has about 200,000 such time series in total, which is little for one Prometheus. */
    private static final int AUTO_PEER_SERIES = 128;

    /** The prefix lengths for {@code auto}. */
    static final PrefixLengths AUTO_LENGTHS = new PrefixLengths(24, 64);

    /** IFNAMSIZ in linux/if.h, without the final zero. */
    private static final int MAX_LINK_NAME = 15;

    /** sun_path in linux/un.h holds 107 bytes and a zero; "/onlink.sock" needs 12 of them. */
    private static final int MAX_RUN_DIR = 95;

    private ValueParser() {}

    /**
     * The value as the documentation writes it: {@code True} becomes {@code true}, {@code 50%} becomes {@code 50}. Anything
     * else is returned as it is.
     */
    static String plain(Setting setting, String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        boolean no = NO.contains(lower) || lower.equals("never");
        return switch (setting.placeholder()) {
            case "BOOLEAN" -> YES.contains(lower) ? "true" : no ? "false" : text;
            case "PERCENT" -> text.replaceFirst("\\s*%$", "");
            case "TIME" -> lower.equals("0") ? "0s" : lower.replace(" ", "");
            // These are case-sensitive, except for the word none.
            case "NAME", "FILE", "DIR", "PATH", "HOST[:PORT]", "RULE" ->
                lower.equals("none") && setting.defaultText().endsWith(lower) ? lower : text;
            // YAML 1.1 reads off as false, so that templates write false.
            default ->
                no && CAN_BE_OFF.contains(setting) ? "off" : no && CAN_BE_NEVER.contains(setting) ? "never" : lower;
        };
    }

    /** Removes what surrounds {@code host:port} in a URL: {@code http://}, a final slash and brackets around the host. */
    static String hostAndPort(String text) {
        return text.replaceFirst("^[A-Za-z]+://", "").replaceFirst("/$", "").replaceFirst("^\\[([^:\\]]*)]", "$1");
    }

    static String nodeName(String text) {
        if (!text.matches("[A-Za-z0-9._-]{1," + MAX_NODE_NAME + "}")) {
            throw bad(text, "is not 1 to 63 characters of A-Z a-z 0-9 . _ -");
        }
        return text;
    }

    static String networkName(String text) {
        if (!text.matches("[A-Za-z0-9._-]{1,15}")) {
            throw bad(text, "is not a name of 1 to 15 characters of A-Z a-z 0-9 . _ -");
        }
        return text;
    }

    static Ipv4 nodeIp(String text) {
        if (text.indexOf(':') != text.lastIndexOf(':')) {
            throw bad(text, "is not an IPv4 address; nodes reach each other over IPv4, also if their subnets are IPv6");
        }
        Ipv4 address = Ipv4.parse(text);
        if (!address.isUnicast()) {
            throw bad(text, "is not an address that peers can reach: it is loopback, multicast or reserved");
        }
        return address;
    }

    static Ipv4 listenAddress(String text) {
        Ipv4 address = Ipv4.parse(text.equals("localhost") ? "127.0.0.1" : text);
        if (!address.isUnicast() && !address.isLoopback() && !address.equals(Ipv4.ANY)) {
            throw bad(text, "is not an address to listen on");
        }
        return address;
    }

    static Prefix subnet(String text) {
        if (text.startsWith("auto")) {
            throw bad(text, "cannot be combined with other subnets");
        }
        return Prefix.parse(text);
    }

    /** The prefix length of a subnet that the agent chooses. */
    static int autoSubnet(String text) {
        return text.equals("auto")
                ? AUTO_LENGTHS.ipv4()
                : number(text.replaceFirst("^auto/", ""), 1, 128)
                        .orElseThrow(
                                () -> bad(
                                        text,
                                        "is neither auto nor auto with a prefix length, such as auto/26 for IPv4 or auto/80 for IPv6"));
    }

    static int port(String text) {
        return number(text, 1, 65535).orElseThrow(() -> bad(text, "is not a port, 1 to 65535"));
    }

    static int prefixLength(String text) {
        return number(text, 0, 128)
                .orElseThrow(() -> bad(text, "is not a prefix length, 0 to 32 for IPv4 or 33 to 128 for IPv6"));
    }

    static int percentage(String text) {
        return number(text, 1, 100).orElseThrow(() -> bad(text, "is not a percentage, 1 to 100"));
    }

    static int pairs(String text) {
        return number(text, 0, 10_000).orElseThrow(() -> bad(text, "is not a number of pairs, 0 to 10000"));
    }

    /** The largest number of peers with which each has its own metrics. */
    static int peerSeries(String text) {
        return text.equals("auto")
                ? AUTO_PEER_SERIES
                : number(text, 0, 10_000).orElseThrow(() -> bad(text, "is neither auto nor 0 to 10000 peers"));
    }

    static OptionalInt mtu(String text) {
        // Minimum: RFC 791 section 3.2. Maximum: what ipip accepts (net/ipv4/ip_tunnel.c).
        OptionalInt mtu = number(text, 68, 65508);
        if (mtu.isEmpty() && !text.equals("auto")) {
            throw bad(text, "is neither auto nor 68 to 65508 bytes");
        }
        return mtu;
    }

    static String linkName(String text) {
        boolean dots = text.equals(".") || text.equals("..");
        if (dots || text.length() > MAX_LINK_NAME || !text.matches("[A-Za-z0-9._-]+")) {
            throw bad(text, "is not an interface name: 1 to " + MAX_LINK_NAME + " characters of A-Z a-z 0-9 . _ -");
        }
        return text;
    }

    /** An interface name. Refuses words such as "yes", which would create a bridge of that name. */
    static String bridge(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (YES.contains(lower) || NO.contains(lower) || lower.equals("null")) {
            throw bad(text, "is neither an interface name, such as mybr0, nor none");
        }
        return linkName(text);
    }

    /** Zero, or 1 s to a week. */
    static Duration age(String text) {
        Duration age = time(text);
        if (!age.isZero() && (age.compareTo(MIN_DURATION) < 0 || age.compareTo(MAX_AGE) > 0)) {
            throw bad(text, "is neither 0s nor between 1s and 168h");
        }
        return age;
    }

    static Duration duration(String text) {
        Duration duration = time(text);
        if (duration.compareTo(MIN_DURATION) < 0 || duration.compareTo(MAX_DURATION) > 0) {
            throw bad(text, "is not between 1s and 1h");
        }
        return duration;
    }

    private static Duration time(String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw bad(text, "is not a time such as 1500ms, 60s, 5m or 1h");
        }
        long count = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            default -> Duration.ofHours(count);
        };
    }

    static boolean bool(String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw bad(text, "is neither true nor false");
        }
        return text.equals("true");
    }

    static Path absolute(String text) {
        Path path = path(text);
        if (!path.isAbsolute()) {
            throw bad(text, "is not an absolute path");
        }
        return path;
    }

    static Path runDir(String text) {
        Path path = absolute(text);
        int length = path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > MAX_RUN_DIR) {
            throw bad(text, "has " + length + " bytes; the path of a unix socket leaves room for " + MAX_RUN_DIR);
        }
        return path;
    }

    static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw bad(text, "is not a path");
        }
    }

    /** Parses an enum constant in lower case. */
    static <E extends Enum<E>> E choice(Class<E> type, String text) {
        List<String> names =
                Arrays.stream(type.getEnumConstants()).map(ValueParser::lower).toList();
        if (!names.contains(text)) {
            throw bad(text, "is not " + String.join(" or ", names));
        }
        return type.getEnumConstants()[names.indexOf(text)];
    }

    static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static OptionalInt number(String text, int min, int max) {
        if (!text.matches("[0-9]{1,6}")) {
            return OptionalInt.empty();
        }
        int number = Integer.parseInt(text);
        return number < min || number > max ? OptionalInt.empty() : OptionalInt.of(number);
    }

    private static IllegalArgumentException bad(String text, String reason) {
        return new IllegalArgumentException("'" + text + "' " + reason);
    }
}
