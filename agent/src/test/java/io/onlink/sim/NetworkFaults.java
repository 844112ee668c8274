package io.onlink.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Faults of the underlay. */
final class NetworkFaults {
    private final World world;
    private final Faults faults;
    private final SplittableRandom random;
    private boolean poorQuality;

    NetworkFaults(World world, Faults faults) {
        this.world = world;
        this.faults = faults;
        this.random = faults.random;
    }

    List<Runnable> kinds() {
        return List.of(
                this::isolate,
                this::partition,
                this::oneWay,
                this::oneWayHost,
                this::missingSenders,
                this::poorQuality,
                this::suddenDelay,
                this::linkDown);
    }

    private void isolate() {
        SimHost host = faults.randomHost();
        cutBetween(List.of(host), others(host));
    }

    private List<SimHost> others(SimHost host) {
        return world.hosts().stream().filter(other -> other != host).toList();
    }

    private void partition() {
        List<SimHost> one = new ArrayList<>();
        List<SimHost> other = new ArrayList<>();
        world.hosts().forEach(host -> (random.nextBoolean() ? one : other).add(host));
        cutBetween(one, other);
    }

    private void cutBetween(List<SimHost> one, List<SimHost> other) {
        world.log(() -> "cut between " + one + " and " + other);
        one.forEach(a -> cut(List.of(a), other));
        other.forEach(b -> cut(List.of(b), one));
        faults.scheduleEnd(() -> {
            world.log(() -> "restored between " + one + " and " + other);
            one.forEach(a -> restore(List.of(a), other));
            other.forEach(b -> restore(List.of(b), one));
        });
    }

    private void cut(List<SimHost> from, List<SimHost> to) {
        from.forEach(a -> to.forEach(b -> world.network().cut(a, b)));
    }

    private void restore(List<SimHost> from, List<SimHost> to) {
        from.forEach(a -> to.forEach(b -> world.network().restore(a, b)));
    }

    /** Cuts one direction of a few pairs. */
    private void oneWay() {
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            SimHost from = faults.randomHost();
            oneWay(List.of(from), List.of(faults.otherHost(from)));
        }
    }

    /** Cuts all outgoing or all incoming packets of one host. */
    private void oneWayHost() {
        SimHost host = faults.randomHost();
        if (random.nextBoolean()) {
            oneWay(List.of(host), others(host));
        } else {
            oneWay(others(host), List.of(host));
        }
    }

    private void missingSenders() {
        SimHost host = faults.randomHost();
        List<SimHost> some =
                others(host).stream().filter(other -> random.nextBoolean()).toList();
        oneWay(some, List.of(host));
    }

    private void oneWay(List<SimHost> from, List<SimHost> to) {
        world.log(() -> "one-way cut from " + from + " to " + to);
        cut(from, to);
        faults.scheduleEnd(() -> {
            world.log(() -> "restored from " + from + " to " + to);
            restore(from, to);
        });
    }

    private void poorQuality() {
        if (poorQuality) {
            return;
        }
        poorQuality = true;
        double loss = List.of(0.0, 0.05, 0.2, 0.5).get(random.nextInt(4));
        double duplication = random.nextInt(3) == 0 ? 0.3 : 0;
        long delay = List.of(2L, 100L, 300L, 1200L).get(random.nextInt(4)) * VirtualTime.MILLI;
        world.log(() ->
                "loss " + loss + ", duplicated " + duplication + ", delay up to " + delay / VirtualTime.MILLI + " ms");
        world.network().setQuality(loss, duplication, delay);
        faults.scheduleEnd(() -> {
            poorQuality = false;
            world.log(() -> "the network recovers");
            world.network().setQuality(0, 0, world.network().usualDelay);
        });
    }

    /** An upload fills the uplink of one host, so that its packets wait for up to 3 s. */
    private void suddenDelay() {
        if (world.network().hasQueue()) {
            return;
        }
        SimHost host = faults.randomHost();
        long millis = List.of(1000L, 2000L, 3000L).get(random.nextInt(3));
        world.log(() -> "the packets of " + host + " wait for " + millis + " ms");
        world.network().setQueue(host, millis * VirtualTime.MILLI);
        faults.scheduleEnd(() -> {
            world.log(() -> "the uplink of " + host + " is free");
            world.network().setQueue(host, 0);
        });
    }

    /** Sets the underlay's link down for a time. Sending then fails at once. */
    private void linkDown() {
        SimHost host = faults.randomHost();
        if (host.linkUp) {
            host.setLink(false);
            ModelKernel kernel = host.kernel;
            faults.scheduleEnd(() -> {
                if (host.kernel == kernel) {
                    host.setLink(true);
                }
            });
        }
    }
}
