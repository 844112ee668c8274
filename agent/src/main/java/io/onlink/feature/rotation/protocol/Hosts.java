package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.FormerHost;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** This class presents the hosts of the {@link HostRegister} to key rotation and removal. It decides nothing. */
public final class Hosts {
    final HostRegister register;
    final Exclusions exclusions;
    final Forgettings forgettings;

    private final NodeName self;
    private List<Advertisement> heard = List.of();

    public Hosts(NodeName self, HostRegister register, Forgettings forgettings, Exclusions exclusions) {
        this.self = self;
        this.register = register;
        this.forgettings = forgettings;
        this.exclusions = exclusions;
    }

    /** Sets all claims that gossip hears, including the claims that the loop has refused. */
    void hear(List<Advertisement> alive) {
        heard = alive;
    }

    /** Returns the former hosts that went without a leave and may have the present key. The latest loss is last. */
    List<FormerHost> lostWithKey() {
        return register.former().stream()
                .filter(host -> host.lostAt() != 0 && !exclusions.isRemoved(host.node()))
                .toList();
    }

    Optional<Host> findFormer(NodeName name) {
        return register.former().stream()
                .filter(host -> host.node().name().equals(name))
                .map(host -> new Host(host.node(), Host.State.SILENT, 0))
                .findFirst();
    }

    /** Returns whether the peer runs a version that is too old for {@code onlink forget}. */
    boolean cannotForget(NodeName name) {
        Advertisement claim =
                register.member(name).map(HostRegister.Entry::claim).orElse(null);
        return claim != null && !claim.features().contains(Feature.FORGETS);
    }

    /** Returns the host that has this name in the mesh, even if that host is gone. */
    Optional<Host> find(NodeName name) {
        return register.member(name).map(Hosts::host);
    }

    private static Host host(HostRegister.Entry entry) {
        Advertisement claim = entry.claim();
        if (claim == null || !entry.heard()) {
            return new Host(entry.node(), Host.State.SILENT, claim == null ? 0 : claim.boot());
        }
        boolean chooses = claim.reservations().wanted().isPresent();
        return new Host(entry.node(), chooses ? Host.State.CHOOSING : Host.State.ALIVE, claim.boot());
    }

    /** Returns the hosts that have routes or are expected back, sorted by name. */
    List<Host> all() {
        return register.members().stream()
                .map(Hosts::host)
                .sorted(Comparator.comparing(Host::name))
                .toList();
    }

    /** Returns the hosts that gossip hears, but whose claims the loop has refused. */
    List<Host> refused() {
        Map<NodeName, Host> hosts = new LinkedHashMap<>();
        heard.stream()
                .filter(run -> find(run.name()).isEmpty() && !run.name().equals(self) && !exclusions.isRemoved(run))
                .forEach(run -> hosts.put(run.name(), new Host(KnownNode.of(run, 0), Host.State.REFUSED, run.boot())));
        return List.copyOf(hosts.values());
    }

    /** Returns the removed hosts whose agents gossip still hears. */
    List<Host> removed() {
        return exclusions.heard().stream()
                .map(run -> new Host(KnownNode.of(run, 0), Host.State.REMOVED, run.boot()))
                .toList();
    }
}
