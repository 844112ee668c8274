package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link HostRegister} has one such record for each host name. Only the register and its files use them. */
final class HostRecord {
    /** The host had this name, node IP and node key in its last claim. */
    KnownNode node;

    /** The flag says that the mesh expects this host back whenever the host has no routes. */
    boolean expected;

    /** Gossip hears the host's agent. */
    boolean heard;

    /** This is the host's claim while the host has routes here, and null otherwise. */
    @Nullable
    Advertisement claim;

    /** The host's agent had this boot id in its last claim. It is 0 if this agent has seen no claim since its start. */
    long boot;

    /** The register numbers the losses of hosts, and this is the number of this host's last loss. */
    long lossNumber;

    /** The host gets these subnets again when it chooses a subnet, unless another host has taken them. */
    List<Prefix> lastSubnets = List.of();

    /** New hosts avoid these subnets, because the host is expected back and has no routes to them now. */
    List<Prefix> reserved = List.of();

    /** Monitoring lists the host as dead by this entry. It is null if the host has not died lately. */
    @Nullable
    DeadHost death;

    /** Another agent has reported the host's leave, but has shown no proof. */
    boolean saidToHaveLeft;

    /** A former host was lost at this time, in seconds since 1970. It is 0 after a leave, removal or key change. */
    long lostAt;

    HostRecord(KnownNode node) {
        this.node = node;
    }

    /** Returns whether the host has no routes, and the mesh waits for it. */
    boolean isGone() {
        return expected && claim == null;
    }

    /** Returns whether the host has no routes, and the mesh does not wait for it. */
    boolean isFormer() {
        return !expected && claim == null;
    }
}
