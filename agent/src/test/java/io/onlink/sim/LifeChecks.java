package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.ReservedSubnets.Reserved;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * This class checks that all agents agree on which hosts the mesh expects back (I21 of {@link Invariants}). It derives
 * the right answer from the simulated events alone.
 */
final class LifeChecks {
    private final World world;

    /** The mesh still waits for these dead hosts, which are not ephemeral. Each name maps to its last address. */
    private final Map<NodeName, Ipv4> dead = new TreeMap<>();

    private final Set<NodeName> names = new TreeSet<>();

    /** Each host maps to the names whose state it cannot know, because it was out of the mesh when they changed. */
    private final Map<SimHost, Set<NodeName>> missed = new HashMap<>();

    /** The hosts with these names were running or had an event since the last check. */
    private final Set<NodeName> changed = new HashSet<>();

    LifeChecks(World world) {
        this.world = world;
    }

    void hasDied(SimHost host) {
        changed.add(host.name);
        if (!host.shortLived) {
            dead.put(host.name, host.ip);
        }
    }

    void hasLeft(SimHost host) {
        changed.add(host.name);
        losesItsState(host);
    }

    void isRemoved(SimHost host) {
        changed.add(host.name);
        dead.remove(host.name);
    }

    /**
     * Records an {@code onlink forget}. The command asks all members for their gone hosts, so it also corrects a
     * running member that has missed an event.
     */
    void allAreForgotten() {
        changed.addAll(names);
        dead.clear();
        world.hosts().stream().filter(SimHost::running).forEach(missed::remove);
    }

    void losesItsState(SimHost host) {
        missedBy(host).addAll(names);
    }

    private Set<NodeName> missedBy(SimHost host) {
        return missed.computeIfAbsent(host, any -> new HashSet<>());
    }

    /** Compares each running agent's register of hosts with the events. The network must have healed before. */
    void check() {
        List<SimHost> running = world.hosts().stream().filter(SimHost::running).toList();
        Set<NodeName> expected = new TreeSet<>();
        for (SimHost host : running) {
            names.add(host.name);
            changed.add(host.name);
            dead.remove(host.name);
            if (!host.shortLived) {
                expected.add(host.name);
                List<NodeName> replaced = dead.keySet().stream()
                        .filter(name -> dead.get(name).equals(host.ip))
                        .toList();
                changed.addAll(replaced);
                replaced.forEach(dead::remove);
            }
        }
        expected.addAll(dead.keySet());
        for (SimHost host : world.hosts()) {
            if (host.running()) {
                running.forEach(other -> missedBy(host).remove(other.name));
                checkRegister(host, expected);
            } else {
                missedBy(host).addAll(changed);
            }
        }
        changed.clear();
    }

    private void checkRegister(SimHost host, Set<NodeName> expected) {
        HostRegister register = host.agent.register();
        for (NodeName name : names) {
            boolean canKnow = !name.equals(host.name) && !missedBy(host).contains(name);
            if (canKnow && register.expects(name) != expected.contains(name)) {
                violated(host + (register.expects(name) ? " expects " : " does not expect ") + name
                        + ", but the mesh should expect " + expected);
            }
        }
        List<NodeName> reserved =
                register.reserved().oldestFirst().stream().map(Reserved::owner).toList();
        List<NodeName> listed = register.dead().stream().map(DeadHost::name).toList();
        if (!Stream.concat(reserved.stream(), listed.stream()).allMatch(register::expects)) {
            violated(host + " reserves subnets for " + reserved + " and lists " + listed + " as dead");
        }
        // A dead host whose machine was not replaced still has its address and its subnets.
        for (SimHost other : world.hosts()) {
            boolean holds = dead.containsKey(other.name) && !missedBy(host).contains(other.name);
            if (holds && !(reserved.contains(other.name) && listed.contains(other.name))) {
                violated(host + " reserves subnets only for " + reserved + " and lists only " + listed + " as dead");
            }
        }
    }

    private void violated(String what) {
        world.invariants().violated("I21: " + what);
    }
}
