package io.onlink.core.gossip.swim;

import java.util.List;

/**
 * One node's record of one member, which messages also carry. The record of a suspect or dead member has a short form
 * without payload and proof.
 *
 * @param contact the member's address and boot id, which is never 0
 * @param incarnation the version of the record within one boot id, 0 to {@value #MAX_INCARNATION}. Only the member
 *     itself raises it (SWIM section 4.2)
 * @param payload the member's encoded advertisement, at most {@value #MAX_PAYLOAD} bytes
 * @param proof the secret leave token if the member has left, otherwise that token's {@link Bytes#commitment}
 * @param accusers boot ids of the members whose probes of this suspect have failed, at most {@value #MAX_ACCUSERS}
 */
public record Member(Contact contact, long incarnation, State state, Bytes payload, Bytes proof, List<Long> accusers) {
    /** Longest payload, in bytes. */
    public static final int MAX_PAYLOAD = 1024;

    /** The highest valid incarnation. Forged records raise an incarnation only in small steps, and never this far. */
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

    public long boot() {
        return contact.boot();
    }

    /** Returns whether this record has the short form, which omits the payload and proof that receivers know. */
    boolean isBrief() {
        return proof.size() == 0;
    }

    /** Returns a copy of this record with the state {@code other} and the accusers {@code by}. */
    Member withState(State other, List<Long> by) {
        return new Member(contact, incarnation, other, payload, proof, by);
    }

    /** Returns this record for a broadcast: without payload and proof if the member is suspect or dead. */
    Member forBroadcast() {
        return state == State.SUSPECT || state == State.DEAD
                ? new Member(contact, incarnation, state, Bytes.EMPTY, Bytes.EMPTY, accusers)
                : this;
    }

    /** Returns this record for a receiver that may not know the member. Only dead members omit payload and proof. */
    Member forSync() {
        return state == State.DEAD ? forBroadcast() : this;
    }

    /** A hash that is equal on nodes that know the same about a present member. It ignores suspicion, which is temporary. */
    long fingerprint() {
        long address = (long) contact.ip().bits() << 16 ^ contact.port();
        long content = Hash64.of(incarnation ^ Hash64.of(payload.hash() ^ Hash64.of(proof.hash())));
        return Hash64.of(contact.boot() ^ Hash64.of(address ^ content));
    }

    /** Returns an upper bound of this record's encoded size, in bytes. */
    int size() {
        return FIELDS + payload.size() + proof.size() + 8 * accusers.size();
    }
}
