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
 * This class checks that all agents agree on which hosts belong to the mesh, including dead hosts that are expected to
 * return (I21 of {@link Invariants}). It derives the right answer from the simulated events alone.
 */
final class LifeChecks {
    private final World world;

    /**
     * This map has the name and last underlay address of each dead host that the mesh should expect to return. Hosts
     * configured as short-lived (setting {@code ephemeral}) are never expected to return.
     */
    private final Map<NodeName, Ipv4> dead = new TreeMap<>();

    private final Set<NodeName> names = new TreeSet<>();

    /**
     * For each host, this map names the other hosts of which it cannot know whether they belong to the mesh: its agent
     * was not running when they joined or went away, or it has lost its state files since.
     */
    private final Map<SimHost, Set<NodeName>> missed = new HashMap<>();

    /**
     * An agent that is not running at the next {@link #check} is not required to know whether the hosts named here are
     * members. They are the hosts that are running at that check, and those that died, left, were replaced or were
     * removed since the previous check. After {@code onlink forget}, they are all hosts that a check has seen running.
     */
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
     * Records that {@code onlink forget} has made the mesh stop expecting any dead host to return. The command asks
     * every running member which dead hosts it still expects, and tells all members to forget all of those hosts. So
     * the running members agree afterwards, even those whose agents were down when other hosts joined or left.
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

    /**
     * Checks that the hosts that each running agent expects in the mesh match the simulated joins, leaves and deaths.
     * All network faults must have ended before the call.
     */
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
        // A dead host whose machine was not replaced must be listed as dead, and its subnets must stay reserved.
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
