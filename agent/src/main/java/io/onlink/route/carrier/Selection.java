package io.onlink.route.carrier;

import io.onlink.config.CarrierSettings;
import io.onlink.config.Config;
import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.OuterHeader;
import io.onlink.mesh.key.WireGuardKeyPair;
import io.onlink.route.Carrier;
import io.onlink.route.Carriers;
import io.onlink.route.Neighbours;
import io.onlink.route.SharedIpip;
import io.onlink.route.TunnelSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns the settings into carriers. This is the only class that knows all of them. */
public final class Selection {
    private Selection() {}

    /**
     * The carriers of a node.
     *
     * @param udpWorks whether this host can probe, send and guard IPIP in UDP
     * @param keys empty unless this host can probe, send and guard WireGuard
     */
    public static Carriers of(
            CarrierSettings settings,
            Config.Encrypt encrypt,
            TunnelSettings links,
            boolean udpWorks,
            Optional<WireGuardKeyPair> keys,
            Neighbours neighbours) {
        Ipv4 nodeIp = links.nodeIp();
        OuterHeader header = settings.header().orElse(OuterHeader.DEFAULT);
        boolean perPeer = settings.links() == CarrierSettings.Links.PER_PEER;
        boolean udp = udpWorks && !perPeer && settings.udp() != CarrierSettings.Udp.NEVER;
        boolean always = settings.udp() == CarrierSettings.Udp.ALWAYS;
        boolean encrypts = encrypt != Config.Encrypt.OFF;
        boolean required = encrypt == Config.Encrypt.REQUIRE;

        Optional<WireGuardKeyPair> wireGuard =
                keys.filter(any -> settings.wireGuard() != CarrierSettings.WireGuard.NEVER);
        boolean wireGuardAlways = settings.wireGuard() == CarrierSettings.WireGuard.ALWAYS;
        List<Carrier> list = new ArrayList<>();
        wireGuard.ifPresent(pair -> list.add(new WireGuardDirect(nodeIp, pair, true, wireGuardAlways)));
        if (settings.direct() == CarrierSettings.Direct.AUTO && !required) {
            links.subnet(Family.IPV4)
                    .ifPresent(
                            subnet -> list.add(new Direct(subnet.tunnelAddress().v4(), encrypts, neighbours)));
        }
        // The kernel's sit driver ignores IPsec policies for incoming packets.
        if (perPeer && !(encrypts && settings.mode() == CarrierSettings.Mode.SIT)) {
            list.add(
                    switch (settings.mode()) {
                        case IPIP -> new PeerIpip(nodeIp, header);
                        case GRE -> new PeerGre(nodeIp, settings.key(), header);
                        case SIT -> new PeerSit(nodeIp, header);
                        case VTI -> new PeerVti(nodeIp);
                    });
        }
        if (udp) {
            list.add(new Fou(nodeIp, header, always, false, encrypts));
        }
        list.add(new SharedIpip());
        if (udp) {
            list.add(new Fou(nodeIp, header, always, true, encrypts));
        }
        list.add(new SharedGre(nodeIp, header));
        wireGuard.ifPresent(pair -> list.add(new WireGuardDirect(nodeIp, pair, false, wireGuardAlways)));
        // The packets to a relay go between IPv4 tunnel addresses.
        keys.filter(any -> settings.relay() == CarrierSettings.Relay.AUTO
                        && links.subnet(Family.IPV4).isPresent())
                .ifPresent(pair -> list.add(new Relayed(nodeIp, pair)));
        list.removeIf(carrier -> carrier.format().families().stream()
                .allMatch(family -> links.subnet(family).isEmpty()));
        List<Carrier> idle = new ArrayList<>(
                List.of(new Fou(nodeIp, header, always, true, encrypts), new SharedGre(nodeIp, header)));
        idle.removeAll(list);
        return new Carriers(List.copyOf(list), settings.header(), encrypts, required, List.copyOf(idle));
    }
}
