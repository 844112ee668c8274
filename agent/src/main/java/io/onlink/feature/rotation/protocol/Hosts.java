package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.FormerHost;
import io.onlink.core.mesh.member.Host;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** This class gives the code for key rotation and host removal a view of the hosts in the {@link HostRegister}. */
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

    /** Stores the advertisements of all hosts that gossip reports as alive, even those that this agent has rejected. */
    void hear(List<Advertisement> alive) {
        heard = alive;
    }

    /**
     * Returns the former members that vanished without announcing their departure, and may still have the current mesh
     * key. The host that vanished most recently comes last.
     */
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
        Advertisement advert =
                register.member(name).map(HostRegister.Entry::advert).orElse(null);
        return advert != null && !advert.features().contains(Feature.FORGETS);
    }

    /** Returns whether the peer's version passes removals and forgotten hosts on to other hosts. */
    boolean passesNews(NodeName name) {
        Advertisement advert =
                register.member(name).map(HostRegister.Entry::advert).orElse(null);
        return advert != null && advert.features().contains(Feature.PASSES_NEWS);
    }

    /** Returns the member of the mesh that has this name, even if that member is unreachable. */
    Optional<Host> find(NodeName name) {
        return register.member(name).map(Hosts::host);
    }

    private static Host host(HostRegister.Entry entry) {
        Advertisement advert = entry.advert();
        if (advert == null || !entry.heard()) {
            return new Host(entry.node(), Host.State.SILENT, advert == null ? 0 : advert.boot());
        }
        boolean chooses = advert.reservations().wanted().isPresent();
        return new Host(entry.node(), chooses ? Host.State.CHOOSING : Host.State.ALIVE, advert.boot());
    }

    /** Returns the peers that this host routes to, and the unreachable hosts that are expected back, sorted by name. */
    List<Host> all() {
        return register.members().stream()
                .map(Hosts::host)
                .sorted(Comparator.comparing(Host::name))
                .toList();
    }

    /** Returns the hosts that are alive according to gossip, but whose advertisements this agent has rejected. */
    List<Host> refused() {
        Map<NodeName, Host> hosts = new LinkedHashMap<>();
        heard.stream()
                .filter(advert -> find(advert.name()).isEmpty() && !advert.name().equals(self) && !exclusions.isRemoved(advert))
                .forEach(advert -> hosts.put(advert.name(), new Host(KnownNode.of(advert, 0), Host.State.REFUSED, advert.boot())));
        return List.copyOf(hosts.values());
    }

    /** Returns the hosts that were removed from the mesh, but whose agents still take part in gossip. */
    List<Host> removed() {
        return exclusions.heard().stream()
                .map(advert -> new Host(KnownNode.of(advert, 0), Host.State.REMOVED, advert.boot()))
                .toList();
    }
}
