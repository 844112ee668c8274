package io.onlink.core.gossip.wire;

import org.jspecify.annotations.Nullable;

/** The type of a frame. The codes are part of the wire format and must not change. Codes 1 to 5 are reserved. */
public enum FrameType {
    /** A message of the membership protocol, see {@link GossipCodec}. */
    MEMBERSHIP(6),

    /** Tells the receiver that its tunnel probes reach the sender, although it gets no replies. It has no payload. */
    HEARD(7, 0),

    /** A message of the key exchange. It is sent only to agents that advertise {@code KEY_EXCHANGE}. */
    KEYS(8),
    /** Asks an agent for a page of its report, see {@code Requests}. The receiver must advertise {@code REPORTS}. */
    REQUEST(9),
    /** The answer to a {@link #REQUEST}. */
    REPLY(10),
    /** An order of {@code onlink key} or {@code onlink remove}. The receiver must advertise a node key. */
    ORDER(11),
    /** The answer to an {@link #ORDER}. */
    RECEIPT(12),
    /** Asks which source address the receiver sees, see {@code NatProbe}. The receiver must advertise a node key. */
    WHERE(13),
    /** The answer to a {@link #WHERE}, with the source address that the question had on arrival. */
    SEEN(14),
    /** Wraps a frame that a helper passes on, see {@code Detours}. The receiver must advertise {@code DETOURS}. */
    DETOUR(15),
    /**
     * A message with which two agents agree on WireGuard or a relay, see {@code feature.path.fallback}. The receiver
     * must advertise {@code WIREGUARD}, {@code RELAYED} or {@code RELAYS}.
     */
    FALLBACK(16, 512),
    /** Accepts the subnet that the receiver wants. The receiver must advertise {@code AWAITS_ACKNOWLEDGEMENTS}. */
    SUBNET_ACK(17, 17),
    /**
     * An empty frame that says that the sender's tunnel probes to the receiver get no replies. The receiver must
     * advertise {@code CHECKS_BACK}.
     */
    UNANSWERED(18, 0),
    /**
     * An empty frame that asks the receiver to open a TCP connection, on which the sender can send a long frame. The
     * receiver must advertise {@code BEHIND_SHARED_NAT}.
     */
    CALL_BACK(19, 0),
    /** A {@code NatAdvice} for a new host behind NAT. It only answers a {@link #WHERE} that has a placeholder. */
    ADVICE(20);

    private static final FrameType[] ALL = values();

    public final int code;

    /** The maximum length of this type's payload. The {@code Messenger} counts a longer payload as malformed. */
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
