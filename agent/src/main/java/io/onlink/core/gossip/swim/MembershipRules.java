package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This node's knowledge of the mesh, and the rules by which received records change it (SWIM section 4.2; memberlist's
 * {@code aliveNode}, {@code suspectNode}, {@code deadNode}).
 *
 * <p>Between two records of one boot id, the higher incarnation wins. A report that a member is suspect or dead only
 * starts a suspicion on this node, which the member can refute. Only a leave with the member's secret token, and {@link
 * #end}, remove a member at once. SWIM trusts all members, but these rules also limit the harm of forged records.
 *
 * <p>Each member publishes a {@link Bytes#commitment} to its leave token. If two members report different commitments
 * for a third member, this node asks the third member itself.
 */
final class MembershipRules {
    /**
     * How far the incarnation in a record from a third party may exceed the highest that the member has sent itself.
     * Records beyond that are ignored. So forged records cannot use up the incarnations that a member needs to refute.
     */
    static final long MAX_INCARNATION_STEP = 1L << 10;

    /** The most members queued for a ping that checks possibly forged news about them. Further ones are skipped. */
    private static final int MAX_TO_VERIFY = 16;

    /** The most members, back after being declared dead, that wait to be told who has left the mesh meanwhile. */
    private static final int MAX_RETURNED = 1024;

    final MemberList members = new MemberList();
    final BroadcastQueue broadcasts = new BroadcastQueue(members);
    final UnconfirmedMembers unconfirmed = new UnconfirmedMembers();
    final LocalHealth health = new LocalHealth();
    final Counts counts = new Counts();
    private final Map<Long, Suspicion> suspicions = new LinkedHashMap<>();
    private final Map<Long, Member> toVerify = new LinkedHashMap<>();
    private final Bytes leaveToken;

    /** The old tombstones, by boot id, of members that refuted their death and must be told of missed leaves. */
    private final Map<Long, MemberList.Tombstone> returned = new LinkedHashMap<>();

    /** Members that have left, but that the last message called suspect or dead. Its sender is told of the leaves. */
    private final List<Member> missedLeaves = new ArrayList<>();

    private Member self;
    private long version;
    private SuspicionStats suspicionStats = SuspicionStats.NONE;
    private long changedAt;

    MembershipRules(long now, Member self, Bytes leaveToken) {
        this.self = self;
        this.leaveToken = leaveToken;
        this.changedAt = now;
        members.put(self, now);
    }

    Member self() {
        return self;
    }

    /** Returns a counter that grows with every change of the member list. */
    long version() {
        return version;
    }

    /** Returns when the member list last changed, in monotonic nanoseconds. */
    long changedAt() {
        return changedAt;
    }

    /** Returns whether this node knows no other member that is alive or suspect. */
    boolean isAlone() {
        return members.size() <= 1;
    }

    /**
     * Applies the member records of a received message to the member list.
     *
     * @param from the sender of the message
     * @param rebroadcast whether to broadcast the records that are new to this node
     */
    void merge(long now, List<Member> records, Contact from, boolean rebroadcast) {
        for (Member record : records) {
            boolean own = from.boot() == record.boot();
            boolean outdated = unconfirmed.isCatchingUp(now) && record.state().present();
            boolean changed = record.boot() == self.boot() ? mergeSelf(now, record) : mergeOther(now, record, own);
            if (record.state() == State.ALIVE && record.boot() != self.boot() && members.get(record.boot()) != null) {
                unconfirmed.heard(now, record.boot());
            }
            if (own) {
                members.confirm(record);
            }
            if (changed && rebroadcast && !outdated) {
                broadcasts.add(record.boot());
            }
        }
    }

    /** After a pause of this process of over 5 s, stops spreading news of each member until it is heard of again. */
    void afterLongStall(long now) {
        unconfirmed.afterLongStall(now, self.boot(), members.present());
        broadcasts.removeIf(boot -> unconfirmed.contains(now, boot));
    }

    /**
     * Stores and broadcasts a new record of this node, with {@code payload} as its advertisement. The record's
     * incarnation is {@code above + 1}, so it overrides all records up to the incarnation {@code above}.
     */
    void updateSelf(long now, Bytes payload, long above) {
        self = new Member(self.contact(), above + 1, State.ALIVE, payload, self.proof(), List.of());
        replace(self, now);
        broadcasts.add(self.boot());
    }

    /** Marks this node's own record as left, and reveals in it the secret that proves the leave to other members. */
    void leave(long now) {
        self = asLeft(self, leaveToken);
        replace(self, now);
    }

    /** Overrides a wrong record about this node by broadcasting a higher incarnation. Returns whether it did so. */
    private boolean mergeSelf(long now, Member heard) {
        boolean left = self.state() == State.LEFT || heard.state() == State.LEFT;
        long step = heard.incarnation() - self.incarnation();
        boolean same = heard.state() == State.ALIVE && step == 0 && heard.fingerprint() == self.fingerprint();
        if (left || step < 0 || step > MAX_INCARNATION_STEP || same || heard.incarnation() >= Member.MAX_INCARNATION) {
            return false;
        }
        if (heard.state() == State.SUSPECT) {
            health.worse();
        }
        updateSelf(now, self.payload(), heard.incarnation());
        return true;
    }

    /** Applies a received record, and returns whether it was news. With {@code own}, it describes its sender. */
    private boolean mergeOther(long now, Member heard, boolean own) {
        Member known = members.get(heard.boot());
        if (known != null && (known.state() == State.LEFT || heard.state() == State.LEFT)) {
            return mergeLeave(now, known, heard);
        }
        boolean canAdd = heard.state().present() && !heard.isBrief() && members.hasRoomFor(heard);
        if (known == null && !canAdd) {
            return false;
        }
        if (!own && heard.incarnation() > members.confirmedIncarnation(heard.boot()) + MAX_INCARNATION_STEP) {
            verify(known == null ? heard : known);
            return false;
        }
        if (known == null) {
            addMember(now, heard);
            return true;
        }
        boolean newer = !heard.isBrief() && heard.incarnation() > known.incarnation();
        boolean sameCommitment = heard.isBrief() || heard.proof().equals(known.proof());
        if (!sameCommitment && !members.isCommitmentConfirmed(known.boot())) {
            // One of the two commitments is forged. Only the member itself can tell which.
            sameCommitment = own && newer;
            if (!sameCommitment) {
                verify(known);
            }
        }
        boolean updated = newer && sameCommitment && updateMember(now, known, heard);
        return mergeSuspicion(now, heard) || updated;
    }

    private boolean mergeLeave(long now, Member known, Member heard) {
        if (known.state() == State.LEFT) {
            if (isAccusation(heard) && missedLeaves.size() < MemberList.MAX_LEFT) {
                missedLeaves.add(known);
            }
            return false;
        }
        if (!heard.proof().commitment().equals(known.proof())) {
            return false;
        }
        replace(asLeft(known, heard.proof()), now);
        return true;
    }

    private static boolean isAccusation(Member heard) {
        return heard.state() == State.SUSPECT || heard.state() == State.DEAD;
    }

    /** Queues a member for a ping, because others say something about it that only the member itself can confirm. */
    private void verify(Member member) {
        if (toVerify.size() < MAX_TO_VERIFY) {
            toVerify.putIfAbsent(member.boot(), member.forBroadcast());
        }
    }

    /** Removes and returns the members to ping for their true record, because news about them may be forged. */
    List<Member> takeToVerify() {
        List<Member> taken = List.copyOf(toVerify.values());
        toVerify.clear();
        return taken;
    }

    /** Returns whether a member must still be pinged to check possibly forged news about it. */
    boolean hasToVerify() {
        return !toVerify.isEmpty();
    }

    /**
     * Removes and returns the departed members that the last message called suspect or dead. Its sender has missed
     * their leaves, and must be told.
     */
    List<Member> takeMissedLeaves() {
        List<Member> taken = List.copyOf(missedLeaves);
        missedLeaves.clear();
        return taken;
    }

    /**
     * Removes and returns the old tombstone of a member that has refuted its death, or null if there is none. The
     * tombstone's time shows which leaves the member may have missed.
     */
    MemberList.@Nullable Tombstone takeReturned(long boot) {
        return returned.remove(boot);
    }

    private static Member asLeft(Member member, Bytes token) {
        return new Member(member.contact(), member.incarnation(), State.LEFT, Bytes.EMPTY, token, List.of());
    }

    /** Returns a copy of the record in the state dead. It omits the advertisement, which a refutation brings back. */
    private static Member asDead(Member member) {
        return new Member(
                member.contact(), member.incarnation(), State.DEAD, Bytes.EMPTY, member.proof(), member.accusers());
    }

    private void addMember(long now, Member heard) {
        replace(heard.withState(State.ALIVE, List.of()), now);
        mergeSuspicion(now, heard);
    }

    /** Applies a record with a higher incarnation: an update, or the refutation of a suspicion or of a death. */
    private boolean updateMember(long now, Member known, Member heard) {
        if (!members.hasRoomFor(heard)) {
            return false;
        }
        if (!known.state().present()) {
            MemberList.Tombstone tombstone = members.tombstone(known.boot());
            if (tombstone != null) {
                if (returned.size() >= MAX_RETURNED) {
                    returned.remove(returned.keySet().iterator().next());
                }
                returned.put(known.boot(), tombstone);
            }
        } else if (known.state() == State.SUSPECT) {
            counts.count(Counts.Event.REFUTE);
        }
        if (known.state().present() && !heard.payload().equals(known.payload())) {
            counts.count(Counts.Event.UPDATE);
        }
        replace(heard.withState(State.ALIVE, List.of()), now);
        return true;
    }

    /** Applies another node's news that a member is suspect or dead. Returns whether it contains anything new. */
    private boolean mergeSuspicion(long now, Member heard) {
        Member known = members.get(heard.boot());
        if (!isAccusation(heard)
                || known == null
                || !known.state().present()
                || heard.incarnation() < known.incarnation()) {
            return false;
        }
        boolean news = suspect(now, known, heard.accusers());
        Suspicion suspicion = suspicions.get(known.boot());
        boolean newlyDead = heard.state() == State.DEAD && suspicion != null && suspicion.declaredDeadElsewhere();
        return newlyDead || news;
    }

    /** Starts a suspicion of the member, or adds the accusers' boot ids to it. Returns whether anything changed. */
    private boolean suspect(long now, Member known, List<Long> accusers) {
        Suspicion suspicion = suspicions.get(known.boot());
        boolean started = suspicion == null;
        if (suspicion == null) {
            suspicion = new Suspicion(now + 2 * health.overload.delay(), members.size());
            suspicions.put(known.boot(), suspicion);
            boolean own = accusers.equals(List.of(self.boot()));
            suspicionStats = own ? suspicionStats.plusOwn() : suspicionStats.plusReported();
        }
        boolean news = suspicion.accuse(accusers) || started;
        if (news) {
            store(known.withState(State.SUSPECT, suspicion.accusers()), now);
        }
        if (started && members.isPredecessor(self.boot(), known.boot(), Suspicion.CONFIRMATIONS + 1)) {
            suspicion.pingAt = now;
            suspicion.confirmAt = now + health.scaled(Timing.CONFIRM_AFTER);
        }
        return news;
    }

    /** Suspects a member, with this node as an accuser, because the member has not answered this node's pings. */
    void suspectUnanswered(long now, long boot) {
        Member known = members.get(boot);
        if (known == null || !known.state().present()) {
            return;
        }
        if (suspect(now, known, List.of(self.boot()))) {
            broadcasts.add(boot);
        }
        Suspicion suspicion = suspicions.get(boot);
        if (suspicion != null) {
            suspicion.confirmAt = Timing.NEVER;
            suspicion.pingAt = suspicion.pingAt == Timing.NEVER ? now : suspicion.pingAt;
        }
    }

    /** Declares dead the suspects that have not refuted their suspicion in time, and broadcasts that. */
    void expireSuspicions(long now) {
        List<Long> due = new ArrayList<>();
        suspicions.forEach((boot, suspicion) -> {
            if (Timing.due(suspicion.deadline(), now)) {
                due.add(boot);
            }
        });
        for (long boot : due) {
            Member known = members.get(boot);
            if (known != null && known.state() == State.SUSPECT) {
                replace(asDead(known), now);
                broadcasts.add(boot);
                suspicionStats = suspicionStats.plusDeclaredDead();
            }
        }
    }

    /** Declares dead a run that a later run has replaced. Nothing is broadcast, as each node sees the later run. */
    void end(long now, long boot) {
        Member known = members.get(boot);
        if (known != null && known.state().present() && boot != self.boot()) {
            replace(asDead(known), now);
        }
    }

    SuspicionStats suspicionStats() {
        return suspicionStats;
    }

    /** Current suspicions, by the boot id of the suspect. */
    Set<Map.Entry<Long, Suspicion>> suspicions() {
        return suspicions.entrySet();
    }

    /** Stores a member's record, and ends any suspicion of that member. */
    private void replace(Member member, long now) {
        suspicions.remove(member.boot());
        store(member, now);
    }

    private void store(Member member, long now) {
        members.put(member, now);
        version++;
        changedAt = now;
    }
}
