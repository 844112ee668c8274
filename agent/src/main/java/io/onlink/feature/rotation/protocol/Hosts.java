package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.FormerHost;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gives the code for key rotation and host removal a view of the hosts in the {@link HostRegister}. */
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

    Optional<HostEntry> findFormer(NodeName name) {
        return register.former().stream()
                .filter(host -> host.node().name().equals(name))
                .map(host -> new HostEntry(host.node(), HostEntry.State.SILENT, 0))
                .findFirst();
    }

    /** Returns the member of the mesh that has this name, even if that member is unreachable. */
    Optional<HostEntry> find(NodeName name) {
        return register.member(name);
    }

    /** Returns whether gossip hears the agent of this member. */
    boolean isHeard(NodeName name) {
        return find(name).filter(host -> host.state() != HostEntry.State.SILENT).isPresent();
    }

    /** Returns the peers that this host routes to, and the unreachable hosts that are expected back, sorted by name. */
    public List<HostEntry> all() {
        return register.members().stream()
                .sorted(Comparator.comparing(HostEntry::name))
                .toList();
    }

    /** Returns whether the host is expected back after any outage, which an ephemeral or forgotten one is not. */
    public boolean isPermanent(HostEntry host) {
        return register.expects(host.name());
    }

    public boolean isRemoved(HostEntry host) {
        return exclusions.isRemoved(host.node());
    }

    /** Returns the hosts that are alive according to gossip, but whose advertisements this agent has rejected. */
    List<HostEntry> refused() {
        Map<NodeName, HostEntry> hosts = new LinkedHashMap<>();
        heard.stream()
                .filter(advert ->
                        find(advert.name()).isEmpty() && !advert.name().equals(self) && !exclusions.isRemoved(advert))
                .forEach(advert -> hosts.put(
                        advert.name(), new HostEntry(KnownNode.of(advert, 0), HostEntry.State.REFUSED, advert.boot())));
        return List.copyOf(hosts.values());
    }

    /** Returns the hosts that were removed from the mesh, but whose agents still take part in gossip. */
    List<HostEntry> removed() {
        return exclusions.heard().stream()
                .map(advert -> new HostEntry(KnownNode.of(advert, 0), HostEntry.State.REMOVED, advert.boot()))
                .toList();
    }

    /** Returns why a host cannot get an order. */
    static Optional<String> obstacle(HostEntry host) {
        return switch (host.state()) {
            case SILENT -> Optional.of("it is silent");
            case CHOOSING -> Optional.of("it has no subnet yet");
            case REFUSED -> Optional.of("its claim is refused");
            case REMOVED -> Optional.of("it was removed");
            case ALIVE -> Optional.empty();
        };
    }
}
