package io.onlink.sim;

import io.onlink.base.config.CarrierSettings;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The faults and the checks of a run in which hosts relay. Paths break in one or both directions, or pass only WireGuard and gossip. Some
 * heal, and the others stay broken to the end. Checks invariant I17.
 */
final class BrokenPairs {
    private static final List<Outer> TUNNELS = List.of(Outer.IPIP, Outer.FOU, Outer.ESP);

    /** The time before the end of a run in which all pairs must stay connected. */
    private static final long LAST = 30 * VirtualTime.SECOND;

    private final World world;

    BrokenPairs(World world) {
        this.world = world;
    }

    /** Breaks up to two thirds of the pairs for good, each at some time. Returns the faults that end. */
    List<Runnable> start(Faults faults) {
        double share = faults.random.nextDouble(0.1, 0.67);
        for (SimHost one : world.hosts()) {
            for (SimHost other : world.hosts().subList(0, one.number - 1)) {
                if (faults.random.nextDouble() < share) {
                    long at = faults.random.nextBoolean()
                            ? 0
                            : faults.random.nextLong(world.plan().faultsEnd());
                    world.time().at(at, () -> {
                        var unused = breakPath(one, other, faults);
                    });
                }
            }
        }
        Runnable forATime = () -> {
            SimHost one = faults.randomHost();
            faults.scheduleEnd(
                    faults.random.nextLong(2, 90) * VirtualTime.SECOND, breakPath(one, faults.otherHost(one), faults));
        };
        return List.of(forATime, forATime, forATime);
    }

    void cutSpokes() {
        List<SimHost> spokes = world.hosts().subList(1, world.hosts().size());
        spokes.forEach(from -> spokes.stream()
                .filter(to -> to != from)
                .forEach(to -> world.network().cut(from, to)));
    }

    /** Returns what repairs it. */
    private Runnable breakPath(SimHost one, SimHost other, Faults faults) {
        Network network = world.network();
        int kind = faults.random.nextInt(6);
        List<Runnable> repairs = new ArrayList<>();
        for (List<SimHost> way : kind == 0
                ? List.of(List.of(one, other))
                : kind == 1 ? List.of(List.of(other, one)) : List.of(List.of(one, other), List.of(other, one))) {
            world.log(() -> (kind == 2 ? "no tunnel packets from " : "nothing passes from ") + way.get(0) + " to "
                    + way.get(1));
            if (kind == 2) {
                TUNNELS.stream()
                        .map(outer -> new Network.Filter(way.get(0), way.get(1), outer))
                        .forEach(filter -> {
                            network.add(filter);
                            repairs.add(() -> network.remove(filter));
                        });
            } else {
                network.cut(way.get(0), way.get(1));
                repairs.add(() -> network.restore(way.get(0), way.get(1)));
            }
        }
        return () -> {
            world.log(() -> "one fault between " + one + " and " + other + " ends");
            repairs.forEach(Runnable::run);
        };
    }

    /** Follows a packet between all hosts, which finds loops. Towards the end it must also arrive. */
    void check() {
        boolean last = world.time().now() >= world.plan().length() - LAST;
        List<SimHost> running = world.hosts().stream().filter(SimHost::running).toList();
        for (SimHost from : running) {
            if (world.plan().isCalm()
                    && !world.plan().auto()
                    && Objects.requireNonNull(from.agent).declaredDead() > 0) {
                world.invariants().violated("I17: " + from + " has declared a living host dead");
            }
            for (SimHost to : running) {
                Route route = from == to ? null : from.kernel.route(to.subnet());
                boolean arrives = world.packets().arrives(from, route, to);
                if (last && from != to) {
                    checkPair(from, to, route, arrives, running);
                }
            }
        }
    }

    private void checkPair(SimHost from, SimHost to, @Nullable Route route, boolean arrives, List<SimHost> running) {
        boolean direct = areNeighbours(from, to);
        boolean relayable = running.stream()
                .anyMatch(relay -> relay != from
                        && relay != to
                        && world.routers().home(relay) == 0
                        && relay.setup.carriers().relayLimit() > 0
                        && areNeighbours(from, relay)
                        && areNeighbours(relay, to));
        if ((direct || relayable) && !arrives) {
            world.invariants().violated("I17: packets from " + from + " to " + to + " do not arrive by " + route);
        } else if (direct && route != null && route.via().link().equals(Device.RELAY_LINK)) {
            world.invariants().violated("I17: " + from + " still has the route " + route);
        }
    }

    private boolean areNeighbours(SimHost one, SimHost other) {
        boolean wireGuard = Stream.of(one, other)
                .allMatch(host -> host.setup.carriers().wireGuard() == CarrierSettings.WireGuard.AUTO);
        Outer needed = wireGuard ? Outer.WIREGUARD : Outer.IPIP;
        return world.network().carries(one, other, needed) && world.network().carries(other, one, needed);
    }
}
