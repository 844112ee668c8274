package io.onlink.subsystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.agent.PassReport;
import io.onlink.agent.Reports;
import io.onlink.agent.Status;
import io.onlink.config.Config;
import io.onlink.config.ConfigReader;
import io.onlink.control.Statuses;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.ipsec.EspReconciler;
import io.onlink.mesh.Feature;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import io.onlink.mesh.key.NodeKeyPair;
import io.onlink.route.Device;
import io.onlink.route.Hop;
import io.onlink.route.Hops;
import io.onlink.route.ReconcileResult;
import io.onlink.route.TunnelSettings;
import io.onlink.route.Way;
import io.onlink.status.PairStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a pair needs WireGuard in place of ESP. The test plays the key exchange, so it needs no kernel. */
class EncryptionOnWireGuardTest {
    private static final Ipv4 SELF = Ipv4.parse("192.0.2.1");
    private static final Peer B = new Peer(
            new NodeName("b"),
            Ipv4.parse("192.0.2.2"),
            List.of(Prefix.parse("10.42.2.0/24")),
            0,
            Set.of(Feature.ENCRYPT, Feature.WIREGUARD));

    private Encryption encryption;

    @BeforeEach
    void start() throws Exception {
        Config config = new ConfigReader()
                .read(
                        List.of("--config=/dev/null", "--node-name=a", "--subnet=10.42.1.0/24", "--encrypt=prefer"),
                        Map.of());
        encryption = new Encryption(
                config,
                new TunnelSettings("tunl0", config.subnets(), SELF, 0, "", true),
                new Encryption.Support(Set.of(Feature.ENCRYPT), "", false),
                new Encryption.Loop(() -> {}, () -> {}, () -> false),
                Statuses.history());
    }

    private static Hop wireGuard() {
        Way.Remote remote = new Way.Remote(
                NodeKeyPair.generate(new Random(1)).wireGuard().key(), Optional.empty(), Optional.empty());
        Way way = Way.through(Hops.ipip(B).way().carrier(), Device.WIREGUARD_LINK, SELF, B, remote);
        return new Hop(B, way, List.of(way), false, 0);
    }

    private void routeBy(Hop hop) {
        PeerView view = new PeerView(List.of(B), List.of());
        ReconcileResult plain = Hops.result(view, List.of(), List.of(), true);
        ReconcileResult result = new ReconcileResult(
                view, plain.plan(), plain.dump(), plain.desired(), List.of(), List.of(), true, List.of(hop), 1480);
        encryption.afterPass(
                Reports.of("event", 0, result, Status.STARTING, new PassReport.Members(1, 0, 0, 0), false, List.of()));
    }

    private void exchangeIs(PairStatus status) {
        encryption.passed(new EspReconciler.Result(Map.of(B.nodeIp(), status), 0, 0));
    }

    @Test
    void pairStaysOnWireGuardUntilItSendsEsp() {
        routeBy(wireGuard());
        assertThat(encryption.lacksEsp(B)).as("after a restart").isTrue();

        exchangeIs(new PairStatus(PairStatus.Kind.NEGOTIATING, "", 0, false, true));
        assertThat(encryption.lacksEsp(B)).as("with untested keys").isTrue();

        exchangeIs(new PairStatus(PairStatus.Kind.ENCRYPTED, "", 1, true, true));
        assertThat(encryption.lacksEsp(B)).isFalse();
    }

    @Test
    void pairLeavesTheTunnelOnlyIfEspFails() {
        routeBy(Hops.ipip(B));
        assertThat(encryption.lacksEsp(B)).isFalse();

        exchangeIs(PairStatus.plain(PairStatus.Kind.BLOCKED, "ESP does not pass"));
        assertThat(encryption.lacksEsp(B)).isTrue();
    }
}
