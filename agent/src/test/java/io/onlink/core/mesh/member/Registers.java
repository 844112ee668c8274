package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** These methods update a {@link HostRegister} as the agent's main loop does, for tests that run no such loop. */
public final class Registers {
    private Registers() {}

    /** Opens the register of hosts that is stored in a state directory. */
    public static HostRegister in(Path state, InstantSource clock) {
        return new HostRegister(
                ListFile.hosts(StateDirectory.of(state)), node -> false, clock, new HostRegister.Listener() {});
    }

    /** Makes these hosts the only peers, and marks all of them as alive in gossip. */
    public static void hear(HostRegister register, Collection<Advertisement> peers) {
        pass(register, peers, Set.of());
    }

    /**
     * Records {@code peers} as the only hosts that this host routes to, and those of them named in {@code silent} as
     * not heard in gossip. For each peer that is in {@code register} but not in {@code peers}, records that its routes
     * were removed because it did not answer probes.
     */
    public static void pass(HostRegister register, Collection<Advertisement> peers, Set<NodeName> silent) {
        Set<NodeName> names = peers.stream().map(Advertisement::name).collect(Collectors.toSet());
        for (HostEntry host : register.members()) {
            if (!host.isGone() && !names.contains(host.name())) {
                lose(register, host.name(), register.lastSubnets(host.name()), Departure.Cause.NO_ANSWER);
            }
        }
        peers.forEach(peer -> register.routed(peer, !silent.contains(peer.name())));
        var unused = register.takeEnded();
        register.storeChanges();
    }

    /**
     * Records that the routes to {@code peer} were removed for {@code cause}, and asks {@code register} to reserve the
     * peer's subnets for the peer's return.
     */
    public static void lose(HostRegister register, Advertisement peer, Departure.Cause cause) {
        lose(register, peer.name(), peer.subnets(), cause);
    }

    private static void lose(HostRegister register, NodeName name, List<Prefix> subnets, Departure.Cause cause) {
        register.lost(name, cause);
        register.reserve(name, subnets);
        register.storeChanges();
    }
}
