package io.onlink.core.mesh;

import io.onlink.base.inet.Prefix;
import java.util.List;

/**
 * What a node advertises about its links, ports and services. These values can change while the node runs.
 *
 * @param lans the LANs that the node offers and has a link to, ascending, at most {@value #MAX_LANS}
 * @param mtu the MTU of the node's tunnel, or less with {@link Feature#MTU_OF_BRIDGE}; at most 65,535 bytes, and 0 if
 *     the node does not tell
 * @param httpPort the port at which the node serves metrics on its node IP; 0 if it does not, or does not tell
 * @param cluster identifies the Kubernetes cluster in which the host is a Node; 0 for none
 * @param site the node's private network and its addresses behind NAT
 * @param instances the instances of the services that the node offers
 * @param awaited the key fingerprints of the hosts with which the node only prefers encryption in public, because they
 *     have missed its upgrade
 */
public record Attachment(
        List<Prefix> lans,
        int mtu,
        int httpPort,
        int cluster,
        Site site,
        List<Instance> instances,
        List<String> awaited) {
    /** The maximum number of LANs that one node can offer to the mesh. */
    public static final int MAX_LANS = 8;

    /** The bytes by which the tunnel's MTU exceeds that of IPv6 packets, which travel in GRE. */
    public static final int GRE_HEADER = 4;

    public static final Attachment NONE = new Attachment(List.of(), 0, 0);

    public Attachment {
        if (lans.size() > MAX_LANS) {
            throw new IllegalArgumentException(lans.size() + " LANs are more than " + MAX_LANS);
        }
        if (mtu < 0 || mtu > 65_535) {
            throw new IllegalArgumentException("the MTU is not 0 to 65535");
        }
        if (httpPort < 0 || httpPort > 65_535) {
            throw new IllegalArgumentException("the HTTP port is not 0 to 65535");
        }
        lans = lans.stream().sorted().distinct().toList();
        instances = List.copyOf(instances);
        awaited = List.copyOf(awaited);
    }

    /** Returns a copy that does not offer the {@code withdrawn} LANs to the mesh. */
    public Attachment without(List<Prefix> withdrawn) {
        return new Attachment(
                lans.stream().filter(lan -> !withdrawn.contains(lan)).toList(),
                mtu,
                httpPort,
                cluster,
                site,
                instances,
                awaited);
    }

    /** Returns a copy that asks peers for IPv6 packets of at most {@code bytes}. */
    public Attachment takingIpv6Upto(int bytes) {
        return new Attachment(lans, Math.min(mtu, bytes + GRE_HEADER), httpPort, cluster, site, instances, awaited);
    }

    /** Returns a copy which advertises that the host is a Node of the Kubernetes cluster {@code id}. */
    public Attachment inCluster(int id) {
        return new Attachment(lans, mtu, httpPort, id, site, instances, awaited);
    }

    /** Returns a copy that offers {@code others} in place of the present service instances. */
    public Attachment offering(List<Instance> others) {
        return new Attachment(lans, mtu, httpPort, cluster, site, others, awaited);
    }

    /** Returns a copy that names the key fingerprints of the hosts that have missed this host's upgrade. */
    public Attachment awaiting(List<String> hosts) {
        return new Attachment(lans, mtu, httpPort, cluster, site, instances, hosts);
    }

    /** Creates what a host advertises about its links and ports, if it offers no services. */
    public Attachment(List<Prefix> lans, int mtu, int httpPort, int cluster, Site site) {
        this(lans, mtu, httpPort, cluster, site, List.of(), List.of());
    }

    /** Creates what a host advertises about its links and ports, if it has no NAT and offers no services. */
    public Attachment(List<Prefix> lans, int mtu, int httpPort, int cluster) {
        this(lans, mtu, httpPort, cluster, Site.NONE);
    }

    /** Creates what a host advertises about its links and ports, if it has no Kubernetes, NAT or services. */
    public Attachment(List<Prefix> lans, int mtu, int httpPort) {
        this(lans, mtu, httpPort, 0);
    }
}
