package io.onlink.core.status;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.DeadHost;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A host of the mesh as this one knows it, without asking.
 *
 * @param address of a dead host, only the one at which it was reached
 * @param boot of its agent's last known run; 0 for a dead host
 * @param version empty for a dead host
 * @param httpPort at which it serves metrics on its node IP; 0 if it does not, -1 if its agent does not tell
 * @param deadSince only for a dead host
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
    /** Its relation to this host. */
    public enum Kind {
        SELF,
        /** Gossip hears its agent. */
        ALIVE,
        /** Gossip hears its agent, but its claim breaks the rules of the mesh, or another host has its name. */
        REFUSED,
        /** Gossip hears its agent, which has no subnet yet and answers no requests. */
        CHOOSING,
        /** Gossip does not hear its agent, and its routes stay. */
        SILENT,
        /** It has lost its routes without a leave. */
        DEAD
    }

    public static MemberStatus of(Advertisement node, Kind kind) {
        int httpPort =
                node.features().contains(Feature.REPORTS) ? node.attachment().httpPort() : -1;
        return new MemberStatus(
                node.name(),
                node.address(),
                kind,
                node.boot(),
                node.subnets(),
                node.run().version(),
                node.features(),
                httpPort,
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

    /** Whether it is another host whose agent is heard and answers requests. */
    public boolean canBeAsked() {
        return (kind == Kind.ALIVE || kind == Kind.REFUSED) && features.contains(Feature.REPORTS);
    }

    /** What it advertises: off, prefer or require. */
    public String encrypt() {
        return features.contains(Feature.ENCRYPT_REQUIRED)
                ? "require"
                : features.contains(Feature.ENCRYPT) ? "prefer" : "off";
    }
}
