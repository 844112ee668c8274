package io.onlink.core.gossip.swim;

import java.util.List;

/**
 * What one node knows about one member. Members are also sent in this form.
 *
 * @param contact its address and boot id; the boot id is never 0
 * @param incarnation version of the record within one boot id, 0 to {@value #MAX_INCARNATION}; only the member itself raises
 *     it (SWIM section 4.2)
 * @param state its state
 * @param payload its application data, at most {@value #MAX_PAYLOAD} bytes; empty in the short form
 * @param proof the leave token of a member that has left, otherwise the commitment to that token; empty in the short form
 * @param accusers boot ids of the members whose probes of a suspect have failed, at most {@value #MAX_ACCUSERS}
 */
public record Member(Contact contact, long incarnation, State state, Bytes payload, Bytes proof, List<Long> accusers) {
    /** Longest payload, in bytes. */
    public static final int MAX_PAYLOAD = 1024;

    /** Highest incarnation. Forged records raise a member's incarnation in small steps only, and never get this far. */
    public static final long MAX_INCARNATION = 1L << 48;

    /** The maximum number of accusers in one record. */
    public static final int MAX_ACCUSERS = 4;

    /** Upper bound of the encoded size without payload, proof and accusers, in bytes. */
    private static final int FIELDS = 40;

    /** Upper bound of the encoded size of any member, in bytes. */
    static final int MAX_SIZE = FIELDS + MAX_PAYLOAD + Bytes.TOKEN_LENGTH + 8 * MAX_ACCUSERS;

    public Member {
        if (contact.boot() == 0 || contact.port() < 1 || contact.port() > 65535) {
            throw new IllegalArgumentException("a member needs a boot id and a port from 1 to 65535: " + contact);
        }
        if (incarnation < 0 || incarnation > MAX_INCARNATION) {
            throw new IllegalArgumentException("incarnation " + incarnation + " is not 0 to " + MAX_INCARNATION);
        }
        if (payload.size() > MAX_PAYLOAD || accusers.size() > MAX_ACCUSERS) {
            throw new IllegalArgumentException("payload of " + payload + " or " + accusers.size()
                    + " accusers: at most " + MAX_PAYLOAD + " and " + MAX_ACCUSERS);
        }
        boolean full = proof.size() == Bytes.TOKEN_LENGTH;
        boolean brief = proof.size() == 0 && payload.size() == 0 && (state == State.SUSPECT || state == State.DEAD);
        if (!full && !brief) {
            throw new IllegalArgumentException("proof of " + proof + " for a member in state " + state);
        }
        accusers = List.copyOf(accusers);
    }

    /** Its boot id. */
    public long boot() {
        return contact.boot();
    }

    /** Whether this is the short form, without payload and proof, for receivers that know both. */
    boolean isBrief() {
        return proof.size() == 0;
    }

    /** The same member in another state. */
    Member withState(State other, List<Long> by) {
        return new Member(contact, incarnation, other, payload, proof, by);
    }

    /** The form in which it is broadcast: suspects and dead members in short form. */
    Member forBroadcast() {
        return state == State.SUSPECT || state == State.DEAD
                ? new Member(contact, incarnation, state, Bytes.EMPTY, Bytes.EMPTY, accusers)
                : this;
    }

    /** The form for a receiver that may not know the member: only dead members in short form. */
    Member forSync() {
        return state == State.DEAD ? forBroadcast() : this;
    }

    /** A hash that is equal on nodes that know the same about a present member. It ignores suspicion, which is temporary. */
    long fingerprint() {
        long address = (long) contact.ip().bits() << 16 ^ contact.port();
        long content = Hash64.of(incarnation ^ Hash64.of(payload.hash() ^ Hash64.of(proof.hash())));
        return Hash64.of(contact.boot() ^ Hash64.of(address ^ content));
    }

    /** Upper bound of its encoded size, in bytes. */
    int size() {
        return FIELDS + payload.size() + proof.size() + 8 * accusers.size();
    }
}
