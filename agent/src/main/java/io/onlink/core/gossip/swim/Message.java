package io.onlink.core.gossip.swim;

import java.util.List;

/** The messages of SWIM, the gossip protocol. Each is one-way; an answer is a message of its own. */
public sealed interface Message {
    /** The maximum number of member records in one gossip message. */
    int MAX_MEMBERS = 4096;

    /** The kinds of gossip messages, one for each record that implements {@link Message}. They label metrics. */
    enum Kind {
        PING,
        ACK,
        NACK,
        PING_REQUEST,
        NEWS,
        DIGEST,
        RECORDS
    }

    Kind kind();

    /**
     * Asks for an {@link Ack} (SWIM section 3.1).
     *
     * @param seq number that the ack repeats
     * @param news piggybacked membership updates (SWIM section 4.1)
     */
    record Ping(int seq, List<Member> news) implements Message {
        public Ping {
            news = List.copyOf(news);
        }

        @Override
        public Kind kind() {
            return Kind.PING;
        }
    }

    /**
     * Answers a ping. It comes from the pinged member, or from a member that passed the ping on at this node's request.
     *
     * @param view hash of the sender's member list; equal hashes mean equal lists
     * @param news piggybacked membership updates
     */
    record Ack(int seq, long view, List<Member> news) implements Message {
        public Ack {
            news = List.copyOf(news);
        }

        @Override
        public Kind kind() {
            return Kind.ACK;
        }
    }

    /**
     * A helper's answer to a {@link PingRequest} whose target has not answered yet (Lifeguard section IV-A). A node whose
     * probe gets neither an ack nor a nack is probably isolated itself.
     */
    record Nack(int seq) implements Message {
        @Override
        public Kind kind() {
            return Kind.NACK;
        }
    }

    /** SWIM's ping-req: asks the receiver to ping {@code target}, and to pass its ack back as {@code seq}. */
    record PingRequest(int seq, Contact target) implements Message {
        @Override
        public Kind kind() {
            return Kind.PING_REQUEST;
        }
    }

    /** Membership updates in a message of their own, sent by gossip rounds. */
    record News(List<Member> news) implements Message {
        public News {
            news = List.copyOf(news);
        }

        @Override
        public Kind kind() {
            return Kind.NEWS;
        }
    }

    /**
     * The first message of anti-entropy: introduces the sender and summarizes its member list. The answer is {@link
     * Records}. A join attempt is the same message, sent to an address at which no member is known.
     *
     * @param self the sender's own record
     * @param buckets one bit for each non-empty bucket; boot ids divide the list into {@value MemberList#BUCKETS}
     * @param hashes the hash of the members in each non-empty bucket, lowest bucket first
     */
    record Digest(Member self, long buckets, List<Long> hashes) implements Message {
        public Digest {
            hashes = List.copyOf(hashes);
            if (hashes.size() != Long.bitCount(buckets)) {
                throw new IllegalArgumentException(
                        hashes.size() + " hashes for " + Long.bitCount(buckets) + " buckets");
            }
        }

        @Override
        public Kind kind() {
            return Kind.DIGEST;
        }
    }

    /**
     * The second or third message of anti-entropy: the members and tombstones in those buckets in which two member
     * lists differ. Boot ids divide a member list into {@value MemberList#BUCKETS} buckets.
     *
     * @param buckets the buckets that the message covers, one bit each
     * @param more whether messages with other buckets follow
     * @param ask whether the receiver should send back the records in these buckets that the sender lacks
     * @param partial whether the sender's own member list is still incomplete, or has {@link UnconfirmedMembers}
     */
    record Records(long buckets, boolean more, boolean ask, List<Member> members, boolean partial) implements Message {
        public Records {
            members = List.copyOf(members);
        }

        /** Creates an anti-entropy answer that does not mark the sender's member list as incomplete. */
        public Records(long buckets, boolean more, boolean ask, List<Member> members) {
            this(buckets, more, ask, members, false);
        }

        @Override
        public Kind kind() {
            return Kind.RECORDS;
        }
    }
}
