package io.onlink.linux.nft;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A rule of one of Onlink's tables.
 *
 * @param chain name of its chain
 * @param steps its expressions, in order
 */
public record NftRule(String chain, List<NftExpression> steps) {
    /** Room for the longest rule, in bytes. */
    private static final int MAX_RULE_BYTES = 1024;

    /** Attributes that contain other attributes: name of the expression and path of attribute types. */
    private static final List<String> NESTED_ATTRIBUTES =
            List.of("bitwise.4", "bitwise.5", "cmp.3", "immediate.2", "immediate.2.2", "range.3", "range.4");

    public NftRule {
        steps = List.copyOf(steps);
    }

    /** Writes the rule's expressions. */
    void write(MessageWriter message) {
        message.nest(
                NftUapi.NFTA_RULE_EXPRESSIONS,
                list -> steps.forEach(step -> list.nest(NftUapi.NFTA_LIST_ELEM, e -> {
                    e.text(NftUapi.NFTA_EXPR_NAME, step.name());
                    e.nest(NftUapi.NFTA_EXPR_DATA, step.attributes());
                })));
    }

    /** This rule in the form of {@link #canonical(AttributeReader)}, for comparison with the kernel's rule. */
    public String canonical() {
        ByteBuffer buffer = ByteBuffer.allocate(MAX_RULE_BYTES).order(ByteOrder.nativeOrder());
        MessageWriter writer = new MessageWriter(buffer).start(0, 0);
        write(writer);
        MessageReader message = new MessageReader(buffer, writer.length());
        try {
            message.next();
            AttributeReader attributes = message.attributes(0);
            attributes.next();
            return canonical(attributes.nest());
        } catch (NetlinkException e) {
            throw new IllegalStateException("cannot decode an encoded rule", e);
        }
    }

    /**
     * Converts a rule's expressions to text, which is equal for equal rules. Omits attributes that contain only zeros:
     * some kernels write them and others leave them out.
     */
    static String canonical(AttributeReader list) throws NetlinkException {
        StringBuilder text = new StringBuilder();
        while (list.next()) {
            AttributeReader attributes = list.nest();
            String name = "?";
            String data = "{}";
            while (attributes.next()) {
                if (attributes.type() == NftUapi.NFTA_EXPR_NAME) {
                    name = attributes.text(NftUapi.MAX_NAME_BYTES);
                } else if (attributes.type() == NftUapi.NFTA_EXPR_DATA) {
                    data = canonical(attributes.nest(), name);
                } else {
                    data = "{unknown attribute}";
                }
            }
            text.append(name).append(data);
        }
        return text.toString();
    }

    private static String canonical(AttributeReader attributes, String place) throws NetlinkException {
        Map<Integer, String> values = new TreeMap<>();
        while (attributes.next()) {
            String path = place + "." + attributes.type();
            byte[] bytes = attributes.bytes();
            if (NESTED_ATTRIBUTES.contains(path)) {
                values.put(attributes.type(), canonical(attributes.nest(), path));
            } else if (!isZero(bytes)) {
                values.put(attributes.type(), HexFormat.of().formatHex(bytes));
            }
        }
        return values.toString();
    }

    private static boolean isZero(byte[] bytes) {
        int all = 0;
        for (byte value : bytes) {
            all |= value;
        }
        return all == 0;
    }
}
