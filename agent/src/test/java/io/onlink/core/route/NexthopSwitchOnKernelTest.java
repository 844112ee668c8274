package io.onlink.core.route;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same as {@link NexthopSwitchTest} on a real kernel, as {@code ip monitor} sees it. */
@Tag("netns")
class NexthopSwitchOnKernelTest {
    private static final TunnelSettings AT_A = new TunnelSettings(
            Namespace.TUNNEL, List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "", false);
    private static final PeerView B_AND_C =
            PeerView.of(Claims.atA(), Claims.of("b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24"));
    private static final String PLAIN = """
            10.42.2.0/24 via 172.16.165.244 dev tunl1 onlink
            10.42.3.0/24 via 172.16.168.113 dev tunl1 onlink""";
    private static final String WITH_OBJECTS = """
            10.42.2.0/24 nhid 114000001 via 172.16.165.244 dev tunl1 onlink
            10.42.3.0/24 nhid 114000002 via 172.16.168.113 dev tunl1 onlink""";

    private static String routesAfterPass(LinuxKernel kernel, int maxPlainPeers) throws Exception {
        Reconciler agent = new Reconciler(kernel, AT_A, maxPlainPeers, List.of());
        assertThat(agent.reconcile(dump -> B_AND_C, dst -> true).failures()).isEmpty();
        return run("ip route show proto 114");
    }

    @Test
    void switchInBothDirectionsKeepsEveryRoute() throws Exception {
        Namespace.inside(() -> {
            // The routes of an agent that has used nexthop objects.
            run("ip nexthop add id 114000001 via 172.16.165.244 dev tunl1 onlink proto 114");
            run("ip nexthop add id 114000002 via 172.16.168.113 dev tunl1 onlink proto 114");
            run("ip route add 10.42.2.0/24 nhid 114000001 proto 114");
            run("ip route add 10.42.3.0/24 nhid 114000002 proto 114");
            Process monitor = new ProcessBuilder("ip", "-4", "-N", "monitor", "route", "nexthop").start();
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL);
                    BufferedReader events = monitor.inputReader()) {
                await().pollInSameThread().until(() -> {
                    run("ip route replace 192.0.2.1 dev far");
                    return events.ready();
                });
                assertThat(routesAfterPass(kernel, Reconciler.MAX_PLAIN_PEERS)).isEqualTo(PLAIN);
                assertThat(run("ip nexthop")).isEmpty();
                assertThat(routesAfterPass(kernel, 0)).isEqualTo(WITH_OBJECTS);
                assertThat(routesAfterPass(kernel, Reconciler.MAX_PLAIN_PEERS)).isEqualTo(PLAIN);
                run("ip route add 192.0.2.2 dev far");
                assertNothingIsEverMissing(until("192.0.2.2", events));
            } finally {
                monitor.destroy();
            }
        });
    }

    private static List<String> until(String marker, BufferedReader events) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line = events.readLine(); !line.startsWith(marker); line = events.readLine()) {
            lines.add(line.strip());
        }
        return lines;
    }

    /** Replays the events: each destination always has a route, and each route always has its nexthop object. */
    private static void assertNothingIsEverMissing(List<String> events) {
        Set<String> now = new HashSet<>(Set.of("id 114000001 ", "id 114000002 "));
        now.addAll(WITH_OBJECTS
                .lines()
                .map(line -> line.replace(" onlink", " proto 114 onlink"))
                .toList());
        int deletions = 0;
        for (String event : events) {
            boolean deleted = event.startsWith("Deleted ");
            String what = event.replace("Deleted ", "");
            String entry = what.startsWith("id ") ? what.substring(0, 13) : what;
            if (deleted) {
                assertThat(now.remove(entry)).as("%s in %s", event, events).isTrue();
                deletions++;
            } else {
                now.add(entry);
            }
            for (String dst : List.of("10.42.2.0/24 ", "10.42.3.0/24 ")) {
                assertThat(now).as("%s: %s", event, events).anyMatch(route -> route.startsWith(dst));
            }
            now.stream()
                    .filter(route -> route.contains(" nhid "))
                    .forEach(route -> assertThat(now).as(event).contains("id " + route.split(" ", -1)[2] + " "));
        }
        assertThat(deletions).isEqualTo(10);
    }
}
