package io.onlink.feature.subnet;

import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs in place of the loop while an agent with {@code subnet: auto} has no subnet. It feeds gossip to a {@link
 * SubnetChoice} until the choice is settled. Then the tunnel is created and the {@code Agent} starts.
 */
public final class SubnetSearch {
    /** The longest time between two steps. A step that is overdue by more has missed gossip during a pause. */
    private static final Duration STEP = Duration.ofSeconds(1);

    /** A problem is logged only after it has lasted this long, because problems in the first seconds are normal. */
    private static final Duration REPORT = Duration.ofSeconds(10);

    /** A busy member may miss a question for its reservations, and an agent of 0.8.0 has no answer. */
    private static final int MAX_QUESTIONS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(SubnetSearch.class);

    /** Finds the prefixes that this host uses for something else. */
    public interface LocalUse {
        Collection<Prefix> read() throws KernelException;
    }

    /** Fetches all reservations of a member, so that this host need not try one reserved subnet after the other. */
    public interface ReservationSource {
        /** Calls {@code done} once, usually within 2 s, on any thread. A silent member gives no reservations. */
        void ask(Advertisement member, Consumer<ReservedSubnets> done);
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
    private ReservationSource source = (member, done) -> done.accept(new ReservedSubnets(List.of()));

    /** This map counts the questions for the reservations of each member, by boot id. */
    private final Map<Long, Integer> asked = new HashMap<>();

    private final AtomicReference<@Nullable ReservedSubnets> fetched = new AtomicReference<>();
    private boolean fetching;
    private Reservations advertised = Reservations.NONE;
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
     * Runs until this node has a subnet, and returns it. Returns empty if the agent is told to stop or leave first.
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

    /** Notes that the mesh is new, so that there is no other host to wait for. Call it before {@link #run}. */
    public void startsNewMesh() {
        choice.startsNewMesh();
    }

    /** Sets how this host asks for a member's reservations. Call it before {@link #run}. */
    public void fetchFrom(ReservationSource reservations) {
        source = reservations;
    }

    /** Queues an acknowledgement for the next step, or returns false if it is malformed. Any thread may call it. */
    public boolean receive(long boot, byte[] payload) {
        Optional<Prefix> subnet = SubnetAckCodec.decode(payload);
        // The only seed may have lost its state, so it waits for its timer: members that know its subnet may come late.
        if (hadSubnet || !membership.isOnlySeed()) {
            subnet.ifPresent(valid -> received.offer(new Ack(boot, valid)));
        }
        return subnet.isPresent();
    }

    /** How long the next step may wait for events, in nanoseconds. */
    public long idle() {
        long now = clock.getAsLong();
        long idle = fetching ? STEP.toNanos() : Math.max(0, Math.min(STEP.toNanos(), choice.untilSettled(now)));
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
        boolean resumes = fetching;
        if (awaitsReservations()) {
            return Optional.empty();
        }
        boolean reads = now - readAt >= 0;
        if (reads || resumes || batch.gossip() != null) {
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
        // The choice counts only if this step has read the kernel, because a network may have appeared on this host.
        // Otherwise the next step reads the kernel and decides, at once.
        readAt = now;
        return reads ? choice.wanted() : Optional.empty();
    }

    /** Asks a member that names an unknown reservation for all of them. Returns whether its answer is outstanding. */
    private boolean awaitsReservations() {
        if (!fetching) {
            Optional<Advertisement> teller = mesh.alive().stream()
                    .filter(member -> !member.subnets().isEmpty()
                            && member.reservations().held().stream().anyMatch(choice::isNews)
                            && asked.getOrDefault(member.boot(), 0) < MAX_QUESTIONS)
                    .findFirst();
            if (teller.isPresent()) {
                fetching = true;
                asked.merge(teller.get().boot(), 1, Integer::sum);
                source.ask(teller.get(), fetched::set);
            }
        }
        ReservedSubnets all = fetched.getAndSet(null);
        if (all != null) {
            all.heldFor(self).forEach(choice::learn);
            fetching = false;
        }
        return fetching;
    }

    /** Updates the choice, and returns why this node cannot get a subnet, or "" if nothing prevents it. */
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

    /** Returns when to read the kernel next. A read in each step would be too costly when many hosts start together. */
    private long nextUseOfKernel() {
        return clock.getAsLong() + STEP.toNanos() + membership.overloadDelay();
    }

    private void tellOthers() {
        Optional<Prefix> wanted = choice.wanted();
        answers = held.toTell(choice.members()::stream, Stream::empty, answers);
        Advertisement wanting = self.reserving(choice.advertised(answers));
        if (!wanted.equals(told)) {
            wanted.ifPresent(subnet -> LOG.info("choosing the subnet {}, unless another host has it", subnet));
        }
        if (!wanting.reservations().equals(advertised)) {
            advertised = wanting.reservations();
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

    /** Returns the reservations for other hosts that end if this node takes the wanted subnet. */
    public List<Held> overridden() {
        return choice.overridden();
    }

    /** Returns whether no subnet is free. Any thread may call it. */
    public boolean isFull() {
        return problem.equals(choice.exhausted());
    }

    /** Returns whether no seed has answered yet. Any thread may call it. */
    public boolean isAlone() {
        return alone;
    }

    /** Returns whether this node has picked a subnet, and only waits for objections. Any thread may call it. */
    public boolean isSettling() {
        return told.isPresent() && problem.isEmpty();
    }

    /** Returns a text for the user that says why this node has no subnet yet. Any thread may call it. */
    public String text() {
        Optional<Prefix> wanted = told;
        return wanted.isPresent() && problem.isEmpty() ? "checking that no other host has " + wanted.get() : problem;
    }
}
