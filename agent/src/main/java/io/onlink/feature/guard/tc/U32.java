package io.onlink.feature.guard.tc;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.TcUapi;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node of a u32 filter ({@code struct tc_u32_sel}, tc-u32(8)). Offsets count from the start of the IP header.
 *
 * @param matches all must match; an empty list matches every packet. If a packet is too short for one match, the kernel
 *     skips the whole filter
 * @param jump hash table to continue in, or null
 * @param drop index of the generic action that drops the packet, or 0 to accept it or follow the jump
 * @param mark TCA_U32_CLASSID, which identifies the guard's nodes
 */
record U32(List<Match> matches, @Nullable Jump jump, int drop, int mark) {
    /** {@code sizeof(struct tc_u32_sel)} without keys. */
    private static final int SEL_BYTES = 16;

    private static final int KEY_BYTES = 16;

    /** Stands for an action, verdict or variable offset that the guard never writes. */
    private static final int UNKNOWN_ACTION = -1;

    U32 {
        matches = List.copyOf(matches);
    }

    /** Matches if {@code (word & mask) == value}, for the 32-bit word at the offset. */
    record Match(int offset, int mask, int value) {
        @Override
        public String toString() {
            return String.format("match %08x/%08x at %d", value, mask, offset);
        }
    }

    /** Continues in the bucket selected by the masked 32-bit word at the offset. */
    record Jump(int table, int offset, int mask) {
        @Override
        public String toString() {
            return String.format("link %x: hash mask %08x at %d", table >>> 20, mask, offset);
        }
    }

    /** Whether the node accepts packets. */
    boolean passes() {
        return drop == 0 && jump == null;
    }

    /** Writes the filter's options, except the position of the node. */
    void write(MessageWriter options) {
        options.header(TcUapi.TCA_U32_SEL, SEL_BYTES + KEY_BYTES * matches.size())
                .bytes(jump == null ? TcUapi.TC_U32_TERMINAL : 0, 0, matches.size(), 0)
                .u32(0)
                .u16Pair(0, jump == null ? 0 : jump.offset)
                .be32(jump == null ? 0 : jump.mask);
        for (Match match : matches) {
            options.be32(match.mask).be32(match.value).u32(match.offset).u32(0);
        }
        options.u32(TcUapi.TCA_U32_CLASSID, mark);
        if (jump != null) {
            options.u32(TcUapi.TCA_U32_LINK, jump.table);
        }
        if (drop != 0) {
            options.nest(TcUapi.TCA_U32_ACT, list -> GactMessage.writeTo(list, drop));
        }
    }

    /** Decodes a filter's options. Null for a hash table, which has no selector. */
    static @Nullable U32 read(AttributeReader options) throws NetlinkException {
        List<Match> matches = null;
        int[] hash = new int[2];
        int table = 0;
        int drop = 0;
        int mark = 0;
        boolean terminal = false;
        boolean known = false;
        while (options.next()) {
            switch (options.type()) {
                case TcUapi.TCA_U32_SEL -> {
                    matches = matches(options);
                    hash = new int[] {options.u16At(10), options.be32At(12)};
                    terminal = (options.u8At(0) & TcUapi.TC_U32_TERMINAL) != 0;
                    known = (options.u8At(0) & ~TcUapi.TC_U32_TERMINAL) == 0;
                }
                case TcUapi.TCA_U32_LINK -> table = options.u32();
                case TcUapi.TCA_U32_CLASSID -> mark = options.u32();
                case TcUapi.TCA_U32_ACT -> drop = drop(options.nest());
                default -> {
                    // Offload flags and statistics. The handle contains the bucket.
                }
            }
        }
        if (matches == null) {
            return null;
        }
        Jump jump = table == 0 ? null : new Jump(table, hash[0], hash[1]);
        return new U32(matches, jump, known && terminal == (jump == null) ? drop : UNKNOWN_ACTION, mark);
    }

    private static List<Match> matches(AttributeReader selector) throws NetlinkException {
        List<Match> matches = new ArrayList<>();
        int count = selector.u8At(2);
        for (int at = SEL_BYTES; at < SEL_BYTES + KEY_BYTES * count; at += KEY_BYTES) {
            matches.add(new Match(selector.u32At(at + 8), selector.be32At(at), selector.be32At(at + 4)));
        }
        return matches;
    }

    private static int drop(AttributeReader list) throws NetlinkException {
        GactMessage action = GactMessage.first(list);
        return action == null || action.verdict() != TcUapi.TC_ACT_SHOT || list.next()
                ? UNKNOWN_ACTION
                : action.index();
    }

    /** Similar to the output of {@code tc filter show}, on one line. */
    @Override
    public String toString() {
        String what = matches.stream().map(Match::toString).collect(Collectors.joining(" "));
        String then =
                jump != null ? jump.toString() : drop == 0 ? "pass" : "drop index " + Integer.toUnsignedString(drop);
        return String.format("flowid %x:%x %s%s%s", mark >>> 16, mark & 0xffff, what, what.isEmpty() ? "" : " ", then);
    }
}
