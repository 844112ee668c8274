package io.onlink.feature.hostcheck.firewall;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.nft.NftUapi;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An expression of a firewall's rule: its name, and its attributes by type. */
final class FirewallExpression {
    final String name;
    private final Map<Integer, byte[]> attributes;

    private FirewallExpression(String name, Map<Integer, byte[]> attributes) {
        this.name = name;
        this.attributes = attributes;
    }

    static FirewallExpression decode(AttributeReader element) throws NetlinkException {
        Map<Integer, byte[]> attributes = new HashMap<>();
        AttributeReader data = element.findNest(NftUapi.NFTA_EXPR_DATA);
        while (data.next()) {
            attributes.put(data.type(), data.bytes());
        }
        return new FirewallExpression(NftUapi.findName(element, NftUapi.NFTA_EXPR_NAME), attributes);
    }

    boolean has(int type) {
        return attributes.containsKey(type);
    }

    byte[] bytes(int type) {
        return attributes.getOrDefault(type, new byte[0]);
    }

    /** A number, or 0 if the attribute is missing. */
    int number(int type) {
        byte[] bytes = bytes(type);
        return bytes.length == Integer.BYTES ? ByteBuffer.wrap(bytes).getInt() : 0;
    }

    String text(int type) {
        byte[] bytes = bytes(type);
        return new String(bytes, 0, Math.max(0, bytes.length - 1), StandardCharsets.UTF_8);
    }

    /** The bytes to compare with. */
    byte[] value(int type) throws NetlinkException {
        AttributeReader data = nest(type);
        if (!data.next()) {
            throw new NetlinkException("the expression " + name + " has no value");
        }
        return data.bytes();
    }

    /** The verdict, or null if the attribute contains something else. */
    @Nullable
    FirewallVerdict verdict(int type) throws NetlinkException {
        return FirewallVerdict.of(nest(type));
    }

    private AttributeReader nest(int type) {
        return new AttributeReader(bytes(type));
    }
}
