package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the {@link HostRegister} knows about one host. Only the register and {@link RegisterFiles} use it. */
final class HostRecord {
    /** The name, node IP and node key from the host's last advertisement. */
    KnownNode node;

    /** True if the host is expected back whenever it loses its routes. */
    boolean expected;

    /** True while gossip hears the host's agent. */
    boolean heard;

    /** The host's last advertisement while the local host routes to it, and null otherwise. */
    @Nullable
    Advertisement advert;

    /** The boot id of the host's last known run; 0 if the local agent has seen none since it started. */
    long boot;

    /**
     * A serial number that sorts lost hosts, so that a full list drops the oldest first. A host gets the next number
     * when it loses its routes, when its subnets are reserved, and when it changes from gone to former.
     */
    long lossNumber;

    /** The subnets that the host advertised last. As a newcomer, it may take them again if they are free. */
    List<Prefix> lastSubnets = List.of();

    /** The subnets that are kept for this host's return. They have no route to it, and new hosts avoid them. */
    List<Prefix> reserved = List.of();

    /**
     * The host's outage, if it lost its routes because it stopped answering; null if there is no outage to report.
     * Monitoring lists the outage for one hour ({@link DeadHost#LISTED}).
     */
    @Nullable
    DeadHost death;

    /** True if another agent has reported, without proof, that the host has left the mesh. */
    boolean saidToHaveLeft;

    /**
     * When a former host lost its routes or ceased to be expected, in seconds since 1970. A rotation uses the time to
     * find hosts that may still have the mesh key. It is 0 if the host has left or was removed, or the key has changed.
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
        return new HostEntry(node, heard ? running : HostEntry.State.SILENT, advert.boot());
    }
}
