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
        changes.pass("netlink", result(List.of(add(2), new Change.SetUp("tunl0")), List.of()), 0);
        assertThat(log.taken())
                .containsExactly(
                        "INFO ip route add 10.42.2.0/24 via 172.16.165.244 (netlink)",
                        "INFO ip link set tunl0 up (netlink)");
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
