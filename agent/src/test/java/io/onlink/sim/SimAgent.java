package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.RejoinStore;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.liveness.SignOfLife;
import io.onlink.core.loop.BareAgent;
import io.onlink.core.loop.NodeSettings;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ChoiceOptions;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.route.Protection;
import io.onlink.core.state.BareFiles;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.daemon.Node;
import io.onlink.feature.carrier.LocalHost;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.guard.rules.GuardReconciler;
import io.onlink.feature.path.fallback.Relay;
import io.onlink.feature.subnet.SubnetChoice;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.UdpEndpoint;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * This class simulates an agent process from its start to its exit. The loop that reconciles the kernel's routes and
 * the gossip protocol share one thread. The agent's clock starts at a random value. Input that arrives while the
 * process is paused is queued, as it would be in the kernel.
 */
final class SimAgent implements GossipIo, Membership.Listener, ModelKernel.Listener {
    /** A socket buffers this many datagrams for a paused process. */
    private static final int SOCKET_BUFFER = 500;

    /** The simulation reports a busy loop if the agent reconciles its routes more often than this in one second. */
    private static final int MAX_PASSES = 2000;

    /** A state file is written this many nanoseconds after the first unsaved change of its content. */
    private static final long WRITE_DELAY = 5 * VirtualTime.SECOND;

    /** Reconciling the routes once takes a random time between this many nanoseconds and {@link #MAX_PASS}. */
    private static final long MIN_PASS = VirtualTime.MILLI;

    private static final long MAX_PASS = 6 * VirtualTime.MILLI;

    private final World world;
    private final SimHost host;
    private final SplittableRandom random;
    private final Node node;
    private final List<Advertisement> cachedPeers;
    private final long clockBase;
    private final HostRegister register;
    private final BareAgent agent;
    private final GossipDriver membership;
    private final Kernel kernel;
    private final SimUnreachable unreachable;

    /** This field is null if the host does not encrypt tunnel traffic, or is still looking for a free subnet. */
    private final @Nullable SimEncryption encryption;

    /** This field is null while the agent is still looking for a free subnet for its host. */
    private final @Nullable SimPaths paths;

    /**
     * This field is null unless the simulation runs the host life cycles of {@link Lives}, which use the commands
     * {@code onlink forget} and {@code onlink remove}.
     */
    private final @Nullable SimOrders orders;

    private @Nullable Receiver receiver;
    private final List<Runnable> received = new ArrayList<>();
    private final List<Runnable> overdue = new ArrayList<>();
    private List<Advertisement> alive = List.of();
    private final Map<NodeName, Long> lostAt = new HashMap<>();
    private final Set<Prefix> added = new HashSet<>();
    private final Set<Long> knownBoots = new HashSet<>();
    private final Map<Ipv4, Long> probeLostAt = new HashMap<>();
    private final Map<NodeName, Reachability> lastAnswers = new HashMap<>();
    private long completeAt = Long.MAX_VALUE;

    private final long startedAt;
    private long isolatedAt = Long.MIN_VALUE / 2;
    private final DelayedFile<Advertisement> view = new DelayedFile<>(BareFiles::write);
    private final DelayedFile<Contact> rejoinTargets = new DelayedFile<>(BareFiles::writePlaces);
    private final Set<Advertisement> everAlive = new HashSet<>();
    private long receivedAt;
    private LongPredicate callsBack = boot -> false;
    private boolean ended;
    private boolean paused;
    private long passAt = Long.MAX_VALUE;
    private long busyUntil;
    private long second;
    private int passes;

    /** If true, this agent only looks for a free subnet for its host, and exits when it has found one. */
    private final boolean searching;

    SimAgent(World world, SimHost host, boolean searching) {
        this.world = world;
        this.host = host;
        this.searching = searching;
        this.random = world.random().split();
        this.clockBase = random.nextLong() >> random.nextInt(2, 40);
        this.startedAt = world.time().now();
        this.cachedPeers = PeerCacheFile.read(host.disk());
        this.kernel = host.kernel.open(this, () -> !ended);
        this.unreachable = new SimUnreachable(host);
        this.encryption =
                host.setup.encrypts() && !searching ? new SimEncryption(world, host, this, random.split()) : null;

        NodeSettings settings = host.settings();
        Protection guard = new GuardReconciler(host.guard.open(() -> !ended), host.subnets, was -> {});
        Relay relay = new Relay(host.relay, host.setup.carriers().relayLimit());
        this.node = new Node(
                settings,
                kernel,
                Selection.of(new LocalHost(
                        host.setup.config(),
                        settings.links(),
                        true,
                        Optional.of(host.nodeKey.wireGuard()),
                        this::neighbourOn)),
                encryption == null ? List.of(guard, relay) : List.of(encryption.protection, guard, relay),
                new NodeStateFile(host.disk(), host.name),
                cachedPeers,
                random);
        node.reconciler().with(unreachable);
        Exclusions exclusions = host.files.exclusions();
        this.register = new HostRegister(
                host.files.hosts(),
                exclusions::isRemoved,
                () -> Instant.ofEpochSecond(1, world.time().now()),
                new HostRegister.Listener() {});
        this.agent = new BareAgent(node, register, exclusions, this::now);
        this.membership = node.gossip(this, rejoinStore(), this);
        this.paths = searching ? null : new SimPaths(world, host, this, node.self(), membership, relay);
        this.orders = world.plan().playsLives()
                ? new SimOrders(world, host, this, node.self(), membership, exclusions)
                : null;
    }

    /**
     * Creates the tunnel link, unless the agent only looks for a free subnet, and then starts gossip and the loop that
     * reconciles the routes. Returns false if the setup of the kernel fails.
     */
    boolean start() {
        if (!protect()) {
            return false;
        }
        if (searching) {
            search();
        } else if (agent.setUp()) {
            SignOfLife hosts = Node.signOfLife(this, membership, paths);
            agent.join(
                    membership,
                    peer -> hosts.ask(peer, answer -> answered(peer.name(), peer.boot(), answer)),
                    view::keep,
                    paths.paths,
                    this::afterPass);
        } else {
            return false;
        }
        try {
            membership.start();
        } catch (MembershipException e) {
            throw new IllegalStateException(e);
        }
        schedulePass(0);
        return true;
    }

    /**
     * Installs routes of type {@code unreachable} for the stored subnets of peers and sets up IPsec, as a real agent
     * does before it creates the tunnel link. Returns false if a kernel request fails.
     */
    private boolean protect() {
        try {
            unreachable.install(kernel);
            if (host.setup.requires()) {
                world.invariants().encryptionChecks().started(host);
            }
            if (encryption != null) {
                encryption.start();
            }

            return true;
        } catch (KernelException e) {
            return false;
        }
    }

    private void afterPass(PassReport report) {
        if (encryption != null) {
            encryption.afterPass(report);
        }
        paths.afterPass(report);
        if (orders != null) {
            orders.afterPass(report);
        }
        if (world.plan().isCalm() && !report.repairs().isEmpty()) {
            world.invariants().violated("I18: " + host + " takes its own change for drift: " + report.repairs());
        }
    }

    @Nullable
    SimEncryption encryption() {
        return encryption;
    }

    @Nullable
    SimPaths paths() {
        return paths;
    }

    SimOrders orders() {
        return Objects.requireNonNull(orders);
    }

    HostRegister register() {
        return register;
    }

    /**
     * Makes the agent reconcile its routes, for example when the result of a probe or the encryption state of a peer
     * has changed.
     */
    void pathsChanged() {
        agent.pathsChanged();
        schedulePass(0);
    }

    private Optional<String> neighbourOn(Ipv4 nodeIp) {
        int number = SimHost.number(nodeIp);
        boolean near = number > 0
                && number <= world.hosts().size()
                && world.hosts().get(number - 1).setup.segment() == host.setup.segment();
        return near && host.linkUp ? Optional.of("eth0") : Optional.empty();
    }

    private void search() {
        SubnetChoice.Options options = ChoiceOptions.of(
                node.self(),
                SimHost.POLICY,
                SimHost.POLICY.overlay(),
                world.plan().autoLength());
        agent.search(
                options,
                new NodeStateFile(host.disk(), host.name).subnets().stream().findFirst(),
                membership,
                () -> host.kernel.gateways().keySet());
    }

    /** This class delays writing a state file, so that a burst of changes causes one write, as in a real agent. */
    private final class DelayedFile<T> {
        private final BiConsumer<Path, List<T>> file;
        private @Nullable List<T> unwritten;

        DelayedFile(BiConsumer<Path, List<T>> file) {
            this.file = file;
        }

        void keep(List<T> known) {
            if (unwritten == null) {
                runAfter(WRITE_DELAY, () -> {
                    file.accept(host.disk(), Objects.requireNonNull(unwritten));
                    unwritten = null;
                });
            }
            unwritten = known;
        }
    }

    private RejoinStore rejoinStore() {
        return new RejoinStore() {
            @Override
            public List<Contact> last() {
                return BareFiles.places(host.disk());
            }

            @Override
            public void keep(List<Contact> known) {
                rejoinTargets.keep(known);
            }
        };
    }

    long boot() {
        return node.self().boot();
    }

    BareAgent agent() {
        return agent;
    }

    long declaredDead() {
        return membership.suspicions().declaredDead();
    }

    int memberCount() {
        return alive.size();
    }

    /** Returns whether, at least once since its start, the agent has considered its list of mesh members complete. */
    boolean isComplete() {
        return completeAt != Long.MAX_VALUE;
    }

    /** Returns the time since the agent first believed that it knows all members of the mesh, or -1 if it never has. */
    long completeFor() {
        return isComplete() ? world.time().now() - completeAt : -1;
    }

    boolean paused() {
        return paused;
    }

    void stop() {
        ended = true;
    }

    void leave() {
        membership.leave();
        register.clear();
        host.storedSubnets = List.of();
        // If the routes to the peers cannot be removed, the IPsec policies that protect their traffic must stay too.
        if (agent.withdraw() && encryption != null) {
            host.ipsec.flush();
        }
    }

    void pause() {
        paused = true;
    }

    /** Resumes the process. Like an event loop, the process first reads its input and then runs the overdue tasks. */
    void resume() {
        paused = false;
        List<Runnable> late = new ArrayList<>(received);
        late.addAll(overdue);
        received.clear();
        overdue.clear();
        late.forEach(task -> runOrDefer(task, overdue));
    }

    private void runOrDefer(Runnable task, List<Runnable> waiting) {
        if (ended) {
            return;
        }
        if (paused) {
            waiting.add(task);
        } else {
            task.run();
        }
    }

    /**
     * Receives a gossip message. A message that is addressed to another run of the agent, as the boot id in {@code to}
     * shows, is dropped, because a real agent could not decrypt it.
     */
    void receive(Contact to, Contact from, Message message) {
        if (to.boot() != 0 && to.boot() != boot()) {
            return;
        }
        receivedAt = world.time().now();
        if (!paused || received.size() < SOCKET_BUFFER) {
            runOrDefer(() -> Objects.requireNonNull(receiver).message(from, message), received);
        }
    }

    /** Runs a task that handles input from the kernel. While the agent process is paused, the task waits. */
    void fromKernel(Runnable task) {
        runOrDefer(task, received);
    }

    @Override
    public long now() {
        return clockBase + world.time().now();
    }

    @Override
    public void open(Receiver to) {
        receiver = to;
    }

    @Override
    public void execute(Runnable task) {
        runOrDefer(task, overdue);
    }

    @Override
    public Timer schedule(Runnable task, long nanos) {
        boolean[] cancelled = new boolean[1];
        runAfter(nanos, () -> {
            if (!cancelled[0]) {
                task.run();
            }
        });
        return () -> cancelled[0] = true;
    }

    void runAfter(long nanos, Runnable task) {
        world.time().in(nanos, () -> runOrDefer(task, overdue));
    }

    @Override
    public int send(Contact to, Message message) {
        // A host behind a simulated NAT router accepts no incoming TCP connection.
        if (!world.plan().nat() || to.port() == 5114 || !Network.needsStream(message) || callsBack.test(to.boot())) {
            route(to, (from, at) -> world.network().send(host, from, at, message));
        }
        return 0;
    }

    @Override
    public void send(Contact to, FrameType type, byte[] payload) {
        route(
                to,
                (from, at) -> world.network()
                        .send(
                                host,
                                at.ip(),
                                target -> Optional.ofNullable(target.agent)
                                        .filter(peer -> peer.boot() == to.boot())
                                        .ifPresent(peer -> peer.fromKernel(() -> peer.frame(from, type, payload)))));
    }

    /**
     * Sends a packet to {@code to} through the simulated NAT routers, if any. Unless a router drops it, the callback
     * {@code packet} gets its source and destination after translation.
     */
    private void route(Contact to, BiConsumer<Contact, Contact> packet) {
        if (!world.plan().nat()) {
            packet.accept(new Contact(node.self().nodeIp(), 5114, boot()), to);
            return;
        }
        world.routers()
                .pass(host, 5114, new UdpEndpoint(to.ip(), to.port()), true)
                .ifPresent(arrival -> packet.accept(
                        new Contact(arrival.from().address(), arrival.from().port(), boot()),
                        new Contact(arrival.at().ip, 5114, to.boot())));
    }

    private void frame(Contact from, FrameType type, byte[] payload) {
        Receiver to = Objects.requireNonNull(receiver);
        to.heard(from);
        if (!(type == FrameType.DETOUR ? to.detour(from, payload) : deliver(from, type, payload))) {
            world.invariants().violated(host + " rejects a frame of type " + type);
        }
    }

    @Override
    public boolean deliver(Contact from, FrameType type, byte[] payload) {
        if (type == FrameType.SUBNET_ACK) {
            schedulePass(0);
            return agent.subnetAck(from.boot(), payload);
        }
        if (type == FrameType.ORDER || type == FrameType.RECEIPT) {
            orders().receive(from.boot(), type, payload);
            return true;
        }
        return paths == null || paths.receive(from.boot(), type, payload);
    }

    @Override
    public CompletableFuture<Answer> connect(Contact peer, LongConsumer roundTrip) {
        return new HostProbe(world, host, this, peer.ip()).start(roundTrip);
    }

    /**
     * Returns a future that never completes. A real agent opens a TCP connection here, which its liveness probes need
     * only if a firewall blocks ICMP errors. No simulated firewall does that, so the probes must succeed without the
     * connection.
     */
    @Override
    public CompletableFuture<Answer> connectFrom(Ipv4 source, Contact peer) {
        return new CompletableFuture<>();
    }

    @Override
    public byte[] encode(Advertisement self) {
        host.ranked = self.seniority() != 0;
        return host.version().encode(self);
    }

    @Override
    public void close() {}

    @Override
    public void callsBack(LongPredicate boots) {
        callsBack = boots;
    }

    @Override
    public void confirmed(Advertisement claim) {
        agent.confirmed(claim);
        schedulePass(0);
    }

    @Override
    public void gossip(MembershipSnapshot snapshot, long eventAt) {
        world.log(() -> host + " knows "
                + snapshot.alive().stream().map(one -> one.name().text()).toList()
                + (snapshot.complete() ? "" : ", incomplete view"));
        recordMembers(snapshot);
        agent.gossip(snapshot);
        schedulePass(0);
    }

    private void recordMembers(MembershipSnapshot snapshot) {
        long now = world.time().now();
        lostAt.replaceAll((name, at) -> at == Long.MAX_VALUE ? now : at);
        alive = snapshot.alive();
        alive.stream().filter(member -> !knownBoots.contains(member.boot())).forEach(everAlive::add);
        snapshot.alive().forEach(member -> {
            lostAt.put(member.name(), Long.MAX_VALUE);
            knownBoots.add(member.boot());
        });
        if (snapshot.complete() && !isComplete()) {
            completeAt = now;
            world.invariants().firstCompleteView(host, lostAt.keySet());
        }
    }

    /**
     * Returns the nanoseconds since gossip stopped listing the named peer as alive. If gossip never reported the peer,
     * the time counts from the agent's start for a peer in the on-disk peer cache, and otherwise from when the agent
     * first had a complete list of members. The result is negative if the peer is alive or this count has not begun.
     */
    long lostFor(NodeName name) {
        return world.time().now() - lostAt.getOrDefault(name, knows(name) ? startedAt : completeAt);
    }

    /**
     * Returns whether gossip has reported the named peer since the agent's start, or the on-disk peer cache lists it.
     */
    boolean knows(NodeName name) {
        return lostAt.containsKey(name)
                || cachedPeers.stream().anyMatch(peer -> peer.name().equals(name));
    }

    /**
     * Returns whether gossip has reported, since this agent's start, a member with the boot id {@code other}. A boot id
     * identifies one run of an agent.
     */
    boolean knowsBoot(long other) {
        return knownBoots.contains(other);
    }

    /** Returns the time since the agent last considered its own host cut off from the mesh. */
    long notIsolatedFor() {
        return world.time().now() - isolatedAt;
    }

    /** Records that all attempts of a liveness probe to the address were lost. */
    void probeLost(Ipv4 address) {
        probeLostAt.put(address, world.time().now());
    }

    /**
     * Returns the nanoseconds since the last liveness probe to {@code address} that lost all its attempts, whether to a
     * network outage or to random packet loss. Returns a huge value if there was no such probe.
     */
    long sinceProbeLost(Ipv4 address) {
        return world.time().now() - probeLostAt.getOrDefault(address, Long.MIN_VALUE / 2);
    }

    void routeAdded(Prefix dst) {
        added.add(dst);
    }

    /**
     * Returns whether the route to {@code dst} must stem from the advertisement of a host other than {@code node}: this
     * agent has never heard of {@code node}, yet has added that route or has {@code dst} in its on-disk peer cache.
     */
    boolean isFromOtherClaim(Prefix dst, NodeName node) {
        return !knows(node)
                && (added.contains(dst)
                        || cachedPeers.stream().anyMatch(peer -> peer.subnets().contains(dst)));
    }

    /**
     * Returns whether a member other than {@code node} advertises {@code nodeIp} as its underlay address, or still did
     * so after gossip stopped listing {@code node} as alive.
     */
    boolean knowsOtherNodeAt(Ipv4 nodeIp, NodeName node) {
        return everAlive.stream()
                .filter(member ->
                        member.nodeIp().equals(nodeIp) && !member.name().equals(node))
                .anyMatch(member -> lostFor(member.name()) < Math.max(0, lostFor(node)));
    }

    /** Returns the time since a message last arrived at the agent's socket. */
    long sinceReceived() {
        return world.time().now() - receivedAt;
    }

    /**
     * Returns whether the agent attributes the prefix {@code dst} to a member other than {@code node}. That member may
     * advertise the same underlay address as {@code node}.
     */
    boolean isOwnedByOther(Prefix dst, NodeName node) {
        NodeName owner = agent.owner(dst);
        return owner != null && !owner.equals(node);
    }

    /** Returns whether the last liveness probe to the named peer got no answer. */
    boolean wasSilent(NodeName name) {
        return lastAnswers.get(name) == Reachability.NO_ANSWER;
    }

    private void answered(NodeName name, long of, Reachability verdict) {
        world.log(() -> host + " probed the host of " + name + ": " + verdict);
        lastAnswers.put(name, verdict);
        world.time().addToHash(verdict.name().length() * 31L + host.number);
        agent.answered(name, of, verdict);
        schedulePass(0);
    }

    @Override
    public void changed() {
        fromKernel(() -> {
            agent.kernelChanged();
            schedulePass(agent.pause());
        });
    }

    @Override
    public void overrun() {
        fromKernel(() -> {
            agent.overrun();
            schedulePass(agent.pause());
        });
    }

    @Override
    public Set<Prefix> blocked() {
        return agent.blocked();
    }

    /**
     * Schedules the next reconciliation of the routes in {@code nanos} nanoseconds, unless one is due earlier. A random
     * latency is added, as when a real thread wakes up.
     */
    private void schedulePass(long nanos) {
        long latency = random.nextLong(20 * VirtualTime.MICRO, VirtualTime.MILLI);
        long at = Math.max(busyUntil, world.time().now() + Math.max(0, nanos) + latency);
        if (at < passAt) {
            passAt = at;
            world.time().at(at, () -> {
                if (passAt == at) {
                    runOrDefer(this::runPass, overdue);
                }
            });
        }
    }

    private void runPass() {
        passAt = Long.MAX_VALUE;
        busyUntil = world.time().now() + random.nextLong(MIN_PASS, MAX_PASS);
        agent.step();
        if (agent.chosen().isPresent()) {
            host.start(agent.chosen().get());
            return;
        }
        if (agent.guarded() > 0) {
            isolatedAt = world.time().now();
        }
        world.time().addToHash(agent.viewHash() + host.number);
        checkPassRate();
        schedulePass(agent.idle());
    }

    private void checkPassRate() {
        long now = world.time().now() / VirtualTime.SECOND;
        passes = now == second ? passes + 1 : 0;
        second = now;
        if (passes == MAX_PASSES) {
            world.invariants().violated(host + " runs more than " + MAX_PASSES + " passes in a second");
        }
    }
}
