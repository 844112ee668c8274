package io.onlink.feature.guard.tc;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.tc.FilterMessage.Slot;
import io.onlink.feature.guard.tc.U32.Jump;
import io.onlink.feature.guard.tc.U32.Match;
import io.onlink.linux.netlink.TcUapi;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The packet guard as u32 filters (tc-u32(8)).
 *
 * <p>On an underlay device there is one pair of filters for untagged packets and one for each VLAN EtherType. Tagged
 * packets include those with a priority tag (VLAN ID 0), which Linux removes only after the filters:
 *
 * <pre>
 * pref 4 (5 and 6 if tagged)
 *   IPIP, no options, no later fragment, IPv4 inside → hash table 114, bucket: last octet of the outer source
 *     114: outer and inner source of a peer            accept
 *     114: outer source of a peer                      drop as spoofed
 *   the same from any other outer source            drop as stranger
 *   the same with something else inside             drop as malformed
 *   later fragment of IPIP                          → hash table 115, bucket: last octet of the outer source
 *     115: outer source of a peer                      accept
 *   the same from any other outer source            drop as stranger
 * pref 7 (8 and 9 if tagged)
 *   IPIP with options, or too short                 drop as malformed
 *   tagged only: IPIP after a priority tag          drop as malformed
 *   tagged only: priority tag after another tag     drop as malformed
 * </pre>
 *
 * <p>Any protocol can follow a VLAN tag, so filters for tagged packets check the EtherType first. If the first tag is a
 * priority tag, Linux also removes a second one. Filters cannot see the first tag, so they drop both cases.
 *
 * <p>On the tunnel device, pref 4 drops IPIP (nested) and accepts destinations in this node's subnets. Pref 7 drops
 * everything else.
 *
 * <p>Later fragments have no inner header to check. That is safe: the kernel reassembles a packet only if it has the first
 * fragment, which was checked, and it discards overlapping fragments (RFC 5722, which Linux applies to IPv4 too).
 */
final class TcLayout {
    /**
     * TCA_U32_CLASSID of all nodes of the guard: major number 114. The minor number would set a packet's tc_index, so
     * it is 0.
     */
    static final int MARK = 114 << 16;

    /** TCA_U32_CLASSID of the final drop rules on a device whose clsact qdisc the guard created. */
    static final int MARK_CLSACT_CREATED = MARK | 1;

    /** Buckets of a hash table, the maximum of u32. */
    static final int BUCKETS = 256;

    static final int PAIRS = 0x11400000;
    static final int PEERS = 0x11500000;

    /** The maximum number of accepting nodes, and of dropping nodes, in one bucket. */
    static final int PER_BUCKET = 0x7ff;

    /**
     * EtherTypes of untagged and VLAN-tagged packets. Each has one preference for accepting and one for the final drop.
     */
    private static final int[] PROTOCOLS = {TcUapi.ETH_P_IP, TcUapi.ETH_P_8021Q, TcUapi.ETH_P_8021AD};

    /** The first preference that the guard uses. */
    static final int FIRST_PREF = 4;

    /** The first preference with final drop rules. */
    static final int FIRST_DROP_PREF = FIRST_PREF + PROTOCOLS.length;

    /** The last preference that the guard uses. */
    static final int LAST_PREF = FIRST_DROP_PREF + PROTOCOLS.length - 1;

    private static final int FIRST_DROP_PLACE = 0x800;
    private static final int LAST_PLACE = 0xfff;

    /** Index of the first action. High enough not to collide with indexes that the kernel assigns, from 1 on. */
    private static final int FIRST_ACTION = 114_000_001;

    private static final int SOURCE = 12;
    private static final int DESTINATION = 16;
    private static final int INNER_HEADER = 20;
    private static final int LAST_OCTET = 0xff;

    /** Offset of the 32-bit word before the IP header. Its lower half is the EtherType. */
    private static final int ETHERTYPE = -4;

    private static final int LOWER_HALF = 0xffff;

    /** Selects the VLAN ID of a tag and the EtherType after it. A priority tag has VLAN ID 0. */
    private static final int PRIORITY_TAG = 0x0fffffff;

    private static final Match IPIP = new Match(8, 0x00ff0000, 0x00040000);
    private static final Match NO_OPTIONS = new Match(0, 0xff000000, 0x45000000);
    private static final Match NO_LATER_FRAGMENT = new Match(4, 0x00001fff, 0);
    private static final Match IPV4_INSIDE = new Match(INNER_HEADER, 0xf0000000, 0x40000000);

    private static final int[] VLAN_TYPES = {TcUapi.ETH_P_8021Q, TcUapi.ETH_P_8021AD};

    /** Length of a VLAN tag including the EtherType after it, in bytes. */
    private static final int TAG_BYTES = 4;

    private static final Match BEHIND_TAG_IPIP = new Match(TAG_BYTES + 8, 0x00ff0000, 0x00040000);
    private static final Match BEHIND_TAG_PRIORITY = new Match(TAG_BYTES, 0x0fff0000, 0);

    private TcLayout() {}

    /**
     * A node that the guard needs.
     *
     * @param low first allowed position in the bucket
     * @param high last allowed position in the bucket
     */
    record Wanted(Slot slot, int low, int high, U32 node) {
        /** Whether it drops what no earlier node has decided. */
        boolean isFinalDrop() {
            return slot.pref() >= FIRST_DROP_PREF;
        }
    }

    /** Whether the guard uses that preference. */
    static boolean owns(int pref) {
        return pref >= FIRST_PREF && pref <= LAST_PREF;
    }

    /** The guard's filters on a device, with preference and protocol, in order of preference. */
    static List<Slot> filters(boolean tunnel) {
        if (tunnel) {
            return List.of(root(FIRST_PREF, TcUapi.ETH_P_ALL), root(FIRST_DROP_PREF, TcUapi.ETH_P_ALL));
        }
        List<Slot> filters = new ArrayList<>();
        for (int first : new int[] {FIRST_PREF, FIRST_DROP_PREF}) {
            for (int i = 0; i < PROTOCOLS.length; i++) {
                filters.add(root(first + i, PROTOCOLS[i]));
            }
        }
        return filters;
    }

    /** A node for {@link TcGuard#probe}. It matches no packet: none has the source 0.0.0.0. */
    static Wanted probeNode() {
        return new Wanted(
                root(FIRST_DROP_PREF, TcUapi.ETH_P_IP), 1, 1, drop(DropReason.MALFORMED, IPIP, sourceIs(Ipv4.ANY)));
    }

    /** The hash tables on an underlay device. */
    static List<Slot> tables() {
        return List.of(table(PAIRS, 0), table(PEERS, 0));
    }

    /** Index of the action that drops and counts packets for a reason. */
    static int action(DropReason reason) {
        return FIRST_ACTION
                + switch (reason) {
                    case NESTED -> 0;
                    case STRANGER -> 1;
                    case SPOOFED -> 2;
                    case NOT_OURS -> 3;
                    case MALFORMED -> 4;
                };
    }

    /** Whether the index belongs to one of the guard's actions. */
    static boolean isAction(int index) {
        return index >= FIRST_ACTION && index < FIRST_ACTION + DropReason.values().length;
    }

    /** The nodes for the tunnel device. */
    static List<Wanted> tunnel(GuardTable table) {
        Slot slot = root(FIRST_PREF, TcUapi.ETH_P_ALL);
        List<Wanted> wanted = new ArrayList<>();
        wanted.add(last(root(FIRST_DROP_PREF, TcUapi.ETH_P_ALL), List.of(), DropReason.NOT_OURS));
        wanted.add(new Wanted(slot, 1, 1, drop(DropReason.NESTED, IPIP)));
        for (Prefix own : table.own()) {
            wanted.add(new Wanted(slot, 2, FIRST_DROP_PLACE - 1, pass(addressIn(own, DESTINATION))));
        }
        return wanted;
    }

    /** The nodes for an underlay device. */
    static List<Wanted> underlay(GuardTable table) {
        List<Wanted> wanted = new ArrayList<>();
        for (Slot filter : filters(false)) {
            if (filter.pref() >= FIRST_DROP_PREF) {
                wanted.addAll(finalDrops(filter));
            }
        }
        TreeMap<Ipv4, Boolean> peers = new TreeMap<>();
        for (AllowedSource pair : table.pairs()) {
            Slot bucket = table(PAIRS, bucket(pair.outer()));
            wanted.add(new Wanted(
                    bucket,
                    1,
                    FIRST_DROP_PLACE - 1,
                    pass(sourceIs(pair.outer()), addressIn(pair.inner(), INNER_HEADER + SOURCE))));
            peers.put(pair.outer(), true);
        }
        for (Ipv4 peer : peers.keySet()) {
            wanted.add(new Wanted(
                    table(PAIRS, bucket(peer)),
                    FIRST_DROP_PLACE,
                    LAST_PLACE,
                    drop(DropReason.SPOOFED, sourceIs(peer))));
            wanted.add(new Wanted(table(PEERS, bucket(peer)), 1, LAST_PLACE, pass(sourceIs(peer))));
        }
        for (Slot filter : filters(false)) {
            if (filter.pref() < FIRST_DROP_PREF) {
                wanted.addAll(pathToTables(filter));
            }
        }
        return wanted;
    }

    /**
     * The nodes that lead from the root to the hash tables. Each dropping node precedes its jump in the list, so that it
     * exists first and every packet is dropped for the right reason.
     */
    private static List<Wanted> pathToTables(Slot root) {
        Match[] ipip = ipv4(root, NO_OPTIONS, IPIP);
        Match[] whole = ipv4(root, NO_OPTIONS, NO_LATER_FRAGMENT, IPIP);
        Match[] ipv4Inside = ipv4(root, NO_OPTIONS, NO_LATER_FRAGMENT, IPIP, IPV4_INSIDE);
        return List.of(
                new Wanted(root, 5, 5, drop(DropReason.STRANGER, ipip)),
                new Wanted(root, 4, 4, jump(PEERS, ipip)),
                new Wanted(root, 3, 3, drop(DropReason.MALFORMED, whole)),
                new Wanted(root, 2, 2, drop(DropReason.STRANGER, ipv4Inside)),
                new Wanted(root, 1, 1, jump(PAIRS, ipv4Inside)));
    }

    /** The nodes that drop what no earlier node has decided. */
    private static List<Wanted> finalDrops(Slot root) {
        List<Wanted> end = new ArrayList<>();
        end.add(last(root, List.of(ipv4(root, IPIP)), DropReason.MALFORMED));
        for (int tag : root.protocol() == TcUapi.ETH_P_IP ? new int[0] : VLAN_TYPES) {
            end.add(last(
                    root,
                    List.of(etherType(tag), priorityTag(TcUapi.ETH_P_IP), BEHIND_TAG_IPIP),
                    DropReason.MALFORMED));
            for (int third : VLAN_TYPES) {
                end.add(last(
                        root, List.of(etherType(tag), priorityTag(third), BEHIND_TAG_PRIORITY), DropReason.MALFORMED));
            }
        }
        return end;
    }

    /** For filters of tagged packets, also requires the EtherType IPv4. */
    private static Match[] ipv4(Slot root, Match... matches) {
        List<Match> all = new ArrayList<>(Arrays.asList(matches));
        if (root.protocol() != TcUapi.ETH_P_IP) {
            all.add(0, etherType(TcUapi.ETH_P_IP));
        }
        return all.toArray(Match[]::new);
    }

    private static Match etherType(int type) {
        return new Match(ETHERTYPE, LOWER_HALF, type);
    }

    /** Matches a priority tag followed by that EtherType. */
    private static Match priorityTag(int type) {
        return new Match(0, PRIORITY_TAG, type);
    }

    private static Wanted last(Slot slot, List<Match> matches, DropReason reason) {
        return new Wanted(slot, 1, LAST_PLACE, new U32(matches, null, action(reason), MARK));
    }

    private static U32 pass(Match... matches) {
        return new U32(List.of(matches), null, 0, MARK);
    }

    private static U32 drop(DropReason reason, Match... matches) {
        return new U32(List.of(matches), null, action(reason), MARK);
    }

    private static U32 jump(int table, Match... matches) {
        return new U32(List.of(matches), new Jump(table, SOURCE, LAST_OCTET), 0, MARK);
    }

    private static Match sourceIs(Ipv4 source) {
        return new Match(SOURCE, -1, source.bits());
    }

    private static Match addressIn(Prefix prefix, int offset) {
        int mask = prefix.length() == 0 ? 0 : -1 << (32 - prefix.length());
        return new Match(offset, mask, prefix.base().v4().bits());
    }

    private static Slot root(int pref, int protocol) {
        return new Slot(pref, protocol, FilterMessage.ROOT, 0);
    }

    private static Slot table(int table, int bucket) {
        return new Slot(FIRST_PREF, TcUapi.ETH_P_IP, table, bucket);
    }

    private static int bucket(Ipv4 outer) {
        return outer.bits() & LAST_OCTET;
    }

    /** The pair that a node accepts. Empty if the node has another purpose. */
    static Optional<AllowedSource> pair(FilterMessage filter) {
        U32 node = filter.node();
        if (node == null
                || filter.table() != PAIRS
                || !node.passes()
                || node.matches().size() != 2) {
            return Optional.empty();
        }
        Match outer = node.matches().get(0);
        return prefix(node.matches().get(1)).map(inner -> new AllowedSource(new Ipv4(outer.value()), inner));
    }

    /** The destinations that a node on the tunnel accepts. Empty if the node has another purpose. */
    static Optional<Prefix> own(FilterMessage filter) {
        U32 node = filter.node();
        return node != null
                        && filter.table() == FilterMessage.ROOT
                        && node.passes()
                        && node.matches().size() == 1
                ? prefix(node.matches().get(0))
                : Optional.empty();
    }

    /** Empty if the match is no prefix. The guard never writes such a node. */
    private static Optional<Prefix> prefix(Match match) {
        int length = Integer.bitCount(match.mask());
        boolean whole = match.mask() == (length == 0 ? 0 : -1 << (32 - length));
        return whole && (match.value() & ~match.mask()) == 0
                ? Optional.of(new Prefix(new Ipv4(match.value()), length))
                : Optional.empty();
    }
}
