package io.onlink.linux.model;

import java.util.List;

/**
 * What a carrier's packets look like between two node IPs.
 *
 * @param protocol IP protocol number
 * @param port UDP destination port; 0 for other protocols
 */
public record Outer(int protocol, int port) {
    /** RFC 2003. */
    public static final Outer IPIP = new Outer(4, 0);

    /** RFC 4213 section 3. */
    public static final Outer SIT = new Outer(41, 0);

    /** RFC 2784. */
    public static final Outer GRE = new Outer(47, 0);

    /** IPIP in UDP, ip-fou(8). */
    public static final Outer FOU = new Outer(17, 5117);

    /** The link {@value Device#WIREGUARD_LINK}. */
    public static final Outer WIREGUARD = new Outer(17, 5118);

    /** RFC 4303. */
    public static final Outer ESP = new Outer(50, 0);

    /** All that any carrier sends unencrypted. */
    public static final List<Outer> ALL = List.of(IPIP, SIT, GRE, FOU);

    @Override
    public String toString() {
        String name = equals(IPIP) ? " (IPIP)" : equals(GRE) ? " (GRE)" : equals(ESP) ? " (ESP)" : "";
        return port == 0 ? "IP protocol " + protocol + name : "UDP port " + port;
    }
}
