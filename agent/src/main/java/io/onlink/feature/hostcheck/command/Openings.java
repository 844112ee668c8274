package io.onlink.feature.hostcheck.command;

import io.onlink.base.config.Config;
import io.onlink.base.config.Listen;
import io.onlink.base.inet.Family;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.path.probe.Probes;
import io.onlink.feature.workload.NetworkRules;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a host's firewall has to accept for the mesh.
 *
 * @param ports the ports on the underlay, such as {@code 5114/tcp}
 * @param protocols IP protocol numbers
 * @param tunnels the links on which packets of peers arrive; a final {@code +} stands for any ending
 * @param forwarded the links whose packets are forwarded: the tunnels and the bridge
 * @param inside the UDP ports of packets that arrive on the tunnels: path probes, and packets from a relay
 * @param services the TCP ports that other hosts reach only through the mesh, because this host is behind shared NAT
 * @param login whether other hosts also reach SSH only through the mesh
 * @param dns whether the mesh and the workloads reach port 53
 * @param dhcp whether the workloads reach port 67
 */
public record Openings(
        List<String> ports,
        List<Integer> protocols,
        List<String> tunnels,
        List<String> forwarded,
        List<Integer> inside,
        List<Integer> services,
        boolean login,
        boolean dns,
        boolean dhcp,
        List<Family> families) {
    public static Openings of(Config config) {
        List<Outer> outers = Stream.concat(
                        Selection.kinds(config).flatMap(kind -> kind.format().outer().stream()), Stream.of(Outer.ESP))
                .distinct()
                .toList();
        List<Integer> protocols = outers.stream()
                .filter(outer -> outer.port() == 0)
                .map(Outer::protocol)
                .sorted()
                .toList();
        List<String> ports = new ArrayList<>(List.of(config.gossipPort() + "/tcp", config.gossipPort() + "/udp"));
        outers.stream().map(Outer::port).filter(port -> port != 0).sorted().forEach(port -> ports.add(port + "/udp"));
        config.sharedHttp().ifPresent(listen -> ports.add(listen.port() + "/tcp"));
        List<Integer> inside = new ArrayList<>(config.probe() ? List.of(Probes.PORT) : List.of());
        Selection.kinds(config)
                .map(kind -> kind.needs().innerPort())
                .filter(port -> port != 0)
                .forEach(inside::add);
        return new Openings(
                ports,
                protocols,
                List.of(config.tunnel(), Device.PREFIX + "+"),
                NetworkRules.ownLinks(config),
                inside,
                config.sharedHttp().filter(any -> config.sharedNat()).map(Listen::port).stream()
                        .toList(),
                config.sharedNat(),
                config.dns(),
                config.dhcp(),
                Stream.of(Family.values()).filter(config::has).toList());
    }

    /** Returns the union of these openings and the other ones. */
    public Openings and(Openings other) {
        return new Openings(
                both(ports, other.ports),
                both(protocols, other.protocols),
                both(tunnels, other.tunnels),
                both(forwarded, other.forwarded),
                both(inside, other.inside),
                both(services, other.services),
                login || other.login,
                dns || other.dns,
                dhcp || other.dhcp,
                both(families, other.families));
    }

    private static <T> List<T> both(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().toList();
    }

    @Override
    public String toString() {
        return String.join(", ", ports) + ", IP protocol "
                + protocols.stream().map(String::valueOf).collect(Collectors.joining(", "))
                + (dns ? ", DNS within the mesh" : "") + (dhcp ? ", DHCP on the bridge" : "")
                + ", and forwarding for the mesh";
    }
}
