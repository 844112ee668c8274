package io.onlink.feature.guard;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.Protection;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.OwnSources;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.BridgePort;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other machines from sending into the mesh with this host's addresses. A kernel that cannot check that still carries the mesh, so
 * a refusal is only reported. For the loop's thread, except {@link #problem}.
 */
final class SourceCheck implements Protection {
    private static final Logger LOG = LoggerFactory.getLogger(SourceCheck.class);

    private final Guard guard;
    private final String bridge;
    private final List<Prefix> subnets;
    private final List<Prefix> own;
    private final List<Prefix> lans;
    private final List<Prefix> direct;

    private @Nullable OwnSources last;
    private boolean repaired;
    private volatile Optional<Problem> problem = Optional.empty();

    SourceCheck(Guard guard, Config config, List<Prefix> subnets) {
        this.guard = guard;
        this.bridge = config.bridge().orElse("");
        this.subnets = subnets;
        this.lans = config.lans();
        this.own = Stream.concat(subnets.stream(), lans.stream()).toList();
        this.direct = config.carriers().direct() == CarrierSettings.Direct.AUTO
                ? Family.IPV4.among(config.overlay())
                : List.of();
    }

    @Override
    public void follow(Dump dump) {
        List<OwnSources.Card> cards = dump.links().stream()
                .flatMap(link -> link.networks()
                        .filter(network -> lans.stream().anyMatch(network::overlaps))
                        .map(network -> new OwnSources.Card(link.name(), network)))
                .distinct()
                .toList();
        try {
            OwnSources sources = new OwnSources(
                    own, cards, direct, subnets, BridgePort.containerBridges(dump.links(), bridge, dump.gateways()));
            boolean written = guard.checkSources(sources);
            repaired = written && sources.equals(last);
            problem = written ? Optional.empty() : problem;
            last = sources;
        } catch (KernelException e) {
            repaired = false;
            report(e);
        }
    }

    private void report(KernelException refusal) {
        Problem found = Code.GUARD.note(
                "another machine can send through this host into the mesh, with an address of this host's subnets: "
                        + refusal.text());
        if (refusal.errno().equals("ENOENT")) {
            found = found.advise("install the kernel module nft_fib_inet, and restart the agent");
        }
        if (!problem.equals(Optional.of(found))) {
            LOG.warn("{}", found);
        }
        problem = Optional.of(found);
    }

    @Override
    public boolean repaired() {
        return repaired;
    }

    /** Why the check is missing. Any thread. */
    Optional<Problem> problem() {
        return problem;
    }
}
