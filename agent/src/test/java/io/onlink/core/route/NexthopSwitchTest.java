package io.onlink.core.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.Seeded;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Routes change from nexthop objects to plain routes and back, and no destination is ever without a route. */
class NexthopSwitchTest {
    private static final TunnelSettings AT_A = new TunnelSettings(
            "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "", false);
    private static final String B_AND_C = "b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24";
    private static final String PLAIN = """
            10.42.2.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink
            10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink
            """;
    private static final String WITH_OBJECTS = """
            10.42.2.0/24 nhid 114000001 via 172.16.165.244 dev tunl0 proto onlink onlink
            10.42.3.0/24 nhid 114000002 via 172.16.168.113 dev tunl0 proto onlink onlink
            """;

    private final FakeKernel kernel = new FakeKernel("172.16.165.33/24", true);

    /** An agent that uses nexthop objects above this number of peers. */
    private Reconciler agent(int limit) {
        return new Reconciler(kernel, AT_A, limit, List.of());
    }

    private static void pass(Reconciler agent, String claims) throws KernelException {
        PeerView view = PeerView.of(Claims.atA(), Claims.of(claims));
        agent.reconcile(dump -> view, dst -> true);
    }

    @Test
    void smallMeshMakesRoutesPlainInPlace() throws KernelException {
        pass(agent(0), B_AND_C);
        assertThat(kernel).hasToString(WITH_OBJECTS);
        kernel.written();
        pass(agent(Reconciler.MAX_PLAIN_PEERS), B_AND_C);
        assertThat(kernel).hasToString(PLAIN);
        assertThat(kernel.written())
                .containsExactly(
                        "ip route replace 10.42.2.0/24 via 172.16.165.244",
                        "ip route replace 10.42.3.0/24 via 172.16.168.113",
                        "ip nexthop del id 114000001 via 172.16.165.244",
                        "ip nexthop del id 114000002 via 172.16.168.113");
    }

    @Test
    void largeMeshAddsNexthopObjectsInPlace() throws KernelException {
        pass(agent(Reconciler.MAX_PLAIN_PEERS), B_AND_C);
        kernel.written();
        pass(agent(0), B_AND_C);
        assertThat(kernel).hasToString(WITH_OBJECTS);
        assertThat(kernel.written())
                .containsExactly(
                        "ip nexthop add id 114000001 via 172.16.165.244",
                        "ip nexthop add id 114000002 via 172.16.168.113",
                        "ip route replace 10.42.2.0/24 nhid 114000001 via 172.16.165.244",
                        "ip route replace 10.42.3.0/24 nhid 114000002 via 172.16.168.113");
    }

    @Test
    void refusedReplacementKeepsNexthopObject() throws KernelException {
        pass(agent(0), B_AND_C);
        kernel.refuse("10.42.2.0/24");
        pass(agent(Reconciler.MAX_PLAIN_PEERS), B_AND_C);
        assertThat(kernel).hasToString("""
                10.42.2.0/24 nhid 114000001 via 172.16.165.244 dev tunl0 proto onlink onlink
                10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink
                """);
    }

    /** 1,001 peers in a /12. */
    private static String largeMesh(int peers) {
        return IntStream.rangeClosed(1, peers)
                .mapToObj(
                        i -> "n%d 172.16.%d.%d 10.42.%d.%d/32".formatted(i, i / 250, 1 + i % 250, 8 + i / 250, i % 250))
                .collect(Collectors.joining("\n"));
    }

    private long withObjects() {
        return kernel.toString().lines().filter(line -> line.contains(" nhid ")).count();
    }

    @Test
    void largeMeshKeepsObjectsUntilRestart() throws KernelException {
        Reconciler agent = new Reconciler(kernel, AT_A, Reconciler.MAX_PLAIN_PEERS, List.of());
        pass(agent, largeMesh(1000));
        assertThat(withObjects()).isZero();
        pass(agent, largeMesh(1001));
        assertThat(withObjects()).isEqualTo(1001);
        pass(agent, largeMesh(999));
        assertThat(withObjects()).isEqualTo(999);
        pass(new Reconciler(kernel, AT_A, Reconciler.MAX_PLAIN_PEERS, List.of()), largeMesh(999));
        assertThat(withObjects()).isZero();
        assertThat(kernel.nexthops()).isEmpty();
    }

    /** Gateway by destination, as {@code ip route} shows them. */
    private Map<String, String> gateways() {
        Map<String, String> gateways = new HashMap<>();
        kernel.toString().lines().map(line -> line.split(" ", -1)).forEach(words -> {
            int via = List.of(words).indexOf("via");
            gateways.putIfAbsent(words[0], words[via + 1]);
        });
        return gateways;
    }

    /** Agents with random limits follow each other. Between any two changes, each lasting route has an old or new gateway. */
    @Test
    void noDestinationIsEverWithoutRoute() {
        Seeded.cases(400, random -> {
            NexthopSwitchTest host = new NexthopSwitchTest();
            Drift mesh = new Drift(random, "tunl0");
            List<String> history = new ArrayList<>();
            for (int run = 0; run < 6; run++) {
                int limit = random.nextInt(5);
                List<Map<String, String>> states = new ArrayList<>();
                Reconciler agent = new Reconciler(
                        new StepKernel(host.kernel, () -> states.add(host.gateways())), AT_A, limit, List.of());
                for (int pass = 0; pass < 3; pass++) {
                    String claims = mesh.claims();
                    history.add("limit " + limit + "\n" + claims);
                    Map<String, String> before = host.gateways();
                    states.clear();
                    pass(agent, claims);
                    Map<String, String> after = host.gateways();
                    before.keySet().retainAll(after.keySet());
                    before.forEach((dst, gateway) -> assertThat(states)
                            .as("%s: %s", dst, history)
                            .allMatch(state -> gateway.equals(state.get(dst))
                                    || after.get(dst).equals(state.get(dst))));
                }
            }
        });
    }

    @Test
    void routeWithALowerPathMtuLeavesItsNexthopObject() throws KernelException {
        Reconciler agent = agent(0);
        pass(agent, B_AND_C);
        List<Peer> peers = PeerView.of(Claims.atA(), Claims.of(B_AND_C)).peers();
        agent.reconcile(
                dump -> new PeerView(List.of(peers.get(0).withMtu(1400), peers.get(1)), List.of()), dst -> true);
        assertThat(kernel).hasToString("""
                10.42.2.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink mtu lock 1400
                10.42.3.0/24 nhid 114000002 via 172.16.168.113 dev tunl0 proto onlink onlink
                """);
    }
}
