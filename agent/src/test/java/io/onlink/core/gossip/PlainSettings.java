package io.onlink.core.gossip;

import io.onlink.base.config.Seed;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import java.util.List;
import java.util.Optional;

/** Gossip settings without peers of a previous run and without socket options. */
public final class PlainSettings {
    private PlainSettings() {}

    public static GossipSettings of(Ipv4 bind, int port, List<Seed> seeds, Advertisement self, Keyring keyring) {
        return new GossipSettings(bind, port, seeds, self, keyring, List.of(), Optional.empty());
    }
}
