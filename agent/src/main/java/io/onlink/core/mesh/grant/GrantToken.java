package io.onlink.core.mesh.grant;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * A signed grant as it is sent and stored. Its contents are not trusted until an {@code Authority} has verified it. Not
 * secret.
 *
 * @param base64 the grant's bytes and the 64 bytes of the signature; empty if there is no grant
 */
public record GrantToken(String base64) {
    /** The most bytes in a signed grant without IPv6 subnets: the longest name, full lists, and the signature. */
    public static final int MAX_BYTES = 4 + 63 + 4 * Grant.MAX_NODE_IPS + 5 * Grant.MAX_SUBNETS + GrantToken.SIGNATURE;

    /** The most bytes that IPv6 subnets add to a signed grant, including the second signature that covers them. */
    public static final int MAX_IPV6_BYTES = 2 + 17 * Grant.MAX_IPV6_SUBNETS + GrantToken.SIGNATURE;

    /** The largest grant file, in characters. */
    public static final int MAX_FILE = 4096;

    /** Length of an Ed25519 signature (RFC 8032 section 5.1.6), in bytes. */
    public static final int SIGNATURE = 64;

    /** The token of a host that has no grant. */
    public static final GrantToken NONE = new GrantToken("");

    /** Wraps a signed grant; no bytes mean no grant. Throws {@link IllegalArgumentException} if it is too long. */
    public static GrantToken of(byte[] bytes) {
        int ipv6 = GrantCodec.ipv6Offset(bytes);
        int most = ipv6 > MAX_BYTES ? MAX_BYTES : ipv6 + MAX_IPV6_BYTES;
        if (bytes.length > most) {
            throw new IllegalArgumentException("a grant of " + bytes.length + " bytes is longer than " + most);
        }
        return bytes.length == 0 ? NONE : new GrantToken(Base64.getEncoder().encodeToString(bytes));
    }

    /**
     * Parses a grant file: one line of base64. Blank lines and lines that start with {@code #} are ignored.
     *
     * @param file the contents of the file
     * @throws IllegalArgumentException with a message such as "is not a grant file", to print after the file's name
     */
    public static GrantToken parse(String file) {
        List<String> lines = file.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (file.length() > MAX_FILE || lines.size() != 1) {
            throw new IllegalArgumentException("is not a grant file: it must contain one line of base64");
        }
        try {
            return of(Base64.getDecoder().decode(lines.get(0)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("is not a grant file: " + e.getMessage(), e);
        }
    }

    /** Returns the token that consists of the encoded grant {@code body} and the authority's signature of it. */
    public static GrantToken of(byte[] body, byte[] signature) {
        byte[] all = Arrays.copyOf(body, body.length + signature.length);
        System.arraycopy(signature, 0, all, body.length, signature.length);
        return of(all);
    }

    public boolean isNone() {
        return base64.isEmpty();
    }

    /** Returns the signed grant in its binary form; an empty array if there is no grant. */
    public byte[] bytes() {
        return Base64.getDecoder().decode(base64);
    }

    /** Returns the signed grant without its IPv6 subnets. These bytes are a valid token by themselves. */
    public byte[] ipv4Part() {
        byte[] bytes = bytes();
        return Arrays.copyOf(bytes, GrantCodec.ipv6Offset(bytes));
    }

    /** Returns whether the grant is valid for only one node key. This method does not verify the signature. */
    public boolean namesKey() {
        byte[] first = ipv4Part();
        try {
            return GrantCodec.decode(Arrays.copyOf(first, Math.max(0, first.length - SIGNATURE)))
                    .nodeKey()
                    .isPresent();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the end of the token, which has the IPv6 subnets and their signature; empty without IPv6 subnets. */
    public byte[] ipv6Part() {
        byte[] bytes = bytes();
        return Arrays.copyOfRange(bytes, GrantCodec.ipv6Offset(bytes), bytes.length);
    }
}
