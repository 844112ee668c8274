package io.onlink.lab;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import io.onlink.feature.access.Policies;
import io.onlink.feature.guard.GuardBackend;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.OwnSources;
import io.onlink.feature.workload.nft.NatScope;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.linux.model.ContainerBridges;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Installs a packet guard for lab/measure/guard-speed. Each argument is NAMESPACE:BACKEND:PEERS[:alike] for a receiver, or NAMESPACE:sources for a sender. NAMESPACE:masquerade and NAMESPACE:access:RULES:PEERS add those tables to a receiver. */
final class GuardSpeed {
    private GuardSpeed() {}

    public static void main(String[] args) throws Exception {
        for (String argument : args) {
            String[] parts = argument.split(":", -1);
            Wire.enter(parts[0]);
            if (parts[1].equals("sources")) {
                try (Guard guard = NftGuard.open("tunl0")) {
                    guard.checkSources(new OwnSources(
                            List.of(Prefix.parse("10.42.2.0/24")),
                            List.of(),
                            List.of(),
                            List.of(),
                            ContainerBridges.NONE));
                }
                continue;
            }
            if (parts[1].equals("access")) {
                access(Integer.parseInt(parts[2]), Integer.parseInt(parts[3]));
                continue;
            } else if (parts[1].equals("masquerade")) {
                List<Prefix> overlay = List.of(Prefix.parse("10.42.0.0/16"));
                try (NatTable table = new NatTable(new NatScope(
                        List.of(Prefix.parse("10.42.1.0/24")),
                        overlay,
                        List.of(),
                        List.of(),
                        List.of("tunl0", "ol-+"),
                        "mybr0",
                        ContainerBridges.NONE))) {
                    table.ensure();
                }
                continue;
            }
            GuardBackend backend = GuardBackend.ALL.stream()
                    .filter(one -> one.name().equals(parts[1]))
                    .findFirst()
                    .orElseThrow();
            try (Guard guard = backend.probed("tunl0")) {
                guard.apply(new GuardChange.Rewrite(table(Integer.parseInt(parts[2]), parts.length > 3)));
            }
        }
    }

    private static GuardTable table(int peers, boolean alike) {
        List<AllowedSource> pairs = new ArrayList<>();
        pairs.add(new AllowedSource(Ipv4.parse("10.99.0.2"), Prefix.parse("10.42.2.0/24")));
        for (int i = 1; i < peers; i++) {
            // With tc, peers with the same last octet share a bucket; the measured peer is the last in it.
            String outer = alike ? "10." + (10 + i / 200) + "." + i % 200 + ".2" : "10.98." + i / 250 + "." + i % 250;
            pairs.add(new AllowedSource(Ipv4.parse(outer), Prefix.parse("10.43." + i / 250 + "." + i % 250 + "/32")));
        }
        return GuardTable.of(pairs, Set.of(Prefix.parse("10.42.1.0/24")));
    }

    /** Only the last two rules match, and their pattern covers all peers. */
    private static void access(int rules, int count) throws Exception {
        List<Peer> peers = new ArrayList<>(List.of(Policies.peer("web-0", 2, "10.42.2.0/24")));
        for (int i = 1; i < count; i++) {
            peers.add(Policies.peer(
                    "web-" + i, 3, Prefix.parse("100.64.0.0/10").subnet(24, i).toString()));
        }
        String others = IntStream.rangeClosed(3, rules)
                .mapToObj(i -> "web-*:" + (i % 2 == 0 ? "tcp/" : "udp/") + i + ",")
                .collect(Collectors.joining());
        Policies.install(
                Policies.config("subnet=10.42.1.0/24 lan=none allow=" + others + "web-*:tcp/7777,web-*:udp/7777"),
                peers);
    }
}
