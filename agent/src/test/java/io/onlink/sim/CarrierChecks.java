package io.onlink.sim;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.CarrierSettings.Direct;
import io.onlink.base.config.CarrierSettings.Links;
import io.onlink.base.config.CarrierSettings.Mode;
import io.onlink.base.config.CarrierSettings.Udp;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.feature.encryption.ipsec.FakeEspKernel;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Route;
import java.util.List;

/** Checks invariant I16: at the end each pair is on its best carrier, is encrypted if it can be, and has traffic. */
final class CarrierChecks {
    private final World world;

    CarrierChecks(World world) {
        this.world = world;
    }

    private void violated(String what) {
        world.invariants().violated("I16: " + what);
    }

    void checkEnd(SimHost host, List<SimHost> running) {
        for (SimHost peer : running) {
            for (Prefix subnet : peer == host ? List.<Prefix>of() : peer.subnets) {
                Route route = host.kernel.route(subnet);
                // I11 reports a missing route.
                if (route != null) {
                    checkRoute(host, route, peer);
                }
            }
        }
        Dump state = host.kernel.state();
        for (Device device : state.devices()) {
            // A peer without an agent cannot change its carrier, so its link must stay.
            boolean peerMaySend = host.kernel.gateways().containsValue(device.remote())
                    && running.stream().noneMatch(peer -> peer.ip.equals(device.remote()));
            if (!peerMaySend
                    && state.table().all().stream()
                            .noneMatch(route -> route.via().link().equals(device.name()))) {
                violated(host + " keeps the unused link " + device.name());
            }
        }
    }

    private void checkRoute(SimHost host, Route route, SimHost peer) {
        boolean encrypted = host.setup.encrypts() && peer.setup.encrypts();
        boolean refused = !encrypted && (host.setup.requires() || peer.setup.requires());
        String best = bestLink(host, peer, encrypted, refused);
        if (!route.via().link().equals(best)) {
            violated(host + " has the route " + route + ", expected one through "
                    + (best.isEmpty() ? "the tunnel" : best));
        }
        if (world.packets().arrives(host, route, peer) == refused) {
            violated(
                    "packets from " + host + " to " + peer + (refused ? " arrive" : " do not arrive") + " by " + route);
        }
        if (!refused && Packets.isReadable(host, route) == encrypted) {
            violated("packets from " + host + " to " + peer + (encrypted ? " are not encrypted" : " are encrypted"));
        }
        if (encrypted
                && Outer.ALL.stream()
                        .anyMatch(outer -> host.ipsec.accepts(
                                new FakeEspKernel.Packet(Packets.header(peer.ip, host.ip, outer), null, null)))) {
            violated(host + " accepts unencrypted packets from " + peer);
        }
    }

    /**
     * The link that docs/internals/carriers.md promises for these settings; empty for the tunnel. A pair without traffic passes no
     * trial.
     */
    private static String bestLink(SimHost host, SimHost peer, boolean encrypted, boolean refused) {
        CarrierSettings ours = host.setup.carriers();
        CarrierSettings theirs = peer.setup.carriers();
        if (ours.links() == Links.PER_PEER && ours.mode() == Mode.IPIP) {
            return PeerLinks.usualName('i', peer.name);
        }
        if (refused) {
            return "";
        }
        if (ours.direct() == Direct.AUTO
                && theirs.direct() == Direct.AUTO
                && !encrypted
                && host.setup.segment() == peer.setup.segment()) {
            return "eth0";
        }
        if (ours.mode() == Mode.GRE && theirs.mode() == Mode.GRE) {
            return PeerLinks.usualName('g', peer.name);
        }
        boolean asked = ours.udp() == Udp.ALWAYS || theirs.udp() == Udp.ALWAYS;
        return asked && hasUdp(ours) && hasUdp(theirs) ? PeerLinks.usualName('u', peer.name) : "";
    }

    private static boolean hasUdp(CarrierSettings settings) {
        return settings.links() == Links.SHARED && settings.udp() != Udp.NEVER;
    }
}
