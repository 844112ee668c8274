package io.onlink.core.route.plan;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.key.WireGuardKey;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.UdpEndpoint;
import io.onlink.linux.model.Via;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a carrier reaches one peer.
 *
 * @param endpoint the underlay address that the packets go to, and that the peer's packets come from
 * @param device the link that has to be created for it
 * @param esp whether its packets are to be encrypted; {@link Hop#encrypted} says whether they are
 * @param wireGuard present if WireGuard encrypts them
 */
public record Way(
        Carrier carrier, Ipv4 endpoint, Via via, Optional<Device> device, boolean esp, Optional<Remote> wireGuard) {
    /**
     * The peer as a WireGuard link knows it.
     *
     * @param endpoint empty to leave it as it is
     * @param relay the node that forwards the packets
     */
    public record Remote(WireGuardKey key, Optional<UdpEndpoint> endpoint, Optional<NodeName> relay) {}

    /** Through a link that exists without this peer. */
    public static Way of(Carrier carrier, Ipv4 endpoint, Via via) {
        return new Way(carrier, endpoint, via, Optional.empty(), false, Optional.empty());
    }

    /** Through a link that leads to this peer only. */
    public static Way through(Carrier carrier, Device device) {
        return new Way(
                carrier, device.remote(), Via.peerLink(device.name()), Optional.of(device), false, Optional.empty());
    }

    /** Through a WireGuard link. The link ignores the addresses of the route's {@code encap}; they say whose route it is. */
    public static Way through(Carrier carrier, String link, Ipv4 nodeIp, Peer peer, Remote remote) {
        return new Way(
                carrier,
                peer.nodeIp(),
                new Via(link, Via.Form.ENCAP, nodeIp, OuterHeader.DEFAULT),
                Optional.of(Device.wireGuard(link)),
                false,
                Optional.of(remote));
    }

    /** The node that forwards its packets. */
    public Optional<NodeName> relay() {
        return wireGuard.flatMap(Remote::relay);
    }

    /** Whether it goes through a relay, even if none is known now. */
    public boolean isRelayed() {
        return carrier.isRelayed();
    }

    /** Whether its packets go to a neighbour without a tunnel. */
    public boolean isDirect() {
        return via.form() == Via.Form.GATEWAY;
    }

    /** For people, such as {@code ipip} or {@code relay via c}. */
    public String text() {
        return relay().isEmpty() ? name() : name() + " via " + relay().get();
    }

    /** The name of its carrier, such as ipip. */
    public String name() {
        return carrier.format().name();
    }

    /** The same with ESP, if it has an outer packet that ESP can protect. */
    Way withEsp() {
        return new Way(carrier, endpoint, via, device, takesEsp(), wireGuard);
    }

    boolean takesEsp() {
        return wireGuard.isEmpty() && carrier.format().outer().isPresent();
    }

    /** What this host's firewall has to accept. It sees an encrypted packet twice: as ESP, and decrypted. */
    public List<Outer> outers() {
        return Stream.concat(carrier.format().outer().stream(), esp ? Stream.of(Outer.ESP) : Stream.empty())
                .distinct()
                .toList();
    }
}
