package io.onlink.core.gossip.swim;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the SWIM membership protocol for this node, as a state machine without threads, clock or sockets.
 *
 * <p>Every input has the time as an argument, in nanoseconds of a monotonic clock. After each input, call {@link
 * #drain} for the messages to send, and {@link #deadline} for the time of the next {@link #tick}.
 */
public final class Swim {
    /** The most addresses of members that are saved for the next run, which uses them as rejoin targets. */
    public static final int MAX_REJOIN_TARGETS = MemberList.MAX_LOST;

    /** A leaving node announces its leave twice, each time directly to up to this many random members. */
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
     * Creates a member that knows no other member yet.
     *
     * @param self this member's address and boot id
     * @param payload this member's encoded advertisement
     * @param leaveToken {@value Bytes#TOKEN_LENGTH} secret random bytes, revealed at the leave to prove it genuine
     * @param random the source of randomness. A seeded generator makes the behaviour repeatable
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

    /** Runs the timers that are due: probes, timeouts of suspicions, join attempts and gossip rounds. */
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

    /** Returns the sender's gossip address if known, or else {@code from}, whose port may be a TCP source port. */
    private Contact replyAddress(Contact from) {
        Member known = membership.members.get(from.boot());
        return known == null ? from : known.contact();
    }

    /**
     * If the member with this boot id is back after being declared dead, sends it the leaves that it has missed.
     * Otherwise it would take those members for dead, because the hashes of anti-entropy omit tombstones. Every node
     * sends the leaves, because a newly started node does not know them all, and a message may be lost.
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

    /** If the sender has just accused members that have left, sends it their leaves, as anti-entropy would not. */
    private void tellMissedLeaves(Contact from) {
        List<Member> left = membership.takeMissedLeaves();
        if (!left.isEmpty()) {
            outbox.send(from, new Message.News(left));
        }
    }

    /**
     * Asks another member to contact a joining node that has the mesh key, and has repeated its handshake because this
     * node was too slow to answer. See {@link Introductions}.
     */
    public void waiting(long now, Contact newcomer) {
        detectStall(now);
        if (!left) {
            introductions.waiting(now, newcomer);
        }
        work(now);
    }

    /** Declares dead at once the runs with these boot ids, which later runs have replaced. They can still refute. */
    public void end(long now, Collection<Long> boots) {
        detectStall(now);
        boots.forEach(boot -> membership.end(now, boot));
        work(now);
    }

    /** Replaces this node's encoded advertisement and, if it has changed, announces it to other members. */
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
     * Adds rejoin targets: the addresses of members that an earlier run of this agent knew. They let this node find
     * members beyond a network partition again.
     */
    public void addRejoinTargets(long now, Collection<Contact> addresses) {
        detectStall(now);
        addresses.forEach(address -> membership.members.addLost(address, now));
        work(now);
    }

    /** Returns whether this address is a rejoin target: a member was lost there, and none has appeared since. */
    public boolean isRejoinTarget(Contact address) {
        return membership.members.lost().containsKey(address);
    }

    /** Ends the attempts to reach a lost member at this address. */
    public void dropRejoinTarget(Contact address) {
        membership.members.lost().remove(address);
    }

    /** Returns the addresses to save as the next run's rejoin targets: current members first, then lost ones. */
    public List<Contact> rejoinTargets() {
        Contact own = membership.self().contact().anyBoot();
        return membership.members.rejoinTargets().stream()
                .filter(address -> !address.equals(own))
                .toList();
    }

    /** Announces that this member leaves. Afterwards it sends no messages, and ignores those that it receives. */
    public void leave(long now) {
        if (!left) {
            membership.leave(now);
            left = true;
            gossip.announceSelf(TELL_LEAVE_TO);
            gossip.announceSelf(TELL_LEAVE_TO);
        }
    }

    /**
     * Detects a pause of this process from a late timer, and then gives probed and suspected members more time. Missing
     * replies are in that case this node's fault, not that of its peers (Lifeguard section IV-A).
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

    /** Returns when the caller must next call {@link #tick}, in monotonic ns, or {@link Long#MAX_VALUE} for never. */
    public long deadline() {
        if (left) {
            return Timing.NEVER;
        }
        long next = Timing.earlier(detector.deadline(), gossip.deadline());
        next = Timing.earlier(next, membership.health.overload.deadline());
        return Timing.earlier(next, joiner.deadline());
    }

    /**
     * Returns how many nanoseconds the caller should wait for the member list to settle; 0 or less for no wait. After a
     * long pause of this process, the list can briefly show a member as left although its agent has started again.
     */
    public long settling(long now) {
        return settledAt - now;
    }

    /** Notes that the caller has read messages for {@code nanos} without a break. Over 500 ms counts as overload. */
    public void backlog(long now, long nanos) {
        membership.health.overload.backlog(now, nanos);
    }

    /** Returns the ns by which to delay work that can wait: 0 normally, up to 4 s if CPU time is short. */
    public long overloadDelay() {
        return membership.health.overload.delay();
    }

    /** Removes and returns the messages that the caller must send, in order. */
    public List<Send> drain() {
        return outbox.drain();
    }

    /** Returns the alive and suspect members, without this node. */
    public List<Member> members() {
        long self = membership.self().boot();
        return membership.members.present().stream()
                .filter(member -> member.boot() != self)
                .toList();
    }

    /** Returns the boot ids of the suspects. */
    public Set<Long> suspects() {
        return membership.suspicions().stream().map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    /** Returns the alive or suspect member with this boot id, or null if there is none. */
    public @Nullable Member member(long boot) {
        Member known = membership.members.get(boot);
        return known != null && known.state().present() ? known : null;
    }

    /** Returns the boot ids of the members that have announced their leave, while their tombstones are kept. */
    public List<Long> departed() {
        return membership.members.tombstones().stream()
                .filter(tombstone -> tombstone.member().state() == State.LEFT)
                .map(tombstone -> tombstone.member().boot())
                .toList();
    }

    /** Returns a counter that grows with every change of the member list, so that the caller can detect changes. */
    public long version() {
        return membership.version();
    }

    /** Returns whether the member list is so close to its size limits that it may refuse another member. */
    public boolean isFull() {
        return membership.members.isFull();
    }

    public SuspicionStats suspicionStats() {
        return membership.suspicionStats();
    }

    /** Returns the counters of probes, join attempts and other gossip events for metrics. Any thread may read them. */
    public Counts counts() {
        return membership.counts;
    }

    /**
     * Returns how many nanoseconds a member can take to answer a ping at present: the smoothed round trip plus four
     * deviations (RFC 6298 section 2); 0 before the first answer.
     */
    public long responseTimeout() {
        return detector.responseTimeout();
    }

    /** Declares that this node knows all members. Call it if this node is the only seed, and so has nobody to ask. */
    public void setComplete() {
        antiEntropy.setComplete();
    }

    /** Returns whether this node knows the whole mesh: a member has sent its full list, or none can send one. */
    public boolean complete() {
        return antiEntropy.isComplete();
    }

    /** Returns, for tests, whether this node declared the member with this boot id dead exactly at {@code since}. */
    boolean declaredDead(long boot, long since) {
        MemberList.Tombstone tombstone = membership.members.tombstone(boot);
        return tombstone != null && tombstone.member().state() == State.DEAD && tombstone.since() == since;
    }

    /** Returns this node's own entry in the member list, with its current incarnation and advertisement. */
    public Member self() {
        return membership.self();
    }

    /** Returns the local health, from 0 (healthy) to {@value LocalHealth#WORST}. Probe timeouts grow with it. */
    public int health() {
        return membership.health.score();
    }

    /** Returns the secret by which a member proved its leave. {@code boot} must be a departed member's boot id. */
    public Bytes leaveToken(long boot) {
        return Objects.requireNonNull(membership.members.get(boot)).proof();
    }
}
