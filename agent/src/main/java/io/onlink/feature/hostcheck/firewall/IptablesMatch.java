package io.onlink.feature.hostcheck.firewall;

import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.XtConntrack;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Evaluates a match that iptables has not translated into expressions of nftables. Only the connection state, the mark,
 * ports and the flags of TCP are understood. The structures are in linux/netfilter/xt_*.h.
 */
final class IptablesMatch {
    // struct xt_multiport_v1 has flags, a count, 15 ports, 15 marks for the start of a range, and invert.
    private static final int MULTIPORT_PORTS = 15;
    private static final int MULTIPORT_RANGES = 32;
    private static final int MULTIPORT_INVERT = 47;
    private static final int XT_MULTIPORT_SOURCE = 0;
    private static final int XT_MULTIPORT_DESTINATION = 1;

    // struct xt_mark_mtinfo1
    private static final int MARK_INVERT = 8;

    // struct xt_tcp and struct xt_udp begin with the ranges of the source port and the destination port.
    private static final int UDP_INVERT = 8;
    private static final int TCP_OPTION = 8;
    private static final int TCP_FLAG_MASK = 9;
    private static final int TCP_FLAGS = 10;
    private static final int TCP_INVERT = 11;
    private static final int INVERT_SOURCE = 1;
    private static final int INVERT_DESTINATION = 2;
    private static final int INVERT_FLAGS = 4;

    private final ByteBuffer info;
    private final MeshPacket packet;

    private IptablesMatch(byte[] info, MeshPacket packet) {
        this.info = ByteBuffer.wrap(info).order(ByteOrder.nativeOrder());
        this.packet = packet;
    }

    static Match of(FirewallExpression e, MeshPacket packet) {
        byte[] bytes = e.bytes(NftUapi.NFTA_MATCH_INFO);
        int revision = e.number(NftUapi.NFTA_MATCH_REV);
        IptablesMatch match = new IptablesMatch(bytes, packet);
        return switch (e.text(NftUapi.NFTA_MATCH_NAME)) {
            case "comment" -> Match.YES;
            case "tcp" -> bytes.length > TCP_INVERT ? match.tcp() : Match.MAYBE;
            case "udp" -> bytes.length > UDP_INVERT ? match.ports(bytes[UDP_INVERT]) : Match.MAYBE;
            case "multiport" -> revision == 1 && bytes.length > MULTIPORT_INVERT ? match.multiport() : Match.MAYBE;
            case "mark" -> bytes.length > MARK_INVERT ? mark(bytes) : Match.MAYBE;
            case "conntrack" ->
                revision == XtConntrack.REVISION && bytes.length >= XtConntrack.STATE_MASK + Short.BYTES
                        ? match.state()
                        : Match.MAYBE;
            default -> Match.MAYBE;
        };
    }

    private static Match mark(byte[] info) {
        Match equal = FirewallCondition.MARK
                .bitwise(Arrays.copyOfRange(info, Integer.BYTES, MARK_INVERT), new byte[Integer.BYTES])
                .equal(Arrays.copyOf(info, Integer.BYTES));
        return info[MARK_INVERT] == 0 ? equal : equal.not();
    }

    private Match state() {
        return (info.getShort(XtConntrack.MATCH_FLAGS) & ~XtConntrack.FLAG_STATE_ALIAS) == XtConntrack.FLAG_STATE
                ? matches(
                        (info.getShort(XtConntrack.STATE_MASK) & packet.state().bit) != 0,
                        info.getShort(XtConntrack.INVERT_FLAGS) & XtConntrack.FLAG_STATE)
                : Match.MAYBE;
    }

    /** iptables leaves ports to this match before version 1.8.9. */
    private Match tcp() {
        int invert = info.get(TCP_INVERT);
        boolean flags = (packet.flags() & info.get(TCP_FLAG_MASK)) == info.get(TCP_FLAGS);
        return ports(invert)
                .and(matches(flags, invert & INVERT_FLAGS))
                .and(info.get(TCP_OPTION) == 0 ? Match.YES : Match.MAYBE);
    }

    private Match ports(int invert) {
        return range(packet.ports().source(), 0, invert & INVERT_SOURCE)
                .and(range(packet.ports().destination(), 2 * Short.BYTES, invert & INVERT_DESTINATION));
    }

    private Match range(int port, int at, int invert) {
        int first = info.getChar(at);
        int last = info.getChar(at + Short.BYTES);
        boolean all = first == 0 && last == Character.MAX_VALUE;
        return port == 0 && !all ? Match.MAYBE : matches(first <= port && port <= last, invert);
    }

    /** ufw writes such a match for each application profile, also for ours. */
    private Match multiport() {
        int port = switch (info.get(0)) {
            case XT_MULTIPORT_SOURCE -> packet.ports().source();
            case XT_MULTIPORT_DESTINATION -> packet.ports().destination();
            default -> 0;
        };
        boolean listed = false;
        for (int i = 0; i < Math.min(info.get(1), MULTIPORT_PORTS); i++) {
            int at = Short.BYTES * (1 + i);
            int last = info.getChar(info.get(MULTIPORT_RANGES + i) == 0 ? at : at + Short.BYTES);
            listed |= info.getChar(at) <= port && port <= last;
        }
        return port == 0 ? Match.MAYBE : matches(listed, info.get(MULTIPORT_INVERT));
    }

    private static Match matches(boolean holds, int invert) {
        return holds == (invert == 0) ? Match.YES : Match.NO;
    }
}
