package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.MemoryFiles;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.Protection;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.subnet.SubnetAcks;
import io.onlink.feature.subnet.SubnetAnswers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * This class lets a test run one agent, on a host named "a", step by step. The kernel and the gossip membership are
 * fakes, and the test advances the clock.
 */
public final class DrivenAgent {
    private static final Advertisement SELF = Claims.one("a 172.16.165.33 10.42.1.0/24 @0");

    /** These strings stand for the fingerprints of the shared mesh keys that the agent had before its start. */
    private static final List<String> KEYS = List.of("old", "new");

    public final FakeKernel kernel;
    public final EventQueue events = new EventQueue();
    public final List<PassReport> reports = new ArrayList<>();

    /** The agent under test has announced these advertisements (its name, address and subnets) through gossip. */
    public final List<Advertisement> advertised = new ArrayList<>();

    /** The agent has sent liveness probes to the hosts with these names. */
    public final List<String> probed = new ArrayList<>();

    /** The agent has stored these versions of its own advertisement (name, address, subnets) for its next start. */
    final List<Advertisement> storedClaims = new ArrayList<>();

    final List<List<Advertisement>> storedPeers = new ArrayList<>();

    /** The fake gossip membership reports these as the resolved addresses of the seeds (bootstrap peers). */
    public Set<Ipv4> seeds = Set.of();

    final List<List<String>> storedKeys = new ArrayList<>();

    final KeyProofs proofs;
    final Exclusions exclusions = Exclusions.none();

    final List<String> givenOut = new ArrayList<>();
    final MemoryFiles files = new MemoryFiles();
    final HostRegister register =
            new HostRegister(files.hosts(), node -> false, InstantSource.system(), new HostRegister.Listener() {
                @Override
                public void givenOut(Reservations.Held held, NodeName taker) {
                    givenOut.add(held.subnet() + " from " + held.owner() + " to " + taker);
                }
            });
    final List<Advertisement> acknowledged = new ArrayList<>();

    /**
     * For each of these advertisements, the agent has asked the host at the advertised address to confirm that the
     * advertisement comes from that host.
     */
    final List<Advertisement> toConfirm = new ArrayList<>();

    final List<SubnetAcks.Conflict> objections = new ArrayList<>();

    /** This host relays packets for the peers with these tunnel addresses. */
    final List<Ip> relayed = new ArrayList<>();

    final Reconciler reconciler;
    final Agent agent;
    private long now;

    private final class Relaying implements Protection {
        @Override
        public boolean forwardsFor(Ip address) {
            return relayed.contains(address);
        }
    }

    /**
     * Creates an agent whose fake kernel has no nexthop objects, and whose clock starts at {@code start} nanoseconds.
     * The agent rechecks the kernel's routes every 30 s. For 60 s, it keeps the routes to a peer whose agent is silent
     * and whose host answers only outside the tunnel.
     */
    public DrivenAgent(long start) {
        this(start, false);
    }

    DrivenAgent(long start, boolean nexthopObjects) {
        this(start, nexthopObjects, SELF, Optional.empty());
    }

    /**
     * Creates an agent that advertises {@code self}. If {@code authority} is present, each host needs a certificate
     * (grant) for its subnets, signed by that authority.
     */
    public DrivenAgent(long start, boolean nexthopObjects, Advertisement self, Optional<Authority> authority) {
        this(new FakeKernel("172.16.165.33/24", nexthopObjects), start, self, authority, List.of(), Set.of(), KEYS);
    }

    /** Creates an agent with these seed addresses, which may include its own address. */
    DrivenAgent(Set<Ipv4> seedAddresses) {
        this(new FakeKernel("172.16.165.33/24", false), 0, SELF, Optional.empty(), List.of(), seedAddresses, KEYS);
    }

    /** Creates an agent that starts with {@code cachedPeers} as the peers that it stored before a restart. */
    DrivenAgent(FakeKernel kernel, List<Advertisement> cachedPeers) {
        this(kernel, 0, SELF, Optional.empty(), cachedPeers, Set.of(), KEYS);
    }

    /** Returns a restarted agent, which has the same kernel and the peers and keys that this agent has stored. */
    DrivenAgent restart() {
        List<Advertisement> peers = storedPeers.get(storedPeers.size() - 1);
        return new DrivenAgent(
                kernel, 0, SELF, Optional.empty(), peers, Set.of(), storedKeys.get(storedKeys.size() - 1));
    }

    private DrivenAgent(
            FakeKernel kernel,
            long start,
            Advertisement self,
            Optional<Authority> authority,
            List<Advertisement> cachedPeers,
            Set<Ipv4> seedAddresses,
            List<String> keys) {
        this.kernel = kernel;
        proofs = new KeyProofs(keys, storedKeys::add);
        now = start;
        TunnelSettings links = new TunnelSettings(
                "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "", true);
        NodeSettings settings = LoopSettings.of(
                self,
                links,
                ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, authority),
                seedAddresses,
                Duration.ofSeconds(60),
                Duration.ofSeconds(30),
                Duration.ofHours(24));
        reconciler = new Reconciler(kernel, links, Reconciler.MAX_PLAIN_PEERS, List.of(new Relaying()));
        Membership gossip = new FakeMembership();
        AgentContext context = new AgentContext(
                reconciler,
                gossip,
                events,
                () -> now,
                peer -> probed.add(peer.name().text()),
                reports::add,
                new AgentContext.Memory(register, exclusions, proofs, cachedPeers, storedPeers::add, storedClaims::add),
                LoopSettings.additions(
                        () -> PathFacts.NONE, PathFacts.NONE, new SubnetAnswers(register, gossip, false, now)));
        agent = new Agent(settings, self, context, ThreadLocalRandom.current());
    }

    /** Advances the fake clock by {@code seconds}, and then lets the agent handle all events in its queue. */
    public void step(double seconds) throws InterruptedException {
        now += Duration.ofMillis((long) (seconds * 1000)).toNanos();
        agent.handle(events.take(0));
    }

    /** Lets the given agent handle all queued events, for tests outside this package. */
    public static void handle(Agent agent, EventQueue events) throws InterruptedException {
        agent.handle(events.take(0));
    }

    /** Simulates an agent process that was frozen for {@code seconds}, and then lets it handle its queued events. */
    void pause(double seconds) throws InterruptedException {
        long due = now + agent.idle(now);
        now += Duration.ofMillis((long) (seconds * 1000)).toNanos();
        agent.resumed(due);
        agent.handle(events.take(0));
    }

    /** Tells the agent that its file of shared mesh keys now holds the keys with these fingerprints. */
    void keys(String... fingerprints) {
        proofs.keys(List.of(fingerprints), now);
    }

    double idleSeconds() {
        return agent.idle(now) / 1e9;
    }

    public Status status() {
        return lastReport().status();
    }

    PassReport lastReport() {
        return reports.get(reports.size() - 1);
    }

    private final class FakeMembership implements Membership {
        @Override
        public void start() {}

        @Override
        public void advertise(Advertisement self) {
            advertised.add(self);
        }

        @Override
        public Set<Ipv4> seeds() {
            return seeds;
        }

        @Override
        public void confirm(Advertisement claim, Advertisement known) {
            toConfirm.add(claim);
        }

        @Override
        public void introduce(Advertisement member, Advertisement to) {
            objections.add(new SubnetAcks.Conflict(to, member));
        }

        @Override
        public void send(Advertisement to, FrameType type, byte[] payload) {
            assertThat(type).isEqualTo(FrameType.SUBNET_ACK);
            acknowledged.add(to);
        }

        @Override
        public void leave() {}

        @Override
        public void close() {}
    }
}
