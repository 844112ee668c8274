package io.onlink.feature.subnet;

import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop of an agent with {@code subnet: auto} before it has a subnet. It ends when {@link SubnetChoice} is settled. Then
 * the tunnel is created and the {@code Agent} starts.
 */
public final class SubnetSearch {
    /** The longest time between two steps. A step that is this late too was paused, and has missed gossip. */
    private static final Duration STEP = Duration.ofSeconds(1);

    /** Problems of the first seconds are normal. */
    private static final Duration REPORT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(SubnetSearch.class);

    /** Finds the prefixes that this host uses for something else. */
    public interface LocalUse {
        Collection<Prefix> read() throws KernelException;
    }

    private record Ack(long boot, Prefix subnet) {}

    private final Advertisement self;
    private final SubnetChoice choice;
    private final Membership membership;
    private final LocalUse usedHere;
    private final LongSupplier clock;
    private final boolean hadSubnet;
    private final HeldSubnets held;
    private List<Held> answers = List.of();
    private final SubnetAcks ownAcks = new SubnetAcks();
    private final Queue<Ack> received = new ArrayBlockingQueue<>(2 * SubnetAcks.MAX_PEERS);
    private volatile boolean alone = true;
    private MembershipSnapshot mesh = MembershipSnapshot.NONE;
    private volatile Optional<Prefix> told = Optional.empty();
    private volatile String problem = "starting";
    private Collection<Prefix> used = List.of();
    private long readAt;

    private long problemAt;
    private boolean reported;
    private long due;

    /** The clock is monotonic and counts nanoseconds. */
    public SubnetSearch(
            SubnetChoice.Options options,
            Optional<Prefix> former,
            ReservedSubnets reserved,
            Membership membership,
            LocalUse usedHere,
            LongSupplier clock) {
        this.self = options.self();
        this.choice = new SubnetChoice(options, former, clock.getAsLong());
        this.held = new HeldSubnets(reserved);
        reserved.heldFor(self).forEach(choice::learn);
        this.membership = membership;
        this.usedHere = usedHere;
        this.clock = clock;
        this.hadSubnet = former.isPresent();
        this.due = clock.getAsLong();
        this.readAt = due;
    }

    /**
     * Runs until this node has a subnet. Empty if the agent is to stop before.
     *
     * @param chores called every 1 to 5 s
     */
    public Optional<Prefix> run(EventQueue events, Runnable chores) throws InterruptedException {
        long choresAt = clock.getAsLong();
        while (true) {
            EventQueue.Batch batch = events.take(idle());
            if (batch.leave() || batch.stop()) {
                return Optional.empty();
            }
            Optional<Prefix> chosen = step(batch);
            if (chosen.isPresent()) {
                LOG.info(
                        choice.needsNoTimer() ? "all hosts agree to {}" : "no host has objected to {} in time",
                        chosen.get());
                return chosen;
            }
            if (clock.getAsLong() - choresAt >= 0) {
                choresAt = nextUseOfKernel();
                chores.run();
            }
        }
    }

    /** See {@link SubnetChoice#startsNewMesh}. Call it before {@link #run}. */
    public void startsNewMesh() {
        choice.startsNewMesh();
    }

    /** Takes an acknowledgement for the next step. Returns false if it is malformed. Any thread. */
    public boolean receive(long boot, byte[] payload) {
        Optional<Prefix> subnet = SubnetAckCodec.decode(payload);
        // The only seed may have lost its state. The members that know its subnet need some time to find it.
        if (hadSubnet || !membership.isOnlySeed()) {
            subnet.ifPresent(valid -> received.offer(new Ack(boot, valid)));
        }
        return subnet.isPresent();
    }

    /** How long the next step may wait for events, in nanoseconds. */
    public long idle() {
        long now = clock.getAsLong();
        long idle = Math.max(0, Math.min(STEP.toNanos(), choice.untilSettled(now)));
        due = now + idle;
        return idle;
    }

    /** Takes in a batch of events. Returns the subnet once this node has it. */
    public Optional<Prefix> step(EventQueue.Batch batch) {
        long now = clock.getAsLong();
        if (now - due > STEP.toNanos()) {
            choice.restart(now);
        }
        choice.waitLonger(membership.agreementDelay(), now);
        mesh = batch.gossip() == null ? mesh : batch.gossip();
        boolean reads = now - readAt >= 0;
        if (reads || batch.gossip() != null) {
            String trouble = choose(reads, now);
            tellOthers();
            report(trouble, now);
            alone = !mesh.complete();
        }
        for (Ack ack = received.poll(); ack != null; ack = received.poll()) {
            choice.acknowledged(ack.boot, ack.subnet);
        }
        if (choice.untilSettled(now) > 0) {
            return Optional.empty();
        }
        // A network may have appeared on this host since the kernel was read. Then the next step decides, at once.
        readAt = now;
        return reads ? choice.wanted() : Optional.empty();
    }

    /** Returns what keeps this node from a subnet; empty if nothing does. */
    private String choose(boolean readKernel, long now) {
        try {
            if (readKernel) {
                used = usedHere.read();
                readAt = nextUseOfKernel();
            }
        } catch (KernelException e) {
            choice.restart(now);
            return e.text();
        }
        Stream<Prefix> seeds = membership.seeds().stream().map(seed -> Prefix.of(seed, 32));
        choice.update(mesh, Stream.concat(used.stream(), seeds).toList(), now);
        return trouble();
    }

    private void report(String trouble, long now) {
        if (!trouble.equals(problem)) {
            problem = trouble;
            problemAt = now;
            reported = false;
        }
        if (!trouble.isEmpty() && !reported && now - problemAt >= REPORT.toNanos()) {
            reported = true;
            LOG.warn("this host has no subnet yet: {}", trouble);
        }
    }

    /** Hosts that start together cause many steps, and reading the kernel would cost more than the rest of a step. */
    private long nextUseOfKernel() {
        return clock.getAsLong() + STEP.toNanos() + membership.overloadDelay();
    }

    private void tellOthers() {
        Optional<Prefix> wanted = choice.wanted();
        List<Held> before = answers;
        answers = held.toTell(choice.members()::stream, Stream::empty, before);
        Advertisement wanting = self.reserving(choice.advertised(answers));
        if (!wanted.equals(told)) {
            wanted.ifPresent(subnet -> LOG.info("choosing the subnet {}, unless another host has it", subnet));
        }
        if (!wanted.equals(told) || !answers.equals(before)) {
            membership.advertise(wanting);
            told = wanted;
        }
        ownAcks.conflicts(wanting, choice.members())
                .forEach(conflict -> membership.introduce(conflict.winner(), conflict.chooser()));
        if (mesh.complete()) {
            ownAcks.due(wanting, choice.members(), held::objectsTo)
                    .forEach(chooser -> SubnetAckCodec.send(chooser, membership));
        }
    }

    private String trouble() {
        if (choice.nameUsedBy().isPresent()) {
            return "the name " + self.name() + " is in use by "
                    + choice.nameUsedBy().get() + "; rename one of the hosts, such as this one with '"
                    + self.name().renaming(self.privateIp()) + "'";
        }
        if (choice.wanted().isPresent()) {
            return "";
        }
        return mesh.complete() ? choice.exhausted() : "waiting for a seed, which knows the subnets of the other hosts";
    }

    /** See {@link SubnetChoice#overridden}. */
    public List<Held> overridden() {
        return choice.overridden();
    }

    /** Whether no subnet is free. Any thread. */
    public boolean isFull() {
        return problem.equals(choice.exhausted());
    }

    /** Whether no seed has answered yet. Any thread. */
    public boolean isAlone() {
        return alone;
    }

    /** Whether it only waits for objections to the subnet that it wants. Any thread. */
    public boolean isSettling() {
        return told.isPresent() && problem.isEmpty();
    }

    /** Why this node has no subnet yet. Any thread. */
    public String text() {
        Optional<Prefix> wanted = told;
        return wanted.isPresent() && problem.isEmpty() ? "checking that no other host has " + wanted.get() : problem;
    }
}
