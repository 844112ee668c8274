package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.grant.GrantToken;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds a claim with a node key, as gossip delivers it. */
public final class KeyedClaim {
    private final Advertisement plain;
    private final NodeKeyPair keys;
    private long boot;
    private long generation = 1;
    private GrantToken grant = GrantToken.NONE;
    private Set<Feature> features = Set.of(Feature.BASELINE);
    private Site site = Site.NONE;

    private KeyedClaim(Advertisement plain, NodeKeyPair keys) {
        this.plain = plain;
        this.keys = keys;
        this.boot = plain.boot();
    }

    /** The line is as for {@link Claims}. */
    public static KeyedClaim of(String line, NodeKeyPair keys) {
        return new KeyedClaim(Claims.one(line), keys);
    }

    public KeyedClaim run(long boot, long generation) {
        this.boot = boot;
        this.generation = generation;
        return this;
    }

    public KeyedClaim grant(GrantToken grant) {
        this.grant = grant;
        return this;
    }

    public KeyedClaim features(Set<Feature> features) {
        this.features = features;
        return this;
    }

    /** Behind shared NAT. The address of the line is the private one. */
    public KeyedClaim atHome(String network, String placeholder) {
        site = new Site(network, Optional.of(new Site.Nat(plain.nodeIp(), Ipv4.parse(placeholder))));
        return features(Set.of(Feature.BEHIND_SHARED_NAT, Feature.BASELINE, Feature.DETOURS));
    }

    public Advertisement signed() {
        return signedBy(keys);
    }

    /** The claim still shows its own key. */
    public Advertisement signedBy(NodeKeyPair signer) {
        Advertisement claim = new Advertisement(
                        plain.name(),
                        new Run(
                                boot,
                                generation,
                                plain.gossipPort(),
                                plain.run().version(),
                                Optional.empty()),
                        new Claim(plain.nodeIp(), plain.subnets(), plain.seniority(), grant, true, Reservations.NONE),
                        new Capabilities(features, new Attachment(List.of(), 0, 0, 0, site)))
                .identified(new Identity(keys.key(), 0, Ipv4.ANY));
        return AdvertisementCodec.decode(AdvertisementCodec.sign(AdvertisementCodec.encode(claim), signer));
    }
}
