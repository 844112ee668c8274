package io.onlink.core.mesh.grant;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Converts a grant to and from its binary form, which is also what the authority signs. The first part has: version 1;
 * length and text of the name; count and addresses of node IPs; count and prefixes (address, length) of subnets. Each
 * count and length is one octet. Equal grants have equal bytes.
 *
 * <p>IPv6 subnets are in a second part: version 2; count and prefixes. It follows the signature of the first part.
 * The second part's signature covers everything before it.
 *
 * <p>A node key is encoded as five more node IPs, 224.x.x.x to 228.x.x.x, each with three bytes of its fingerprint. No
 * host can have these addresses, and the signature covers them, so nobody can take the key out of the grant.
 *
 * <p>The list of subnets is never empty, so a grant without IPv4 subnets has 0.0.0.0/32 in its first part.
 */
public final class GrantCodec {
    private static final int VERSION = 1;
    private static final int IPV6_VERSION = 2;

    /** An unusable subnet that stands for "no IPv4 subnets" in a grant's first part. */
    private static final List<Prefix> NO_IPV4 = List.of(new Prefix(Ipv4.ANY, 32));

    private static final int FIRST_KEY_OCTET = 224;

    private GrantCodec() {}

    /** Encodes everything in the grant except its IPv6 subnets. The result has no signature yet. */
    public static byte[] encode(Grant grant) {
        ByteBuffer out = ByteBuffer.allocate(GrantToken.MAX_BYTES);
        out.put((byte) VERSION);
        out.put((byte) grant.node().length());
        out.put(grant.node().getBytes(StandardCharsets.US_ASCII));
        out.put((byte) (grant.nodeIps().size() + (grant.nodeKey().isPresent() ? Grant.KEY_ENTRIES : 0)));
        grant.nodeIps().forEach(ip -> out.put(ip.bytes()));
        grant.nodeKey().map(HexFormat.of()::parseHex).ifPresent(key -> {
            for (int i = 0; i < Grant.KEY_ENTRIES; i++) {
                out.put((byte) (FIRST_KEY_OCTET + i)).put(key, 3 * i, 3);
            }
        });
        List<Prefix> subnets = Family.IPV4.among(grant.subnets());
        write(subnets.isEmpty() ? NO_IPV4 : subnets, out);
        return Arrays.copyOf(out.array(), out.position());
    }

    /**
     * Returns {@code signed}, the grant's encoded and signed IPv4 part, followed by the grant's encoded IPv6 subnets.
     * The authority must still sign the result.
     */
    public static byte[] appendIpv6(byte[] signed, Grant grant) {
        ByteBuffer out = ByteBuffer.allocate(signed.length + GrantToken.MAX_IPV6_BYTES);
        out.put(signed);
        out.put((byte) IPV6_VERSION);
        write(Family.IPV6.among(grant.subnets()), out);
        return Arrays.copyOf(out.array(), out.position());
    }

    private static void write(List<Prefix> subnets, ByteBuffer out) {
        out.put((byte) subnets.size());
        for (Prefix subnet : subnets) {
            out.put(subnet.base().bytes());
            out.put((byte) subnet.length());
        }
    }

    /** Returns where the IPv6 subnets begin in a signed grant, or {@code bytes.length} if none. Accepts any bytes. */
    static int ipv6Offset(byte[] bytes) {
        int at = 1;
        for (int itemBytes : new int[] {1, 4, 5}) { // characters, node IPs, subnets
            at += at < bytes.length ? 1 + itemBytes * Byte.toUnsignedInt(bytes[at]) : 0;
        }
        at += GrantToken.SIGNATURE;
        return at < bytes.length && bytes[0] == VERSION && bytes[at] == IPV6_VERSION ? at : bytes.length;
    }

    /**
     * Parses a grant.
     *
     * @throws IllegalArgumentException with the reason, unless the bytes are exactly what {@link #encode} or {@link
     *     #appendIpv6} returns
     */
    public static Grant decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int ipv6 = ipv6Offset(bytes);
        Grant grant;
        try {
            int version = octet(in);
            if (version != VERSION) {
                throw new IllegalArgumentException(
                        "it has version " + version + ", but this agent supports only " + VERSION);
            }
            byte[] name = new byte[octet(in)];
            in.get(name);
            List<Ipv4> nodeIps = new ArrayList<>();
            for (int count = octet(in); count > 0; count--) {
                nodeIps.add(new Ipv4(in.getInt()));
            }
            List<Prefix> subnets = read(Family.IPV4, in);
            if (ipv6 < bytes.length) {
                if (subnets.equals(NO_IPV4)) {
                    subnets.clear();
                }
                subnets.addAll(read(Family.IPV6, in.position(ipv6 + 1)));
            }
            Optional<String> key = takeKey(nodeIps);
            grant = new Grant(new String(name, StandardCharsets.US_ASCII), nodeIps, subnets, key);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("it is incomplete", e);
        }
        boolean standard = ipv6 == bytes.length
                ? Arrays.equals(bytes, encode(grant))
                : Arrays.equals(Arrays.copyOf(bytes, ipv6 - GrantToken.SIGNATURE), encode(grant))
                        && Arrays.equals(bytes, appendIpv6(Arrays.copyOf(bytes, ipv6), grant));
        if (!standard) {
            throw new IllegalArgumentException("it is not in the standard form");
        }
        return grant;
    }

    private static Optional<String> takeKey(List<Ipv4> nodeIps) {
        List<Ipv4> last = nodeIps.subList(Math.max(0, nodeIps.size() - Grant.KEY_ENTRIES), nodeIps.size());
        StringBuilder key = new StringBuilder();
        for (int i = 0; i < last.size() && last.get(i).bits() >>> 24 == FIRST_KEY_OCTET + i; i++) {
            key.append(HexFormat.of().formatHex(last.get(i).bytes(), 1, 4));
        }
        if (key.length() < 2 * NodeKey.FINGERPRINT) {
            return Optional.empty();
        }
        last.clear();
        return Optional.of(key.toString());
    }

    private static List<Prefix> read(Family family, ByteBuffer in) {
        List<Prefix> subnets = new ArrayList<>();
        for (int count = octet(in); count > 0; count--) {
            byte[] address = new byte[family.bits() / Byte.SIZE];
            in.get(address);
            subnets.add(new Prefix(Ip.of(address), octet(in)));
        }
        return subnets;
    }

    private static int octet(ByteBuffer in) {
        return Byte.toUnsignedInt(in.get());
    }
}
