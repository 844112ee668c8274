package io.onlink.core.loop;

import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.gossip.Membership;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.SubnetChoice;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.daemon.Node;
import io.onlink.feature.path.Paths;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A {@link Node} of the simulation: its loop runs when the test calls it. */
public final class BareAgent {
    /** The default settings. */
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

    /** Creates the tunnel. Returns whether it is up. */
    public boolean setUp() {
        try {
            return node.reconciler()
                    .reconcile(dump -> PeerView.EMPTY, dst -> false)
                    .tunnelUp();
        } catch (KernelException e) {
            return false;
        }
    }

    /** Creates the loop. {@code keep} stores the peers for the next run, and {@code afterPass} gets each report. */
    public void join(
            Membership membership,
            Consumer<Advertisement> askHost,
            Consumer<List<Advertisement>> keep,
            Paths paths,
            Consumer<PassReport> afterPass) {
        agent = node.agent(node.context(membership, events, clock)
                .askHosts(askHost)
                .storePeers(keep)
                .register(register)
                .exclusions(exclusions)
                .paths(paths::table, paths)
                .reportTo(report -> {
                    last = report;
                    afterPass.accept(report);
                }));
        due = clock.getAsLong();
    }

    /** Looks for a subnet instead of running the loop. */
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

    /** Returns false unless it looks for a subnet, and the acknowledgement is well-formed. */
    public boolean subnetAck(long boot, byte[] payload) {
        return search != null && search.receive(boot, payload);
    }

    /** The subnet that the search has found. */
    public Optional<Prefix> chosen() {
        return chosen;
    }

    /** Whether another node owns this node's subnet. */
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

    /** The peer that gets packets for this subnet; null if there is none. */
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

    /** The destinations of the routes by which absent hosts are asked. */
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

    /** Handles the events there are. */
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

    /** How long it waits for events, in nanoseconds. */
    public long idle() {
        if (search != null) {
            return search.idle();
        }
        long now = clock.getAsLong();
        long idle = agent().idle(now);
        due = now + idle;
        return idle;
    }

    /** How long kernel notifications must wait, in nanoseconds. */
    public long pause() {
        return search != null ? 0 : agent().pause(clock.getAsLong());
    }

    /** Removes routes and address, as {@code onlink leave} does. Returns whether that worked. */
    public boolean withdraw() {
        try {
            return node.reconciler().withdraw().isEmpty();
        } catch (KernelException e) {
            return false;
        }
    }

    /** Hash of its view; 0 before the first pass. */
    public long viewHash() {
        PassReport report = last;
        return report == null ? 0 : report.status().viewHash().getAsLong();
    }

    /** Lost peers whose routes stay because this host may be isolated. */
    public int guarded() {
        PassReport report = last;
        return report == null ? 0 : report.status().guarded();
    }

    public boolean ready() {
        PassReport report = last;
        return report != null && report.status().ready();
    }

    /** The text of {@code onlink status}. */
    public String text() {
        PassReport report = last;
        return report == null ? "" : Statuses.text(report.status());
    }

    /** Destinations for which another program has a route. */
    public Set<Prefix> blocked() {
        PassReport report = last;
        return report == null ? Set.of() : report.conflicts();
    }
}
