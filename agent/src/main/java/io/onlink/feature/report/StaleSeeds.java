package io.onlink.feature.report;

import io.onlink.base.config.Seed;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Notes that none of the seeds in the settings is a member. This host then depends on its state directory to find the mesh. */
public final class StaleSeeds implements Subsystem {
    private final List<Seed> seeds;
    private final Advertisement self;
    private final Supplier<Set<Ipv4>> named;
    private final Supplier<List<KnownNode>> gone;
    private volatile Collection<Advertisement> members = List.of();

    /** {@code named} gives the addresses of the seeds that are DNS names; {@code gone}, the hosts expected back. */
    public StaleSeeds(List<Seed> seeds, Advertisement self, Supplier<Set<Ipv4>> named, Supplier<List<KnownNode>> gone) {
        this.gone = gone;
        this.seeds = seeds;
        this.self = self;
        this.named = named;
    }

    @Override
    public void afterPass(PassReport report) {
        members = report.status().viewComplete() ? report.news().known() : List.of();
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        Collection<Advertisement> others = members;
        if (seeds.isEmpty() || others.isEmpty()) {
            return;
        }
        Set<Ipv4> addresses = Stream.concat(
                        named.get().stream(), seeds.stream().flatMap(seed -> seed.address().stream()))
                .map(address -> address.isLoopback() ? self.nodeIp() : address)
                .collect(Collectors.toSet());
        // A seed that is expected back has a note of its own.
        if (gone.get().stream().noneMatch(host -> addresses.contains(host.nodeIp()))
                && Stream.concat(Stream.of(self), others.stream())
                        .flatMap(node -> Stream.of(node.nodeIp(), node.publicIp(), node.gossipIp()))
                        .noneMatch(addresses::contains)) {
            to.problem(Code.STALE_SEEDS
                    .note("no seed in the settings is a member (" + SeedReport.names(seeds)
                            + "); this host finds the mesh through the members that it remembers")
                    .advise("if new hosts get the same settings, set 'seed' to lasting members or to a DNS name"));
        }
    }
}
