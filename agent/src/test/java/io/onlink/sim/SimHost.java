package io.onlink.sim;

import io.onlink.base.config.Seed;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.loop.BareAgent;
import io.onlink.core.loop.NodeSettings;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.member.MemoryFiles;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.NodeStateFile;
import io.onlink.feature.encryption.ipsec.FakeEspKernel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** This class simulates a host with its kernel, its disk and, while one is running, its agent. */
final class SimHost {
    static final ClaimPolicy POLICY = ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/15")), 8, Optional.empty());
    private static final Duration VIEW_MAX_AGE = Duration.ofHours(24);
    private static final int UNDERLAY = 0xac100000; // The underlay is 172.16.0.0/16.

    final int number;
    NodeName name;
    boolean shortLived;

    /** This is the host's underlay address, which may change during the simulation. */
    Ipv4 ip;

    /** With {@code subnet: auto}, this list is empty until the host has chosen a subnet. */
    List<Prefix> subnets;

    /**
     * This timer measures how long the agent has been running without a pause, or how long it has been stopped or
     * paused.
     */
    final HealthTimer agentHealth = new HealthTimer(false);

    /**
     * This timer measures how long the agent has run without being paused. Unlike {@link #agentHealth}, it keeps
     * counting when the agent restarts to use a subnet that it has just chosen.
     */
    final HealthTimer processHealth = new HealthTimer(false);

    /**
     * This timer measures how long the kernel has been free of simulated faults, such as changes by another program.
     * The checks use it to allow the agent time for repairs.
     */
    final HealthTimer kernelHealth = new HealthTimer(true);

    ModelKernel kernel;
    ModelGuard guard;
    FakeEspKernel ipsec;
    ModelRelay relay = new ModelRelay();
    final Setup setup;

    /**
     * This list stands in for the state file of the peers' subnets for which the agent installs routes of type {@code
     * unreachable}. Simulated disk faults do not affect the list.
     */
    List<Prefix> storedSubnets = List.of();

    /** These in-memory state files list known, dead and removed hosts. Simulated disk faults do not affect them. */
    MemoryFiles files = new MemoryFiles();

    boolean power = true;

    @Nullable
    SimAgent agent;

    /**
     * Whether the host's last advertisement had a seniority. A claim without one loses against every claim that has
     * one, also while the host's agent is stopped.
     */
    boolean ranked;

    /** This flag is false for a host that is added later in the simulation. Its agent cannot start until then. */
    boolean delivered = true;

    boolean linkUp = true;

    /** If this flag is set, the host has been taken out of the mesh for good, and its agent never starts again. */
    boolean removed;

    /** This flag is set if the agent has just chosen a subnet, so that its next start does not look for one again. */
    private boolean chosen;

    /** If this flag is set, the agent chooses another subnet at its next start. */
    private boolean renumber;

    private int kernelFaults;

    /**
     * This flag is true from when the host leaves the mesh, or {@code onlink remove} expels it, until its agent starts
     * again.
     */
    boolean left;

    /** This flag is set if no other agent was reachable when this host last left the mesh. */
    boolean leftUnheard;

    /** The host last left the mesh, or was expelled by {@code onlink remove}, at this virtual time. */
    long leftAt = Long.MIN_VALUE / 2;

    /**
     * This is the boot id, which identifies one run of an agent, that this host's agent had when it last left the mesh.
     */
    long leftBoot;

    /** The agent's last pause began at this virtual time, and ended at {@link #resumedAt}. */
    private long pausedAt = Long.MIN_VALUE / 2;

    private long resumedAt = Long.MIN_VALUE / 2;

    private final World world;
    private final boolean nexthopObjects;
    private Path disk;

    private final AgentVersion version;
    NodeKeyPair nodeKey;

    SimHost(World world, int number, boolean nexthopObjects, Path disk) {
        this.world = world;
        this.number = number;
        this.nexthopObjects = nexthopObjects;
        this.disk = disk;
        this.nodeKey = NodeKeyPair.generate(new SplittableRandom(number));
        this.version = AgentVersion.any(world.random());
        boolean auto = world.plan().auto();
        this.name = new NodeName(auto && world.plan().seed() % 2 == 0 ? sameHash(number) : "n" + number);
        this.ip = ip(number);
        Prefix first = Prefix.parse("10.42." + number + ".0/24");
        this.subnets = auto
                ? List.of()
                : number % 3 == 0 ? List.of(first, Prefix.parse("10.43." + number + ".128/25")) : List.of(first);
        this.kernel = newKernel();
        this.guard = new ModelGuard(world.invariants().watcher(this));
        this.ipsec = newIpsec();
        this.setup = Setup.of(world.plan(), number);
    }

    /**
     * Returns a different host name for each number, all with the same hash code. The hash of its name decides which
     * subnet a host tries first, so these hosts all compete for the same subnet.
     */
    private static String sameHash(int number) {
        return String.format("%6s", Integer.toBinaryString(number))
                .replace("1", "BB")
                .replace("0", "Aa")
                .replace(" ", "Aa");
    }

    /** Returns the host's first subnet, or the dummy prefix 10.42.255.255/32 if the host has no subnet. */
    Prefix subnet() {
        return subnets.isEmpty() ? Prefix.parse("10.42.255.255/32") : subnets.get(0);
    }

    static Ipv4 ip(int number) {
        return new Ipv4(UNDERLAY + number);
    }

    /** Returns the number of the host that has or had the address, or 0 for an address outside the underlay. */
    static int number(Ipv4 ip) {
        return (ip.bits() & 0xffff0000) == UNDERLAY ? ip.bits() & 0xff : 0;
    }

    /**
     * Gives the host a new underlay address. The agent exits, as a real agent does if it had detected the old address
     * automatically. The caller has to restart the agent.
     */
    void changeNodeIp() {
        Ipv4 before = ip;
        ip = new Ipv4(ip.bits() + 256);
        world.log(() -> this + " moves from " + before + " to " + ip);
        kernel.run("ip address add " + ip + "/16 dev eth0");
        kernel.run("ip address del " + before + "/16 dev eth0");
        kill();
        world.network().addressChanged(this);
    }

    private ModelKernel newKernel() {
        return new ModelKernel(ip + "/16", nexthopObjects, world.invariants().watcher(this));
    }

    private FakeEspKernel newIpsec() {
        FakeEspKernel fresh = new FakeEspKernel();
        fresh.changed = () -> world.invariants().ipsecChanged(this);
        return fresh;
    }

    /** Sets the host's underlay interface, eth0, up or down. */
    void setLink(boolean up) {
        world.log(() -> this + (up ? ": underlay link up" : ": underlay link down"));
        linkUp = up;
        kernel.run("ip link set eth0 " + (up ? "up" : "down"));
        world.network().hostChanged(this);
    }

    /**
     * Updates the number of active simulated faults in the kernel: {@code by} is 1 when one starts, -1 when one ends.
     */
    void changeKernelFaults(int by) {
        kernelFaults += by;
        kernelHealth.set(kernelFaults == 0, world.time().now());
        kernelHealth.restart(world.time().now());
    }

    /** Cuts the power. The agent ends, and the kernel loses its routes, packet filter rules and IPsec state. */
    void powerOff() {
        kill();
        power = false;
        kernel = newKernel();
        guard = new ModelGuard(world.invariants().watcher(this));
        ipsec = newIpsec();
        relay = new ModelRelay();
        world.invariants().rebooted(this);
        linkUp = true;
        world.network().hostChanged(this);
    }

    /** Replaces the machine by a new machine, which is switched off and has the same address and subnets. */
    void reinstall(NodeName newName, boolean isShortLived, int installation) {
        powerOff();
        name = newName;
        shortLived = isShortLived;
        nodeKey = NodeKeyPair.generate(new SplittableRandom(-installation));
        disk = disk.resolveSibling("installation" + installation);
        files = new MemoryFiles();
    }

    void powerOn() {
        world.log(() -> this + " is powered on");
        power = !removed;
        world.network().hostChanged(this);
    }

    /**
     * Runs {@code onlink agent}. Does nothing if an agent is already running or the host is off, out of the mesh for
     * good, or not yet added to the simulation.
     */
    void start() {
        if (!power || removed || !delivered || agent != null) {
            return;
        }
        boolean search = world.plan().auto()
                && !chosen
                && (renumber
                        || subnets.isEmpty()
                        || !kernel.hasTunnelAddress(subnet().base().v4()));
        if (search) {
            subnets = List.of();
        }
        renumber = false;
        chosen = false;
        world.log(() -> this + (search ? " looks for a subnet" : " starts"));
        SimAgent fresh = new SimAgent(world, this, search);
        agent = fresh;
        if (!fresh.start()) {
            kill(); // The agent exits if it cannot set up the kernel, and its supervisor restarts it.
            world.time().in(VirtualTime.SECOND, this::start);
        } else {
            left = false;
        }
        updateHealth();
    }

    /** Restarts the agent, within a second, with the free subnet that it has just found for its host. */
    void start(Prefix subnet) {
        world.log(() -> this + " has chosen " + subnet);
        world.invariants().subnetChosen(this, subnet);
        subnets = List.of(subnet);
        chosen = true;
        endAgent();
        agentHealth.set(false, world.time().now());
        world.time().in(world.random().nextLong(VirtualTime.SECOND), this::start);
    }

    /**
     * Simulates {@code onlink renumber}, which makes this host choose a new subnet, if the agent has reported that
     * another host uses the current one.
     */
    void renumberIfTaken() {
        if (agent != null && !agent.paused() && agent.agent().subnetTaken()) {
            world.log(() -> this + " gives up " + subnets);
            new NodeStateFile(disk, name).surrender();
            renumber = true;
            world.invariants().subnetChecks().gaveUp(this);
            kill();
            start();
        }
    }

    private void endAgent() {
        if (agent != null) {
            agent.stop();
            agent = null;
            kernel.detachAgent();
        }
    }

    /** Ends the agent at once, like {@code kill -9}. */
    void kill() {
        endAgent();
        chosen = false;
        updateHealth();
    }

    /** Simulates {@code onlink leave}: the agent leaves the mesh and exits. Does nothing if it is stopped or paused. */
    void leave() {
        SimAgent running = agent;
        if (running != null && !running.paused()) {
            left = true;
            leftUnheard = world.hosts().stream()
                    .noneMatch(other ->
                            other != this && other.running() && world.network().answers(other, this));
            leftAt = world.time().now();
            leftBoot = running.boot();
            running.leave();
            world.invariants().subnetChecks().left(this);
            kill();
        }
    }

    void pause() {
        if (agent != null && !agent.paused()) {
            pausedAt = world.time().now();
            agent.pause();
        }
        updateHealth();
    }

    void resume() {
        world.log(() -> this + " resumes");
        if (agent != null && agent.paused()) {
            resumedAt = world.time().now();
            agent.resume();
        }
        updateHealth();
    }

    /** Returns the earliest time at which this host's agent can know that {@code peer} has left the mesh. */
    long leaveKnownAt(SimHost peer) {
        boolean slept = pausedAt <= peer.leftAt && peer.leftAt <= resumedAt;
        return slept ? resumedAt : peer.leftAt;
    }

    private void updateHealth() {
        boolean healthy = power && agent != null && !agent.paused();
        agentHealth.set(healthy, world.time().now());
        processHealth.set(healthy, world.time().now());
    }

    boolean running() {
        return power && agent != null;
    }

    void receive(Contact to, Contact from, Message message) {
        if (agent != null) {
            agent.receive(to, from, message);
        }
    }

    Path disk() {
        return disk;
    }

    AgentVersion version() {
        return version;
    }

    private Set<Feature> features() {
        Set<Feature> features = new HashSet<>(setup.features(world.routers().home(this) != 0));
        if (shortLived) {
            features.add(Feature.EPHEMERAL);
        }
        return features;
    }

    NodeSettings settings() {
        TunnelSettings links = new TunnelSettings("tunl0", List.of(subnet()), ip, 0, "", true);
        List<Seed> seeds = world.plan().seedAddresses().stream()
                .sorted()
                .map(seed -> new Seed(seed.toString(), 5114))
                .toList();
        return new NodeSettings(
                name,
                ip,
                5114,
                seeds,
                Keyring.INSECURE,
                links,
                subnets,
                List.of(),
                GrantToken.NONE,
                POLICY,
                BareAgent.HOLD,
                false,
                true,
                BareAgent.RESYNC,
                VIEW_MAX_AGE,
                true,
                "sim",
                features(),
                0,
                world.routers().site(this),
                nodeKey);
    }

    @Override
    public String toString() {
        return name.text();
    }
}
