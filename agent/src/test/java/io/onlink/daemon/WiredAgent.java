package io.onlink.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Resources;
import io.onlink.control.InvitationPage;
import io.onlink.control.StatusJson;
import io.onlink.control.Statuses;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.loop.Agent;
import io.onlink.core.loop.AgentContext;
import io.onlink.core.loop.DrivenAgent;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.loop.LoopSettings;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.claim.ChoiceOptions;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.route.Protection;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PairStatus;
import io.onlink.extension.Subsystem;
import io.onlink.feature.carrier.LocalHost;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.encryption.OwnEncryption;
import io.onlink.feature.encryption.ipsec.EspMessage;
import io.onlink.feature.encryption.ipsec.EspProtection;
import io.onlink.feature.encryption.ipsec.EspReconciler;
import io.onlink.feature.encryption.ipsec.EspSettings;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.feature.hostcheck.HostWatch;
import io.onlink.feature.lan.Lans;
import io.onlink.feature.path.probe.Prober;
import io.onlink.feature.path.probe.Target;
import io.onlink.feature.report.LoopStatus;
import io.onlink.feature.subnet.SubnetAnswers;
import io.onlink.feature.subnet.SubnetChoice;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.ConvergenceTimer;
import io.onlink.observe.HistoryRecorder;
import io.onlink.observe.PassMetrics;
import io.onlink.observe.history.ChangeAttribution;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.AgentMetrics;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One run of an agent on the real kernel, with guard, IPsec policies, host checks, observers and state files. The test is
 * its gossip and its clock, and it sends no packet.
 */
final class WiredAgent implements AutoCloseable {
    private static final Ipv4 NODE_IP = Ipv4.parse("172.16.165.33");

    private final Resources resources = new Resources();
    private final EventQueue events = new EventQueue();
    private final History history = new History(InstantSource.system());
    private final List<Subsystem> subsystems = new ArrayList<>();
    private final Random random;
    private final Config config;
    private final LinuxKernel kernel;
    private final AgentMetrics metrics;
    private final Agent agent;
    private final SubnetChoice subnetChoice;
    private final List<Consumer<PassReport>> observers = new ArrayList<>();
    private PassReport last;
    private long now;

    WiredAgent(Config config, Optional<Authority> authority, GrantToken grant, Random random) throws Exception {
        this.config = config;
        this.random = random;
        kernel = resources.add(LinuxKernel.open(config.tunnel()));
        metrics = new AgentMetrics("test", "test", Integer.MAX_VALUE);
        PacketGuard guard = resources.add(PacketGuard.choose(config, config.subnets(), history));
        metrics.add(guard);
        TunnelSettings links = new TunnelSettings(config.tunnel(), config.subnets(), NODE_IP, 0, "", true);
        Carriers carriers = Selection.of(new LocalHost(
                config,
                links,
                guard.coversCarriers(),
                Optional.empty(),
                nodeIp -> Optional.of("eth0")
                        .filter(link -> Prefix.of(NODE_IP, 24).contains(nodeIp))));
        ClaimPolicy rules =
                new ClaimPolicy(config.overlay(), config.minPrefixLength(), authority, Lans.accepting(List.of()));
        Advertisement self = new Advertisement(
                new NodeName("a"),
                new Run(6, 1, 5114, "test", Optional.empty()),
                new Claim(NODE_IP, config.subnets(), 1, grant, true, Reservations.NONE),
                new Capabilities(OwnEncryption.wish(config.encrypt()), Attachment.NONE));
        Reconciler reconciler = new Reconciler(
                        kernel,
                        links,
                        Reconciler.MAX_PLAIN_PEERS,
                        Stream.concat(encrypt(carriers), guard.protections().stream())
                                .toList())
                .with(carriers);
        Membership gossip = new SilentHosts();
        HostRegister register = HostRegister.inMemory();
        AgentContext context = new AgentContext(
                reconciler,
                gossip,
                events,
                () -> now,
                peer -> events.answered(peer.name(), peer.boot(), Reachability.NO_ANSWER),
                report -> last = report,
                new AgentContext.Memory(
                        register,
                        Exclusions.none(),
                        KeyProofs.none(),
                        PeerCacheFile.read(config.stateDir()),
                        new PeerCacheFile(StateDirectory.of(config.stateDir()))::keep,
                        own -> {}),
                LoopSettings.additions(
                        WorkingPaths::new, new WorkingPaths(), new SubnetAnswers(register, gossip, false, now)));
        agent = new Agent(
                LoopSettings.of(self, links, rules, Set.of(), config.hold(), config.resync(), config.viewMaxAge()),
                self,
                context,
                random);
        subnetChoice = new SubnetChoice(
                ChoiceOptions.of(self, rules, List.of(Prefix.parse("10.0.0.0/8")), 24), Optional.empty(), now);

        HistoryRecorder recorder = new HistoryRecorder(history, new ChangeAttribution());
        HostWatch host = new HostWatch(kernel, links, carriers, config);
        subsystems.addAll(List.of(new LoopStatus("a", config.tunnel(), false, history), guard));
        subsystems.forEach(subsystem -> observers.add(subsystem::afterPass));
        PassMetrics passMetrics = new PassMetrics(metrics, config.tunnel(), InstantSource.system(), System::nanoTime);
        metrics.add(passMetrics);
        observers.add(passMetrics::count);
        observers.add(new ConvergenceTimer(metrics::converged)::record);
        observers.add(report -> recorder.record(report, now));
        observers.add(report -> {
            try {
                host.check(report.result().dump(), report.result().hops(), report.paths(), true);
            } catch (KernelException e) {
                throw new AssertionError(e);
            }
        });
        links.firstSubnets().forEach(subnet -> probe(subnet.family()));
    }

    private void probe(Family family) {
        Prober prober = new Prober(random, now);
        observers.add(report -> {
            prober.peers(Target.after(report.result(), report.peers(), PathFacts.NONE, family), 1480, now);
            prober.tick(now);
        });
        subsystems.add(new Subsystem() {
            @Override
            public void describe(NodeStatus.Builder to) {
                to.paths(prober.paths(now), "");
            }
        });
    }

    private Stream<Protection> encrypt(Carriers carriers) throws KernelException {

        Set<Feature> features = EnumSet.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT);
        features.addAll(carriers.features());
        features.addAll(OwnEncryption.wish(config.encrypt()));
        EspSettings settings = new EspSettings(NODE_IP, features, 40_000, List.of(Outer.IPIP), List.of());

        EspReconciler esp = new EspReconciler(settings, resources.add(Xfrm.open()), new NoNetwork(), random);
        EspProtection protection = new EspProtection(esp, () -> settings, () -> now, result -> {});
        observers.add(report -> {
            protection.observe(report.result(), report.peers(), report.paths(), false);
            try {
                // With require, one failed pair would keep back the routes of all new peers.
                assertThat(protection.pass().pairs().values()).noneMatch(pair -> pair.kind() == PairStatus.Kind.FAILED);
            } catch (KernelException e) {
                throw new AssertionError(e);
            }
        });
        return Stream.of(protection);
    }

    void hear(MembershipSnapshot snapshot) {
        events.gossip(snapshot);
        subnetChoice.update(snapshot, List.of(), now);
    }

    /** Runs a pass some seconds later, and renders the pages. */
    PassReport pass() throws InterruptedException {
        now += TimeUnit.SECONDS.toNanos(11);
        events.pathsChanged();
        DrivenAgent.handle(agent, events);
        assertThat(last.result()).as(last.status().problems()::toString).isNotNull();
        observers.forEach(observer -> observer.accept(last));
        NodeStatus status = Statuses.of(subsystems.toArray(Subsystem[]::new));
        assertThat(List.of(
                        StatusJson.status(status),
                        StatusJson.paths(status),
                        InvitationPage.text(config, status, Map.of()),
                        history.json(),
                        metrics.scrape("")))
                .noneMatch(String::isEmpty);
        return last;
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }

    /** Every carrier passes its trials. */
    private static final class WorkingPaths implements PathFacts {
        @Override
        public Trial trial(NodeName peer, Family family, int carrier) {
            return Trial.STABLE;
        }

        @Override
        public boolean encrypted(Ipv4 nodeIp) {
            return nodeIp.bits() % 2 == 1;
        }
    }

    private final class SilentHosts implements Membership {
        @Override
        public void start() {}

        @Override
        public void advertise(Advertisement self) {
            assertThat(AdvertisementCodec.decode(AdvertisementCodec.encode(self))
                            .subnets())
                    .isEqualTo(config.subnets());
        }

        @Override
        public Set<Ipv4> seeds() {
            return Set.of();
        }

        @Override
        public void leave() {}

        @Override
        public void close() {}
    }

    private static final class NoNetwork implements EspReconciler.Network {
        @Override
        public void send(Advertisement to, EspMessage message) {}

        @Override
        public void test(Advertisement to) {}

        @Override
        public void dropped(Ipv4 from, Throwable fault) {
            throw new AssertionError(fault);
        }
    }
}
