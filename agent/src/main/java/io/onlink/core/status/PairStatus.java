package io.onlink.core.status;

import java.time.Instant;
import java.util.Locale;

/**
 * Whether the traffic with one peer is encrypted.
 *
 * @param detail tells users why the traffic is not encrypted, and what to do; may be empty if it is encrypted
 * @param since start of the encryption in seconds since 1970, or 0. After a restart, the time of the key then in use
 * @param sendsEsp whether packets to the peer leave as ESP
 * @param hasKeys whether the kernel has a key for sending, in use or not
 */
public record PairStatus(Kind kind, String detail, long since, boolean sendsEsp, boolean hasKeys) {
    /** This node does not encrypt. */
    public static final PairStatus OFF_HERE = plain(Kind.OFF, "encrypt is off here");

    /** This node does not encrypt, and the peer requires it. */
    public static final PairStatus REQUIRED_THERE =
            plain(Kind.REFUSED, "it requires encryption, so there is no traffic; run 'onlink set encrypt=prefer' here");

    /** The key exchange is under way. */
    public static final PairStatus EXCHANGING = plain(Kind.NEGOTIATING, "exchanging keys");

    /** The state of the encryption between this node and the peer. */
    public enum Kind {
        /** Traffic is encrypted in both directions, and unencrypted packets are dropped. */
        ENCRYPTED,
        /** The key exchange has not finished. */
        NEGOTIATING,
        /** Both nodes have keys, but ESP does not pass. */
        BLOCKED,
        /** The peer does not encrypt. */
        PEER_OFF,
        /** One node does not encrypt and the other requires it, so there is no traffic. */
        REFUSED,
        /** This node does not encrypt. */
        OFF,
        /** This host's kernel refuses an IPsec state or policy. */
        FAILED;

        /** Whether a person has to act. */
        public boolean isProblem() {
            return this == BLOCKED || this == REFUSED || this == FAILED;
        }

        /** The name in metrics and JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the status of a pair that has no keys and sends no ESP. */
    public static PairStatus plain(Kind kind, String detail) {
        return new PairStatus(kind, detail, 0, false, false);
    }

    /** Returns the status as a text for users, such as "encrypted since 2026-01-31T12:00:00Z". */
    public String text() {
        return (kind == Kind.ENCRYPTED ? "encrypted since " + Instant.ofEpochSecond(since) : "not encrypted")
                + (detail.isEmpty() ? "" : ": " + detail);
    }
}
