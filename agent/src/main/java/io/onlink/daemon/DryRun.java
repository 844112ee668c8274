package io.onlink.daemon;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.control.ControlApi;
import io.onlink.control.MeshApi;
import io.onlink.control.MeshWide;
import io.onlink.core.liveness.TunnelQuestions;
import io.onlink.core.loop.Gate;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.extension.LiveConfig;
import io.onlink.feature.nat.AddressQuestions;
import io.onlink.feature.report.Roster;
import io.onlink.host.preflight.HiddenServers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the core of an agent without the features, for the warmup of the class archive. The warmup may run as root
 * beside a real agent, whose packet filters and IPsec keys the features would take over or remove.
 */
public final class DryRun {
    private DryRun() {}

    /** Runs an agent on {@code platform} until it is told to leave, and returns the exit status. */
    public static int run(Config config, Version version, Platform platform) {
        Core core = new Core(new LiveConfig(config), version);
        return core.run(() -> {
            Startup startup = Startup.load(core, platform, new AtomicReference<>());
            ControlApi api =
                    core.api(startup, status -> FeaturePages.endpoints(core.settings, Optional::empty, status));
            api.open();
            core.add(new HiddenServers(config, startup.linux(), Path.of("/"), core.history));
            var unused = core.settle(startup);
            Core.Tunnel tunnel = core.setUpTunnel(startup, Carriers.PLAIN, List.of());
            Advertisement self = tunnel.node().self();
            EventRouter router = core.router(startup);
            Core.Gossip gossip = core.gossip(startup, tunnel, router);
            Core.Joined mesh = core.loop(
                    startup,
                    tunnel,
                    gossip,
                    router,
                    () -> PathFacts.NONE,
                    PathFacts.NONE,
                    TunnelQuestions.NONE,
                    Gate.OPEN);
            Roster roster = core.add(new Roster(self, startup.register(), false, () -> false, true));
            MeshApi meshApi = core.add(new MeshApi(
                    api::status,
                    Set::of,
                    roster,
                    () -> MeshWide.of(config, startup.keys().keyring(), Optional.empty()),
                    () -> MeshWide.defaults(config),
                    PathFacts.NONE,
                    startup.keys().retiredKeys(),
                    gossip.driver().delivery()::send));
            api.joined(new ControlApi.Member(roster, meshApi, Optional::empty, Optional::empty, Map::of));
            core.start(startup, gossip, AddressQuestions.Adviser.NONE);
            return core.runLoop(startup, self, mesh)
                    ? core.control.left(Leaving.member(startup, core.subsystems(), mesh))
                    : 0;
        });
    }
}
