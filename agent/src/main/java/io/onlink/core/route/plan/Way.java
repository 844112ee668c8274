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
 * @param via the link and the form of the routes that use this way
 * @param device the link that has to be created for this way, if any
 * @param esp whether the packets should be encrypted with ESP; {@link Hop#encrypted} says whether they are
 * @param wireGuard the peer's WireGuard key and endpoint; present only if WireGuard encrypts the packets
 */
public record Way(
        Carrier carrier, Ipv4 endpoint, Via via, Optional<Device> device, boolean esp, Optional<Remote> wireGuard) {
    /**
     * What a WireGuard link needs to know about a peer: its public key, and where to send its packets.
     *
     * @param endpoint where WireGuard sends the packets; empty to keep the endpoint that the kernel has
     * @param relay the node that forwards the packets; empty if there is none
     */
    public record Remote(WireGuardKey key, Optional<UdpEndpoint> endpoint, Optional<NodeName> relay) {}

    /** Returns a way to this underlay address through a shared link, such as the tunnel, which {@code via} names. */
    public static Way of(Carrier carrier, Ipv4 endpoint, Via via) {
        return new Way(carrier, endpoint, via, Optional.empty(), false, Optional.empty());
    }

    /** Returns a way through a link that leads to this peer only. */
    public static Way through(Carrier carrier, Device device) {
        return new Way(
                carrier, device.remote(), Via.peerLink(device.name()), Optional.of(device), false, Optional.empty());
    }

    /**
     * Returns a way to the peer through the WireGuard link with this name. {@code nodeIp} is this host's. The route has
     * both node IPs in its {@code encap} attribute. WireGuard ignores them; they only show whose route it is.
     */
    public static Way through(Carrier carrier, String link, Ipv4 nodeIp, Peer peer, Remote remote) {
        return new Way(
                carrier,
                peer.nodeIp(),
                new Via(link, Via.Form.ENCAP, nodeIp, OuterHeader.DEFAULT),
                Optional.of(Device.wireGuard(link)),
                false,
                Optional.of(remote));
    }

    /** Returns the node that forwards this way's packets; empty if there is no relay, or none is known. */
    public Optional<NodeName> relay() {
        return wireGuard.flatMap(Remote::relay);
    }

    /** Returns whether this way needs a relay, even if none is known yet. */
    public boolean isRelayed() {
        return carrier.isRelayed();
    }

    /** Returns whether this way's packets go to a neighbour without a tunnel. */
    public boolean isDirect() {
        return via.form() == Via.Form.GATEWAY;
    }

    /** Returns the way's name for users, such as {@code ipip} or {@code relay via c}. */
    public String text() {
        return relay().isEmpty() ? name() : name() + " via " + relay().get();
    }

    /** Returns the name of this way's carrier, such as {@code ipip}. */
    public String name() {
        return carrier.format().name();
    }

    /** Returns a copy that asks for ESP encryption, unless WireGuard encrypts this way or it has no tunnel. */
    Way withEsp() {
        return new Way(carrier, endpoint, via, device, takesEsp(), wireGuard);
    }

    boolean takesEsp() {
        return wireGuard.isEmpty() && carrier.format().outer().isPresent();
    }

    /**
     * Returns the outer protocols that this host's firewall must accept for this way. With ESP, that includes the
     * carrier's own protocol, because the firewall sees each packet again after decryption.
     */
    public List<Outer> outers() {
        return Stream.concat(carrier.format().outer().stream(), esp ? Stream.of(Outer.ESP) : Stream.empty())
                .distinct()
                .toList();
    }
}
