package io.onlink.core.route;

import io.onlink.base.inet.Prefix;
import io.onlink.base.key.WireGuardKey;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.WireGuardPeer;
import io.onlink.linux.model.WireGuardState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The WireGuard links of a {@link FakeKernel}. */
final class FakeWireGuard {
    private FakeWireGuard() {}

    /** The link after a change, which may be for another link or of another kind. */
    static Link after(Link link, Change change) {
        WireGuardState state = link.tunnel().wireGuard();
        if (change instanceof Change.SetWireGuard set && set.link().equals(link.name())) {
            return link.with(new WireGuardState(
                    Optional.of(set.settings().keys().key()), set.settings().port(), state.peers(), state.received()));
        }
        Map<WireGuardKey, WireGuardPeer> peers = new LinkedHashMap<>();
        state.peers().forEach(peer -> peers.put(peer.key(), peer));
        if (change instanceof Change.SetWireGuardPeer set && set.link().equals(link.name())) {
            WireGuardPeer peer = set.peer();
            // A prefix belongs to one peer only.
            peers.replaceAll((key, other) -> new WireGuardPeer(
                    key,
                    other.endpoint(),
                    other.allowed().stream()
                            .filter(dst -> !peer.allowed().contains(dst))
                            .collect(Collectors.toSet()),
                    other.keepalive()));
            WireGuardPeer before = peers.getOrDefault(peer.key(), peer);
            Set<Prefix> allowed = new HashSet<>(peer.allowed());
            allowed.addAll(set.replace() ? Set.of() : before.allowed());
            peers.put(
                    peer.key(),
                    new WireGuardPeer(peer.key(), peer.endpoint().or(before::endpoint), allowed, peer.keepalive()));
        } else if (change instanceof Change.SetWireGuardEndpoint set
                && set.link().equals(link.name())) {
            peers.computeIfPresent(set.key(), (key, peer) -> peer.at(Optional.of(set.endpoint())));
        } else if (change instanceof Change.DeleteWireGuardPeer delete
                && delete.link().equals(link.name())) {
            peers.remove(delete.key());
        } else {
            return link;
        }
        Map<WireGuardKey, Long> received = new HashMap<>(state.received());
        received.keySet().retainAll(peers.keySet());
        return link.with(new WireGuardState(state.key(), state.port(), List.copyOf(peers.values()), received));
    }

    static Link afterPacketFrom(Link link, WireGuardKey peer) {
        WireGuardState state = link.tunnel().wireGuard();
        Map<WireGuardKey, Long> received = new HashMap<>(state.received());
        received.merge(peer, 32L, Long::sum);
        return link.with(new WireGuardState(state.key(), state.port(), state.peers(), received));
    }
}
