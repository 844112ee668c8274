package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * SWIM's failure detector (section 3.1): pings, and ping requests through other members if there is no ack.
 *
 * <p>Changes from the paper:
 * <ul>
 *   <li>Each member probes its successor on a ring, ordered by the hash of the boot id, in every period. So each member is
 *       probed once a period. With random targets, about one in three is not; section 4.3 (round-robin) bounds that time
 *       only by the number of members.
 *   <li>If the successor does not answer, the members after it are probed too. So neighbours that die together are all found.
 *   <li>A suspect is pinged by its nearest predecessors on the ring, each with the news that it is suspected (Lifeguard
 *       section IV-C, buddy system). They confirm the suspicion if it stays silent (section IV-B).
 * </ul>
 */
final class FailureDetector {
    /** The number of members that are asked to ping a member that has not answered this node's own ping: SWIM's k. */
    static final int HELPERS = 3;

    /** The most members that a node probes in one period, as it widens its search for members that died together. */
    private static final int MAX_TARGETS = 8;

    /** The most pings that this node has open on behalf of other members. Further ping requests are ignored. */
    private static final int MAX_RELAYS = 4096;

    private static final class Probe {
        final Member target;
        final Set<Long> helpers = new HashSet<>();
        private final StallAllowance stalls = new StallAllowance();
        long startedAt;
        long resendAt;
        long indirectAt;
        long failedAt;
        boolean indirectSent;

        /** Whether the ack will give a true round-trip time: the ping was not resent, nor this process paused. */
        boolean measurable = true;

        Probe(Member target, long now, LocalHealth health) {
            this.target = target;
            this.startedAt = now;
            this.resendAt = now + health.scaled(2 * Timing.PING_RESEND);
            this.indirectAt = now + health.scaled(Timing.PROBE_TIMEOUT);
            this.failedAt = now + health.scaled(Timing.SUSPECT_AFTER);
        }

        void postpone(long nanos) {
            long more = stalls.grant(nanos);
            startedAt += more;
            indirectAt += more;
            failedAt += more;
            measurable = false;
        }

        long deadline() {
            return Timing.earlier(resendAt, indirectSent ? failedAt : indirectAt);
        }
    }

    /**
     * A ping that this node has sent for {@code requester} to the member with the boot id {@code target}. The requester
     * gets the ack under its own number {@code seq}, or a nack at the time {@code nackAt}.
     */
    private record Relay(Contact requester, int seq, long target, long nackAt) {}

    private final MembershipRules membership;
    private final Outbox outbox;
    private final RandomGenerator random;
    private final Map<Integer, Probe> probes = new LinkedHashMap<>();
    private final Map<Integer, Relay> relays = new LinkedHashMap<>();
    private final RoundTrips roundTrips = new RoundTrips();
    private int lastSeq;

    /** How many members to probe per period. It doubles when a ping times out, and an ack resets it to 1. */
    private int targets = 1;

    /** Whether this process was paused in this probe period. A ping's timeout then does not raise {@link #targets}. */
    private boolean stalled;

    private long lastHeardAt;
    private long nextPeriodAt;
    private long nextVerifyAt;

    FailureDetector(long now, MembershipRules membership, Outbox outbox, RandomGenerator random) {
        this.membership = membership;
        this.outbox = outbox;
        this.random = random;
        this.lastHeardAt = now;
        this.lastSeq = random.nextInt();
        this.nextPeriodAt = now + random.nextLong(Timing.PROBE_INTERVAL);
        this.nextVerifyAt = now;
    }

    /** Extends the open probes after a pause of this process for {@code nanos}, because acks may be unread. */
    void postpone(long nanos) {
        probes.values().forEach(probe -> probe.postpone(nanos + Timing.CATCH_UP));
        relays.clear();
        stalled = true;
        roundTrips.postpone(nanos);
    }

    void tick(long now) {
        failProbes(now);
        probes.forEach((seq, probe) -> repeat(now, seq, probe));
        sendNacks(now);
        if (!membership.suspicions().isEmpty()) {
            membership.suspicions().forEach(entry -> pingSuspect(now, entry.getKey(), entry.getValue()));
            confirmSuspicions(now);
        }
        verifyRecords(now);
        startPeriod(now);
    }

    /** Ends the probes that got no ack in time, and makes their targets suspects. */
    private void failProbes(long now) {
        List<Member> silent = new ArrayList<>();
        for (Iterator<Probe> it = probes.values().iterator(); it.hasNext(); ) {
            Probe probe = it.next();
            if (Timing.due(probe.failedAt, now)) {
                it.remove();
                silent.add(probe.target);
                membership.counts.count(Counts.Probe.TIMEOUT);
                if (lastHeardAt - probe.startedAt < 0) {
                    // Not even a nack has arrived since the probe began, so this node is the likely cause.
                    membership.health.worse();
                }
            }
        }
        silent.forEach(target -> membership.suspectUnanswered(now, target.boot()));
    }

    /** Resends an unanswered ping when that is due, and once asks other members to ping the same target. */
    private void repeat(long now, int seq, Probe probe) {
        if (Timing.due(probe.resendAt, now)) {
            probe.resendAt = now + membership.health.scaled(Timing.PING_RESEND);
            probe.measurable = false;
            outbox.send(probe.target.contact(), new Message.Ping(seq, List.of()));
        }
        if (!probe.indirectSent && Timing.due(probe.indirectAt, now)) {
            probe.indirectSent = true;
            askHelpers(now, seq, probe);
        }
    }

    private void askHelpers(long now, int seq, Probe probe) {
        if (!stalled) {
            // Probe the silent target's successors on the ring at once. After a pause of this process, that extra work
            // would only make this node even later.
            targets = Math.min(MAX_TARGETS, 2 * targets);
            nextPeriodAt = now;
        }
        Contact target = probe.target.contact();
        for (Member helper :
                membership.members.random(HELPERS, membership.self().boot(), target.boot(), random)) {
            probe.helpers.add(helper.boot());
            outbox.send(helper.contact(), new Message.PingRequest(seq, target));
        }
    }

    private void sendNacks(long now) {
        for (Iterator<Relay> it = relays.values().iterator(); it.hasNext(); ) {
            Relay relay = it.next();
            if (Timing.due(relay.nackAt, now)) {
                it.remove();
                outbox.send(relay.requester, new Message.Nack(relay.seq));
            }
        }
    }

    /** Pings a suspect with the news that it is suspected, if that ping is due, so that it can refute the news. */
    private void pingSuspect(long now, long boot, Suspicion suspicion) {
        Member suspect = membership.members.get(boot);
        if (suspect != null && Timing.due(suspicion.pingAt, now)) {
            boolean confirmed = suspicion.confirmAt == Timing.NEVER;
            suspicion.pingAt = now + membership.health.scaled(confirmed ? Timing.SUSPECT_PING : Timing.CONFIRM_PING);
            roundTrips.sent(now, ++lastSeq, boot);
            outbox.send(suspect.contact(), new Message.Ping(lastSeq, List.of(suspect.forBroadcast())));
        }
    }

    private void confirmSuspicions(long now) {
        List<Long> due = membership.suspicions().stream()
                .filter(entry -> Timing.due(entry.getValue().confirmAt, now))
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(boot -> membership.suspectUnanswered(now, boot));
    }

    /** Pings members about which others have sent possibly forged news. Each one's ack carries its true record. */
    private void verifyRecords(long now) {
        if (membership.hasToVerify() && Timing.due(nextVerifyAt, now)) {
            nextVerifyAt = now + Timing.VERIFY;
            membership
                    .takeToVerify()
                    .forEach(member -> outbox.send(member.contact(), new Message.Ping(++lastSeq, List.of(member))));
        }
    }

    private void startPeriod(long now) {
        if (!Timing.due(nextPeriodAt, now) || membership.isAlone()) {
            return;
        }
        // Overload stretches the period less than the timeouts, because acks show which member lists need a sync.
        nextPeriodAt = now
                + Math.max(Timing.PROBE_INTERVAL * (membership.health.score() + 1), membership.health.overload.delay());
        stalled = false;
        Set<Long> skip = new HashSet<>();
        probes.values().forEach(probe -> skip.add(probe.target.boot()));
        for (int started = 0; started < targets; started++) {
            Member target = membership.members.successor(membership.self().boot(), skip);
            if (target == null) {
                break;
            }
            skip.add(target.boot());
            startProbe(now, target);
        }
        // Also probe unconfirmed members. If only this node still lists a member, no other node would probe it.
        for (long boot : membership.unconfirmed.takeDue(now, MAX_TARGETS)) {
            Member target = membership.members.get(boot);
            if (target != null && target.state() == State.ALIVE && skip.add(boot)) {
                startProbe(now, target);
            }
        }
    }

    private void startProbe(long now, Member target) {
        probes.put(++lastSeq, new Probe(target, now, membership.health));
        roundTrips.sent(now, lastSeq, target.boot());
        outbox.send(target.contact(), new Message.Ping(lastSeq, membership.broadcasts.take()));
    }

    /** Notes that a message has arrived from some member, which shows that this node is not isolated. */
    void heard(long now) {
        lastHeardAt = now;
    }

    void receivePing(Contact from, Message.Ping ping) {
        outbox.send(from, new Message.Ack(ping.seq(), membership.members.hash(), newsFor(from, ping)));
    }

    /**
     * Chooses the updates for an ack. If the ping has news about this node, returns only this node's record. If the
     * sender was declared dead, returns only the sender's record. Otherwise returns queued broadcasts.
     */
    private List<Member> newsFor(Contact from, Message.Ping ping) {
        Member self = membership.self();
        if (!ping.news().isEmpty() && ping.news().stream().anyMatch(member -> member.boot() == self.boot())) {
            return List.of(self);
        }
        Member sender = membership.members.get(from.boot());
        return sender != null && sender.state() == State.DEAD
                ? List.of(sender.forBroadcast())
                : membership.broadcasts.take();
    }

    void receiveAck(long now, Contact from, int seq) {
        roundTrips.answered(now, seq, from.boot());
        Probe probe = probes.get(seq);
        if (probe != null) {
            boolean direct = from.boot() == probe.target.boot();
            if (direct || probe.helpers.contains(from.boot())) {
                probes.remove(seq);
                targets = 1;
                membership.health.better();
                count(now, probe, direct);
            }
        }
        Relay relay = relays.get(seq);
        if (relay != null && from.boot() == relay.target) {
            relays.remove(seq);
            outbox.send(relay.requester, new Message.Ack(relay.seq, membership.members.hash(), List.of()));
        }
    }

    private void count(long now, Probe probe, boolean direct) {
        membership.counts.count(direct ? Counts.Probe.DIRECT : Counts.Probe.INDIRECT);
        if (direct && probe.measurable) {
            membership.counts.roundTrip(now - probe.startedAt);
        }
    }

    void receivePingRequest(long now, Contact from, Message.PingRequest request) {
        Member target = membership.members.get(request.target().boot());
        if (target != null && relays.size() < MAX_RELAYS) {
            relays.put(++lastSeq, new Relay(from, request.seq(), target.boot(), now + Timing.NACK_AFTER));
            outbox.send(target.contact(), new Message.Ping(lastSeq, List.of()));
        }
    }

    /** Returns how many nanoseconds an ack can take, judged by recent round trips; 0 before the first ack. */
    long responseTimeout() {
        return roundTrips.responseTimeout();
    }

    /** Returns when the next ping or timeout is due, in monotonic nanoseconds, or {@link Timing#NEVER}. */
    long deadline() {
        long next = membership.isAlone() ? Timing.NEVER : nextPeriodAt;
        next = membership.hasToVerify() ? Timing.earlier(next, nextVerifyAt) : next;
        for (Probe probe : probes.values()) {
            next = Timing.earlier(next, probe.deadline());
        }
        for (Relay relay : relays.values()) {
            next = Timing.earlier(next, relay.nackAt);
        }
        for (Map.Entry<Long, Suspicion> entry : membership.suspicions()) {
            Suspicion suspicion = entry.getValue();
            next = Timing.earlier(next, Timing.earlier(suspicion.pingAt, suspicion.confirmAt));
            next = Timing.earlier(next, suspicion.deadline());
        }
        return next;
    }
}
