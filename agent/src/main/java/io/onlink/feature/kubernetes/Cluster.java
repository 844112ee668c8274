package io.onlink.feature.kubernetes;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Job;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a running agent to its cluster: takes seeds from the Nodes, clears NetworkUnavailable, reports peers whose Node was deleted,
 * and repairs the Secret. It has a thread of its own, and nothing waits for it.
 */
public final class Cluster implements Subsystem {
    private static final Duration STEP = Duration.ofSeconds(1);

    /** Between two requests for this Node. */
    static final Duration PERIOD = Duration.ofMinutes(1);

    /** In a large cluster the period is this long for each peer, so that all agents together send ten such requests a second. */
    private static final Duration PERIOD_PER_PEER = Duration.ofMillis(100);

    private static final Duration SEEDS_SILENT = Duration.ofSeconds(10);

    /** How long the kubelet may take to pass on a key that is new in the Secret. */
    private static final Duration KEY_WAIT = Duration.ofMinutes(2);

    /** A stopping agent waits this long for the API server. */
    private static final Duration LAST_QUESTION = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);

    private final Job job = new Job("onlink-kubernetes", this::run);
    private final Config config;
    private final Loop loop;
    private final LongSupplier clock;
    private final int id;
    private final Nodes nodes;
    private final ClusterSecret secret;
    private final SeedSearch search;
    private final DeletedNodes deletions;
    private final Backoff backoff;
    private final ProblemLog problems;
    private final long startedAt;
    private volatile @Nullable Membership gossip;
    private volatile @Nullable PassReport lastPass;

    // Of the thread.
    private @Nullable Membership seeded;
    private Set<Ipv4> seeds = Set.of();
    private long retryAt;
    private long ownNodeAt;
    private long addressAt;
    private long repairAt;
    private boolean withdrawn;
    private Optional<ApiException> failure = Optional.empty();
    private volatile List<Prefix> podCidrs = List.of();

    /**
     * The rest of the agent. All are called on the subsystem's thread.
     *
     * @param ready whether pods may start here
     * @param deleted takes a silent peer whose Node no longer exists
     * @param stop ends the agent, so that the kubelet starts it with new variables
     * @param withdraw deletes the CNI file for the rest of this run; {@link #close} calls it on another thread
     */
    public record Loop(BooleanSupplier ready, Consumer<Advertisement> deleted, Runnable stop, Runnable withdraw) {}

    Cluster(Config config, Api api, Loop loop, History history, LongSupplier clock, RandomGenerator random) {
        this.config = config;
        this.loop = loop;
        this.clock = clock;
        this.id = api.account.cluster();
        this.nodes = new Nodes(api);
        this.startedAt = clock.getAsLong();
        this.retryAt = startedAt;
        this.ownNodeAt = startedAt;
        this.addressAt = startedAt;
        this.repairAt = startedAt;
        this.secret = new ClusterSecret(config, api);
        this.search = new SeedSearch(nodes, config.autoSubnet().isPresent(), config.awaitsNodeAddress());
        this.deletions = new DeletedNodes(nodes, config.nodeName(), random, startedAt);
        this.backoff = new Backoff(random);
        this.problems = new ProblemLog(history);
    }

    /**
     * For an agent in a pod. Sends no request yet.
     *
     * @throws ExitException if the process has no service account
     */
    public static Cluster ofPod(Config config, Loop loop, History history) throws ExitException {
        return new Cluster(config, Api.ofPod(System.getenv()), loop, history, System::nanoTime, new SplittableRandom());
    }

    /** Returns when the key file exists, or after two minutes. */
    public static void awaitKey(Config config) throws InterruptedException {
        long end = System.nanoTime() + KEY_WAIT.toNanos();
        while (!config.insecure() && !Files.exists(config.keyFile()) && end - System.nanoTime() > 0) {
            Thread.sleep(200);
        }
    }

    @Override
    public void start(Messenger messenger, Membership membership) {
        use(membership);
        job.runWithin(Duration.ZERO);
    }

    void use(Membership membership) {
        gossip = membership;
    }

    @Override
    public void afterPass(PassReport report) {
        lastPass = report;
    }

    private void run() {
        step();
        job.runWithin(STEP);
    }

    /** Does what is due. */
    void step() {
        Membership membership = Objects.requireNonNull(gossip);
        long now = clock.getAsLong();
        secret.remember();
        if (now - retryAt >= 0) {
            try {
                ask(membership, now);
                failure = Optional.empty();
                backoff.reset();
            } catch (ApiException e) {
                failure = Optional.of(e);
                if (e.missing.equals("nodes")) {
                    withdraw();
                }
                // Only an answer ends the failure, so the next step asks in any case.
                ownNodeAt = now;
                retryAt = clock.getAsLong() + backoff.next();
            }
        }
        Optional<Set<Ipv4>> found = search.seeds();
        if (found.isPresent() && !(membership.equals(seeded) && seeds.equals(found.get()))) {
            seeded = membership;
            seeds = found.get();
            membership.discovered(seeds);
        }
        problems.update(Stream.of(
                        apiProblem(), addressProblem(), seedProblem(membership, now), subnetProblem(), bridgeProblem())
                .flatMap(Optional::stream)
                .toList());
    }

    private void ask(Membership membership, long now) throws ApiException {
        PassReport report = lastPass;
        int peers = report == null ? 0 : report.members().alive();
        long period = Math.max(PERIOD.toNanos(), peers * PERIOD_PER_PEER.toNanos());
        if (config.awaitsNodeAddress() && now - addressAt >= 0) {
            nodes.get(config.nodeName()).address().ifPresent(address -> {
                LOG.info(
                        "the Node now has the address {}; stopping, so that the kubelet starts the agent with it",
                        address);
                loop.stop.run();
            });
            addressAt = now + period / 10;
        }
        search.step(membership.isAlone(), period, now);
        if (report != null) {
            deletions.step(silent(report), period / 10, now).forEach(loop.deleted);
        }
        if (now - ownNodeAt >= 0 && loop.ready.getAsBoolean()) {
            ClusterNode own = nodes.get(config.nodeName());
            podCidrs = own.podCidrs();
            if (hasOtherSubnet(own)) {
                withdraw();
            } else if (withdrawn && !podCidrs.isEmpty()) {
                LOG.info("the Node has its subnet again; stopping, so that the next start writes the CNI file");
                loop.stop.run();
            }
            if (own.networkUnavailable()) {
                nodes.setNetworkAvailable(config.nodeName(), Instant.now());
                LOG.info("cleared the condition NetworkUnavailable of the Node {}", config.nodeName());
            }
            ownNodeAt = now + period;
        }
        if (now - repairAt >= 0 && secret.needsRepair()) {
            repairAt = now + PERIOD.toNanos();
            secret.repair().ifPresent(done -> LOG.info("{}", done));
        }
    }

    private boolean hasOtherSubnet(ClusterNode own) {
        return !own.podCidrs().isEmpty() && !own.podCidrs().containsAll(config.subnets());
    }

    /** A Node that registers again gets another subnet. Without the CNI file, its pods wait for the next agent. */
    private void withdraw() {
        if (!withdrawn && !config.subnets().isEmpty()) {
            withdrawn = true;
            LOG.warn("deleting the CNI file, because the subnet may not be this Node's any more");
            loop.withdraw.run();
        }
    }

    /** The control plane deletes the pods of a deleted Node at once, and their tokens are then invalid. */
    private boolean hasLostNode() {
        nodes.api().waitAtMost(LAST_QUESTION);
        try {
            return hasOtherSubnet(nodes.get(config.nodeName()));
        } catch (ApiException e) {
            return e.missing.equals("nodes") || e.status == HttpURLConnection.HTTP_UNAUTHORIZED;
        }
    }

    /** The Nodes of this cluster whose hosts answer without an agent, or may do so again. Hosts outside it have no Node here. */
    private List<Advertisement> silent(PassReport report) {
        Map<NodeName, Silence> silent = report.status().silent();
        Stream<Advertisement> answering = (silent.isEmpty()
                        ? List.<Advertisement>of()
                        : report.news().known())
                .stream()
                        .filter(advert -> silent.get(advert.name()) == Silence.REACHABLE
                                || silent.get(advert.name()) == Silence.UNDERLAY);
        return Stream.concat(answering, report.news().absent().stream())
                .filter(advert -> advert.attachment().cluster() == id)
                .toList();
    }

    private Optional<Problem> apiProblem() {
        return failure.map(e -> e.isForbidden()
                ? Code.KUBERNETES.error(e.text()).advise("apply the roles of Onlink's manifests")
                : Code.KUBERNETES.note(e.text() + "; traffic does not depend on it"));
    }

    private Optional<Problem> addressProblem() {
        return config.awaitsNodeAddress()
                ? Optional.of(Code.KUBERNETES
                        .note("this Node has no address yet, so other nodes may not find it")
                        .advise("start the cloud controller, or give the kubelet --node-ip"))
                : Optional.empty();
    }

    private Optional<Problem> seedProblem(Membership membership, long now) {
        if (membership.hasJoined() || now - startedAt < SEEDS_SILENT.toNanos()) {
            return Optional.empty();
        }
        if (seeds.isEmpty() && config.awaitsNodeAddress()) {
            return Optional.of(
                    Code.NO_SEED.error("this host has not joined the mesh, because it knows no Node with an address"));
        }
        List<Ipv4> others = seeds.stream()
                .filter(seed -> !config.nodeIp().equals(Optional.of(seed)))
                .sorted()
                .toList();
        return Optional.of(
                others.isEmpty()
                        ? Code.NO_SEED
                                .error("this host has not joined the mesh, because it cannot list the Nodes")
                                .advise("check kube-proxy on this node, and the API server")
                        : Code.NO_SEED
                                .error("no answer from the Nodes at " + Problem.some(others)
                                        + ", so this host has not joined the mesh")
                                .advise("check their agents' pods, and open port " + config.gossipPort()
                                        + " (UDP and TCP) between the nodes"));
    }

    /** A Node that is deleted and registers again gets other prefixes, but may keep its pods. */
    private Optional<Problem> subnetProblem() {
        List<Prefix> own = config.subnets().stream().sorted().toList();
        return own.isEmpty() || podCidrs.isEmpty() || podCidrs.equals(own)
                ? Optional.empty()
                : Optional.of(Code.KUBERNETES
                        .error("the Node has the podCIDRs " + Prefix.joined(podCidrs) + ", but this agent has "
                                + Prefix.joined(own))
                        .advise("delete all pods of this node, the agent's first"));
    }

    private Optional<Problem> bridgeProblem() {
        return config.bridge().isEmpty()
                        || ProcFiles.read("../bridge/bridge-nf-call-iptables").orElse(0) == 1
                ? Optional.empty()
                : Optional.of(Code.WORKLOAD
                        .error(
                                "net.bridge.bridge-nf-call-iptables is not 1, so pods reach no Service whose backend is on this node")
                        .advise("load the module br_netfilter on the node, and set that sysctl to 1"));
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        to.readyIf(subnetProblem().isEmpty());
        problems.current().forEach(to::problem);
    }

    @Override
    public void close() {
        if (job.stop() && !config.subnets().isEmpty() && hasLostNode()) {
            withdraw();
        }
    }

    @Override
    public Attachment offer(Attachment attachment) {
        return attachment.inCluster(id);
    }
}
