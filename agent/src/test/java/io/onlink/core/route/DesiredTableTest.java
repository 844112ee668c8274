package io.onlink.core.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.Seeded;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DesiredTableTest {
    private static final String B = "b 172.16.165.2 10.42.2.0/24 10.42.22.0/24";
    private static final String B_AND_C = B + "\nc 172.16.165.3 10.42.3.0/24";

    private static PeerView view(String claims) {
        return PeerView.of(Claims.atA(), Claims.of(claims));
    }

    private static String withNexthops(String claims, Dump dump) {
        return Tables.text(Hops.throughNexthops(view(claims), dump));
    }

    @Test
    void eachSubnetGetsPlainRoute() {
        assertThat(Tables.text(Hops.plain(view(B_AND_C)))).isEqualTo("""
                10.42.2.0/24 via 172.16.165.2
                10.42.3.0/24 via 172.16.165.3
                10.42.22.0/24 via 172.16.165.2
                """);
        assertThat(Hops.plain(PeerView.EMPTY)).isEqualTo(Table.EMPTY);
    }

    @Test
    void newNexthopsGetUnusedIds() {
        assertThat(withNexthops(B_AND_C, Tables.dump("id 114000002 via 172.16.165.99", 114000001L, 114000004L)))
                .isEqualTo("""
                        id 114000003 via 172.16.165.2
                        id 114000005 via 172.16.165.3
                        10.42.2.0/24 nhid 114000003 via 172.16.165.2
                        10.42.3.0/24 nhid 114000005 via 172.16.165.3
                        10.42.22.0/24 nhid 114000003 via 172.16.165.2
                        """);
    }

    @Test
    void peerKeepsNexthopWithItsNodeIp() {
        assertThat(withNexthops(B, Tables.dump("id 3000000000 via 172.16.165.2")))
                .isEqualTo("""
                id 3000000000 via 172.16.165.2
                10.42.2.0/24 nhid 3000000000 via 172.16.165.2
                10.42.22.0/24 nhid 3000000000 via 172.16.165.2
                """);
    }

    @Test
    void peerWithNewNodeIpKeepsItsNexthop() {
        String installed = "id 7 via 172.16.165.77\n10.42.2.0/24 nhid 7 via 172.16.165.77";
        assertThat(withNexthops(B, Tables.dump(installed))).startsWith("id 7 via 172.16.165.2\n");
    }

    @Test
    void matchingNodeIpBeatsMatchingRoute() {
        String installed = """
                id 7 via 172.16.165.2
                id 8 via 172.16.165.3
                10.42.2.0/24 nhid 8 via 172.16.165.3
                10.42.3.0/24 nhid 7 via 172.16.165.2
                """;
        assertThat(withNexthops(B_AND_C, Tables.dump(installed)))
                .startsWith("id 7 via 172.16.165.2\nid 8 via 172.16.165.3\n10.42.2.0/24 nhid 7 ");
    }

    @Test
    void takenOverNodeIpKeepsItsNexthop() {
        String installed = """
                id 7 via 172.16.165.2
                id 8 via 172.16.165.3
                10.42.2.0/24 nhid 7 via 172.16.165.2
                10.42.3.0/24 nhid 8 via 172.16.165.3
                """;
        assertThat(withNexthops("b 172.16.165.3 10.42.2.0/24\nc 172.16.165.9 10.42.3.0/24", Tables.dump(installed)))
                .isEqualTo("""
                        id 8 via 172.16.165.3
                        id 114000001 via 172.16.165.9
                        10.42.2.0/24 nhid 8 via 172.16.165.3
                        10.42.3.0/24 nhid 114000001 via 172.16.165.9
                        """);
    }

    @ParameterizedTest
    @CsvSource({"172.16.165.2", "172.16.165.77", "0.0.0.0"})
    void alteredNexthopIsNotReused(String gateway) {
        String installed = "id 7 via " + gateway + " (altered)\n10.42.2.0/24 nhid 7 via " + gateway + " (altered)";
        assertThat(withNexthops(B, Tables.dump(installed))).startsWith("id 114000001 via 172.16.165.2\n");
    }

    @Test
    void foreignNexthopIsNotReused() {
        Dump dump = Tables.dump("10.42.2.0/24 nhid 7 via 172.16.165.2 (altered)", 7L);
        assertThat(withNexthops(B, dump)).startsWith("id 114000001 via 172.16.165.2\n");
    }

    @Test
    void oneOfTwoEqualNexthopsIsUsed() {
        assertThat(withNexthops(B, Tables.dump("id 7 via 172.16.165.2\nid 8 via 172.16.165.2")))
                .startsWith("id 7 via 172.16.165.2\n10.42.2.0/24");
    }

    @Test
    void installedDesiredTableNeedsNoChange() {
        Seeded.cases(300, random -> {
            Drift drift = new Drift(random, "tunl0");
            Table before = Hops.throughNexthops(view(drift.claims()), Tables.dump(""));
            PeerView view = view(drift.claims());
            Table desired = Hops.throughNexthops(view, Tables.dump(Tables.text(before), 114000002L));
            Set<Long> ids = new HashSet<>(List.of(114000002L));
            assertThat(desired.nexthops())
                    .hasSameSizeAs(view.peers())
                    .allMatch(nexthop -> before.nexthops().contains(nexthop) || ids.add(nexthop.id()));
            Dump after = Tables.dump(Tables.text(desired), 114000002L);
            assertThat(Hops.throughNexthops(view, after)).isEqualTo(desired);
        });
    }
}
