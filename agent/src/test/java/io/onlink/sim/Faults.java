package io.onlink.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * This class starts random faults at random times and ends all of them at {@link Plan#faultsEnd}. Each simulation uses
 * a random subset of the kinds of faults, so that some simulations repeat a few kinds often.
 */
final class Faults {
    private static final long SECOND = VirtualTime.SECOND;

    final SplittableRandom random;
    private final World world;
    private final List<Runnable> kinds = new ArrayList<>();
    private final List<Runnable> endings = new ArrayList<>();

    Faults(World world) {
        this.world = world;
        this.random = world.random().split();
    }

    void start() {
        if (world.plan().playsLives()) {
            new Lives(world).start();
            return;
        }
        if (world.plan().isCalm()) {
            if (!world.plan().nat()) {
                new BrokenPairs(world).cutSpokes();
            }
            return;
        }
        List<Runnable> all = new ArrayList<>();
        all.addAll(new AgentFaults(world, this).kinds());
        all.addAll(new NetworkFaults(world, this).kinds());
        if (!world.plan().broken()) {
            all.addAll(new KernelFaults(world, this).kinds());
            all.addAll(new MaliciousMember(world, this).kinds());
        }
        int odds = random.nextInt(1, 5);
        all.stream().filter(kind -> random.nextInt(odds) == 0).forEach(kinds::add);
        if (world.plan().nat()) {
            kinds.add(() -> world.routers().readdress(randomHost()));
            world.time().at(20 * SECOND, this::cutLastHome);
        } else if (world.plan().broken()) {
            kinds.addAll(new BrokenPairs(world).start(this));
        }
        if (world.plan().hasCarriers()) {
            kinds.addAll(new CarrierFaults(world, this).kinds());
        }
        if (world.plan().auto()
                && world.plan().seed() % 4 == 0
                && world.plan().hosts() > Math.max(2, world.plan().seedHosts())) {
            newHostDuringOutage();
        }
        if (!kinds.isEmpty()) {
            scheduleNext();
        }
        world.time().at(world.plan().faultsEnd(), this::endAll);
    }

    /**
     * Switches a host off, restarts all other agents, and then starts a new host. A host derives its preferred subnet
     * from the hash of its name, and all names have the same hash in this scenario, so the new host tries to take the
     * subnet of the host that is off.
     */
    private void newHostDuringOutage() {
        SimHost off = world.hosts().get(1);
        SimHost newcomer = world.hosts().get(world.hosts().size() - 1);
        newcomer.delivered = false;
        world.time().at(40 * SECOND, off::powerOff);
        world.time().at(55 * SECOND, () -> {
            world.hosts().forEach(SimHost::kill);
            world.hosts().forEach(SimHost::start);
        });
        world.time().at(70 * SECOND, () -> {
            newcomer.delivered = true;
            newcomer.start();
        });
    }

    /**
     * Cuts the highest-numbered host off from all others for 90 s, so that they declare it dead. The host has to rejoin
     * by itself, because no member can contact it behind its NAT router.
     */
    private void cutLastHome() {
        SimHost last = world.hosts().get(world.hosts().size() - 1);
        for (SimHost other : world.hosts().subList(0, last.number - 1)) {
            world.network().cut(last, other);
            world.network().cut(other, last);
            scheduleEnd(90 * SECOND, () -> {
                world.network().restore(last, other);
                world.network().restore(other, last);
            });
        }
    }

    private void scheduleNext() {
        long wait = (long) (-Math.log(1 - random.nextDouble()) * world.plan().faultPeriod());
        world.time().in(wait, () -> {
            if (world.time().now() < world.plan().faultsEnd()) {
                kinds.get(random.nextInt(kinds.size())).run();
                scheduleNext();
            }
        });
    }

    /** Ends the remaining faults, and starts all hosts except those that were taken out of the mesh for good. */
    private void endAll() {
        world.log(() -> "all faults end");
        endings.forEach(Runnable::run);
        world.hosts().stream().filter(host -> !host.removed).forEach(host -> {
            host.powerOn();
            host.resume();
            host.start();
        });
    }

    boolean areOver() {
        return world.time().now() >= world.plan().faultsEnd();
    }

    /**
     * Runs {@code ending}, which ends a fault, after a random delay that is mostly short, and at {@link Plan#faultsEnd}
     * at the latest.
     */
    void scheduleEnd(Runnable ending) {
        long longest = List.of(1L, 5L, 40L, 150L).get(random.nextInt(4)) * SECOND;
        scheduleEnd(random.nextLong(longest / 20, longest), ending);
    }

    /** Runs {@code ending}, which ends a fault, in {@code nanos} ns, and at {@link Plan#faultsEnd} at the latest. */
    void scheduleEnd(long nanos, Runnable ending) {
        boolean[] over = {false};
        Runnable once = () -> {
            if (!over[0]) {
                over[0] = true;
                ending.run();
            }
        };
        endings.add(once);
        world.time().in(nanos, once);
    }

    SimHost randomHost() {
        return world.hosts().get(random.nextInt(world.hosts().size()));
    }

    SimHost otherHost(SimHost than) {
        SimHost other = randomHost();
        while (other == than) {
            other = randomHost();
        }
        return other;
    }
}
