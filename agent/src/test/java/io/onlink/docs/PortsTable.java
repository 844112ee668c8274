package io.onlink.docs;

import io.onlink.config.Listen;
import io.onlink.config.Seed;
import io.onlink.probe.Probes;
import io.onlink.route.Device;
import io.onlink.route.Outer;

/** Generates the tables of ports from the numbers that the agent uses. */
final class PortsTable {
    private PortsTable() {}

    /** What most firewalls between hosts have to pass. */
    static String common() {
        return "| traffic | needed for |\n|---|---|\n"
                + row("TCP and UDP port " + Seed.DEFAULT_PORT, "gossip, always")
                + row(Outer.IPIP, "the tunnel")
                + row(Outer.FOU, "the fallback IPIP in UDP")
                + row(Outer.WIREGUARD, "the fallback WireGuard")
                + row(Outer.ESP, "encryption")
                + row(Outer.GRE, "IPv6 subnets, and `mode: gre`");
    }

    static String all() {
        return common()
                + row(Outer.SIT, "`mode: sit`")
                + row("TCP port " + Listen.METRICS.port(), "health and metrics; by default on loopback only")
                + row("UDP port " + Probes.PORT + " inside the tunnel", "probes")
                + row(
                        "TCP port " + Seed.DEFAULT_PORT + " inside the tunnel",
                        "a sign of life from a host whose agent is silent")
                + row(
                        "UDP port " + Device.RELAY_PORT + " inside the tunnel",
                        "relayed packets; the relay uses ports from 20000 on");
    }

    private static String row(Object traffic, String purpose) {
        return "| " + traffic + " | " + purpose + " |\n";
    }
}
