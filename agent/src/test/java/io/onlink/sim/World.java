package io.onlink.sim;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One simulation run: hosts, a network, faults and invariants. */
final class World {
    /** Discards the events. */
    static final Consumer<String> NO_LOG = line -> {};

    private static final long CHECK = 5 * VirtualTime.SECOND;

    record Result(Plan plan, List<String> violations, long hash, long events) {
        boolean passed() {
            return violations.isEmpty();
        }
    }

    private final Plan plan;
    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Network network;
    private final Packets packets = new Packets(this);
    private final HomeRouters routers = new HomeRouters(this);
    private final Invariants invariants;
    private final Faults faults;
    private final List<SimHost> hosts = new ArrayList<>();
    private final Consumer<String> eventLog;

    private World(Plan plan, Path disks, Consumer<String> eventLog) {
        this.plan = plan;
        this.eventLog = eventLog;
        this.random = new SplittableRandom(plan.seed());
        this.invariants = new Invariants(this);
        this.network = new Network(this, plan.hosts());
        for (int number = 1; number <= plan.hosts(); number++) {
            hosts.add(new SimHost(this, number, random.nextInt(4) > 0, disks.resolve("n" + number)));
        }
        this.faults = new Faults(this);
    }

    /** Runs a plan. The hosts keep their state in subdirectories of {@code disks}, which must be empty. */
    static Result run(Plan plan, Path disks, Consumer<String> eventLog) {
        World world = new World(plan, disks, eventLog);
        world.simulate();
        return new Result(plan, world.invariants.violations(), world.time.hash(), world.time.events());
    }

    private void simulate() {
        long stagger = random.nextLong(1, 10) * VirtualTime.SECOND;
        if (plan.hasCarriers()) {
            hosts.forEach(host -> log(() -> host + " has " + host.setup));
        }
        hosts.forEach(host -> time.in(random.nextLong(stagger), host::start));
        faults.start();
        for (long at = CHECK; at <= plan.length() && invariants.violations().isEmpty(); at += CHECK) {
            time.runUntil(at);
            invariants.check();
            if (plan.auto()) {
                invariants.subnetChecks().check();
                hosts.forEach(SimHost::renumberIfTaken);
            }
        }
        invariants.checkEnd();
    }

    /** Logs an event. The text is only created if it is printed. */
    void log(Supplier<String> what) {
        if (eventLog != NO_LOG) {
            eventLog.accept(String.format(Locale.ROOT, "%9.3f s  %s", time.now() / 1e9, what.get()));
        }
    }

    Plan plan() {
        return plan;
    }

    SplittableRandom random() {
        return random;
    }

    VirtualTime time() {
        return time;
    }

    Network network() {
        return network;
    }

    HomeRouters routers() {
        return routers;
    }

    Packets packets() {
        return packets;
    }

    Invariants invariants() {
        return invariants;
    }

    List<SimHost> hosts() {
        return hosts;
    }
}
