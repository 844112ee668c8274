package io.onlink.core.status;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.member.DeadHost;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A row of {@code onlink members}: what this host knows about a host of the mesh without asking it.
 *
 * @param address the host's address; for a dead host, only the one at which it was reached
 * @param boot the boot id of its agent's last known run; 0 for a dead host
 * @param version its agent's version; empty for a dead host
 * @param httpPort the port at which it serves metrics on its node IP; not positive if it serves none
 * @param deadSince present only for a dead host
 */
public record MemberStatus(
        NodeName name,
        HostAddress address,
        Kind kind,
        long boot,
        List<Prefix> subnets,
        String version,
        Set<Feature> features,
        int httpPort,
        Optional<Instant> deadSince) {
    /** The state of a member, as this host sees it. */
    public enum Kind {
        SELF,
        /** Gossip hears the member's agent. */
        ALIVE,
        /** Gossip hears the member, but this host refuses its claim: it breaks a rule, or the name is taken. */
        REFUSED,
        /** Gossip hears the member's agent, which has no subnet yet and answers no requests. */
        CHOOSING,
        /** Gossip does not hear the member's agent, but the routes to the member stay. */
        SILENT,
        /** The host has lost its routes without leaving the mesh. */
        DEAD
    }

    public static MemberStatus of(Advertisement node, Kind kind) {
        return new MemberStatus(
                node.name(),
                node.address(),
                kind,
                node.boot(),
                node.subnets(),
                node.run().version(),
                node.features(),
                node.attachment().httpPort(),
                Optional.empty());
    }

    public static MemberStatus of(DeadHost host) {
        return new MemberStatus(
                host.name(),
                HostAddress.of(host.nodeIp()),
                Kind.DEAD,
                0,
                List.of(),
                "",
                Set.of(),
                host.httpPort(),
                Optional.of(host.since()));
    }

    /** Returns whether this host can ask the member for a report: it is another host with a subnet, and is heard. */
    public boolean canBeAsked() {
        return kind == Kind.ALIVE || kind == Kind.REFUSED;
    }

    /** Returns the member's setting {@code encrypt}, as it advertises it: off, auto, prefer or require. */
    public String encrypt() {
        PairMode inPrivate = PairMode.wish(features, false);
        if (features.contains(Feature.REQUIRES_IN_PUBLIC) || PairMode.wish(features, true) != inPrivate) {
            return "auto";
        }
        return inPrivate == PairMode.PLAIN ? "off" : inPrivate.name().toLowerCase(Locale.ROOT);
    }
}
