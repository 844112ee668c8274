package io.onlink.core.mesh;

import io.onlink.base.inet.Prefix;
import java.util.List;

/**
 * What a node says about its links, ports and services. It can change while the node runs.
 *
 * @param lans the existing networks that it offers and has a link to, ascending, at most {@value #MAX_LANS}
 * @param mtu of its tunnel, up to 65,535 bytes; 0 if it does not tell
 * @param httpPort at which it serves metrics on its node IP; 0 if it does not, or does not tell
 * @param cluster identifies the Kubernetes cluster of which it is a Node; 0 for none
 * @param site its private network and its addresses behind NAT
 * @param instances of the services that it offers
 */
public record Attachment(List<Prefix> lans, int mtu, int httpPort, int cluster, Site site, List<Instance> instances) {
    /** The maximum number of LANs of one node. */
    public static final int MAX_LANS = 8;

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
    }

    /** The same without these LANs. */
    public Attachment without(List<Prefix> withdrawn) {
        return new Attachment(
                lans.stream().filter(lan -> !withdrawn.contains(lan)).toList(),
                mtu,
                httpPort,
                cluster,
                site,
                instances);
    }

    /** Returns a copy for a Node of this Kubernetes cluster. */
    public Attachment inCluster(int id) {
        return new Attachment(lans, mtu, httpPort, id, site, instances);
    }

    /** The same with other instances. */
    public Attachment offering(List<Instance> others) {
        return new Attachment(lans, mtu, httpPort, cluster, site, others);
    }

    /** Of a host without services. */
    public Attachment(List<Prefix> lans, int mtu, int httpPort, int cluster, Site site) {
        this(lans, mtu, httpPort, cluster, site, List.of());
    }

    /** Of a host without NAT. */
    public Attachment(List<Prefix> lans, int mtu, int httpPort, int cluster) {
        this(lans, mtu, httpPort, cluster, Site.NONE);
    }

    /** Of a host outside Kubernetes. */
    public Attachment(List<Prefix> lans, int mtu, int httpPort) {
        this(lans, mtu, httpPort, 0);
    }
}
