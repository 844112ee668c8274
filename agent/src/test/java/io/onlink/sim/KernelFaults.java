package io.onlink.sim;

import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.SplittableRandom;

/** Changes that other programs make to a host's kernel, and errors of that kernel. */
final class KernelFaults {
    private final World world;
    private final Faults faults;
    private final SplittableRandom random;

    KernelFaults(World world, Faults faults) {
        this.world = world;
        this.faults = faults;
        this.random = faults.random;
    }

    List<Runnable> kinds() {
        return List.of(
                this::drift,
                this::lostNotifications,
                this::conflictingRoute,
                this::rejectedRoute,
                this::interruptedDumps,
                this::guardChanged,
                this::guardRejectsChanges);
    }

    /** Another program changes links, addresses or routes of Onlink. */
    private void drift() {
        SimHost host = faults.randomHost();
        if (host.power) {
            world.invariants().checkRepair(host, () -> runRandomCommand(host));
        }
    }

    private void runRandomCommand(SimHost host) {
        String subnet = faults.otherHost(host).subnet().toString();
        String command = List.of(
                        "ip route del " + subnet,
                        "ip route replace " + subnet + " via 172.16.0.250 dev tunl0 proto 114 onlink",
                        "ip route add 10.42.99.0/24 via 172.16.0.250 dev tunl0 proto static onlink",
                        "ip link set tunl0 down",
                        "ip link set tunl0 mtu 1400",
                        "ip address flush dev tunl0",
                        "ip address add 10.42.77.7/32 dev tunl0",
                        "ip nexthop del id 11400000" + random.nextInt(1, 5),
                        "modprobe -r ipip")
                .get(random.nextInt(9));
        world.log(() -> "at " + host + ": " + command);
        host.kernelHealth.restart(world.time().now());
        if (command.startsWith("modprobe")) {
            host.kernel.unloadModule();
        } else {
            host.kernel.run(command);
        }
    }

    /** The kernel drops notifications because the socket buffer is full. It reports that at the next read. */
    private void lostNotifications() {
        SimHost host = faults.randomHost();
        ModelKernel kernel = host.kernel;
        world.log(() -> "ENOBUFS at " + host);
        host.changeKernelFaults(1);
        kernel.dropNotifications();
        if (host.power) {
            runRandomCommand(host);
        }
        faults.scheduleEnd(random.nextLong(2 * VirtualTime.SECOND), () -> {
            kernel.resumeNotifications();
            host.changeKernelFaults(-1);
        });
    }

    /** Another program installs a conflicting route for a time. */
    private void conflictingRoute() {
        SimHost host = faults.randomHost();
        if (!host.power) {
            return;
        }
        ModelKernel kernel = host.kernel;
        String subnet = faults.otherHost(host).subnet().toString();
        String verb = random.nextBoolean() ? "add" : "replace";
        String route = subnet + " via 172.16.0.250 dev eth0 proto static" + (random.nextInt(3) == 0 ? " metric 5" : "");
        world.log(() -> "at " + host + ": ip route " + verb + " " + route);
        host.changeKernelFaults(1);
        kernel.run("ip route " + verb + " " + route);
        faults.scheduleEnd(() -> {
            world.log(() -> "at " + host + ": ip route del " + route);
            kernel.run("ip route del " + route);
            host.changeKernelFaults(-1);
        });
    }

    private void rejectedRoute() {
        SimHost host = faults.randomHost();
        ModelKernel kernel = host.kernel;
        Prefix subnet = faults.otherHost(host).subnet();
        world.log(() -> host + " rejects routes to " + subnet);
        host.changeKernelFaults(1);
        kernel.refuse(subnet);
        faults.scheduleEnd(() -> {
            kernel.refuse(null);
            host.changeKernelFaults(-1);
        });
    }

    /** Another program deletes or changes the guard. */
    private void guardChanged() {
        SimHost host = faults.randomHost();
        if (!host.power) {
            return;
        }
        int how = random.nextInt(3);
        world.log(() -> "at " + host + ": "
                + List.of("nft flush ruleset", "a rule is deleted", "an unknown source is admitted")
                        .get(how));
        world.invariants().guardChecks().checkRepair(host, () -> {
            switch (how) {
                case 0 -> host.guard.flush();
                case 1 -> host.guard.deleteRule();
                default -> host.guard.addUnknownSource();
            }
            host.kernel.notifyAgent();
        });
    }

    /** The kernel rejects changes of the guard. The agent must not change anything that depends on them. */
    private void guardRejectsChanges() {
        SimHost host = faults.randomHost();
        ModelGuard guard = host.guard;
        world.log(() -> host + " rejects changes of the guard");
        host.changeKernelFaults(1);
        guard.refuse(true);
        faults.scheduleEnd(() -> {
            guard.refuse(false);
            host.changeKernelFaults(-1);
        });
    }

    private void interruptedDumps() {
        SimHost host = faults.randomHost();
        world.log(() -> "dumps are interrupted at " + host);
        host.kernelHealth.restart(world.time().now());
        host.kernel.breakDumps(random.nextInt(1, 6));
    }
}
