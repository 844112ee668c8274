package io.onlink.route;

import io.onlink.inet.Ipv4;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a carrier reaches one peer.
 *
 * @param endpoint the underlay address that the packets go to, and that the peer's packets come from
 * @param device the link that has to be created for it
 * @param esp whether its packets are to be encrypted; {@link Hop#encrypted} says whether they are
 */
public record Way(Carrier carrier, Ipv4 endpoint, Via via, Optional<Device> device, boolean esp) {
    /** Through a link that exists without this peer. */
    public static Way of(Carrier carrier, Ipv4 endpoint, Via via) {
        return new Way(carrier, endpoint, via, Optional.empty(), false);
    }

    /** Through a link that leads to this peer only. */
    public static Way through(Carrier carrier, Device device) {
        return new Way(carrier, device.remote(), Via.peerLink(device.name()), Optional.of(device), false);
    }

    /** The name of its carrier, such as ipip. */
    public String name() {
        return carrier.format().name();
    }

    /** The same with ESP, if it has an outer packet that ESP can protect. */
    Way withEsp() {
        return new Way(carrier, endpoint, via, device, carrier.format().outer().isPresent());
    }

    /** What this host's firewall has to accept. It sees an encrypted packet twice: as ESP, and decrypted. */
    public List<Outer> outers() {
        return Stream.concat(carrier.format().outer().stream(), esp ? Stream.of(Outer.ESP) : Stream.empty())
                .distinct()
                .toList();
    }
}
