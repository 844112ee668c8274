package io.onlink.base.crypto;

import java.util.Locale;

/** Why a received packet was rejected, in the order of the checks. The names are label values of a metric. */
public enum RejectReason {
    /** Shorter than an empty packet, or longer than the maximum. */
    SIZE,
    /** Not a packet of this protocol version. */
    TYPE,
    /** Made with a key that is not in this agent's key file. */
    UNKNOWN_KEY,
    /** The short hash is wrong: damaged, forged, or made for another run of an agent. */
    MAC,
    /** A duplicate, older than the replay window, or sent by this agent itself. */
    REPLAY,
    /** The source has exceeded its limit of packets that need an answer or a new key. */
    RATE,
    /** A HELLO for another agent, or a packet that does not decrypt. */
    NOT_FOR_US,
    /** There is no session with the sender. A datagram is answered with a CHALLENGE, which opens one. */
    NO_SESSION,
    /** A handshake packet that belongs to no current handshake. */
    STALE,
    /** Decrypted, but the text is malformed. */
    CONTENT,
    /** A TCP connection that did not authenticate in time, or exceeded the connection limits. */
    CONNECTION;

    /** The value of the metric's label {@code reason}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
