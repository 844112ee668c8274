package io.onlink.core.mesh;

import io.onlink.base.config.Config;
import io.onlink.feature.encryption.OwnEncryption;

/** Builds peers for tests. */
public final class Peers {
    private Peers() {}

    /** Returns the peer in a pair with that mode. The pair is public if the peer's node IP is. */
    public static Peer with(Peer peer, PairMode mode) {
        return new Peer(
                peer.name(),
                peer.nodeIp(),
                peer.subnets(),
                peer.mtu(),
                peer.features(),
                peer.tunnelMtu(),
                peer.lanRoutes(),
                peer.nat(),
                peer.nodeIp().crossesInternet(),
                mode);
    }

    /** Returns the peer as a host with that setting sees it. */
    public static Peer seenWith(Config.Encrypt own, Peer peer) {
        return with(
                peer,
                PairMode.of(
                        OwnEncryption.wish(own), peer.features(), peer.nodeIp().crossesInternet()));
    }
}
