package io.onlink.core.loop;

import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.gossip.Membership;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.daemon.Node;
import io.onlink.feature.path.Paths;
import io.onlink.feature.subnet.SubnetAnswers;
import io.onlink.feature.subnet.SubnetChoice;
import io.onlink.feature.subnet.SubnetSearch;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This class runs one agent ({@link Node}) in the simulation tests. The agent's main loop has no thread, and runs only
 * when the test calls it.
 */
public final class BareAgent {
    /**
     * This is a real agent's default hold time: how long it keeps the routes to a peer whose agent no longer answers in
     * gossip and whose host answers probes only outside the tunnel.
     */
    public static final Duration HOLD = Duration.ofSeconds(60);

    public static final Duration RESYNC = Duration.ofSeconds(30);

    private final Node node;
    private final HostRegister register;
    private final Exclusions exclusions;
    private final LongSupplier clock;
    private final EventQueue events = new EventQueue();
    private @Nullable Agent agent;
    private @Nullable SubnetSearch search;
    private Optional<Prefix> chosen = Optional.empty();
    private @Nullable PassReport last;
    private long due;

    public BareAgent(Node node, HostRegister register, Exclusions exclusions, LongSupplier clock) {
        this.register = register;
        this.exclusions = exclusions;
        this.node = node;
        this.clock = clock;
    }

    /** Creates the tunnel, and returns whether the tunnel is up. */
    public boolean setUp() {
        try {
            return node.reconciler()
                    .reconcile(dump -> PeerView.EMPTY, dst -> false)
                    .tunnelUp();
        } catch (KernelException e) {
            return false;
        }
    }

    /**
     * Creates the agent's main loop. {@code askHost} sends a liveness probe to a host, {@code keep} stores the peers
     * for the agent's next start, and {@code afterPass} gets the report of each round of the loop.
     */
    public void join(
            Membership membership,
            Consumer<Advertisement> askHost,
            Consumer<List<Advertisement>> keep,
            Paths paths,
            Consumer<PassReport> afterPass) {
        agent = node.agent(new AgentContext(
                node.reconciler(),
                membership,
                events,
                clock,
                askHost,
                report -> {
                    last = report;
                    afterPass.accept(report);
                },
                node.memory(register, exclusions, KeyProofs.none(), keep),
                LoopSettings.additions(
                        paths::table, paths, new SubnetAnswers(register, membership, false, clock.getAsLong()))));
        due = clock.getAsLong();
    }

    /** Makes the agent look for a subnet that no other host uses, instead of running its main loop. */
    public void search(
            SubnetChoice.Options options,
            Optional<Prefix> former,
            Membership membership,
            SubnetSearch.LocalUse usedHere) {
        search = new SubnetSearch(
                options,
                former,
                register.reserved().with(node.gossipSettings().remembered()),
                membership,
                usedHere,
                clock);
    }

    /**
     * Handles a peer's acknowledgement of the subnet that this agent wants to take. {@code boot} identifies the peer's
     * agent process. Returns false if this agent is not looking for a subnet or the payload is malformed.
     */
    public boolean subnetAck(long boot, byte[] payload) {
        return search != null && search.receive(boot, payload);
    }

    /** Returns the free subnet that the agent has chosen for itself, or nothing if it has not found one yet. */
    public Optional<Prefix> chosen() {
        return chosen;
    }

    /** Returns whether another node owns this node's subnet. */
    public boolean subnetTaken() {
        PassReport report = last;
        return report != null
                && report.status().view().rejections().stream()
                        .anyMatch(one -> one.text().contains("no host routes to this one, choose another --subnet"));
    }

    private Agent agent() {
        Agent joined = agent;
        if (joined == null) {
            throw new IllegalStateException("not joined yet");
        }
        return joined;
    }

    /** Returns the peer to which the agent routes {@code dst}, or null if there is no such peer. */
    public @Nullable NodeName owner(Prefix dst) {
        PassReport report = last;
        return report == null
                ? null
                : report.status().view().peers().stream()
                        .filter(peer -> peer.subnets().contains(dst))
                        .map(Peer::name)
                        .findFirst()
                        .orElse(null);
    }

    /**
     * Returns the prefixes that the agent still routes to unreachable hosts, in order to probe whether they are back.
     */
    public List<Prefix> ofAbsent() {
        PassReport report = last;
        return report == null
                ? List.of()
                : report.status().view().absent().stream()
                        .flatMap(host -> host.subnets().stream())
                        .toList();
    }

    public void gossip(MembershipSnapshot snapshot) {
        events.gossip(snapshot);
    }

    public void answered(NodeName name, long boot, Reachability verdict) {
        events.answered(name, boot, verdict);
    }

    public void confirmed(Advertisement claim) {
        events.confirmed(claim);
    }

    public void kernelChanged() {
        events.kernelChanged();
    }

    public void pathsChanged() {
        events.pathsChanged();
    }

    public void overrun() {
        events.overrun();
    }

    /** Lets the agent handle all events in its queue, such as gossip updates and kernel notifications. */
    public void step() {
        try {
            if (search != null) {
                chosen = search.step(events.take(0));
                return;
            }
            agent().resumed(due);
            agent().handle(events.take(0));
        } catch (InterruptedException e) {
            throw new IllegalStateException("the only thread was interrupted", e);
        }
    }

    /** Returns how long the agent may sleep if no event arrives, in nanoseconds. */
    public long idle() {
        if (search != null) {
            return search.idle();
        }
        long now = clock.getAsLong();
        long idle = agent().idle(now);
        due = now + idle;
        return idle;
    }

    /** Returns how long the agent delays the handling of kernel notifications, in nanoseconds. */
    public long pause() {
        return search != null ? 0 : agent().pause(clock.getAsLong());
    }

    /** Removes the agent's routes and tunnel address, as {@code onlink leave} does. Returns whether that succeeded. */
    public boolean withdraw() {
        try {
            return node.reconciler().withdraw().isEmpty();
        } catch (KernelException e) {
            return false;
        }
    }

    /**
     * Returns a hash of the hosts and subnets that the agent knows from gossip, or 0 before the first round of its main
     * loop.
     */
    public long viewHash() {
        PassReport report = last;
        return report == null ? 0 : report.status().viewHash().getAsLong();
    }

    /**
     * Returns the number of peers that no longer answer in gossip, but to which the agent keeps its routes because its
     * own host may be cut off from the network.
     */
    public int guarded() {
        PassReport report = last;
        return report == null ? 0 : report.status().guarded();
    }

    public boolean ready() {
        PassReport report = last;
        return report != null && report.status().ready();
    }

    /** Returns the text that {@code onlink status} would print. */
    public String text() {
        PassReport report = last;
        return report == null ? "" : Statuses.text(report.status());
    }

    /** Returns the destinations for which another program has a conflicting route. */
    public Set<Prefix> blocked() {
        PassReport report = last;
        return report == null ? Set.of() : report.conflicts();
    }
}
