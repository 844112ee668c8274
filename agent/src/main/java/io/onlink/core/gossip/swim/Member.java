package io.onlink.core.gossip.swim;

import java.util.List;

/**
 * What a node knows about one member, as stored in its member list and sent in gossip. The record of a suspect or dead
 * member has a short form without payload and proof.
 *
 * @param contact the member's address and boot id, which is never 0
 * @param incarnation the version of the record within one boot id, 0 to {@value #MAX_INCARNATION}. Only the member
 *     itself raises it (SWIM section 4.2)
 * @param payload the member's encoded advertisement, at most {@value #MAX_PAYLOAD} bytes
 * @param proof the hash ({@link Bytes#commitment}) of the member's secret leave token. Once the member has left, it is
 *     the token itself, which proves that the leave is not forged
 * @param accusers boot ids of the members whose probes of this suspect have failed, at most {@value #MAX_ACCUSERS}
 */
public record Member(Contact contact, long incarnation, State state, Bytes payload, Bytes proof, List<Long> accusers) {
    /** The maximum size of a member's encoded advertisement, in bytes. */
    public static final int MAX_PAYLOAD = 1024;

    /** The highest valid incarnation. Even forged records cannot drive a member this far, as each step is limited. */
    public static final long MAX_INCARNATION = 1L << 48;

    /** The most accusers that a suspect's record lists. More would not shorten the suspicion's timeout. */
    public static final int MAX_ACCUSERS = 4;

    /** The most bytes that an encoded member needs for its fixed fields, such as address, boot id and incarnation. */
    private static final int FIELDS = 40;

    /** The most bytes that one member's record takes in a message. It tells how many records surely fit into one. */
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

    /** Returns whether this record of a suspect or dead member omits the advertisement and the leave token's hash. */
    boolean isBrief() {
        return proof.size() == 0;
    }

    /** Returns a copy of this member's record in the state {@code other}; {@code by} has the accusers' boot ids. */
    Member withState(State other, List<Long> by) {
        return new Member(contact, incarnation, other, payload, proof, by);
    }

    /** Returns the record to broadcast: the short form ({@link #isBrief}) if suspect or dead, or else this record. */
    Member forBroadcast() {
        return state == State.SUSPECT || state == State.DEAD
                ? new Member(contact, incarnation, state, Bytes.EMPTY, Bytes.EMPTY, accusers)
                : this;
    }

    /**
     * Returns the record to send in anti-entropy. Only a dead member's record omits the advertisement, because the
     * receiver may not know a suspect yet.
     */
    Member forSync() {
        return state == State.DEAD ? forBroadcast() : this;
    }

    /** Returns a hash of this record, with which nodes compare member lists. It ignores the state and accusers. */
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
