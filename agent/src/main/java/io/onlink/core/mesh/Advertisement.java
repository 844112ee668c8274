package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.grant.GrantToken;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a node tells all other nodes about itself. The constructor throws an {@link IllegalArgumentException} for values out of range. */
public record Advertisement(NodeName name, Run run, Claim claim, Capabilities capabilities) {
    /** The maximum number of subnets of one node. */
    public static final int MAX_SUBNETS = 64;

    /** The maximum number of subnets of a node that has an IPv6 subnet. */
    public static final int MAX_SUBNETS_WITH_IPV6 = 16;

    public Advertisement {
        run.check(name);
        claim.check(name);
    }

    public long boot() {
        return run.boot();
    }

    public long generation() {
        return run.generation();
    }

    public int gossipPort() {
        return run.gossipPort();
    }

    public Ipv4 nodeIp() {
        return claim.nodeIp();
    }

    public List<Prefix> subnets() {
        return claim.subnets();
    }

    public long seniority() {
        return claim.seniority();
    }

    public GrantToken grant() {
        return claim.grant();
    }

    public boolean established() {
        return claim.established();
    }

    public Reservations reservations() {
        return claim.reservations();
    }

    public Set<Feature> features() {
        return capabilities.features();
    }

    public Attachment attachment() {
        return capabilities.attachment();
    }

    public Optional<NodeKey> key() {
        return run.identity().map(Identity::key);
    }

    /** Returns whether the host offers at least one LAN, as its gateway or as a standby. */
    public boolean isGateway() {
        return !attachment().lans().isEmpty();
    }

    /** Returns whether the node is behind NAT, so that a host in another private network may have its node IP too. */
    public boolean hasAmbiguousNodeIp() {
        return attachment().site().nat().isPresent();
    }

    public boolean isEphemeral() {
        return features().contains(Feature.EPHEMERAL);
    }

    /**
     * Returns the node's address as seen from outside its private network. It differs from {@link #nodeIp} only if the
     * node is behind NAT and this host is in the same private network.
     */
    public Ipv4 publicIp() {
        return attachment().site().nat().map(Site.Nat::publicIp).orElse(nodeIp());
    }

    /** Returns the address on the node's own link. Without NAT, this is the node IP. */
    public Ipv4 privateIp() {
        return attachment().site().nat().map(Site.Nat::privateIp).orElse(nodeIp());
    }

    /**
     * Returns whether the node is behind shared NAT, where no outside host can connect to it. Its public address must
     * lie in {@link Placeholder#RANGE} too, because peers refuse all packets to the public address of such a node.
     */
    public boolean isBehindSharedNat() {
        return attachment().site().nat().isPresent()
                && features().contains(Feature.BEHIND_SHARED_NAT)
                && Placeholder.RANGE.contains(publicIp());
    }

    /** Returns whether this host knows the node by a placeholder: it is behind shared NAT in another network. */
    public boolean hasPlaceholder() {
        return isBehindSharedNat() && nodeIp().equals(publicIp());
    }

    /** Returns the words that name the {@link #nodeIp} in a conflict message, such as "node IP 192.0.2.1". */
    public String describeNodeIp() {
        return hasPlaceholder() ? "the placeholder of " + address() : "node IP " + nodeIp();
    }

    public HostAddress address() {
        return isBehindSharedNat() ? HostAddress.behindNat(privateIp(), subnets()) : HostAddress.of(nodeIp());
    }

    /** The address at which this host reaches the node's gossip. */
    public Ipv4 gossipIp() {
        return run.identity()
                .map(Identity::gossipIp)
                .filter(ip -> !ip.equals(Ipv4.ANY) && attachment().site().nat().isEmpty())
                .orElse(nodeIp());
    }

    /** The address at which hosts outside the node's private network reach its gossip. */
    public Ipv4 publicGossipIp() {
        return attachment().site().nat().isPresent() ? publicIp() : gossipIp();
    }

    /** Returns whether {@code other} is from any run of the same host: name, node IP and subnets are equal. */
    public boolean isRunOf(Advertisement other) {
        return name.equals(other.name)
                && nodeIp().equals(other.nodeIp())
                && subnets().equals(other.subnets());
    }

    /** Returns whether this advertisement is from a later run than {@code other}. */
    public boolean supersedes(Advertisement other) {
        return run.supersedes(other.run);
    }

    public Advertisement attached(Attachment now) {
        return new Advertisement(name, run, claim, new Capabilities(features(), now));
    }

    /** Returns a copy with the attachment {@code offered}, which the features have made of {@code ofLinks}. */
    public Advertisement offering(Attachment ofLinks, Attachment offered) {
        Set<Feature> all = new HashSet<>(features());
        all.remove(Feature.MTU_OF_BRIDGE);
        all.addAll(offered.mtu() < ofLinks.mtu() ? Set.of(Feature.MTU_OF_BRIDGE) : Set.of());
        return new Advertisement(name, run, claim, new Capabilities(all, offered));
    }

    public Advertisement featuring(Set<Feature> now) {
        return new Advertisement(name, run, claim, new Capabilities(now, attachment()));
    }

    public Advertisement identified(Identity by) {
        return new Advertisement(name, run.withIdentity(by), claim, capabilities);
    }

    public Advertisement ranked(long generation, long seniority) {
        return new Advertisement(name, run.withGeneration(generation), claim.withSeniority(seniority), capabilities);
    }

    public Advertisement reserving(Reservations others) {
        return new Advertisement(name, run, claim.withReservations(others), capabilities);
    }

    public Advertisement claiming(List<Prefix> subnets, boolean established) {
        return new Advertisement(name, run, claim.withSubnets(subnets, established), capabilities);
    }

    /** Returns a copy whose node IP is {@code address}, the private or the public address of a node behind NAT. */
    Advertisement at(Ipv4 address) {
        return new Advertisement(name, run, claim.at(address), capabilities);
    }

    /** Returns a copy that cannot get routes or outrank a claim: it has no subnets, LANs, instances or seniority. */
    public Advertisement withoutRights() {
        Claim nothing = new Claim(nodeIp(), List.of(), 0, grant(), false, Reservations.NONE);
        Attachment onlySite = new Attachment(List.of(), 0, 0, 0, attachment().site());
        return new Advertisement(name, run, nothing, new Capabilities(features(), onlySite));
    }
}
