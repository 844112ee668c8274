package io.onlink.feature.report;

import io.onlink.base.config.Config;
import io.onlink.base.config.Seed;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.Job;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the operator why this host reaches no member. A member never answers a retired key, but its kernel accepts a TCP connection.
 * That tells a member that keeps this host out from one that is gone.
 */
public final class SeedReport implements Subsystem {
    /** The handshake of gossip is bound to the addresses of both ends. */
    static final String NODE_IPS_ONLY = "A seed must be a member's node IP, not a load balancer or a virtual address";

    /** A seed that runs answers within a second. */
    private static final Duration WARN_AFTER = Duration.ofSeconds(10);

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
    private static final int CONNECT_MILLIS = 1000;
    private static final int MAX_TRIED = 8;
    private static final int MAX_NAMED = 3;

    private final Job job = new Job("onlink-seeds", this::check);
    private final Config config;
    private final List<Seed> seeds;
    private final boolean mayBeNat;
    private final String invite;
    private final FactsFile facts;
    private final Surroundings world;
    private final ProblemLog log;
    private final long startedAt;
    private volatile @Nullable Membership gossip;
    private volatile boolean answered;

    /** Whether this host has had a peer, in this run or the last one. */
    private volatile boolean hadPeers;

    /** Whether a peer has its routes, and is heard or answers through the tunnel. */
    private volatile boolean hasPeer;

    /** A member whose port is open, although it does not answer. */
    private volatile Optional<Contact> listening = Optional.empty();

    private volatile long aloneSince;

    /**
     * What tests replace.
     *
     * @param isOpen whether a member listens there; may block
     * @param clock monotonic, in nanoseconds
     */
    public record Surroundings(Predicate<Contact> isOpen, LongSupplier clock) {}

    /**
     * Starts to count the time.
     *
     * @param seeds those of the settings and of an invitation
     * @param self this node's advertised IP, which may be among the seeds
     * @param withGrants the advice that brings this host back into a mesh with grants; empty in another mesh
     */
    public SeedReport(
            Config config,
            List<Seed> seeds,
            Ipv4 self,
            Optional<String> withGrants,
            FactsFile facts,
            Surroundings world,
            History history) {
        this.config = config;
        this.seeds = seeds.stream()
                .filter(seed -> seed.address().filter(self::equals).isEmpty())
                .toList();
        this.mayBeNat = self.isPrivate()
                && !config.autoPublicIp()
                && this.seeds.stream().flatMap(seed -> seed.address().stream()).anyMatch(Ipv4::isPublic);
        // From a member, a translated address may lead to another machine, which would get the mesh key.
        boolean certain = self.isPrivate()
                && config.publicIp().isEmpty()
                && !this.seeds.isEmpty()
                && this.seeds.stream()
                        .allMatch(seed -> seed.address().filter(Ipv4::isPrivate).isPresent());
        this.invite = withGrants.orElse("run " + Problem.invite(certain ? self : "HOST") + " on a member");
        this.facts = facts;
        this.world = world;
        this.log = new ProblemLog(history);
        this.startedAt = world.clock.getAsLong();
        this.aloneSince = startedAt;
    }

    /** Whether the address accepts a TCP connection within a second. */
    public static boolean accepts(Contact place) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getByAddress(place.ip().bytes()), place.port()), CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void start(Messenger messenger, Membership membership) {
        gossip = membership;
        job.runWithin(WARN_AFTER);
    }

    @Override
    public void afterPass(PassReport report) {
        boolean hears = report.members().alive() > 0;
        boolean now = hears || report.status().silent().containsValue(Silence.REACHABLE);
        boolean joined = !answered && (hears || report.status().viewComplete());
        answered |= joined;
        hadPeers = hadPeers || hears || report.status().cachedPeers() > 0;
        if (now != hasPeer || joined) {
            hasPeer = now;
            aloneSince = world.clock.getAsLong();
            job.runWithin(Duration.ZERO);
        }
    }

    /** Whether gossip hears another member. Any thread. */
    public boolean hearsMember() {
        Membership membership = gossip;
        return membership != null && !membership.isAlone();
    }

    /** Whether the seeds have had no time to answer yet. Any thread. */
    public boolean isStarting() {
        return world.clock.getAsLong() - startedAt < WARN_AFTER.toNanos();
    }

    /** Those of the settings and of an invitation, without this host. */
    public List<Seed> seeds() {
        return seeds;
    }

    synchronized void check() {
        Duration alone = Duration.ofNanos(world.clock.getAsLong() - aloneSince);
        boolean isOut = !hasPeer && !hearsMember();
        Optional<Contact> before = listening;
        listening =
                isOut && alone.compareTo(WARN_AFTER) >= 0 && !config.kubernetes() ? findListener() : Optional.empty();
        List<Finding> findings = finding().stream().toList();
        // The text changes with the seconds.
        if (findings.isEmpty() || log.current().isEmpty() || before.isPresent() != listening.isPresent()) {
            log.update(findings.stream().map(Finding::brief).toList());
            facts.keep(Fact.ALONE, findings.stream().map(Finding::full).toList());
        }
        if (hasPeer && hearsMember()) {
            facts.keep(Fact.SEED, List.of());
        } else if (!hasPeer || !answered) {
            job.runWithin(Collections.min(List.of(WARN_AFTER.plus(alone.dividedBy(4)), LONGEST_PAUSE)));
        }
    }

    /**
     * Why this host is alone, and what to do.
     *
     * @param steps the things to try, in order; at least one
     * @param more the sentences that follow the last step
     */
    private record Finding(String text, List<String> steps, String more) {
        Problem full() {
            return Code.NO_SEED.error(text).advise(String.join(". Otherwise ", steps) + more);
        }

        /** The log and the history get only the first step. */
        Problem brief() {
            return Code.NO_SEED.error(text).advise(steps.get(0) + ". 'onlink status' here has more advice");
        }
    }

    private Optional<Contact> findListener() {
        Membership membership = gossip;
        List<Contact> places = new ArrayList<>(membership == null ? List.of() : membership.places());
        Collections.shuffle(places);
        return Stream.concat(listening.stream(), places.stream())
                .limit(MAX_TRIED)
                .filter(world.isOpen)
                .findFirst();
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        finding().map(Finding::full).ifPresent(to::problem);
    }

    private Optional<Finding> finding() {
        Membership membership = gossip;
        Contact open = listening.filter(any -> !hearsMember()).orElse(null);
        String nat =
                mayBeNat ? ". If this host is behind 1:1 NAT, run 'onlink set public-ip=auto'; see docs/nat.md" : "";
        List<String> steps = new ArrayList<>();
        if (membership != null && membership.overloadDelay() > 0) {
            steps.add("this agent gets too little CPU time, so wait, and see 'top'");
        }
        if (open != null) {
            // New connections pass, and each retry keeps the mapping of the gossip port alive.
            if (config.sharedNat() && hadPeers) {
                steps.add("if this host's router has got a new address, restart the router, which may keep its old NAT"
                        + " mappings");
            }
            steps.add("compare the keys in the line 'gossip' of 'onlink status' on both hosts");
            return Optional.of(new Finding(
                    "no answer from " + open.ip() + ":" + open.port() + ", although its TCP port is open",
                    steps,
                    ". If they are equal, 'onlink doctor' there checks that agent, and its firewall for UDP" + nat
                            + ". " + Problem.COPY_KEY + ". If the keys differ otherwise, " + invite
                            + ". An image with the old key needs a rebuild. "
                            + NODE_IPS_ONLY));
        } else if (answered || membership == null || membership.hasJoined() || seeds.isEmpty()) {
            return Optional.empty();
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(world.clock.getAsLong() - startedAt);
        steps.add("'onlink doctor' there checks the agent and the firewall");
        return Optional.of(new Finding(
                "no answer from " + names(seeds) + " for " + seconds + " s, so this host has not joined the mesh",
                steps,
                nat + (config.kubernetes() ? "" : ". If the seeds are gone, " + invite + ". " + NODE_IPS_ONLY)));
    }

    /** The first few, with their ports. */
    public static String names(List<Seed> seeds) {
        String more = seeds.size() > MAX_NAMED ? " and " + (seeds.size() - MAX_NAMED) + " more" : "";
        return seeds.stream().limit(MAX_NAMED).map(Seed::toString).collect(Collectors.joining(", ", "", more));
    }

    @Override
    public void close() {
        job.close();
    }
}
