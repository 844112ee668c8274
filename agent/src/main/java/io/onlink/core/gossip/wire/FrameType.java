package io.onlink.core.gossip.wire;

import org.jspecify.annotations.Nullable;

/** The type of a frame. The codes are part of the wire format and must not change. Codes 1 to 5 are reserved. */
public enum FrameType {
    /** A message of the membership protocol, see {@link GossipCodec}. */
    MEMBERSHIP(6),

    /** Empty. Tells the receiver that its tunnel probes arrive here, although it does not get the replies. */
    HEARD(7, 0),

    /** A message of the key exchange. Only for agents that advertise {@code KEY_EXCHANGE}. */
    KEYS(8),
    /** A request for a page, see {@code Requests}. Only for agents that advertise {@code REPORTS}. */
    REQUEST(9),
    /** The answer to it. */
    REPLY(10),
    /** An order of {@code onlink key} or {@code onlink remove}. Only for agents that advertise a node key. */
    ORDER(11),
    /** The answer to it. */
    RECEIPT(12),
    /** Asks for the address from which it came, see {@code NatProbe}. Only for agents that advertise a node key. */
    WHERE(13),
    /** The answer to it. */
    SEEN(14),
    /** A frame that another member passes on, see {@code Detours}. Only for agents that advertise {@code DETOURS}. */
    DETOUR(15),
    /** A message of the package {@code fallback}. Only for agents that advertise {@code WIREGUARD}, {@code RELAYED} or {@code RELAYS}. */
    FALLBACK(16, 512),
    /** The sender has no objection to a subnet. Only for agents that advertise {@code AWAITS_ACKNOWLEDGEMENTS}. */
    SUBNET_ACK(17, 17),
    /** Empty. The sender's tunnel probes to the receiver get no replies. Only for agents that advertise {@code CHECKS_BACK}. */
    UNANSWERED(18, 0),
    /** Empty. Asks for a TCP connection, for a long frame. Only for agents that advertise {@code BEHIND_SHARED_NAT}. */
    CALL_BACK(19, 0),
    /** What a new host behind NAT has to know, see {@code NatAdvice}. Only in answer to a {@link #WHERE} with a placeholder. */
    ADVICE(20);

    private static final FrameType[] ALL = values();

    public final int code;

    /** The {@code Messenger} counts a longer payload as malformed. */
    public final int maxBytes;

    FrameType(int code) {
        this(code, FrameCodec.MAX_FRAME);
    }

    FrameType(int code, int maxBytes) {
        this.code = code;
        this.maxBytes = maxBytes;
    }

    public static @Nullable FrameType ofCode(int code) {
        for (FrameType type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }
}
