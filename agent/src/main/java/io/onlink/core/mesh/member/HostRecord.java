package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** This record holds what the {@link HostRegister} knows about one host. Only the register and its files use it. */
final class HostRecord {
    /** The host had this name, node IP and public key in its last advertisement. */
    KnownNode node;

    /** This is true if the host is expected to return whenever it becomes unreachable. */
    boolean expected;

    /** This is true while gossip reports the host's agent as running. */
    boolean heard;

    /** This is the peer's last advertisement while the local host routes to that peer, and null otherwise. */
    @Nullable
    Advertisement advert;

    /**
     * This id identifies the host's last known agent process. It is 0 if the local agent has seen no such id since it
     * started.
     */
    long boot;

    /**
     * This number sorts hosts. A host gets the next higher number, and so moves to the end, when the routes to it are
     * removed, when its subnets are reserved for its return, or when it is unreachable and ceases to be expected back.
     */
    long lossNumber;

    /** The host had these subnets last. It gets them again when it chooses a subnet, unless they are taken by then. */
    List<Prefix> lastSubnets = List.of();

    /** New hosts avoid these subnets: they are not routed now, but their owner is expected to use them again. */
    List<Prefix> reserved = List.of();

    /**
     * This field describes the host's outage if the routes to the host were removed because it stopped answering.
     * Monitoring lists the outage for one hour ({@link DeadHost#LISTED}). Null means no outage to report.
     */
    @Nullable
    DeadHost death;

    /** Another agent has reported that the host has left the mesh, but has shown no proof. */
    boolean saidToHaveLeft;

    /**
     * For a host that is not expected to return, this is when the routes to it were removed or it ceased to be
     * expected, in seconds since 1970. Such a host may still have the mesh key. The value is 0 if the host has left the
     * mesh or was removed, or if the mesh key has changed since.
     */
    long lostAt;

    HostRecord(KnownNode node) {
        this.node = node;
    }

    /** Returns whether the routes to the host were removed, and the host is expected to return. */
    boolean isGone() {
        return expected && advert == null;
    }

    /** Returns whether the routes to the host were removed, and the host is not expected to return. */
    boolean isFormer() {
        return !expected && advert == null;
    }

    HostEntry entry() {
        if (advert == null) {
            return new HostEntry(node, HostEntry.State.SILENT, 0);
        }
        HostEntry.State running =
                advert.reservations().wanted().isPresent() ? HostEntry.State.CHOOSING : HostEntry.State.ALIVE;
        return new HostEntry(node, heard ? running : HostEntry.State.SILENT, advert.boot(), advert.features());
    }
}
