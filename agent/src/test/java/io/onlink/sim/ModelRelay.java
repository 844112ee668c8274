package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.path.fallback.RelayKernel;
import io.onlink.feature.path.fallback.RelayedPair;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** Model of the table onlink-relay. */
final class ModelRelay implements RelayKernel {
    private Set<RelayedPair> pairs = Set.of();
    private boolean installed;

    @Override
    public Set<RelayedPair> read() {
        return pairs;
    }

    @Override
    public void write(Collection<RelayedPair> wanted) {
        pairs = Set.copyOf(wanted);
        installed = true;
    }

    @Override
    public void delete() {
        pairs = Set.of();
        installed = false;
    }

    boolean isInstalled() {
        return installed;
    }

    /** Where a packet from this tunnel address to this port goes. */
    Optional<Ipv4> target(Ipv4 source, int port) {
        return pairs.stream()
                .filter(pair -> pair.port() == port
                        && (pair.one().equals(source) || pair.other().equals(source)))
                .map(pair -> pair.one().equals(source) ? pair.other() : pair.one())
                .findFirst();
    }
}
