package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.LogLines;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.Hops;
import io.onlink.core.route.ReconcileResult;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
    private final LogLines log = new LogLines(ChangeLog.class);
    private final ChangeLog changes = new ChangeLog(new NodeName("a"));

    @AfterEach
    void end() {
        log.close();
    }

    private static Change add(int subnet) {
        return new Change.AddRoute(
                Route.plain(Prefix.parse("10.42." + subnet + ".0/24"), Ipv4.parse("172.16.165.244")));
    }

    private static ReconcileResult result(List<Change> applied, List<Failure> failures) {
        return Hops.result(PeerView.EMPTY, applied, failures, true);
    }

    @Test
    void eachChangeIsLoggedWithItsCause() {
        changes.pass(Trigger.NETLINK.words(), result(List.of(add(2), new Change.SetUp("tunl0")), List.of()), 0);
        assertThat(log.taken())
                .containsExactly(
                        "INFO added the route to 10.42.2.0/24 via 172.16.165.244 (after a change on this host)",
                        "INFO ip link set tunl0 up (after a change on this host)");
    }

    /** KeysIT and the lab's README rely on these words. */
    @Test
    void changesOfRoutesAreInPlainWords() {
        Nexthop nexthop = new Nexthop(5, Ipv4.parse("192.0.2.2"), true);
        Route route = Route.plain(Prefix.parse("10.42.2.0/24"), nexthop.gateway());
        List<Change> applied = List.of(
                new Change.ReplaceRoute(route, route.withMtu(1280)),
                new Change.DeleteRoute(route),
                new Change.AddNexthop(nexthop),
                new Change.SetUnreachable(route.dst(), true),
                new Change.SetUnreachable(route.dst(), false));

        changes.pass(Trigger.EVENT.words(), result(applied, List.of()), 0);

        assertThat(log.taken())
                .map(line -> line.replace(" (after news from the mesh)", "."))
                .containsExactly(
                        "INFO replaced the route to 10.42.2.0/24 via 192.0.2.2 mtu lock 1280 advmss 1240.",
                        "INFO removed the route to 10.42.2.0/24 via 192.0.2.2.",
                        "INFO added the nexthop object for 192.0.2.2.",
                        "INFO added the unreachable route to 10.42.2.0/24, which applies only if no other route does.",
                        "INFO removed the unreachable route to 10.42.2.0/24.");
    }

    @Test
    void atMostFiftyChangesAreLoggedPerPass() {
        List<Change> many = new ArrayList<>();
        for (int i = 0; i < 53; i++) {
            many.add(add(i));
        }
        changes.pass("event", result(many, List.of()), 0);
        assertThat(log.taken()).hasSize(51).endsWith("INFO and 3 more changes (event)");
    }
}
