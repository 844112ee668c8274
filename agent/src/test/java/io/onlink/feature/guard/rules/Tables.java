package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.util.ArrayList;
import java.util.List;

/** Guard tables from text. */
public final class Tables {
    private Tables() {}

    /** From this node's subnets, separated by commas, and pairs as {@code nft} prints them. */
    public static GuardTable table(String own, String... pairs) {
        List<AllowedSource> all = new ArrayList<>();
        for (String pair : pairs) {
            String[] parts = pair.split(" \\. ", -1);
            all.add(new AllowedSource(Ipv4.parse(parts[0]), Prefix.parse(parts[1])));
        }
        List<Prefix> subnets = new ArrayList<>();
        for (String subnet : own.split(",", -1)) {
            subnets.add(Prefix.parse(subnet));
        }
        return GuardTable.of(all, subnets);
    }

    /** With that many peers, each with one subnet. */
    public static GuardTable ofPeers(int count) {
        return ofPeers(count, 1);
    }

    /** With that many peers, each with that many subnets. */
    public static GuardTable ofPeers(int count, int subnets) {
        List<AllowedSource> pairs = new ArrayList<>();
        for (int i = 1; i <= count * subnets; i++) {
            Ipv4 peer = new Ipv4(0x0a630000 + (i + subnets - 1) / subnets);
            pairs.add(new AllowedSource(peer, new Prefix(new Ipv4(0x64000000 + (i << 8)), 24)));
        }
        return GuardTable.of(pairs, List.of(Prefix.parse("10.42.1.0/24")));
    }
}
