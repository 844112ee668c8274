package io.onlink.base.config;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.OuterHeader;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that say how packets to peers leave this host. Each component has the name of its {@link Setting}.
 *
 * @param udpPorts a power of two from 1 to 64
 * @param key 1 to 2^32-1; 0 for none
 * @param header the options of outer headers; empty if none of them is set
 * @param relayLimit 0 to 10,000 pairs
 */
public record CarrierSettings(
        Direct direct,
        Udp udp,
        int udpPorts,
        Links links,
        Mode mode,
        long key,
        Optional<OuterHeader> header,
        WireGuard wireGuard,
        Relay relay,
        int relayLimit) {
    /** Whether peers on the same link get routes without a tunnel. */
    public enum Direct {
        AUTO,
        OFF
    }

    /** When IPIP is sent in UDP. */
    public enum Udp {
        AUTO,
        ALWAYS,
        NEVER
    }

    /** When packets go through WireGuard. */
    public enum WireGuard {
        AUTO,
        ALWAYS,
        NEVER
    }

    /** Whether this node uses relays, and is one. */
    public enum Relay {
        REPAIR,
        AUTO,
        OFF
    }

    /** Whether each peer has its own tunnel link. */
    public enum Links {
        SHARED,
        PER_PEER
    }

    /** The kind of a peer's own link. */
    public enum Mode {
        IPIP,
        GRE,
        SIT,
        VTI
    }

    /** Whether a carrier of these settings needs the kernel's WireGuard. */
    public boolean usesWireGuard() {
        return wireGuard != WireGuard.NEVER || relay != Relay.OFF;
    }

    /** Whether each peer has a link of this kind. */
    public boolean hasPeerLinks(Mode kind) {
        return links == Links.PER_PEER && mode == kind;
    }

    static CarrierSettings read(Values values) {
        int ttl = values.one(Setting.TTL, CarrierSettings::ttl, 0);
        OuterHeader header = new OuterHeader(
                ttl,
                values.one(Setting.TOS, CarrierSettings::tos, 0),
                values.oneUnless("auto", Setting.PMTUDISC, ValueParser::bool).orElse(ttl != 0));
        if (ttl != 0 && !header.pmtudisc()) {
            values.problem(Setting.PMTUDISC, "must be true with a fixed ttl; remove one of them");
        }
        boolean given = Stream.of(Setting.TTL, Setting.TOS, Setting.PMTUDISC)
                .anyMatch(setting -> !values.origin(setting).equals(Origin.DEFAULT));
        return new CarrierSettings(
                values.one(Setting.DIRECT, text -> ValueParser.choice(Direct.class, text), Direct.OFF),
                values.one(Setting.UDP, text -> ValueParser.choice(Udp.class, text), Udp.AUTO),
                values.one(Setting.UDP_PORTS, CarrierSettings::udpPorts, 1),
                values.one(Setting.LINKS, text -> ValueParser.choice(Links.class, text), Links.SHARED),
                values.one(Setting.MODE, CarrierSettings::mode, Mode.IPIP),
                values.oneUnless("none", Setting.KEY, CarrierSettings::key).orElse(0L),
                given ? Optional.of(header) : Optional.empty(),
                values.one(Setting.WIREGUARD, text -> ValueParser.choice(WireGuard.class, text), WireGuard.NEVER),
                values.one(Setting.RELAY, text -> ValueParser.choice(Relay.class, text), Relay.OFF),
                values.one(Setting.RELAY_LIMIT, ValueParser::pairs, 0));
    }

    private static int udpPorts(String text) {
        if (!text.matches("1|2|4|8|16|32|64")) {
            throw new IllegalArgumentException("'" + text + "' is not a number of ports: 1, 2, 4, 8, 16, 32 or 64");
        }
        return Integer.parseInt(text);
    }

    private static Mode mode(String text) {
        if (text.equals("isatap")) {
            throw new IllegalArgumentException(
                    "isatap is not supported, because it fails across routers; use sit, or leave mode out");
        }
        return ValueParser.choice(Mode.class, text);
    }

    /** The message leaves the text out, because it may be the mesh's key. */
    private static long key(String text) {
        if (!text.matches("[1-9][0-9]{0,9}") || Long.parseLong(text) >= 1L << 32) {
            throw new IllegalArgumentException("is not a GRE key, 1 to 4294967295; for the mesh's key use key-file");
        }
        return Long.parseLong(text);
    }

    private static int ttl(String text) {
        if (text.equals("inherit")) {
            return 0;
        }
        if (!text.matches("[1-9][0-9]{0,2}") || Integer.parseInt(text) > 255) {
            throw new IllegalArgumentException("'" + text + "' is not inherit or 1 to 255");
        }
        return Integer.parseInt(text);
    }

    private static int tos(String text) {
        if (text.equals("inherit")) {
            return 1;
        }
        if (!text.matches("0|0x[0-9a-fA-F]?[048cC]")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not inherit or 0x00 to 0xfc in steps of 4, such as 0xb8 for DSCP EF");
        }
        return Integer.decode(text);
    }

    /** Finds contradictions among these settings, and with the others. */
    void check(Config config, Values values) {
        if (!values.valid(Setting.LINKS, Setting.MODE)) {
            return;
        }
        if (mode != Mode.IPIP && links == Links.SHARED) {
            values.problem(Setting.MODE, "needs an interface for each peer; set links to per-peer");
        }
        if (key != 0 && mode != Mode.GRE) {
            values.problem(Setting.KEY, "is for GRE only; set mode to gre, or remove it");
        }
        if (udp == Udp.ALWAYS && links == Links.PER_PEER) {
            values.problem(Setting.UDP, "always creates its own interface for each peer; remove links");
        }
        if (udpPorts > 1 && (udp == Udp.NEVER || links == Links.PER_PEER)) {
            values.problem(
                    Setting.UDP_PORTS,
                    "is for IPIP in UDP only; set udp to always with shared links, or udp-ports to 1");
        }
        if (udpPorts > 1 && (config.guard() == Config.PacketGuard.OFF || config.guard() == Config.PacketGuard.TC)) {
            values.problem(Setting.UDP_PORTS, "needs the guard of nftables; set guard to auto, or udp-ports to 1");
        }
        if (!config.probe()
                && (direct == Direct.AUTO || udp == Udp.ALWAYS || wireGuard == WireGuard.ALWAYS || mode != Mode.IPIP)) {
            values.problem(
                    Setting.PROBE,
                    "must be true with direct, udp: always, wireguard: always or mode: a probe has to pass before traffic moves");
        }
        boolean ipv6 = config.has(Family.IPV6);
        if (mode == Mode.SIT && !ipv6 && config.has(Family.IPV4)) {
            values.problem(Setting.MODE, "sit carries IPv6 only; add an IPv6 subnet, or use ipip");
        }
        if (mode == Mode.VTI && ipv6) {
            values.problem(Setting.MODE, "vti carries IPv4 only; for IPv6, remove mode and keep encrypt");
        }
        if (mode == Mode.VTI && config.encrypt().compareTo(Config.Encrypt.PREFER) < 0) {
            values.problem(Setting.MODE, "vti needs keys; set encrypt to prefer or require");
        }
        if (mode == Mode.VTI && !header.orElse(OuterHeader.DEFAULT).equals(OuterHeader.DEFAULT)) {
            values.problem(Setting.MODE, "vti has no ttl, tos or pmtudisc; remove them");
        }
    }
}
