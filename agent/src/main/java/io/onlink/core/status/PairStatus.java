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
 * @param keys the IPsec keys that the kernel has for sending, in use or not
 */
public record PairStatus(Kind kind, String detail, long since, boolean sendsEsp, Keys keys) {
    /** The status of a pair whose mode is plain. */
    public static final PairStatus NOT_ASKED = plain(Kind.OFF, "neither host asks for it");

    /** The status while this node and the peer are still exchanging IPsec keys. */
    public static final PairStatus EXCHANGING = plain(Kind.NEGOTIATING, "exchanging keys");

    /** A detail with these words belongs to a pair whose packets are dropped. */
    public static final String NO_TRAFFIC = ", so there is no traffic";

    /** The state of the encryption between this node and the peer. */
    public enum Kind {
        /** Traffic is encrypted in both directions, and unencrypted packets are dropped. */
        ENCRYPTED,
        /** Traffic is not encrypted yet, because the key exchange with the peer has not finished. */
        NEGOTIATING,
        /** Both nodes have IPsec keys, but ESP packets do not pass between them. */
        BLOCKED,
        /** Traffic on a private network is not encrypted, because the peer cannot encrypt. */
        PEER_OFF,
        /** Traffic on a public path is not encrypted, because the peer cannot encrypt. */
        EXPOSED,
        /** The pair requires encryption and the peer cannot encrypt, so there is no traffic. */
        REFUSED,
        /** Traffic is not encrypted, because neither node asks for that. */
        OFF,
        /** This host's kernel refuses an IPsec state or policy. */
        FAILED;

        /** Returns whether encryption with the peer is in a state that a person has to repair. */
        public boolean isProblem() {
            return this == BLOCKED || this == EXPOSED || this == REFUSED || this == FAILED;
        }

        /** Returns this state's name in metrics and JSON, such as {@code peer_off}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The IPsec mode of a pair's keys. */
    public enum Keys {
        NONE,
        /** The pair has keys for transport mode, or one end still sends with such a key. */
        TRANSPORT,
        /** The pair has keys for tunnel mode, and neither end sends in transport mode. */
        TUNNEL
    }

    /** Returns a status for a peer for which this host has no IPsec key, and to which it sends no ESP. */
    public static PairStatus plain(Kind kind, String detail) {
        return new PairStatus(kind, detail, 0, false, Keys.NONE);
    }

    public boolean hasKeys() {
        return keys != Keys.NONE;
    }

    /** Returns a copy with another explanation. */
    public PairStatus explained(String text) {
        return new PairStatus(kind, text, since, sendsEsp, keys);
    }

    /** Returns the status as a text for users, such as "encrypted since 2026-01-31T12:00:00Z". */
    public String text() {
        // "Not encrypted" would read like a leak where no packet leaves at all.
        String otherwise = detail.contains(NO_TRAFFIC) ? "blocked" : "not encrypted";
        return (kind == Kind.ENCRYPTED ? "encrypted since " + Instant.ofEpochSecond(since) : otherwise)
                + (detail.isEmpty() ? "" : ": " + detail);
    }
}
