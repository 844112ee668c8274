package io.onlink.cli;

import io.onlink.config.CarrierSettings;
import io.onlink.config.Config;
import io.onlink.host.workload.NetworkRules;
import io.onlink.inet.Family;
import io.onlink.probe.Probes;
import io.onlink.route.Device;
import io.onlink.route.Outer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a host's firewall has to accept for the mesh.
 *
 * @param ports such as {@code 5114/tcp}
 * @param protocols IP protocol numbers
 * @param tunnels the links on which packets of peers arrive; a final {@code +} stands for any ending
 * @param forwarded the links whose packets are forwarded: these and the bridge
 * @param inside the UDP ports of packets that arrive on the tunnels: path probes, and those from a relay
 */
record Openings(
        List<String> ports,
        List<Integer> protocols,
        List<String> tunnels,
        List<String> forwarded,
        List<Integer> inside,
        List<Family> families) {
    static Openings of(Config config) {
        CarrierSettings carriers = config.carriers();
        List<String> ports = new ArrayList<>(List.of(config.gossipPort() + "/tcp", config.gossipPort() + "/udp"));
        if (carriers.udp() != CarrierSettings.Udp.NEVER
                && carriers.links() == CarrierSettings.Links.SHARED
                && config.probe()
                && config.has(Family.IPV4)) {
            ports.add(Outer.FOU.port() + "/udp");
        }
        if (carriers.wireGuard() != CarrierSettings.WireGuard.NEVER && config.probe()) {
            ports.add(Outer.WIREGUARD.port() + "/udp");
        }
        List<Integer> inside = new ArrayList<>(config.probe() ? List.of(Probes.PORT) : List.of());
        if (carriers.relay() == CarrierSettings.Relay.AUTO && config.probe()) {
            inside.add(Device.RELAY_PORT);
        }
        config.sharedHttp().ifPresent(listen -> ports.add(listen.port() + "/tcp"));
        Map<Outer, Boolean> needed = Map.of(
                Outer.IPIP,
                config.has(Family.IPV4),
                Outer.SIT,
                carriers.mode() == CarrierSettings.Mode.SIT,
                Outer.GRE,
                config.has(Family.IPV6) || carriers.mode() == CarrierSettings.Mode.GRE,
                Outer.ESP,
                config.encrypt() != Config.Encrypt.OFF);
        List<Integer> protocols = needed.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(one -> one.getKey().protocol())
                .sorted()
                .toList();
        return new Openings(
                ports,
                protocols,
                List.of(config.tunnel(), Device.PREFIX + "+"),
                NetworkRules.ownLinks(config),
                inside,
                Stream.of(Family.values()).filter(config::has).toList());
    }

    /** What either needs. */
    Openings and(Openings other) {
        return new Openings(
                both(ports, other.ports),
                both(protocols, other.protocols),
                both(tunnels, other.tunnels),
                both(forwarded, other.forwarded),
                both(inside, other.inside),
                both(families, other.families));
    }

    private static <T> List<T> both(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().toList();
    }

    @Override
    public String toString() {
        return String.join(", ", ports) + ", IP protocol "
                + protocols.stream().map(String::valueOf).collect(Collectors.joining(", "))
                + ", and forwarding for the mesh";
    }
}
