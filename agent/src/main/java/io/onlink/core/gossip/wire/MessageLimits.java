package io.onlink.core.gossip.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Checks the number of elements in a message of {@code onlink/v1/gossip.proto} before protobuf parses it.
 *
 * <p>Protection against exhausted memory: an empty member takes 4 bytes in a frame but 200 bytes as an object.
 */
final class MessageLimits {
    /** A gossip message may have this many protobuf fields that only later versions know: four for each member. */
    static final int MAX_UNKNOWN = 4 * Message.MAX_MEMBERS;

    /** The most fixed64 list elements in one gossip message: enough for all accusers and 64 anti-entropy hashes. */
    static final int MAX_ELEMENTS = Member.MAX_ACCUSERS * Message.MAX_MEMBERS + Long.SIZE;

    /**
     * The layouts of the messages in {@code gossip.proto}. Each character gives a field's type, by field number:
     *
     * <pre>
     * 4  fixed32          b  bytes       B  the message type whose ordinal is the field number
     * 8  fixed64          c  CONTACT     *  list of fixed64
     * v  variable length  m  MEMBER
     * </pre>
     */
    private enum Shape {
        GOSSIP("BBBBBBB"),
        PING("4m"),
        ACK("48m"),
        NACK("4"),
        PING_REQUEST("4c"),
        NEWS("m"),
        DIGEST("m8*"),
        RECORDS("8vvmv"),
        CONTACT("4v8"),
        MEMBER("cvvbb*");

        private final String fields;

        Shape(String fields) {
            this.fields = fields;
        }

        /** Returns the type code of the field with this protobuf tag, such as '4' for fixed32, or ' ' if unknown. */
        char kind(int tag) {
            int number = WireFormat.getTagFieldNumber(tag);
            char kind = number > fields.length() ? ' ' : fields.charAt(number - 1);
            int wire = WireFormat.getTagWireType(tag);
            boolean matches = switch (kind) {
                case '4' -> wire == WireFormat.WIRETYPE_FIXED32;
                case '8' -> wire == WireFormat.WIRETYPE_FIXED64;
                case 'v' -> wire == WireFormat.WIRETYPE_VARINT;
                case '*' -> wire == WireFormat.WIRETYPE_FIXED64 || wire == WireFormat.WIRETYPE_LENGTH_DELIMITED;
                default -> wire == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            };
            return matches ? kind : ' ';
        }

        /**
         * Returns the layout of the message nested in a field, or null if none. {@code kind} is the field's character
         * in the table of {@link Shape}, and {@code tag} is its protobuf tag.
         */
        static @Nullable Shape nested(char kind, int tag) {
            return switch (kind) {
                case 'B' -> values()[WireFormat.getTagFieldNumber(tag)];
                case 'c' -> CONTACT;
                case 'm' -> MEMBER;
                default -> null;
            };
        }
    }

    private final CodedInputStream in;
    private int messages;
    private int members;
    private int elements;
    private int unknown;

    private MessageLimits(byte[] bytes) {
        this.in = CodedInputStream.newInstance(bytes);
    }

    /**
     * Checks that an encoded gossip message has few enough members, list elements and unknown fields to be parsed.
     *
     * @return the number of fields unknown to this version
     * @throws IllegalArgumentException if it exceeds a limit. The message names the limit.
     * @throws IOException if it is not a valid protobuf message
     */
    static int check(byte[] bytes) throws IOException {
        MessageLimits limits = new MessageLimits(bytes);
        limits.message(Shape.GOSSIP);
        return limits.unknown;
    }

    private void message(Shape shape) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            char kind = shape.kind(tag);
            count(kind, tag);
            Shape nested = Shape.nested(kind, tag);
            if (nested != null) {
                int outerLimit = in.pushLimit(in.readRawVarint32());
                message(nested);
                in.popLimit(outerLimit);
            } else if (kind == '*' && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int length = in.readRawVarint32();
                elements += length / Long.BYTES;
                atMost(elements, MAX_ELEMENTS, "list elements");
                in.skipRawBytes(length);
            } else {
                in.skipField(tag);
            }
        }
    }

    private void count(char kind, int tag) {
        switch (kind) {
            case 'B' -> atMost(++messages, 1, "messages in one frame");
            case 'm' -> atMost(++members, Message.MAX_MEMBERS, "members");
            case '*' -> {
                boolean one = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_FIXED64;
                atMost(elements += one ? 1 : 0, MAX_ELEMENTS, "list elements");
            }
            case ' ' -> unknownField(tag);
            default -> {
                // Not a list: if the field is repeated, protobuf keeps only the last one.
            }
        }
    }

    /** Counts an unknown field. Rejects protobuf groups, which can nest without limit and which no version uses. */
    private void unknownField(int tag) {
        int wire = WireFormat.getTagWireType(tag);
        if (wire == WireFormat.WIRETYPE_START_GROUP || wire == WireFormat.WIRETYPE_END_GROUP) {
            throw new IllegalArgumentException("groups are not allowed");
        }
        atMost(++unknown, MAX_UNKNOWN, "unknown fields");
    }

    private static void atMost(int count, int max, String what) {
        if (count > max) {
            throw new IllegalArgumentException(count + " " + what + " are more than " + max);
        }
    }
}
