package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** This record holds what the {@link HostRegister} knows about one host. Only the register and its files use it. */
final class HostRecord {
    /** The host had this name, node IP and node key in its last advertisement. */
    KnownNode node;

    /** This is true if the host is expected to return whenever it becomes unreachable. */
    boolean expected;

    /** This is true while gossip reports the host's agent as running. */
    boolean heard;

    /** This is the peer's last advertisement while the local host routes to that peer, and null otherwise. */
    @Nullable
    Advertisement claim;

    /** The host's agent last advertised this boot id. It is 0 if the local agent has seen none since it started. */
    long boot;

    /** This serial number is assigned each time the host is lost, so that lost hosts can be sorted by time of loss. */
    long lossNumber;

    /** The host had these subnets last. It gets them again when it chooses a subnet, unless they are taken by then. */
    List<Prefix> lastSubnets = List.of();

    /** New hosts avoid these subnets: they are not routed now, but their owner is expected to use them again. */
    List<Prefix> reserved = List.of();

    /** Monitoring lists the host as dead by this entry. It is null if the host has not died lately. */
    @Nullable
    DeadHost death;

    /** Another agent has reported that the host has left the mesh, but has shown no proof. */
    boolean saidToHaveLeft;

    /** A host whose return is not expected was lost at this Unix time. It is 0 after a leave, removal or key change. */
    long lostAt;

    HostRecord(KnownNode node) {
        this.node = node;
    }

    /** Returns whether the routes to the host were removed, and the host is expected to return. */
    boolean isGone() {
        return expected && claim == null;
    }

    /** Returns whether the routes to the host were removed, and the host is not expected to return. */
    boolean isFormer() {
        return !expected && claim == null;
    }
}
