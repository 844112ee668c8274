package io.onlink.core.route.plan;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Peers;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.Reconciler;
import io.onlink.feature.carrier.LocalHost;
import io.onlink.feature.carrier.Selection;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Host a with the peer b, on a real kernel. The test says what probes have found. */
public final class CarrierHost implements PathFacts, AutoCloseable {
    private final LinuxKernel kernel;
    private final String tunnel;
    private final Map<String, Trial> trials = new HashMap<>();
    private Config.Encrypt encrypt;
    private Carriers carriers;
    private Reconciler reconciler;

    public Set<Feature> peerFeatures = EnumSet.of(Feature.DIRECT, Feature.UDP, Feature.GRE, Feature.SIT, Feature.VTI);
    public boolean blocked;
    public boolean encrypted;

    public int peerMtu;
    public int seconds;

    /** Whether b has lost its routes for silence, and is still asked. */
    public boolean absent;

    public CarrierHost(String tunnel) throws Exception {
        Namespace.feed("ip -batch -", """
                link add eth0 up type veth peer name switch
                link set switch up
                address add 172.16.165.33/24 dev eth0
                """);
        this.tunnel = tunnel;
        this.kernel = LinuxKernel.open(tunnel);
    }

    /** As a new run of the agent with these flags. */
    public CarrierHost start(String flags) throws Exception {
        Config config = FreshHost.reader()
                .read(
                        List.of(("--node-name a --subnet 10.42.1.0/24 " + flags)
                                .strip()
                                .split(" ")),
                        Map.of());
        TunnelSettings links = new TunnelSettings(
                tunnel,
                config.subnets(),
                Ipv4.parse("172.16.165.33"),
                0,
                config.bridge().orElse(""),
                true);
        carriers = Selection.of(new LocalHost(config, links, true, Optional.empty(), kernel.neighbours()));
        reconciler = new Reconciler(kernel, links, Integer.MAX_VALUE, List.of()).with(carriers);
        encrypt = config.encrypt();
        trials.clear();
        return this;
    }

    public CarrierHost probes(String carrier, Trial result) {
        trials.put(carrier, result);
        return this;
    }

    /** Runs a pass, checks that a second one has nothing to do, and returns our routes. */
    public String routes() throws Exception {
        assertThat(pass().failures()).isEmpty();
        assertThat(pass().applied()).isEmpty();
        return run("ip route show table all proto 114")
                .replace(" pref medium", "")
                .replace("  ", " ");
    }

    public ReconcileResult pass() throws KernelException {
        Peer b = Peers.seenWith(
                encrypt,
                new Peer(
                        new NodeName("b"),
                        Ipv4.parse("172.16.165.244"),
                        List.of(Prefix.parse("10.42.2.0/24"), Prefix.parse("fd42:2::/64")),
                        0,
                        peerFeatures,
                        peerMtu,
                        List.of(),
                        SharedNat.NONE,
                        false,
                        PairMode.PLAIN));
        return reconciler.reconcile(
                dump -> absent
                        ? new PeerView(
                                List.of(),
                                List.of(),
                                List.of(),
                                List.of(b.withSubnets(List.of(Prefix.parse("10.42.2.0/32")))))
                        : new PeerView(List.of(b), List.of()),
                dst -> true,
                this,
                OptionalLong.of(TimeUnit.SECONDS.toNanos(seconds)));
    }

    public List<Failure> leave() throws KernelException {
        return reconciler.withdraw();
    }

    @Override
    public Trial trial(NodeName peer, Family family, int carrier) {
        return carriers.list().stream()
                .map(Carrier::format)
                .filter(format -> format.id() == carrier)
                .findFirst()
                .map(format -> trials.get(format.name()))
                .orElse(Trial.UNKNOWN);
    }

    @Override
    public boolean blocked(NodeName peer, Family family) {
        return blocked;
    }

    @Override
    public boolean encrypted(Ipv4 nodeIp) {
        return encrypted;
    }

    @Override
    public boolean hasTunnelKeys(Ipv4 nodeIp) {
        return encrypted;
    }

    @Override
    public void close() {
        kernel.close();
    }
}
