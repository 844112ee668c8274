package io.onlink.mesh;

import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.mesh.grant.GrantToken;
import io.onlink.mesh.key.NodeKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a node tells all others about itself. It is a claim until {@link PeerView} has accepted it.
 *
 * @param name the node's name
 * @param boot boot id: a random number for each run of an agent, never 0
 * @param generation version of the advertisement under this name, across restarts; the highest is the newest
 * @param nodeIp address for IPIP packets: the gateway of the routes to this node
 * @param gossipPort port for gossip, TCP and UDP, 1 to 65535
 * @param subnets the networks behind this node, ascending, at most {@value #MAX_SUBNETS}, or {@value
 *     #MAX_SUBNETS_WITH_IPV6} if one is IPv6
 * @param seniority age of the claim to the subnets: the lower number claimed first; 0 is not ranked yet
 * @param version version of the agent, for display
 * @param grant the authority's permission for this claim, not verified yet
 * @param established whether this run has seen the whole mesh and found its name unused
 * @param reservations for nodes that choose their subnet
 * @param features what the node supports besides plain IPIP
 * @param attachment its LANs, MTU and HTTP port
 * @param identity empty for an agent without node keys
 */
public record Advertisement(
        NodeName name,
        long boot,
        long generation,
        Ipv4 nodeIp,
        int gossipPort,
        List<Prefix> subnets,
        long seniority,
        String version,
        GrantToken grant,
        boolean established,
        Reservations reservations,
        Set<Feature> features,
        Attachment attachment,
        Optional<Identity> identity) {
    /** Most subnets of one node. */
    public static final int MAX_SUBNETS = 64;

    /** Most subnets of a node that has an IPv6 subnet. */
    public static final int MAX_SUBNETS_WITH_IPV6 = 16;

    /** Longest version text, in characters. */
    public static final int MAX_VERSION_LENGTH = 64;

    public Advertisement {
        if (boot == 0) {
            throw new IllegalArgumentException("boot id 0 of node " + name + " is reserved");
        }
        if (gossipPort < 1 || gossipPort > 65535) {
            throw new IllegalArgumentException("gossip port " + gossipPort + " of node " + name + " is not 1 to 65535");
        }
        int most = subnets.stream().anyMatch(subnet -> subnet.family() == Family.IPV6)
                ? MAX_SUBNETS_WITH_IPV6
                : MAX_SUBNETS;
        if (subnets.size() > most) {
            throw new IllegalArgumentException(
                    "node " + name + " advertises " + subnets.size() + " subnets, more than " + most);
        }
        if (version.length() > MAX_VERSION_LENGTH || !version.chars().allMatch(c -> c > 0x20 && c < 0x7f)) {
            throw new IllegalArgumentException("version text of node " + name + " is too long or not plain text");
        }
        subnets = List.copyOf(subnets);
        features = Set.copyOf(features);
    }

    /** Without an attachment and a node key. */
    public Advertisement(
            NodeName name,
            long boot,
            long generation,
            Ipv4 nodeIp,
            int gossipPort,
            List<Prefix> subnets,
            long seniority,
            String version,
            GrantToken grant,
            boolean established,
            Reservations reservations,
            Set<Feature> features) {
        this(
                name,
                boot,
                generation,
                nodeIp,
                gossipPort,
                subnets,
                seniority,
                version,
                grant,
                established,
                reservations,
                features,
                Attachment.NONE,
                Optional.empty());
    }

    /** The same claim with another attachment. */
    public Advertisement attached(Attachment now) {
        return new Advertisement(
                name,
                boot,
                generation,
                nodeIp,
                gossipPort,
                subnets,
                seniority,
                version,
                grant,
                established,
                reservations,
                features,
                now,
                identity);
    }

    /** The same claim with another generation and seniority. */
    public Advertisement ranked(long newGeneration, long newSeniority) {
        return new Advertisement(
                name,
                boot,
                newGeneration,
                nodeIp,
                gossipPort,
                subnets,
                newSeniority,
                version,
                grant,
                established,
                reservations,
                features,
                attachment,
                identity);
    }

    /** The same claim with other reservations. */
    public Advertisement reserving(Reservations others) {
        return new Advertisement(
                name,
                boot,
                generation,
                nodeIp,
                gossipPort,
                subnets,
                seniority,
                version,
                grant,
                established,
                others,
                features,
                attachment,
                identity);
    }

    /** The same node with these subnets, established or not. */
    Advertisement claiming(List<Prefix> claimed, boolean isEstablished) {
        return new Advertisement(
                name,
                boot,
                generation,
                nodeIp,
                gossipPort,
                claimed,
                seniority,
                version,
                grant,
                isEstablished,
                reservations,
                features,
                attachment,
                identity);
    }

    /** The same claim with a node key. */
    public Advertisement identified(Identity by) {
        return new Advertisement(
                name,
                boot,
                generation,
                nodeIp,
                gossipPort,
                subnets,
                seniority,
                version,
                grant,
                established,
                reservations,
                features,
                attachment,
                Optional.of(by));
    }

    /** The same claim with the other one of its {@link Site.Nat} addresses. */
    Advertisement at(Ipv4 address) {
        return new Advertisement(
                name,
                boot,
                generation,
                address,
                gossipPort,
                subnets,
                seniority,
                version,
                grant,
                established,
                reservations,
                features,
                attachment,
                identity);
    }

    /** The node IP as it is advertised. It differs from {@link #nodeIp} on a host behind NAT, and on the others in its private network. */
    public Ipv4 publicIp() {
        return attachment.site().nat().map(Site.Nat::publicIp).orElse(nodeIp);
    }

    /** The same run without subnets, LANs and seniority. */
    Advertisement withoutRights() {
        return claiming(List.of(), false)
                .ranked(generation, 0)
                .reserving(Reservations.NONE)
                .attached(Attachment.NONE);
    }

    /** Whether the node has the setting {@code ephemeral}. */
    public boolean isEphemeral() {
        return features.contains(Feature.EPHEMERAL);
    }

    public Optional<NodeKey> key() {
        return identity.map(Identity::key);
    }

    /** The address at which this host reaches its gossip. */
    public Ipv4 gossipIp() {
        return identity.map(Identity::gossipIp)
                .filter(ip -> !ip.equals(Ipv4.ANY) && attachment.site().nat().isEmpty())
                .orElse(nodeIp);
    }

    /** The same for hosts outside its private network. */
    public Ipv4 publicGossipIp() {
        return attachment.site().nat().isPresent() ? publicIp() : gossipIp();
    }

    /** Whether it neither claims nor wants a subnet, as a host whose name another one has. */
    boolean hasGivenUp() {
        return subnets.isEmpty() && reservations.wanted().isEmpty();
    }

    /** Whether this is the same or a later advertisement of the same run, or one of a later run. The same one can differ: an earlier release stores
     * it without the parts that it does not know. */
    boolean follows(Advertisement other) {
        return boot == other.boot ? revision() >= other.revision() : supersedes(other);
    }

    private long revision() {
        return identity.map(Identity::revision).orElse(0L);
    }

    /** Whether both come from the same node, perhaps from different runs: same name, node IP and subnets. */
    public boolean isRunOf(Advertisement other) {
        return name.equals(other.name) && nodeIp.equals(other.nodeIp) && subnets.equals(other.subnets);
    }

    /** Whether this is the newer advertisement of a host: the higher generation, then the higher boot id. */
    public boolean supersedes(Advertisement other) {
        return generation != other.generation
                ? Long.compareUnsigned(generation, other.generation) > 0
                : Long.compareUnsigned(boot, other.boot) > 0;
    }
}
