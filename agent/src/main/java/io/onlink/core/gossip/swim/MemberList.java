package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores all present (alive or suspect) members including this node, the tombstones of dead and departed members, and
 * the rejoin targets.
 *
 * <p>The list is divided into buckets by boot id. Each has a hash, the sum of the hashes of its members' records, so
 * that two nodes can find the differences between their lists without sending them. The hashes omit tombstones.
 */
final class MemberList {
    /** Anti-entropy compares the member list in this many parts, so a set of parts fits the bits of a long. */
    static final int BUCKETS = 64;

    /**
     * The maximum number of alive and suspect members. Further members are ignored. The limit is above the number of
     * hosts that get routes, so that the first surplus hosts can be told why they are refused.
     */
    static final int MAX_MEMBERS = 12_000;

    /** The most bytes of all members' advertisements together. A member or update that exceeds it is ignored. */
    static final int MAX_PAYLOADS = 4 << 20;

    /**
     * When an address has this many runs, a further run there is ignored if it arrives as a suspect. Each newly started
     * member restarts the timeout of a suspect that it hears of. Without this limit, former runs would therefore pile
     * up in a mesh whose agents all crash soon after their start.
     */
    static final int MAX_RUNS = 4;

    /** The maximum number of tombstones; the oldest is removed first. */
    static final int MAX_TOMBSTONES = 1024;

    /** The maximum number of rejoin targets; the oldest is removed first. */
    static final int MAX_LOST = 1024;

    /** The most departed members that are named in one message to a member that has missed their leaves. */
    static final int MAX_LEFT = 256;

    private static final class Entry {
        Member member;
        int index;
        long confirmedIncarnation;
        boolean commitmentConfirmed;

        Entry(Member member, int index) {
            this.member = member;
            this.index = index;
        }
    }

    /**
     * What is remembered of a dead or departed member.
     *
     * @param since when the member was declared dead, or left, in monotonic nanoseconds
     * @param confirmedIncarnation the highest incarnation that was heard from the member itself
     * @param commitmentConfirmed whether the member itself has sent the hash of the secret that proves its leave
     */
    record Tombstone(Member member, long since, long confirmedIncarnation, boolean commitmentConfirmed) {}

    private final Map<Long, Entry> entries = new HashMap<>();
    private final List<Member> present = new ArrayList<>();

    /** The alive and suspect members by the hash of their boot id. Each probes the next one in this cyclic order. */
    private final TreeMap<Long, Member> ring = new TreeMap<>();

    /** The number of alive or suspect members at each address and port; above 1 if an agent has restarted there. */
    private final Map<Contact, Integer> addresses = new HashMap<>();

    private final Map<Long, Tombstone> tombstones = new LinkedHashMap<>();
    private final Map<Contact, Long> lost = new LinkedHashMap<>();
    private final long[] bucketHashes = new long[BUCKETS];
    private long hash;
    private int payloadBytes;

    static int bucket(long boot) {
        return (int) (Hash64.of(~boot) & BUCKETS - 1);
    }

    /** Returns the record of the member with this boot id, even if it is dead or has left, or null if unknown. */
    @Nullable
    Member get(long boot) {
        Entry entry = entries.get(boot);
        Tombstone tombstone = entry == null ? tombstones.get(boot) : null;
        return entry != null ? entry.member : tombstone != null ? tombstone.member : null;
    }

    @Nullable
    Tombstone tombstone(long boot) {
        return tombstones.get(boot);
    }

    /**
     * Returns the highest incarnation that the member with this boot id has sent itself, or 0. Records from others may
     * exceed it by at most {@link MembershipRules#MAX_INCARNATION_STEP}.
     */
    long confirmedIncarnation(long boot) {
        Entry entry = entries.get(boot);
        Tombstone tombstone = tombstones.get(boot);
        return entry != null ? entry.confirmedIncarnation : tombstone != null ? tombstone.confirmedIncarnation : 0;
    }

    /** Returns whether the member itself, not only others, has sent the hash of the secret that proves its leave. */
    boolean isCommitmentConfirmed(long boot) {
        Entry entry = entries.get(boot);
        Tombstone tombstone = tombstones.get(boot);
        return entry != null ? entry.commitmentConfirmed : tombstone != null && tombstone.commitmentConfirmed;
    }

    /** Trusts the incarnation and the leave token's hash in this record, because its member has sent it itself. */
    void confirm(Member own) {
        Entry entry = entries.get(own.boot());
        if (entry != null) {
            entry.confirmedIncarnation = Math.max(entry.confirmedIncarnation, own.incarnation());
            entry.commitmentConfirmed |= entry.member.proof().equals(own.proof());
        }
    }

    /** Returns whether storing this record keeps the list within its limits of members and advertisement bytes. */
    boolean hasRoomFor(Member member) {
        Entry entry = entries.get(member.boot());
        int before = entry == null ? 0 : entry.member.payload().size();
        int more = member.payload().size() - before;
        if (entry != null && more <= 0) {
            return true;
        }
        return payloadBytes + more <= MAX_PAYLOADS
                && (entry != null || (present.size() < MAX_MEMBERS && !isFormerRun(member)));
    }

    boolean isFull() {
        return present.size() >= MAX_MEMBERS || payloadBytes + Member.MAX_PAYLOAD > MAX_PAYLOADS;
    }

    private boolean isFormerRun(Member heard) {
        return heard.state() == State.SUSPECT
                && addresses.getOrDefault(heard.contact().anyBoot(), 0) >= MAX_RUNS;
    }

    /** Adds or replaces a member's record. The record of a dead or departed member becomes a tombstone. */
    void put(Member member, long now) {
        Entry entry = entries.get(member.boot());
        long confirmedIncarnation = confirmedIncarnation(member.boot());
        boolean commitmentConfirmed = isCommitmentConfirmed(member.boot());
        if (entry != null) {
            count(entry.member, -1);
        }
        tombstones.remove(member.boot());
        if (member.state().present()) {
            if (entry == null) {
                Entry added = new Entry(member, present.size());
                added.confirmedIncarnation = confirmedIncarnation;
                added.commitmentConfirmed = commitmentConfirmed;
                entries.put(member.boot(), added);
                present.add(member);
            } else {
                entry.member = member;
                present.set(entry.index, member);
            }
            ring.put(Hash64.of(member.boot()), member);
            count(member, 1);
            lost.remove(member.contact().anyBoot());
        } else {
            if (entry != null) {
                remove(entry);
            }
            add(new Tombstone(member, now, confirmedIncarnation, commitmentConfirmed));
        }
    }

    private void remove(Entry entry) {
        entries.remove(entry.member.boot());
        ring.remove(Hash64.of(entry.member.boot()));
        Member last = present.remove(present.size() - 1);
        if (last.boot() != entry.member.boot()) {
            present.set(entry.index, last);
            Entry moved = entries.get(last.boot());
            if (moved != null) {
                moved.index = entry.index;
            }
        }
    }

    private void add(Tombstone tombstone) {
        tombstones.put(tombstone.member.boot(), tombstone);
        if (tombstones.size() > MAX_TOMBSTONES) {
            tombstones.remove(tombstones.keySet().iterator().next());
        }
        Contact address = tombstone.member.contact().anyBoot();
        lost.remove(address);
        if (tombstone.member.state() == State.DEAD) {
            addLost(address, tombstone.since);
        }
    }

    /** Adds a rejoin target that was lost at the time {@code since}, unless an alive or suspect member is there. */
    void addLost(Contact address, long since) {
        if (!isPresentAt(address)) {
            lost.put(address.anyBoot(), since);
            if (lost.size() > MAX_LOST) {
                lost.remove(lost.keySet().iterator().next());
            }
        }
    }

    private void count(Member member, int sign) {
        payloadBytes += sign * member.payload().size();
        long fingerprint = sign * member.fingerprint();
        hash += fingerprint;
        bucketHashes[bucket(member.boot())] += fingerprint;
        addresses.merge(member.contact().anyBoot(), sign, (a, b) -> a + b == 0 ? null : Integer.valueOf(a + b));
    }

    /** Forgets the members that died or left more than an hour ago ({@link Timing#TOMBSTONE}). */
    void expireTombstones(long now) {
        tombstones.values().removeIf(tombstone -> now - tombstone.since > Timing.TOMBSTONE);
    }

    /**
     * Returns the rejoin targets, each with the time at which its member was declared dead, in monotonic nanoseconds.
     * These entries outlive the tombstones, because a network partition can last for days.
     */
    Map<Contact, Long> lost() {
        return lost;
    }

    /**
     * Returns up to {@value #MAX_LOST} distinct addresses for the next run to contact: those of alive or suspect
     * members, then those of the most recently lost ones. If there are too many, each group is guaranteed half.
     */
    List<Contact> rejoinTargets() {
        int ofLost = Math.min(lost.size(), MAX_LOST - Math.min(addresses.size(), MAX_LOST / 2));
        return Stream.concat(
                        addresses.keySet().stream().limit(MAX_LOST - ofLost),
                        lost.keySet().stream().skip(lost.size() - ofLost))
                .toList();
    }

    /** Returns a hash of all alive and suspect members. Acks carry it, so that nodes notice differing lists. */
    long hash() {
        return hash;
    }

    /** Returns the hash of the alive and suspect members in one of the 64 parts that anti-entropy compares. */
    long hash(int bucket) {
        return bucketHashes[bucket];
    }

    /** Returns the number of alive and suspect members, this node included. */
    int size() {
        return present.size();
    }

    /** Returns the alive and suspect members, including this node. It is not a copy, so it shows later changes. */
    List<Member> present() {
        return present;
    }

    Collection<Tombstone> tombstones() {
        return tombstones.values();
    }

    /**
     * Returns the last {@value #MAX_LEFT} members that have left since this time, for a member that missed the news. A
     * member whose agent runs again is omitted: a receiver that hears of the leave first would briefly remove routes.
     */
    List<Member> leftSince(long since) {
        List<Member> left = tombstones.values().stream()
                .filter(tombstone -> tombstone.member.state() == State.LEFT && tombstone.since - since >= 0)
                .filter(tombstone -> !isPresentAt(tombstone.member.contact()))
                .map(Tombstone::member)
                .toList();
        return left.subList(Math.max(0, left.size() - MAX_LEFT), left.size());
    }

    boolean isPresentAt(Contact address) {
        return addresses.containsKey(address.anyBoot());
    }

    /**
     * Returns the members and tombstones in the buckets that anti-entropy exchanges, by bucket number. {@code mask} has
     * one bit for each wanted bucket.
     */
    SortedMap<Integer, List<Member>> inBuckets(long mask) {
        SortedMap<Integer, List<Member>> found = new TreeMap<>();
        Stream.concat(present.stream(), tombstones.values().stream().map(Tombstone::member))
                .filter(member -> (mask >>> bucket(member.boot()) & 1) != 0)
                .forEach(member -> found.computeIfAbsent(bucket(member.boot()), bucket -> new ArrayList<>())
                        .add(member));
        return found;
    }

    /**
     * Returns the member that {@code self} probes: the next alive one in the cyclic order of hashed boot ids, or null
     * if there is none. {@code self} and the members to {@code skip} are boot ids.
     */
    @Nullable
    Member successor(long self, Set<Long> skip) {
        Map.Entry<Long, Member> next = ring.higherEntry(Hash64.of(self));
        for (int step = 0; step < present.size(); step++) {
            next = next == null ? ring.firstEntry() : next;
            if (next == null || next.getValue().boot() == self) {
                return null;
            }
            Member member = next.getValue();
            if (member.state() == State.ALIVE && !skip.contains(member.boot())) {
                return member;
            }
            next = ring.higherEntry(next.getKey());
        }
        return null;
    }

    /**
     * Returns whether {@code self} is among the {@code nearest} alive members before {@code other} in the cyclic order
     * of hashed boot ids. Those members ping {@code other} when it is suspected. Both arguments are boot ids.
     */
    boolean isPredecessor(long self, long other, int nearest) {
        Map.Entry<Long, Member> before = ring.lowerEntry(Hash64.of(other));
        int alive = 0;
        for (int step = 0; step < present.size() && alive < nearest; step++) {
            before = before == null ? ring.lastEntry() : before;
            if (before == null || before.getValue().boot() == other) {
                return false;
            }
            if (before.getValue().boot() == self) {
                return true;
            }
            alive += before.getValue().state() == State.ALIVE ? 1 : 0;
            before = ring.lowerEntry(before.getKey());
        }
        return false;
    }

    /**
     * Returns up to {@code count} distinct random alive or suspect members, except those with the boot ids {@code self}
     * and {@code other}. A list of at most {@code count + 2} members yields all except these two.
     */
    List<Member> random(int count, long self, long other, RandomGenerator random) {
        if (present.size() <= count + 2) {
            return present.stream()
                    .filter(member -> member.boot() != self && member.boot() != other)
                    .toList();
        }
        Map<Long, Member> chosen = new LinkedHashMap<>();
        for (int tries = 0; tries < 8 * count && chosen.size() < count; tries++) {
            Member member = present.get(random.nextInt(present.size()));
            if (member.boot() != self && member.boot() != other) {
                chosen.put(member.boot(), member);
            }
        }
        return List.copyOf(chosen.values());
    }
}
