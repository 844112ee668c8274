package io.onlink.route.carrier;

import io.onlink.config.CarrierSettings;
import io.onlink.config.Config;
import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.OuterHeader;
import io.onlink.route.Carrier;
import io.onlink.route.Carriers;
import io.onlink.route.SharedIpip;
import io.onlink.route.TunnelSettings;
import java.util.ArrayList;
import java.util.List;

/** Turns the settings into carriers. This is the only class that knows all of them. */
public final class Selection {
    private Selection() {}

    /**
     * The carriers of a node.
     *
     * @param udpWorks whether this host can probe, send and guard IPIP in UDP
     */
    public static Carriers of(
            CarrierSettings settings, Config.Encrypt encrypt, TunnelSettings links, boolean udpWorks) {
        Ipv4 nodeIp = links.nodeIp();
        OuterHeader header = settings.header().orElse(OuterHeader.DEFAULT);
        boolean perPeer = settings.links() == CarrierSettings.Links.PER_PEER;
        boolean udp = udpWorks && !perPeer && settings.udp() != CarrierSettings.Udp.NEVER;
        boolean always = settings.udp() == CarrierSettings.Udp.ALWAYS;
        boolean encrypts = encrypt != Config.Encrypt.OFF;
        boolean required = encrypt == Config.Encrypt.REQUIRE;

        List<Carrier> list = new ArrayList<>();
        if (settings.direct() == CarrierSettings.Direct.AUTO && !required) {
            links.subnet(Family.IPV4)
                    .ifPresent(
                            subnet -> list.add(new Direct(subnet.tunnelAddress().v4(), encrypts)));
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
            list.add(new Fou(nodeIp, header, always, false));
        }
        list.add(new SharedIpip());
        if (udp) {
            list.add(new Fou(nodeIp, header, always, true));
        }
        list.add(new SharedGre(nodeIp, header));
        list.removeIf(carrier -> carrier.format().families().stream()
                .allMatch(family -> links.subnet(family).isEmpty()));
        List<Carrier> idle =
                new ArrayList<>(List.of(new Fou(nodeIp, header, always, true), new SharedGre(nodeIp, header)));
        idle.removeAll(list);
        return new Carriers(List.copyOf(list), settings.header(), encrypts, required, List.copyOf(idle));
    }
}
