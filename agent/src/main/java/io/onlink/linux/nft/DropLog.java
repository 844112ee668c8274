package io.onlink.linux.nft;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The source addresses of the packets that a table has dropped in the last ten minutes. The kernel keeps them, so that the status can name the sender. */
public final class DropLog {

    private DropLog() {}

    private static NftSet set(Family family) {
        return family == Family.IPV4
                ? new NftSet("dropped4", NftSet.Kind.LOG, NftSet.Key.IPV4)
                : new NftSet("dropped6", NftSet.Kind.LOG, NftSet.Key.IPV6);
    }

    /** The sets that such a table needs. */
    public static Map<NftSet, List<NftElement>> sets() {
        Map<NftSet, List<NftElement>> sets = new LinkedHashMap<>();
        Stream.of(Family.values()).forEach(family -> sets.put(set(family), List.of()));
        return sets;
    }

    /** The rule that notes a packet. It ends early if the set is full, so the verdict needs another rule. */
    public static NftMatch add(Family family) {
        return NftMatch.family(family)
                .then(
                        NftMatch.source(family, 0),
                        NftExpression.addToSet(set(family).name()));
    }

    /** In ascending order. Empty if the table cannot be read. */
    public static List<Ip> read(String table) {
        try (NetlinkConnection connection = OwnedTable.connect()) {
            NftReader reader = new NftReader(connection, NftUapi.NFPROTO_INET, table, false);
            List<Ip> sources = new ArrayList<>();
            for (NftSet set : sets().keySet()) {
                reader.elements(set.name())
                        .forEach(element -> sources.add(Ip.of(HexFormat.of().parseHex(element.key()))));
            }
            return sources.stream().sorted().toList();
        } catch (KernelException e) {
            return List.of();
        }
    }
}
