package io.onlink.host.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.Coexistence;
import io.onlink.feature.hostcheck.OldRoutes;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Table;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Host a has a hand-made route to the subnet of b. */
@Tag("netns")
class TakeoverTest {
    private static final String OLD = "10.42.2.0/24 via 172.16.165.244";

    @TempDir
    Path state;

    private interface OnHost {
        void run(LinuxKernel kernel) throws Exception;
    }

    private static void inOldMesh(OnHost body) throws Exception {
        Namespace.inside(() -> {
            Namespace.run("ip route add " + OLD + " dev tunl1 onlink");
            try (LinuxKernel kernel = LinuxKernel.open("tunl1")) {
                body.run(kernel);
            }
        });
    }

    private Config config(String flags) throws Exception {
        String all = "--tunnel=tunl1 --overlay-cidr=10.42.0.0/16 --state-dir=" + state + " " + flags;
        return FreshHost.reader().read(List.of(all.strip().split(" ", -1)), Map.of("ONLINK_SUBNET", "10.42.1.0/24"));
    }

    /** The test's tunnel is a veth. */
    private static Dump asIpip(LinuxKernel kernel) throws KernelException {
        Link tunnel = new Link(
                "tunl1",
                "ipip",
                1480,
                true,
                kernel.dump().link("tunl1").orElseThrow().addresses());
        return new Dump(List.of(tunnel), Table.EMPTY, Set.of(), false, true);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "--guard=off, false", "--guard=auto, false", "--guard=off --encrypt=require, true"})
    void firstStartRefusesToCutOffOldPeers(String flags, boolean refused) throws Exception {
        inOldMesh(kernel -> assertThat(Coexistence.firstStart(config(flags), asIpip(kernel), kernel)
                        .isPresent())
                .isEqualTo(refused));
    }

    @Test
    void upgradedHostStartsButSetNamesTheRisk() throws Exception {
        Files.writeString(state.resolve("generation"), "7\n");
        inOldMesh(kernel -> {
            assertThat(Coexistence.firstStart(config(""), asIpip(kernel), kernel))
                    .isEmpty();
            assertThat(Coexistence.objection(config(""), asIpip(kernel), kernel).orElseThrow())
                    .contains("--force");
            Namespace.run("ip route del " + OLD);
            assertThat(Coexistence.objection(config(""), asIpip(kernel), kernel))
                    .isEmpty();
        });
    }

    @Test
    void joinAsksForThePresentSubnet() throws Exception {
        inOldMesh(
                kernel -> assertThat(Coexistence.objection(config("--guard=off --subnet=auto"), asIpip(kernel), kernel)
                                .orElseThrow())
                        .contains("with --subnet"));
    }

    /** A new run of the agent, whose peer b has this address. */
    private Optional<Problem> run(LinuxKernel kernel, String flags, String address) throws Exception {
        Config config = config(flags);
        TunnelSettings links = new TunnelSettings("tunl1", config.subnets(), Ipv4.parse("172.16.165.33"), 0, "", false);
        ReconcileResult pass = new Reconciler(kernel, links, Integer.MAX_VALUE, List.of())
                .reconcile(dump -> PeerView.of(Claims.atA(), Claims.of("b " + address + " 10.42.2.0/24")), dst -> true);
        assertThat(pass.failures()).isEmpty();
        return new OldRoutes(config, kernel, new FactsFile(StateDirectory.of(state))).check(pass);
    }

    @Test
    void oldRouteToAHostThatHasMovedIsAProblem() throws Exception {
        inOldMesh(kernel -> {
            assertThat(run(kernel, "--guard=off", "172.16.165.244")
                            .orElseThrow()
                            .isNote())
                    .isTrue();
            Problem moved = run(kernel, "--guard=off", "172.16.165.7").orElseThrow();
            assertThat(moved.isNote()).isFalse();
            assertThat(moved.text()).contains("10.42.2.0/24 via 172.16.165.244");
            Namespace.run("ip route del 10.42.2.0/24 via 172.16.165.244 proto "
                    + moved.advice().replaceAll("\\D", ""));
            assertThat(Namespace.run("ip route get 10.42.2.1")).contains("via 172.16.165.7 ");
        });
    }

    @Test
    void noteOnTheGuardOutlastsARestart() throws Exception {
        inOldMesh(kernel -> {
            Namespace.run(
                    run(kernel, "--guard=off", "172.16.165.244").orElseThrow().command());
            assertThat(run(kernel, "--guard=off", "172.16.165.244")
                            .orElseThrow()
                            .command())
                    .isEqualTo("onlink unset guard");
            assertThat(run(kernel, "", "172.16.165.244")).isEmpty();
            assertThat(run(kernel, "--guard=off", "172.16.165.244")).isEmpty();
        });
    }
}
