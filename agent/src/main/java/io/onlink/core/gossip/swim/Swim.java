package io.onlink.core.gossip.swim;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One member of the mesh: a state machine without threads, clock or sockets.
 *
 * <p>Every input has the time as an argument, in nanoseconds of a monotonic clock. After each input, call {@link #drain} for
 * the messages to send, and {@link #deadline} for the time of the next {@link #tick}.
 */
public final class Swim {
    /** The maximum number of addresses that {@link #rejoinTargets} returns. */
    public static final int MAX_REJOIN_TARGETS = MemberList.MAX_LOST;

    /** Members that a leaving node tells directly, drawn twice. */
    private static final int TELL_LEAVE_TO = 256;

    private final MembershipRules membership;
    private final Outbox outbox = new Outbox();
    private final FailureDetector detector;
    private final GossipRounds gossip;
    private final AntiEntropy antiEntropy;
    private final SeedJoiner joiner;
    private final Introductions introductions;
    private long nextTickAt;
    private long seenVersion;
    private long settledAt;
    private boolean left;

    /**
     * A member that knows no other member yet.
     *
     * @param self its address and boot id
     * @param payload its application data
     * @param leaveToken {@value Bytes#TOKEN_LENGTH} random bytes, secret until it leaves; they prove its leave
     * @param random source of randomness; a seeded one makes runs repeatable
     */
    public Swim(long now, Contact self, Bytes payload, Bytes leaveToken, RandomGenerator random) {
        Member member = new Member(self, 0, State.ALIVE, payload, leaveToken.commitment(), List.of());
        this.membership = new MembershipRules(now, member, leaveToken);
        this.detector = new FailureDetector(now, membership, outbox, random);
        this.gossip = new GossipRounds(now, membership, outbox, random);
        this.antiEntropy = new AntiEntropy(now, membership, outbox, random);
        this.joiner = new SeedJoiner(now, membership, antiEntropy, random);
        this.introductions = new Introductions(membership, antiEntropy, outbox);
        this.nextTickAt = now;
        this.settledAt = now;
    }

    /** Does what is due. */
    public void tick(long now) {
        detectStall(now);
        work(now);
    }

    /** Handles a message. The caller has verified that it comes from the member with the boot id in {@code from}. */
    public void receive(long now, Contact from, Message message) {
        detectStall(now);
        if (!left && from.boot() != membership.self().boot()) {
            boolean wasAlone = membership.isAlone();
            long incarnation = membership.self().incarnation();
            detector.heard(now);
            membership.unconfirmed.heard(now, from.boot());
            handle(now, replyAddress(from), message);
            if (member(from.boot()) != null) {
                introductions.heard(replyAddress(from));
            }
            tellReturnedMember(from.boot());
            tellMissedLeaves(replyAddress(from));
            if (wasAlone && !membership.isAlone()) {
                gossip.announceSelf();
            } else if (membership.self().incarnation() != incarnation && !(message instanceof Message.Ping)) {
                // The message reported this node as suspect or dead: its sender gets the refutation first. The ack to a
                // ping already contains it.
                outbox.send(replyAddress(from), new Message.News(List.of(membership.self())));
            }
        }
        work(now);
    }

    private void handle(long now, Contact from, Message message) {
        if (message instanceof Message.Ping ping) {
            membership.merge(now, ping.news(), from, true);
            detector.receivePing(from, ping);
            if (membership.members.get(from.boot()) == null) {
                antiEntropy.sync(now, from);
            }
        } else if (message instanceof Message.Ack ack) {
            membership.merge(now, ack.news(), from, true);
            detector.receiveAck(now, from, ack.seq());
            antiEntropy.compareHash(now, from, ack.view());
        } else if (message instanceof Message.News news) {
            membership.merge(now, news.news(), from, true);
        } else if (message instanceof Message.Digest digest) {
            antiEntropy.receiveDigest(now, from, digest);
        } else if (message instanceof Message.Records records) {
            antiEntropy.receiveRecords(now, from, records);
        } else if (message instanceof Message.PingRequest request) {
            detector.receivePingRequest(now, from, request);
            if (request.seq() == Introductions.SEQ) {
                introductions.requested(now, request.target());
            }
        }
        // A nack needs no handling: it only shows that this node can receive messages, see FailureDetector.heard().
    }

    /** The member's own gossip address if it is known: the source port of a stream is not the port it listens on. */
    private Contact replyAddress(Contact from) {
        Member known = membership.members.get(from.boot());
        return known == null ? from : known.contact();
    }

    /**
     * Tells a member that is back after a network partition which members have left meanwhile. It holds them for dead, and
     * would not ask: tombstones are in no hash. Every node that hears it again for the first time tells it, because some
     * nodes may have started only since, and a message may be lost.
     */
    private void tellReturnedMember(long boot) {
        MemberList.Tombstone tombstone = membership.takeReturned(boot);
        Member returned = member(boot);
        if (tombstone == null || returned == null) {
            return;
        }
        List<Member> left = membership.members.leftSince(tombstone.since() - Timing.MAX_DETECTION);
        if (!left.isEmpty()) {
            outbox.send(returned.contact(), new Message.News(left));
        }
    }

    /** The sender reports a member as suspect or dead that has left. It has missed the leave, and no hash shows it that. */
    private void tellMissedLeaves(Contact from) {
        List<Member> left = membership.takeMissedLeaves();
        if (!left.isEmpty()) {
            outbox.send(from, new Message.News(left));
        }
    }

    /** An agent with the mesh key has repeated its request for a session. See {@link Introductions}. */
    public void waiting(long now, Contact newcomer) {
        detectStall(now);
        if (!left) {
            introductions.waiting(now, newcomer);
        }
        work(now);
    }

    /** The caller knows that these members have ended. One that still runs returns as after any other death. */
    public void end(long now, Collection<Long> boots) {
        detectStall(now);
        boots.forEach(boot -> membership.end(now, boot));
        work(now);
    }

    /** Changes this member's payload and announces it. */
    public void advertise(long now, Bytes payload) {
        detectStall(now);
        if (!left && !payload.equals(membership.self().payload())) {
            membership.updateSelf(now, payload, membership.self().incarnation());
            gossip.announceSelf();
            work(now);
        }
    }

    /** Sets the seeds. While no member is known at a seed's address, this node tries to join there, with back-off. */
    public void seeds(long now, Collection<Contact> addresses) {
        detectStall(now);
        joiner.seeds(now, addresses);
        work(now);
    }

    /**
     * Adds addresses at which an earlier run of this agent has known members. They are tried like those of lost members,
     * because the network may have been partitioned since.
     */
    public void addRejoinTargets(long now, Collection<Contact> addresses) {
        detectStall(now);
        addresses.forEach(address -> membership.members.addLost(address, now));
        work(now);
    }

    /** Whether a member was lost at this address, and none is there now. */
    public boolean isRejoinTarget(Contact address) {
        return membership.members.lost().containsKey(address);
    }

    /** Ends the attempts to reach a lost member at this address. */
    public void dropRejoinTarget(Contact address) {
        membership.members.lost().remove(address);
    }

    /** What to give to {@link #addRejoinTargets} after a restart: addresses of present and of lost members, latest last. */
    public List<Contact> rejoinTargets() {
        Contact own = membership.self().contact().anyBoot();
        return membership.members.rejoinTargets().stream()
                .filter(address -> !address.equals(own))
                .toList();
    }

    /** Announces that this member leaves. It does nothing after that. */
    public void leave(long now) {
        if (!left) {
            membership.leave(now);
            left = true;
            gossip.announceSelf(TELL_LEAVE_TO);
            gossip.announceSelf(TELL_LEAVE_TO);
        }
    }

    /**
     * If a tick is late, this process was paused. Missing replies are then its own fault, not its peers': extends all pending
     * deadlines (Lifeguard section IV-A).
     */
    private void detectStall(long now) {
        if (nextTickAt == Timing.NEVER) {
            return;
        }
        long late = now - nextTickAt;
        membership.counts.lag().late(now, late);
        membership.health.overload.woke(now, late);

        if (late > Timing.STALL) {
            detector.postpone(late);
            membership.health.worse();
            membership.suspicions().forEach(entry -> entry.getValue().postpone(late + Timing.CATCH_UP));
        }
        if (late > Timing.LONG_STALL) {
            settledAt = complete() ? now + Timing.SETTLING : settledAt;
            membership.afterLongStall(now);
        }
        nextTickAt = Timing.NEVER;
    }

    private void work(long now) {
        if (!left) {
            if (Timing.due(detector.deadline(), now)) {
                membership.expireSuspicions(now);
                detector.tick(now);
            }
            if (seenVersion != membership.version()) {
                seenVersion = membership.version();
                joiner.membersChanged(now);
            }
            joiner.tick(now);
            gossip.tick(now);
        }
        membership.counts.state(
                membership.health.score(),
                membership.broadcasts.size(),
                membership.suspicions().size());
        long next = deadline();
        nextTickAt = Timing.due(next, now) ? now : next;
    }

    /** When to call {@link #tick} at the latest; {@link Long#MAX_VALUE} if nothing is due. */
    public long deadline() {
        if (left) {
            return Timing.NEVER;
        }
        long next = Timing.earlier(detector.deadline(), gossip.deadline());
        next = Timing.earlier(next, membership.health.overload.deadline());
        return Timing.earlier(next, joiner.deadline());
    }

    /**
     * For how long the member list should not be acted on, in nanoseconds; 0 or less if it can be. After a long pause of this
     * process, news arrives in any order: a member's leave may come before its return.
     */
    public long settling(long now) {
        return settledAt - now;
    }

    /** The caller has been reading messages for this many nanoseconds without a break. */
    public void backlog(long now, long nanos) {
        membership.health.overload.backlog(now, nanos);
    }

    /** What to add to the interval of work that can wait, in nanoseconds: 0 to 4 s. See {@link Overload}. */
    public long overloadDelay() {
        return membership.health.overload.delay();
    }

    /** The messages to send since the last call, in order. */
    public List<Send> drain() {
        return outbox.drain();
    }

    /** The present members, suspects included, without this one. */
    public List<Member> members() {
        long self = membership.self().boot();
        return membership.members.present().stream()
                .filter(member -> member.boot() != self)
                .toList();
    }

    /** The present member with that boot id; null if there is none. */
    public @Nullable Member member(long boot) {
        Member known = membership.members.get(boot);
        return known != null && known.state().present() ? known : null;
    }

    /** Boot ids of members that have left, as long as their tombstones are kept. */
    public List<Long> departed() {
        return membership.members.tombstones().stream()
                .filter(tombstone -> tombstone.member().state() == State.LEFT)
                .map(tombstone -> tombstone.member().boot())
                .toList();
    }

    /** Grows with every change of {@link #members} and {@link #departed}. */
    public long version() {
        return membership.version();
    }

    /** Whether the member list may have no room for another member. */
    public boolean isFull() {
        return membership.members.isFull();
    }

    /** Numbers of suspicions so far. */
    public SuspicionStats suspicionStats() {
        return membership.suspicionStats();
    }

    /** Counters for metrics; any thread may read them. */
    public Counts counts() {
        return membership.counts;
    }

    /**
     * How long an answer can take in this mesh at present, in nanoseconds: the smoothed round trip plus four deviations
     * (RFC 6298 section 2); 0 before the first answer.
     */
    public long responseTimeout() {
        return detector.responseTimeout();
    }

    /** Tells this member that it is the only seed: there is no member to ask, and its list is complete. */
    public void setComplete() {
        antiEntropy.setComplete();
    }

    /** Whether the member list is complete: another member has sent all that it knows, or there is none to ask. */
    public boolean complete() {
        return antiEntropy.isComplete();
    }

    /** Whether this node has declared that boot id dead at exactly that time. */
    boolean declaredDead(long boot, long since) {
        MemberList.Tombstone tombstone = membership.members.tombstone(boot);
        return tombstone != null && tombstone.member().state() == State.DEAD && tombstone.since() == since;
    }

    /** This member's own record. */
    public Member self() {
        return membership.self();
    }

    /** Local health score: 0, healthy, to {@value LocalHealth#WORST}. */
    public int health() {
        return membership.health.score();
    }

    /** The token with which one of {@link #departed} has left. */
    public Bytes leaveToken(long boot) {
        return Objects.requireNonNull(membership.members.get(boot)).proof();
    }
}
