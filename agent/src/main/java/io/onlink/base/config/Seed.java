package io.onlink.base.config;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import java.util.Optional;

/**
 * A node to join the mesh through.
 *
 * @param host an IPv4 address or a DNS name (RFC 1123 section 2.1), not resolved
 * @param port its gossip port, 1 to 65535
 */
public record Seed(String host, int port) {
    /** The port of a seed that is given without one. */
    public static final int DEFAULT_PORT = 5114;

    private static final int MAX_NAME_LENGTH = 253;
    private static final String LABEL = "[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?";

    /** No top-level domain is a number (RFC 3696 section 2). A resolver would read the name 101 as 0.0.0.101. */
    private static final String NUMERIC_END = "(.*\\.)?[0-9]+";

    public Seed {
        if (Ip.isMeant(host)) {
            Ipv4 address = Ipv4.parse(host);
            if (!address.isUnicast() && !address.isLoopback()) {
                throw new IllegalArgumentException(host + " cannot be the address of a node");
            }
        } else if (host.length() > MAX_NAME_LENGTH
                || host.matches(NUMERIC_END)
                || !host.matches(LABEL + "(\\." + LABEL + ")*\\.?")) {
            throw new IllegalArgumentException("'" + host + "' is neither an IPv4 address nor a DNS name");
        }
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("port " + port + " is not 1 to 65535");
        }
    }

    /**
     * Reads {@code host} or {@code host:port}, also within a URL.
     *
     * @throws IllegalArgumentException with a message for people
     */
    public static Seed parse(String given) {
        String text = ValueParser.hostAndPort(given);
        int colon = text.indexOf(':');
        if (colon < 0) {
            return new Seed(text, DEFAULT_PORT);
        }
        if (text.indexOf(':', colon + 1) >= 0) {
            throw new IllegalArgumentException("'" + text + "' is not host:port; IPv6 is not supported");
        }
        return new Seed(text.substring(0, colon), ValueParser.port(text.substring(colon + 1)));
    }

    /** The address; empty if the seed is given by name. */
    public Optional<Ipv4> address() {
        return Ip.isMeant(host) ? Optional.of(Ipv4.parse(host)) : Optional.empty();
    }

    /**
     * A warning for people if the host looks like a range of addresses, such as {@code 192.0.2.1-3}. That is a valid DNS name, and an
     * error would stop a host that joins through its other seeds.
     */
    public Optional<String> warning() {
        return host.matches("([0-9]+\\.){3}[0-9]+-[0-9]+")
                ? Optional.of(
                        "seed: ranges are not supported, so '" + host + "' counts as a DNS name; list each address")
                : Optional.empty();
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
