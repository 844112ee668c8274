package io.onlink.sim;

import io.onlink.agent.PassReport;
import io.onlink.fallback.Fallbacks;
import io.onlink.fallback.Relay;
import io.onlink.inet.Ipv4;
import io.onlink.mesh.Advertisement;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Runs one agent's {@link Fallbacks} in virtual time, as {@code FallbackPaths} does. */
final class SimFallbacks {
    final Fallbacks fallbacks;
    private final SimAgent agent;
    private boolean woken;
    private boolean ticking;

    SimFallbacks(
            SimHost host,
            SimAgent agent,
            Advertisement self,
            Relay relay,
            Fallbacks.Surroundings outside,
            RandomGenerator random) {
        this.agent = agent;
        Optional<Ipv4> address = Optional.of(host.subnet().tunnelAddress().v4());
        this.fallbacks = new Fallbacks(
                new Fallbacks.Self(host.name, self.boot(), host.nodeKey, address, self.features(), false),
                relay,
                outside,
                random);
    }

    void afterPass(PassReport report) {
        Optional.ofNullable(report.result()).ifPresent(result -> fallbacks.observe(result, report.peers()));
        wake();
    }

    void receive(long boot, byte[] payload) {
        fallbacks.receive(boot, payload, agent.now());
        wake();
    }

    void wake() {
        if (!woken) {
            woken = true;
            agent.runAfter(VirtualTime.MILLI, () -> {
                woken = false;
                tick();
            });
        }
    }

    private void tick() {
        if (fallbacks.tick(agent.now()) && !ticking) {
            ticking = true;
            agent.runAfter(Fallbacks.TICK.toNanos(), () -> {
                ticking = false;
                tick();
            });
        }
    }
}
