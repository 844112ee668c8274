package io.onlink.host;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.host.restore.OriginalState;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.mesh.Claims;
import io.onlink.mesh.PeerView;
import io.onlink.route.KernelException;
import io.onlink.route.ReconcileResult;
import io.onlink.route.Reconciler;
import io.onlink.route.TunnelSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("netns")
class HostWatchTest {
    private static final TunnelSettings LINKS = new TunnelSettings(
            Namespace.TUNNEL, Prefix.parse("10.42.1.0/24"), Ipv4.parse("172.16.165.33"), 0, "", false);
    private static final PeerView B_AND_C =
            PeerView.of(Claims.atA(), Claims.of("b 172.16.165.244 10.42.2.0/24\nc 172.16.165.245 10.42.3.0/24"));

    @TempDir
    private Path directory;

    private final List<Duration> scheduled = new ArrayList<>();

    private interface Body {
        void run(LinuxKernel kernel, HostWatch watch) throws Exception;
    }

    private void onAHost(Body body) throws Exception {
        Namespace.inside(() -> {
            run("ip address add 172.16.165.33/24 dev far");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                body.run(
                        kernel,
                        new HostWatch(
                                kernel,
                                LINKS,
                                5114,
                                OriginalState.in(directory),
                                nanos -> scheduled.add(Duration.ofNanos(nanos))));
            }
        });
    }

    private static ReconcileResult pass(LinuxKernel kernel) throws KernelException {
        return new Reconciler(kernel, LINKS, Integer.MAX_VALUE, List.of()).reconcile(dump -> B_AND_C, dst -> true);
    }

    /** Adds a rule that has priority over the route to a peer. */
    private static void shadow(String subnet) throws Exception {
        run("ip rule add to " + subnet + " table 77");
        run("ip route replace default dev far table 77");
    }

    @Test
    void refusedRouteDoesNotHideOtherProblems() throws Exception {
        onAHost((kernel, watch) -> {
            run("ip route add 10.42.2.0/24 dev far proto static");
            shadow("10.42.3.0/24");
            ReconcileResult result = pass(kernel);
            assertThat(result.failures()).singleElement().asString().contains("ip route add 10.42.2.0/24");
            watch.check(result, Set.of(), 0);
            assertThat(watch.text())
                    .contains("to the peer's subnet 10.42.3.0/24 leave through far")
                    .doesNotContain("10.42.2.0");
        });
    }

    @Test
    void ipv6OnlyNodeNeedsOnlyIpv6Forwarding() throws Exception {
        TunnelSettings links =
                new TunnelSettings(Namespace.TUNNEL, Prefix.parse("fd42:1::/64"), LINKS.nodeIp(), 0, "", false);
        onAHost((kernel, other) -> {
            HostWatch watch = new HostWatch(kernel, links, 5114, OriginalState.in(directory), nanos -> {});
            ReconcileResult result =
                    new Reconciler(kernel, links, Integer.MAX_VALUE, List.of()).reconcile(dump -> B_AND_C, dst -> true);
            run("sysctl -w net.ipv4.ip_forward=0 net.ipv6.conf.all.forwarding=0");
            assertThat(watch.problems(result, Set.of()))
                    .singleElement()
                    .asString()
                    .contains("net.ipv6.conf.all.forwarding is 0");
            run("sysctl -w net.ipv6.conf.all.forwarding=1");
            assertThat(watch.problems(result, Set.of())).isEmpty();
        });
    }

    @Test
    void frequentChecksAreCombined() throws Exception {
        onAHost((kernel, watch) -> {
            ReconcileResult result = pass(kernel);
            watch.check(result, Set.of(), 0);
            shadow("10.42.3.0/24");
            watch.check(result, Set.of(), Duration.ofMillis(300).toNanos());
            watch.check(result, Set.of(), Duration.ofMillis(400).toNanos());
            assertThat(scheduled).containsExactly(Duration.ofMillis(700));
            assertThat(watch.counts()).doesNotContainKey("shadowed");
            watch.check(result, Set.of(), Duration.ofSeconds(1).toNanos());
            assertThat(watch.counts()).containsEntry("shadowed", 1);
            watch.check(result, Set.of(), Duration.ofMillis(1900).toNanos());
            assertThat(scheduled).containsExactly(Duration.ofMillis(700), Duration.ofMillis(100));
        });
    }
}
