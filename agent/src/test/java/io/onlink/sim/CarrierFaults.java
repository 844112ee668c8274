package io.onlink.sim;

import io.onlink.feature.encryption.ipsec.FakeEspKernel;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.List;

/** Faults that only carriers and encryption notice. */
final class CarrierFaults {
    private final World world;
    private final Faults faults;

    CarrierFaults(World world, Faults faults) {
        this.world = world;
        this.faults = faults;
    }

    List<Runnable> kinds() {
        List<Runnable> kinds = new ArrayList<>(
                List.of(() -> drop(Outer.IPIP), () -> drop(Outer.IPIP), this::dropOther, this::deleteLink));
        if (world.plan().encrypts()) {
            kinds.addAll(List.of(() -> drop(Outer.ESP), () -> drop(Outer.ESP), this::ipsecRejectsChanges));
        }
        return kinds;
    }

    private void dropOther() {
        drop(faults.random.nextBoolean() ? Outer.FOU : Outer.GRE);
    }

    /** A firewall drops such packets from one host to one other or to all, and often also the other way. */
    private void drop(Outer outer) {
        SimHost host = faults.randomHost();
        List<SimHost> peers = faults.random.nextBoolean()
                ? List.of(faults.otherHost(host))
                : world.hosts().stream().filter(other -> other != host).toList();
        boolean bothWays = faults.random.nextBoolean();
        List<Network.Filter> filters = new ArrayList<>();
        for (SimHost peer : peers) {
            filters.add(new Network.Filter(host, peer, outer));
            if (bothWays) {
                filters.add(new Network.Filter(peer, host, outer));
            }
        }
        String what = outer + (bothWays ? " between " + host + " and " : " from " + host + " to ") + peers;
        world.log(() -> "a firewall drops " + what);
        filters.forEach(world.network()::add);
        // Probes need ten seconds and more to move a pair.
        faults.scheduleEnd(faults.random.nextLong(2, 120) * VirtualTime.SECOND, () -> {
            world.log(() -> "the firewall passes " + what);
            filters.forEach(world.network()::remove);
        });
    }

    /** Another program deletes the link of a carrier. */
    private void deleteLink() {
        SimHost host = faults.randomHost();
        List<Device> devices = host.kernel.state().devices();
        if (devices.isEmpty()) {
            return;
        }
        String command = "ip link del "
                + devices.get(faults.random.nextInt(devices.size())).name();
        world.invariants().checkRepair(host, () -> {
            world.log(() -> "at " + host + ": " + command);
            host.kernelHealth.restart(world.time().now());
            host.kernel.run(command);
        });
    }

    /** The kernel rejects changes of states and policies. With {@code require}, no route may go ahead of them. */
    private void ipsecRejectsChanges() {
        SimHost host = faults.randomHost();
        FakeEspKernel ipsec = host.ipsec;
        world.log(() -> host + " rejects changes of IPsec");
        host.changeKernelFaults(1);
        ipsec.refuses = () -> true;
        faults.scheduleEnd(() -> {
            ipsec.refuses = () -> false;
            host.changeKernelFaults(-1);
        });
    }
}
