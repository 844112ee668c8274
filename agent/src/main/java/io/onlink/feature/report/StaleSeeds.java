package io.onlink.feature.report;

import io.onlink.base.config.Seed;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports that no seed in the settings leads to a live member, so that a new host with these settings cannot join. */
public final class StaleSeeds implements Subsystem {
    private final List<Seed> seeds;
    private final Advertisement self;
    private final Supplier<Set<Ipv4>> named;

    /** This field has the other live members. It is null while this host does not know the whole mesh. */
    private volatile @Nullable List<Advertisement> members;

    /** {@code named} gives the addresses that the seeds with DNS names have now. */
    public StaleSeeds(List<Seed> seeds, Advertisement self, Supplier<Set<Ipv4>> named) {
        this.seeds = seeds;
        this.self = self;
        this.named = named;
    }

    @Override
    public void afterPass(PassReport report) {
        members = report.status().viewComplete() ? report.news().alive() : null;
    }

    /** Counts the live members that a seed leads to, this host included. Empty without seeds or a complete view. */
    private OptionalLong alive() {
        List<Advertisement> others = members;
        if (seeds.isEmpty() || others == null) {
            return OptionalLong.empty();
        }
        Set<Ipv4> addresses = Stream.concat(
                        named.get().stream(), seeds.stream().flatMap(seed -> seed.address().stream()))
                .map(address -> address.isLoopback() ? self.nodeIp() : address)
                .collect(Collectors.toSet());
        return OptionalLong.of(Stream.concat(Stream.of(self), others.stream())
                .filter(node -> addresses.contains(node.nodeIp())
                        || addresses.contains(node.publicIp())
                        || addresses.contains(node.gossipIp()))
                .count());
    }

    @Override
    public void measure(Readings to) {
        alive().ifPresent(count -> to.set(Metric.SEEDS_ALIVE, (double) count));
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        if (to.detailed().isEmpty() && alive().orElse(1) == 0) {
            to.problem(Code.STALE_SEEDS
                    .note("no seed in the settings is a live member (" + SeedReport.names(seeds)
                            + "), so a new host with these settings cannot join")
                    .advise("point the seed's DNS name at members, or change 'seed' here and in your image. "
                            + SeedReport.NODE_IPS_ONLY));
        }
    }
}
