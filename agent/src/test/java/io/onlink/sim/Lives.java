package io.onlink.sim;

import io.onlink.core.mesh.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * This class simulates the life cycles of hosts, in episodes of a minute. In each episode one host joins, leaves, dies,
 * or is removed, forgotten or replaced, while other hosts are cut off, paused, stopped or switched off.
 * {@link LifeChecks} then checks which hosts each agent counts as running or as dead but expected to return.
 *
 * <p>The first host is the gossip seed, and runs {@code onlink forget} and {@code onlink remove}. It never fails.
 */
final class Lives {
    static final int EPISODES = 6;
    static final long FIRST = 20 * VirtualTime.SECOND;
    static final long EPISODE = 60 * VirtualTime.SECOND;

    private static final long SECOND = VirtualTime.SECOND;

    private final World world;
    private final SplittableRandom random;
    private final LifeChecks checks;

    /** These hosts were expelled by {@code onlink remove}, and can return to the mesh only as a new installation. */
    private final List<SimHost> banned = new ArrayList<>();

    private int installations;

    private record Event(SimHost host, Runnable action) {}

    Lives(World world) {
        this.world = world;
        this.random = world.random().split();
        this.checks = new LifeChecks(world);
    }

    void start() {
        world.hosts().get(world.hosts().size() - 1).delivered = false;
        for (int i = 0; i <= EPISODES; i++) {
            world.time().at(FIRST + i * EPISODE - SECOND, checks::check);
        }
        for (int i = 0; i < EPISODES; i++) {
            world.time().at(FIRST + i * EPISODE, this::playEpisode);
        }
    }

    private void playEpisode() {
        List<Event> events = possibleEvents();
        Event event = events.get(random.nextInt(events.size()));
        long length = random.nextLong(SECOND, (random.nextBoolean() ? 8 : 30) * SECOND);
        List<SimHost> observers = others(host -> host.running() && host != event.host);
        if (!observers.isEmpty()) {
            world.time().in(length, disturb(observers));
        }
        world.time().in(random.nextLong(length), event.action);
    }

    private List<SimHost> others(Predicate<SimHost> which) {
        return world.hosts().stream().skip(1).filter(which).toList();
    }

    /**
     * Pauses, stops, switches off or disconnects one or more of the given hosts, so that they miss the next change of
     * membership. Returns a task that undoes this.
     */
    private Runnable disturb(List<SimHost> observers) {
        SimHost host = observers.get(random.nextInt(observers.size()));
        int kind = random.nextInt(7);
        if (kind > 3) {
            return split(observers.stream()
                    .filter(one -> one == host || random.nextBoolean())
                    .toList());
        }
        world.log(() -> host + " is "
                + List.of("frozen", "stopped", "off", "without its link").get(kind));
        switch (kind) {
            case 0 -> {
                host.pause();
                return host::resume;
            }
            case 1 -> {
                host.kill();
                return host::start;
            }
            case 2 -> {
                host.powerOff();
                return () -> boot(host);
            }
            default -> {
                host.setLink(false);
                return () -> host.setLink(true);
            }
        }
    }

    private Runnable split(List<SimHost> side) {
        world.log(() -> side + " are cut off");
        List<Runnable> repairs = new ArrayList<>();
        for (SimHost inside : side) {
            for (SimHost outside :
                    world.hosts().stream().filter(one -> !side.contains(one)).toList()) {
                world.network().cut(inside, outside);
                world.network().cut(outside, inside);
                repairs.add(() -> world.network().restore(inside, outside));
                repairs.add(() -> world.network().restore(outside, inside));
            }
        }
        return () -> repairs.forEach(Runnable::run);
    }

    private List<Event> possibleEvents() {
        List<Event> events = new ArrayList<>();
        for (SimHost host : others(any -> true)) {
            List<Consumer<SimHost>> actions = new ArrayList<>();
            if (host.running()) {
                actions.addAll(List.of(this::leave, this::die, this::remove, this::dieAndPassAddressOn));
            } else if (!host.delivered) {
                actions.addAll(List.of(this::boot, this::boot));
            } else {
                actions.addAll(List.of(this::passAddressOn, this::passNameOn));
                if (!banned.contains(host)) {
                    actions.addAll(List.of(this::boot, this::remove, any -> forget()));
                }
            }
            actions.forEach(action -> events.add(new Event(host, () -> action.accept(host))));
        }
        return events;
    }

    private void boot(SimHost host) {
        host.delivered = true;
        host.powerOn();
        host.start();
    }

    private void leave(SimHost host) {
        world.log(() -> host + " leaves");
        host.leave();
        checks.hasLeft(host);
    }

    private void die(SimHost host) {
        world.log(() -> host + " dies");
        host.powerOff();
        checks.hasDied(host);
    }

    private void forget() {
        world.log(() -> "onlink forget");
        world.hosts().get(0).agent.orders().forget();
        checks.allAreForgotten();
    }

    private void remove(SimHost host) {
        world.log(() -> "onlink remove " + host);
        // An expelled host counts as having left the mesh, so that the invariant checks let its peers remove their
        // routes to it.
        host.left = true;
        host.leftAt = world.time().now();
        banned.add(host);
        world.hosts().get(0).agent.orders().remove(host.name);
        checks.isRemoved(host);
    }

    /**
     * Switches the host off, and gives its underlay address to a new host. The new host starts before, while or after
     * the other members detect that the old host has failed.
     */
    private void dieAndPassAddressOn(SimHost host) {
        die(host);
        world.time().in(random.nextLong(8 * SECOND), () -> passAddressOn(host));
    }

    private void passAddressOn(SimHost host) {
        boolean shortLived = random.nextInt(3) == 0;
        world.log(() -> "a " + (shortLived ? "short-lived" : "lasting") + " newcomer gets the address of " + host);
        reinstall(host, new NodeName("new" + (installations + 1)), shortLived);
        boot(host);
    }

    private void passNameOn(SimHost host) {
        world.log(() -> "a newcomer gets the name " + host);
        reinstall(host, host.name, false);
        host.changeNodeIp();
        boot(host);
    }

    private void reinstall(SimHost host, NodeName name, boolean shortLived) {
        banned.remove(host);
        checks.losesItsState(host);
        host.reinstall(name, shortLived, ++installations);
    }
}
