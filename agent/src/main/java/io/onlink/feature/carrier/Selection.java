package io.onlink.feature.carrier;

import io.onlink.base.config.Config;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.feature.carrier.CarrierKind.Needs;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns the settings into carriers. This is the only class that knows all of them. */
public final class Selection {
    private static final CarrierKind TUNNEL = new CarrierKind(
            SharedIpip.FORMAT,
            "the tunnel",
            Needs.link("ipip", "ipip"),
            config -> true,
            host -> Optional.of(new SharedIpip()));

    /** The best one first. Those after the tunnel carry IPv6, or serve when the tunnel is blocked. */
    public static final List<CarrierKind> KINDS = List.of(
            WireGuardDirect.PREFERRED,
            Direct.KIND,
            PeerIpip.KIND,
            PeerGre.KIND,
            PeerSit.KIND,
            PeerVti.KIND,
            Fou.PREFERRED,
            TUNNEL,
            Fou.FALLBACK,
            SharedGre.KIND,
            WireGuardDirect.FALLBACK,
            Relayed.KIND,
            DeadEnd.KIND);

    private Selection() {}

    /** The kinds that these settings turn on. */
    public static Stream<CarrierKind> kinds(Config config) {
        return KINDS.stream().filter(kind -> kind.isOn(config));
    }

    /** Whether a carrier of these settings uses this kernel module. */
    public static boolean usesModule(Config config, String module) {
        return kinds(config).anyMatch(kind -> kind.needs().module().equals(module));
    }

    /** Whether these settings allow the carrier with this name besides plain IPIP. The guard tc can check no other. */
    public static boolean allows(Config config, String carrier) {
        return config.guard() != Config.PacketGuard.TC
                && kinds(config).anyMatch(kind -> kind.format().name().equals(carrier));
    }

    /** The carriers of a host. */
    public static Carriers of(LocalHost host) {
        Config config = host.config();
        List<Carrier> list = KINDS.stream()
                .filter(kind -> kind.wanted().test(config))
                .filter(kind -> kind.format().families().stream()
                        .anyMatch(family -> host.links().subnet(family).isPresent()))
                .flatMap(kind -> kind.factory().apply(host).stream())
                .toList();
        // These receive from any host, so the guard must cover what an earlier run has left of them.
        List<Carrier> idle = Stream.<Carrier>of(Fou.on(host, true), new SharedGre(host.nodeIp(), host.header()))
                .filter(carrier -> !list.contains(carrier))
                .toList();
        return new Carriers(list, config.carriers().header(), idle);
    }
}
