package io.onlink.core.status;

import java.time.Instant;
import java.util.Locale;

/**
 * Whether the traffic with one peer is encrypted.
 *
 * @param detail tells users why the traffic is not encrypted, and what to do; may be empty if it is encrypted
 * @param since when the encryption began, in seconds since 1970; 0 if it is not encrypted. An agent that has restarted
 *     knows only when the key that it found in use was installed, and gives that time
 * @param sendsEsp whether packets to the peer leave as ESP
 * @param hasKeys whether the kernel has a key for sending, in use or not
 */
public record PairStatus(Kind kind, String detail, long since, boolean sendsEsp, boolean hasKeys) {
    /** The status of a peer's traffic if this node's setting {@code encrypt} is off. */
    public static final PairStatus OFF_HERE = plain(Kind.OFF, "encrypt is off here");

    /** The status if this node does not encrypt and the peer requires encryption, so that no traffic passes. */
    public static final PairStatus REQUIRED_THERE =
            plain(Kind.REFUSED, "it requires encryption, so there is no traffic; run 'onlink set encrypt=prefer' here");

    /** The status while this node and the peer are still exchanging IPsec keys. */
    public static final PairStatus EXCHANGING = plain(Kind.NEGOTIATING, "exchanging keys");

    /** The state of the encryption between this node and the peer. */
    public enum Kind {
        /** Traffic is encrypted in both directions, and unencrypted packets are dropped. */
        ENCRYPTED,
        /** Traffic is not encrypted yet, because the key exchange with the peer has not finished. */
        NEGOTIATING,
        /** Both nodes have IPsec keys, but ESP packets do not pass between them. */
        BLOCKED,
        /** Traffic is not encrypted, because the peer has encryption off. */
        PEER_OFF,
        /** One node does not encrypt and the other requires it, so there is no traffic. */
        REFUSED,
        /** Traffic is not encrypted, because this node has encryption off. */
        OFF,
        /** This host's kernel refuses an IPsec state or policy. */
        FAILED;

        /** Returns whether encryption with the peer is in a state that a person has to repair. */
        public boolean isProblem() {
            return this == BLOCKED || this == REFUSED || this == FAILED;
        }

        /** Returns this state's name in metrics and JSON, such as {@code peer_off}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a status for a peer for which this host has no IPsec key, and to which it sends no ESP. */
    public static PairStatus plain(Kind kind, String detail) {
        return new PairStatus(kind, detail, 0, false, false);
    }

    /** Returns the status as a text for users, such as "encrypted since 2026-01-31T12:00:00Z". */
    public String text() {
        return (kind == Kind.ENCRYPTED ? "encrypted since " + Instant.ofEpochSecond(since) : "not encrypted")
                + (detail.isEmpty() ? "" : ": " + detail);
    }
}
