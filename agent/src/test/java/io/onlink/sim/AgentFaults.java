package io.onlink.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Faults of agents, hosts and their disks. */
final class AgentFaults {
    private static final long SECOND = VirtualTime.SECOND;

    private final World world;
    private final Faults faults;

    AgentFaults(World world, Faults faults) {
        this.world = world;
        this.faults = faults;
    }

    List<Runnable> kinds() {
        return List.of(
                this::crash,
                this::pause,
                this::starve,
                this::outageWithoutAgent,
                this::powerCut,
                this::leave,
                this::remove,
                this::rollingRestart,
                this::simultaneousRestart,
                this::stopSeeds,
                this::changeNodeIp,
                this::diskFull);
    }

    /** {@code kill -9}, then a restart. */
    private void crash() {
        SimHost host = faults.randomHost();
        world.log(() -> "kill -9 " + host);
        host.kill();
        damage(host);
        faults.scheduleEnd(host::start);
    }

    /** The state files may be lost, empty, truncated or out of date. */
    private void damage(SimHost host) {
        Path generation = host.disk().resolve("generation");
        Path seniority = host.disk().resolve("seniority");
        try {
            if (!Files.isDirectory(host.disk())) {
                return;
            }
            Path view = host.disk().resolve("view");
            int kind = faults.random.nextInt(10);
            if (kind <= 6) {
                world.invariants().subnetChecks().lostState(host);
            }
            switch (kind) {
                case 0 -> deleteTree(host.disk());
                case 1 -> Files.writeString(generation, "");
                case 2 -> Files.write(generation, new byte[] {0, 0, (byte) 0xff, 7});
                case 3 -> Files.writeString(seniority, "1");
                case 4 -> Files.writeString(generation, "1\n");
                case 5 -> Files.deleteIfExists(view);
                case 6 -> Files.write(view, truncated(view));
                default -> {}
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] truncated(Path file) throws IOException {
        byte[] whole = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        return Arrays.copyOf(whole, faults.random.nextInt(whole.length + 1));
    }

    static void deleteTree(Path all) throws IOException {
        try (Stream<Path> files = Files.walk(all)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void pause() {
        SimHost host = faults.randomHost();
        world.log(() -> "SIGSTOP " + host);
        host.pause();
        faults.scheduleEnd(host::resume);
    }

    /** The network of a host fails while its agent is paused, and returns long before the agent does. */
    private void outageWithoutAgent() {
        SimHost host = faults.randomHost();
        world.log(() -> "SIGSTOP and an outage at " + host);
        host.pause();
        long outage = faults.random.nextLong(5 * SECOND, 70 * SECOND);
        for (SimHost other : world.hosts().stream().filter(one -> one != host).toList()) {
            world.network().cut(host, other);
            faults.scheduleEnd(outage, () -> world.network().restore(host, other));
        }
        faults.scheduleEnd(outage + 50 * SECOND, host::resume);
    }

    /** The agent gets the CPU only for moments, as on an overloaded host. */
    private void starve() {
        SimHost host = faults.randomHost();
        world.log(() -> host + " is overloaded");
        AtomicBoolean over = new AtomicBoolean();
        starve(host, over);
        faults.scheduleEnd(() -> over.set(true));
    }

    private void starve(SimHost host, AtomicBoolean over) {
        if (!over.get()) {
            host.pause();
            world.time().in(faults.random.nextLong(SECOND / 10, 2 * SECOND), () -> {
                host.resume();
                world.time().in(20 * VirtualTime.MILLI, () -> starve(host, over));
            });
        }
    }

    private void powerCut() {
        SimHost host = faults.randomHost();
        world.log(() -> "power cut at " + host);
        host.powerOff();
        damage(host);
        faults.scheduleEnd(() -> {
            host.powerOn();
            world.time().in(faults.random.nextLong(5 * SECOND), host::start);
        });
    }

    private void leave() {
        SimHost host = faults.randomHost();
        world.log(() -> host + " leaves");
        host.leave();
        faults.scheduleEnd(host::start);
    }

    /**
     * Removes a host for good: it leaves, loses power, or its agent is killed. The first host stays, so that there is a
     * seed to join.
     */
    private void remove() {
        SimHost host = faults.randomHost();
        if (host.number == 1) {
            return;
        }
        world.log(() -> host + " is removed for good");
        host.removed = true;
        switch (faults.random.nextInt(3)) {
            case 0 -> host.leave();
            case 1 -> host.powerOff();
            default -> {}
        }
        host.kill();
    }

    /** Restarts one agent after the other, as an upgrade does. */
    private void rollingRestart() {
        world.log(() -> "rolling restart");
        long at = 0;
        for (SimHost host : world.hosts()) {
            at += faults.random.nextLong(SECOND / 10, 3 * SECOND);
            world.time().in(at, () -> {
                if (!faults.areOver()) {
                    host.kill();
                    world.time().in(faults.random.nextLong(SECOND / 10, 2 * SECOND), host::start);
                }
            });
        }
    }

    /** Restarts about half of the agents at once, so that a new agent may get its first view from another new one. */
    private void simultaneousRestart() {
        List<SimHost> some = world.hosts().stream()
                .filter(host -> faults.random.nextBoolean())
                .toList();
        world.log(() -> "simultaneous restart of " + some);
        some.forEach(SimHost::kill);
        faults.scheduleEnd(() -> some.forEach(SimHost::start));
    }

    private void stopSeeds() {
        world.log(() -> "all seeds stop");
        world.hosts().subList(0, world.plan().seedHosts()).forEach(seed -> {
            boolean machine = faults.random.nextBoolean();
            seed.kill();
            if (machine) {
                seed.powerOff();
            }
            faults.scheduleEnd(() -> {
                seed.powerOn();
                seed.start();
            });
        });
    }

    /** Changes the node IP. Seeds keep theirs because other hosts have it in their settings. */
    private void changeNodeIp() {
        SimHost host = faults.randomHost();
        if (host.number <= world.plan().seedHosts() || !host.power) {
            return;
        }
        boolean ran = host.running();
        host.changeNodeIp();
        if (ran) {
            world.time().in(faults.random.nextLong(SECOND / 10, 3 * SECOND), host::start);
        }
    }

    /** The state directory is lost and cannot be written. */
    private void diskFull() {
        SimHost host = faults.randomHost();
        world.log(() -> host + " cannot write its disk");
        world.invariants().subnetChecks().lostState(host);
        try {
            if (Files.isDirectory(host.disk())) {
                deleteTree(host.disk());
                Files.writeString(host.disk(), "");
                faults.scheduleEnd(() -> restoreDisk(host.disk()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void restoreDisk(Path disk) {
        try {
            Files.deleteIfExists(disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
