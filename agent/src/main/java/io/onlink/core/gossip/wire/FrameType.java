package io.onlink.core.gossip.wire;

import org.jspecify.annotations.Nullable;

/** The type of a frame. The codes are part of the wire format and must not change. Codes 1 to 5 are reserved. */
public enum FrameType {
    /** A SWIM message, such as a ping or news about members. {@link GossipCodec} encodes the payload. */
    MEMBERSHIP(6),

    /** An empty frame that tells a peer: "Your path probes reach me, although my replies do not reach you." */
    HEARD(7, 0),

    /** A message with which two agents agree on IPsec keys. The receiver must advertise {@code KEY_EXCHANGE}. */
    KEYS(8),
    /** Asks for a page of the receiver's report, such as its status. */
    REQUEST(9),
    /** Carries the page of this agent's report that another agent has asked for with a {@link #REQUEST}. */
    REPLY(10),
    /** A signed order to change the mesh key or remove a host. */
    ORDER(11),
    /** A host's answer to an {@link #ORDER}, which is a signed request to change the mesh key or remove a host. */
    RECEIPT(12),
    /** Asks which source address the receiver sees, to detect NAT. */
    WHERE(13),
    /** Answers a {@link #WHERE} with the source address of that frame on arrival: the asker's address after NAT. */
    SEEN(14),
    /** Wraps a frame that a helper passes on, see {@code Detours}. The receiver must advertise {@code DETOURS}. */
    DETOUR(15),
    /**
     * A message with which two agents agree on WireGuard or a relay, see {@code feature.path.fallback}. The receiver
     * must advertise {@code WIREGUARD}, {@code RELAYED} or {@code RELAYS}.
     */
    FALLBACK(16, 512),
    /** Tells a newcomer that the sender does not object to its wanted subnet. */
    SUBNET_ACK(17, 17),
    /**
     * An empty frame that tells a peer: "My path probes to you get no replies." The peer then probes the path at once.
     * The receiver must advertise {@code CHECKS_BACK}.
     */
    UNANSWERED(18, 0),
    /**
     * An empty frame that asks a host behind shared NAT, which cannot accept connections, to connect to the sender by
     * TCP. The sender then sends its long frames there. The receiver must advertise {@code BEHIND_SHARED_NAT}.
     */
    CALL_BACK(19, 0),
    /**
     * Tells a new host behind shared NAT whether it can join. The host asks by a {@link #WHERE} that contains its
     * placeholder.
     */
    ADVICE(20);

    private static final FrameType[] ALL = values();

    public final int code;

    /** The maximum bytes of this type's payload. The {@code Messenger} drops a longer one as malformed. */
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
