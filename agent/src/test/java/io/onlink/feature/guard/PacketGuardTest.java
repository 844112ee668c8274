package io.onlink.feature.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.Hops;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.status.Problem;
import io.onlink.feature.access.Policies;
import io.onlink.feature.guard.rules.DroppedSource;
import io.onlink.feature.guard.rules.FakeGuard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.Tables;
import io.onlink.linux.model.KernelException;
import io.onlink.observe.history.History;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PacketGuardTest {
    private static final List<Prefix> OVERLAY = List.of(Prefix.parse("10.42.0.0/16"));

    private static final TunnelSettings LINKS = new TunnelSettings(
            "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "", false);

    private final List<String> log = new ArrayList<>();
    private final FakeGuard nftables = new FakeGuard("nftables", log);
    private final FakeGuard tc = new FakeGuard("tc", log);
    private final List<GuardBackend> backEnds =
            List.of(new GuardBackend("nftables", tunnel -> nftables), new GuardBackend("tc", tunnel -> tc));

    private final History history = new History(InstantSource.system());

    private static Config config(String guard) throws Exception {
        List<String> flags = List.of("--subnet", "10.42.1.0/24", "--insecure", "true", "--guard", guard);
        return FreshHost.reader().read(flags, Map.of());
    }

    private void pass(PacketGuard guard) throws KernelException {
        FakeKernel kernel = new FakeKernel("172.16.165.33/24", false);
        new Reconciler(kernel, LINKS, 1000, guard.protections()).reconcile(dump -> PeerView.EMPTY, dst -> false);
    }

    @Test
    void oldFilterGoesWhenTheNewOneWorks() throws Exception {
        tc.apply(new GuardChange.Rewrite(Tables.ofPeers(1)));
        log.clear();
        try (PacketGuard guard =
                PacketGuard.choose(config("auto"), config("auto").subnets(), backEnds, history)) {
            assertThat(log).isEmpty();
            pass(guard);
            guard.replaceOthers();
            assertThat(log).containsExactly("guard = []", "tc guard removed");
            assertThat(Statuses.text(guard)).isEqualTo("filter    nftables\n");
        }
    }

    @Test
    void repairsOfTheFilterAreInTheHistory() throws Exception {
        try (PacketGuard guard =
                PacketGuard.choose(config("auto"), config("auto").subnets(), backEnds, history)) {
            pass(guard);
            pass(guard);
            assertThat(history.entries()).isEmpty();
            nftables.remove();
            pass(guard);
            assertThat(history.entries()).singleElement().satisfies(entry -> {
                assertThat(entry.what().word()).isEqualTo("guard_repaired");
                assertThat(entry.text()).isEqualTo("another program removed the packet guard; restored it (nftables)");
            });
        }
    }

    @Test
    void guardOffRemovesTheFilter() throws Exception {
        nftables.apply(new GuardChange.Rewrite(Tables.ofPeers(1)));
        log.clear();
        try (PacketGuard guard = PacketGuard.choose(config("off"), config("off").subnets(), backEnds, history)) {
            pass(guard);
            guard.replaceOthers();
            assertThat(log).containsExactly("nftables guard removed");
            assertThat(Statuses.text(guard)).isEqualTo("filter    off\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"EOPNOTSUPP", "EPROTONOSUPPORT", "EINVAL"})
    void aMissingBackEndHasNothingToRemove(String errno) throws KernelException {
        assertThat(lacking(errno).remove("tunl0")).isFalse();
    }

    @Test
    void aRefusedRemovalIsAnError() {
        assertThatThrownBy(() -> lacking("EPERM").remove("tunl0")).hasMessageContaining("no");
    }

    @ParameterizedTest
    @CsvSource({"auto, nf_tables", "nftables, nf_tables", "tc, -a sch_ingress cls_u32 act_gact"})
    void missingKernelModulesAreNamed(String setting, String modules) {
        List<GuardBackend> none = List.of(lacking("nftables", "ENOENT"), lacking("tc", "ENOENT"));
        assertThatThrownBy(() ->
                        PacketGuard.choose(config(setting), config(setting).subnets(), none, history))
                .hasMessageContaining("run 'modprobe " + modules + "'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        172.16.165.244 | 192.168.7.5 | false | the packet guard drops packets from b: their source 192.168.7.5 is in none of its subnets
        172.16.165.9   | 10.42.2.7   | true  | the packet guard drops packets from 172.16.165.9, which is no peer's node IP; their inner source 10.42.2.7 belongs to b
        198.51.100.1   | 192.168.7.5 | true  | the packet guard drops packets from 198.51.100.1, which is no peer's node IP
        """)
    void dropsNamePeerAndReason(String outer, String inner, boolean note, String text) {
        assertThat(drops(outer, inner))
                .singleElement()
                .returns(text, Problem::text)
                .returns(note, Problem::isNote);
    }

    @Test
    void packetsThatCameBeforeThePeerJoinedAreNoProblem() {
        assertThat(drops("172.16.165.244", "10.42.2.7")).isEmpty();
    }

    @Test
    void packetsFromAFormerGatewayAreOnlyANote() {
        Plan plan = Hops.plan(PeerView.of(
                Claims.atA(),
                List.of(Claims.one("b 172.16.165.244 10.42.2.0/24"), Claims.one("c 172.16.165.245 10.42.3.0/24"))));
        Set<DroppedSource> dropped = Set.of(new DroppedSource(Ipv4.parse("172.16.165.244"), Ipv4.parse("10.42.3.7")));

        assertThat(PacketGuard.drops(dropped, plan, true, false, OVERLAY))
                .map(Problem::isNote)
                .containsExactly(true);
        assertThat(PacketGuard.drops(dropped, plan, false, false, OVERLAY))
                .map(Problem::isNote)
                .containsExactly(false);
    }

    @Test
    void joinFromInsideALanIsOnlyANote() {
        assertThat(drops("172.16.165.244", "172.16.165.244", true))
                .map(Problem::isNote)
                .containsExactly(true);
        assertThat(drops("172.16.165.244", "172.16.165.244", false))
                .map(Problem::isNote)
                .containsExactly(false);
    }

    @Test
    void repliesFromAPeersNodeIpNeedMasqueradingHere() {
        assertThat(drops("172.16.165.244", "172.16.165.244"))
                .map(Problem::command)
                .containsExactly("onlink set masquerade=true");
    }

    private static Collection<Problem> drops(String outer, String inner) {
        return drops(outer, inner, false);
    }

    private static Collection<Problem> drops(String outer, String inner, boolean gateway) {
        Plan plan = Hops.plan(PeerView.of(Claims.atA(), Claims.of("b 172.16.165.244 10.42.2.0/24")));
        return PacketGuard.drops(
                Set.of(new DroppedSource(Ipv4.parse(outer), Ipv4.parse(inner))), plan, gateway, false, OVERLAY);
    }

    private static GuardBackend lacking(String errno) {
        return lacking("nftables", errno);
    }

    private static GuardBackend lacking(String name, String errno) {
        return new GuardBackend(name, tunnel -> {
            throw new KernelException("no", errno);
        });
    }

    @Test
    void lateAnswerOfAFormerGatewayIsOnlyANote() {
        Peer former = Policies.peer("c", 3, "10.42.3.0/24");
        Peer present = Policies.peer("b", 2, "10.42.2.0/24").withLanRoutes(List.of(Prefix.parse("10.60.0.10/32")));
        Plan plan = Hops.plan(new PeerView(List.of(present, former), List.of()));
        for (String source : List.of("10.60.0.10", "10.42.2.9")) {
            assertThat(PacketGuard.drops(
                            Set.of(new DroppedSource(former.nodeIp(), Ipv4.parse(source))),
                            plan,
                            false,
                            false,
                            OVERLAY))
                    .extracting(Problem::isNote)
                    .containsExactly(source.equals("10.60.0.10"));
        }
    }

    @Test
    void sourceInTheOverlayIsNoLan() {
        assertThat(drops("172.16.165.244", "10.42.9.7"))
                .singleElement()
                .asString()
                .contains("from b (172.16.165.244)")
                .doesNotContain("masquerade");
    }
}
