package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Push/pull sync (memberlist's {@code pushPull}): two members compare their member lists and exchange the differences.
 *
 * <p>A sync has three messages. A {@link MemberList} is divided into 64 buckets by a hash of the boot id. The initiator
 * sends a {@link Message.Digest} with one hash for each bucket. The other member answers with the {@link
 * Message.Records} of the buckets that differ. The initiator sends back the records that this answer lacked.
 *
 * <p>A joining node starts with a sync. A later sync starts when an ack shows that the lists differ although gossip had
 * time to finish. So a lost message is repaired after the next ack.
 */
final class AntiEntropy {
    /** The most bytes of member records in one anti-entropy message. A larger answer is split. */
    static final int MAX_BYTES = 256 * 1024;

    /** The most members whose anti-entropy request is answered within 500 ms. Each answer may be the full list. */
    static final int MAX_ANSWERED = 1024;

    /** The upper limit of {@link #bucketCredit}: enough to send the whole member list eight times. */
    private static final int MAX_CREDIT = 8 * MemberList.BUCKETS;

    private final MembershipRules membership;
    private final Outbox outbox;
    private final RandomGenerator random;
    private final Map<Long, Long> answeredAt = new LinkedHashMap<>();

    /**
     * How many buckets (64ths of the member list) this node may still send as the last message of a sync. Each sync
     * that this node starts adds 64. So another member cannot make it send lists by asking again and again.
     */
    private int bucketCredit;

    private boolean complete;

    /** When a sync was first answered or last added members, in nanoseconds. 3 s later the list counts as complete. */
    private long lastGrowthAt = Timing.NEVER;

    private long lastSyncAt;
    private long differentSince = Timing.NEVER;

    AntiEntropy(long now, MembershipRules membership, Outbox outbox, RandomGenerator random) {
        this.random = random;
        this.membership = membership;
        this.outbox = outbox;
        this.lastSyncAt = now - Timing.SYNC_INTERVAL;
    }

    /** Returns whether this node knows all members: it has received a complete list, or has nobody to ask. */
    boolean isComplete() {
        return complete;
    }

    /** Marks this node's member list as complete, because there is no other member to ask. */
    void setComplete() {
        complete = true;
    }

    /**
     * Compares {@code hash}, the hash of the member list of {@code other}, with this node's. Starts anti-entropy if
     * they differ although gossip had time to finish, or if this node's list is not yet complete.
     */
    void compareHash(long now, Contact other, long hash) {
        // In a mesh that starts all at once, no member has a complete list to send. Do not wait for one for ever.
        complete |= lastGrowthAt != Timing.NEVER
                && now - lastGrowthAt >= Timing.PARTIAL_VIEW + 2 * membership.health.overload.delay();
        if (!complete) {
            sync(now, other);
            return;
        }
        if (hash == membership.members.hash()) {
            membership.unconfirmed.sameViewElsewhere(now);
            differentSince = Timing.NEVER;
            return;
        }
        differentSince = differentSince == Timing.NEVER ? now : differentSince;
        boolean quiet = now - membership.changedAt() >= Timing.QUIET;
        if (membership.health.overload.isHeavy()) {
            // Under heavy overload, syncs replace gossip rounds. They go to random members, because news would take too
            // many steps along the ring of probes.
            long self = membership.self().boot();
            membership.members.random(1, self, self, random).forEach(member -> sync(now, member.contact()));
        } else if (quiet || now - differentSince >= Timing.MAX_DIFFERENT) {
            differentSince = Timing.NEVER;
            sync(now, other);
        }
    }

    /** Starts anti-entropy with {@code other}, unless this node started it within 500 ms (longer under overload). */
    void sync(long now, Contact other) {
        if (now - lastSyncAt >= Timing.SYNC_INTERVAL + membership.health.overload.delay()) {
            lastSyncAt = now;
            sendDigest(other);
        }
    }

    /** Starts anti-entropy: sends a hash of each part of the member list. Sent to a seed, it is the join attempt. */
    void sendDigest(Contact to) {
        long buckets = 0;
        List<Long> hashes = new ArrayList<>();
        for (int bucket = 0; bucket < MemberList.BUCKETS; bucket++) {
            if (membership.members.hash(bucket) != 0) {
                buckets |= 1L << bucket;
                hashes.add(membership.members.hash(bucket));
            }
        }
        bucketCredit = Math.min(MAX_CREDIT, bucketCredit + MemberList.BUCKETS);
        outbox.send(to, new Message.Digest(membership.self(), buckets, hashes));
    }

    /** Answers the hashes that start anti-entropy: adds the sender as a member, and sends it the differing records. */
    void receiveDigest(long now, Contact from, Message.Digest digest) {
        if (digest.self().boot() != from.boot()) {
            return;
        }
        membership.merge(now, List.of(digest.self()), from, true);
        Member sender = membership.members.get(from.boot());
        Contact address = sender == null ? digest.self().contact() : sender.contact();
        if (mayAnswer(now, from.boot())) {
            // Always include the sender's bucket. The sender must learn if it was declared dead, and no hash shows
            // that.
            sendBuckets(now, address, differingBuckets(digest) | 1L << MemberList.bucket(from.boot()));
        }
        if (!complete) {
            sync(now, address);
        }
    }

    private long differingBuckets(Message.Digest digest) {
        long differing = 0;
        int next = 0;
        for (int bucket = 0; bucket < MemberList.BUCKETS; bucket++) {
            boolean sent = (digest.buckets() >>> bucket & 1) != 0;
            long hash = sent ? digest.hashes().get(next++) : 0;
            differing |= hash != membership.members.hash(bucket) ? 1L << bucket : 0;
        }
        return differing;
    }

    private boolean mayAnswer(long now, long boot) {
        answeredAt.values().removeIf(at -> now - at >= Timing.SYNC_INTERVAL);
        return answeredAt.size() < MAX_ANSWERED && answeredAt.putIfAbsent(boot, now) == null;
    }

    /**
     * Sends the member records of the buckets (64ths of the member list) whose bits are set in {@code mask}. No bucket
     * of normal size is split over messages, so the receiver can tell from one message which records this node lacks.
     */
    private void sendBuckets(long now, Contact to, long mask) {
        long messageMask = 0;
        int messageBytes = 0;
        List<Member> message = new ArrayList<>();
        Map<Integer, List<Member>> byBucket = membership.members.inBuckets(mask);
        for (int bucket = 0; bucket < MemberList.BUCKETS; bucket++) {
            long bit = 1L << bucket;
            if ((mask & bit) == 0) {
                continue;
            }
            List<Member> members = byBucket.getOrDefault(bucket, List.of()).stream()
                    .filter(member -> mayTell(now, member))
                    .map(Member::forSync)
                    .toList();
            int bytes = members.stream().mapToInt(Member::size).sum();
            if (!fits(bytes, members.size())) {
                sendLargeBucket(to, bit, members);
                continue;
            }
            if (messageMask != 0 && !fits(messageBytes + bytes, message.size() + members.size())) {
                outbox.send(to, new Message.Records(messageMask, true, true, message));
                messageMask = 0;
                messageBytes = 0;
                message.clear();
            }
            messageMask |= bit;
            messageBytes += bytes;
            message.addAll(members);
        }
        boolean partial = !complete || membership.unconfirmed.any(now);
        outbox.send(to, new Message.Records(messageMask, false, true, message, partial));
    }

    private static boolean fits(int bytes, int members) {
        return bytes <= MAX_BYTES && members <= Message.MAX_MEMBERS;
    }

    /**
     * Sends a bucket of the member list that exceeds one message, in parts that ask for no answer. {@code bit} is the
     * bucket's bit in the mask of buckets. Only forged members make a bucket so large.
     */
    private void sendLargeBucket(Contact to, long bit, List<Member> members) {
        int perMessage = MAX_BYTES / Member.MAX_SIZE;
        for (int from = 0; from < members.size(); from += perMessage) {
            List<Member> part = members.subList(from, Math.min(from + perMessage, members.size()));
            outbox.send(to, new Message.Records(bit, true, false, part));
        }
    }

    /** Merges the member records of an anti-entropy message. If the sender asks, sends back the records it lacks. */
    void receiveRecords(long now, Contact from, Message.Records records) {
        int before = membership.members.size();
        // What a joining node learns from its first sync is known to all others: no need to broadcast it.
        boolean joined = lastGrowthAt != Timing.NEVER;
        membership.merge(now, records.members(), from, joined);
        if (!records.ask()) {
            return;
        }
        int buckets = Long.bitCount(records.buckets());
        List<Member> lacking = buckets > bucketCredit ? List.of() : lackingElsewhere(now, records);
        bucketCredit -= Math.min(buckets, bucketCredit);
        if (!lacking.isEmpty()) {
            outbox.send(from, new Message.Records(records.buckets(), false, false, lacking));
        }
        if (!records.more()) {
            complete |= !records.partial();
            lastGrowthAt = !joined || membership.members.size() > before ? now : lastGrowthAt;
        }
    }

    /** Returns the member records that {@code records} lacks or has in an older version, in the buckets it covers. */
    private List<Member> lackingElsewhere(long now, Message.Records records) {
        Map<Long, Member> theirs = new HashMap<>();
        records.members().forEach(member -> theirs.put(member.boot(), member));
        return membership.members.inBuckets(records.buckets()).values().stream()
                .flatMap(List::stream)
                .filter(member -> mayTell(now, member))
                .filter(member -> isNews(member, theirs.get(member.boot())))
                .limit(Message.MAX_MEMBERS)
                .map(Member::forSync)
                .toList();
    }

    private boolean mayTell(long now, Member member) {
        return !member.state().present() || !membership.unconfirmed.contains(now, member.boot());
    }

    private static boolean isNews(Member ours, @Nullable Member theirs) {
        return theirs == null ? ours.state().present() : theirs.state() != State.LEFT && isNewer(ours, theirs);
    }

    private static boolean isNewer(Member ours, Member theirs) {
        boolean dead = !ours.state().present() && theirs.state().present();
        boolean sameIncarnation = ours.incarnation() == theirs.incarnation();
        return ours.incarnation() > theirs.incarnation() || ours.state() == State.LEFT || (dead && sameIncarnation);
    }
}
