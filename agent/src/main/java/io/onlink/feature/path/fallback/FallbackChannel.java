package io.onlink.feature.path.fallback;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.message.Attempt;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.linux.model.UdpEndpoint;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Signs and verifies the messages about WireGuard and relays. It answers requests for a relay itself, because they concern the paths of two
 * other hosts. That writes rules of nftables and can block, so it must not run on the thread that answers probes.
 */
public final class FallbackChannel implements Fallbacks.Sender {
    private final NodeKeyPair keys;
    private final long boot;
    private final Optional<Ipv4> address;
    private final Relay relay;
    private final Network network;

    /** Sends bytes to the run with this boot id. They can be lost. */
    public interface Network {
        void send(long boot, byte[] payload, Attempt attempt);
    }

    /** For the run with this boot id. {@code address} is the IPv4 tunnel address of this node; a node without one does not relay. */
    public FallbackChannel(NodeKeyPair keys, long boot, Optional<Ipv4> address, Relay relay, Network network) {
        this.keys = keys;
        this.boot = boot;
        this.address = address;
        this.relay = relay;
        this.network = network;
    }

    @Override
    public void send(Advertisement to, PathMessage message, Attempt attempt) {
        network.send(to.boot(), MessageCodec.encode(message, keys, boot, to.boot()), attempt);
    }

    /**
     * Takes a message from the run with the boot id {@code sender}, and returns it if it is for {@link Fallbacks}. A forged message is dropped.
     * So is a message of an unknown run, whose sender repeats it.
     */
    public Optional<Fallbacks.Received> receive(
            long sender, byte[] payload, PeerIndex peers, ProbeResults facts, long now) {
        PeerEntry from = peers.ofRun(sender).orElse(null);
        if (from == null) {
            return Optional.empty();
        }
        Advertisement advert = from.agent().orElseThrow();
        Optional<PathMessage> message = MessageCodec.decode(payload, advert, boot);
        if (message.orElse(null) instanceof PathMessage.Request request) {
            peers.atTunnel(request.peer())
                    .flatMap(other -> grant(from, other, request, facts, now))
                    .ifPresent(port -> send(advert, new PathMessage.Answer(request.peer(), port), Attempt.REPLY));
            return Optional.empty();
        }
        return message.map(verified -> new Fallbacks.Received(advert, verified));
    }

    /** A host may ask only for its own address, and both ends must allow relays. */
    private Optional<UdpEndpoint> grant(
            PeerEntry from, PeerEntry other, PathMessage.Request request, ProbeResults facts, long now) {
        if (address.isEmpty()
                || other.name().equals(from.name())
                || !from.hasTunnelAddress(request.sender())
                || !from.has(Feature.RELAYED)
                || !other.has(Feature.RELAYED)) {
            return Optional.empty();
        }
        boolean reachable = from.direct(facts) != Trial.FAILS && other.direct(facts) != Trial.FAILS;
        OptionalInt port = relay.grant(request.sender(), request.peer(), reachable, now);
        return port.isPresent() ? Optional.of(new UdpEndpoint(address.get(), port.getAsInt())) : Optional.empty();
    }

    /** Ends the relaying that nobody asks for any more. Call it after a pass or a message, and after {@link Fallbacks#TICK} if it returns true. */
    public boolean expireLeases(PeerIndex peers, long now) {
        return relay.expire(end -> peers.atTunnel(end).flatMap(PeerEntry::agent).isPresent(), now);
    }
}
