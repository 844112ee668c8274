package io.onlink.linux.model;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;

/**
 * How a route leaves this host.
 *
 * @param link name of the link; empty for the tunnel
 * @param source see {@link Form}; {@link Ipv4#ANY} if the form has none
 * @param header options of the outer header; only for {@link Form#ENCAP}
 */
public record Via(String link, Form form, Ipv4 source, OuterHeader header) {
    /** Through the tunnel that all peers share. */
    public static final Via TUNNEL = new Via("", Form.ONLINK, Ipv4.ANY, OuterHeader.DEFAULT);

    /** Where a route has the peer's node IP. */
    public enum Form {
        /** {@code via NODE_IP dev LINK onlink}. */
        ONLINK,
        /** {@code via NODE_IP dev LINK src SOURCE}. */
        GATEWAY,
        /** {@code dev LINK}: the node IP is the link's remote address. */
        LINK,
        /** {@code encap ip src SOURCE dst NODE_IP dev LINK}. */
        ENCAP
    }

    /** Through a link that leads to one peer. */
    public static Via peerLink(String link) {
        return new Via(link, Form.LINK, Ipv4.ANY, OuterHeader.DEFAULT);
    }

    /** To a neighbour on a link, without encapsulation. */
    public static Via gateway(String link, Ipv4 source) {
        return new Via(link, Form.GATEWAY, source, OuterHeader.DEFAULT);
    }

    public boolean isWireGuard() {
        return link.equals(Device.WIREGUARD_LINK) || link.equals(Device.RELAY_LINK);
    }

    public boolean isTunnel() {
        return form == Form.ONLINK;
    }

    /** The name of the link, given the tunnel's. */
    public String linkOr(String tunnel) {
        return isTunnel() ? tunnel : link;
    }

    /** The words of {@code ip route}. */
    public String text(Ipv4 nodeIp) {
        return switch (form) {
            case ONLINK -> "via " + nodeIp;
            case GATEWAY -> "via " + nodeIp + " dev " + link + " src " + source;
            case LINK -> "dev " + link;
            case ENCAP -> "encap ip src " + source + " dst " + nodeIp + " dev " + link;
        };
    }
}
