package io.onlink.sim;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.CarrierSettings.Direct;
import io.onlink.base.config.CarrierSettings.Links;
import io.onlink.base.config.CarrierSettings.Mode;
import io.onlink.base.config.CarrierSettings.Udp;
import io.onlink.base.config.Config;
import io.onlink.base.config.Config.Encrypt;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.core.mesh.Feature;
import io.onlink.feature.path.fallback.Relay;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The settings of one host for carriers and encryption. They stay for the whole run.
 *
 * @param segment hosts with the same number are neighbours on a link
 */
record Setup(CarrierSettings carriers, Encrypt encrypt, int segment) {
    /** The tunnel only. */
    static final Setup PLAIN = new Setup(carriers(Direct.OFF, Udp.NEVER, Links.SHARED, Mode.IPIP), Encrypt.OFF, 0);

    private static final List<CarrierSettings> CARRIERS = List.of(
            carriers(Direct.OFF, Udp.AUTO, Links.SHARED, Mode.IPIP),
            carriers(Direct.OFF, Udp.AUTO, Links.SHARED, Mode.IPIP),
            carriers(Direct.OFF, Udp.ALWAYS, Links.SHARED, Mode.IPIP),
            carriers(Direct.OFF, Udp.AUTO, Links.PER_PEER, Mode.IPIP),
            carriers(Direct.OFF, Udp.AUTO, Links.PER_PEER, Mode.GRE),
            carriers(Direct.AUTO, Udp.AUTO, Links.SHARED, Mode.IPIP));

    private static CarrierSettings carriers(Direct direct, Udp udp, Links links, Mode mode) {
        return new CarrierSettings(
                direct,
                udp,
                1,
                links,
                mode,
                0,
                Optional.empty(),
                CarrierSettings.WireGuard.NEVER,
                CarrierSettings.Relay.OFF,
                0);
    }

    /** Three hosts of four have the settings of their mesh. The others have any, as while these are changed. */
    static Setup of(Plan plan, int host) {
        if (plan.broken()) {
            return relaying(plan, host);
        }
        if (!plan.hasCarriers()) {
            return PLAIN;
        }
        SplittableRandom mesh =
                new SplittableRandom(plan.seed()).split().split().split();
        SplittableRandom own = new SplittableRandom(mesh.nextLong() + host);
        CarrierSettings usual = any(CARRIERS, mesh);
        CarrierSettings carriers = own.nextInt(4) > 0 ? usual : any(CARRIERS, own);
        Encrypt encrypt = own.nextInt(4) > 0
                ? any(List.of(Encrypt.PREFER, Encrypt.REQUIRE), mesh)
                : any(List.of(Encrypt.OFF, Encrypt.PREFER, Encrypt.REQUIRE), own);
        return new Setup(carriers, plan.encrypts() ? encrypt : Encrypt.OFF, own.nextInt(4) / 3);
    }

    /** One host in five refuses to relay, and one in four has no WireGuard for direct paths. */
    private static Setup relaying(Plan plan, int host) {
        SplittableRandom own = new SplittableRandom(new SplittableRandom(plan.seed()).nextLong() + host);
        CarrierSettings carriers = new CarrierSettings(
                Direct.OFF,
                Udp.AUTO,
                1,
                Links.SHARED,
                Mode.IPIP,
                0,
                Optional.empty(),
                plan.nat() || own.nextInt(4) > 0 ? CarrierSettings.WireGuard.AUTO : CarrierSettings.WireGuard.NEVER,
                CarrierSettings.Relay.AUTO,
                plan.nat() ? (host <= plan.seedHosts() ? 256 : 0) : own.nextInt(5) > 0 ? 256 : 0);
        return new Setup(
                carriers, !plan.encrypts() ? Encrypt.OFF : plan.seed() % 10 == 5 ? Encrypt.PREFER : Encrypt.REQUIRE, 0);
    }

    private static <T> T any(List<T> all, SplittableRandom random) {
        return all.get(random.nextInt(all.size()));
    }

    /** These settings as an agent reads them. Name and subnet are not those of the host. */
    Config config() {
        String flags =
                "--config=/dev/null --node-name=a --subnet=10.42.1.0/24 --direct=%s --udp=%s --links=%s --mode=%s --wireguard=%s --relay=%s --encrypt=%s"
                        .formatted(
                                carriers.direct(),
                                carriers.udp(),
                                carriers.links(),
                                carriers.mode(),
                                carriers.wireGuard(),
                                carriers.relay(),
                                encrypt);
        try {
            return FreshHost.reader()
                    .read(
                            List.of(flags.toLowerCase(Locale.ROOT)
                                    .replace('_', '-')
                                    .split(" ", -1)),
                            Map.of());
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean encrypts() {
        return encrypt != Encrypt.OFF;
    }

    boolean requires() {
        return encrypt == Encrypt.REQUIRE;
    }

    /** What the host advertises, besides the features of its carriers. */
    Set<Feature> features(boolean behindNat) {
        Set<Feature> features = new HashSet<>(encryptionFeatures());
        features.addAll(Relay.features(carriers, true));
        features.add(Feature.CHECKS_BACK);
        if (behindNat) {
            features.add(Feature.BEHIND_SHARED_NAT);
        }
        return features;
    }

    private Set<Feature> encryptionFeatures() {
        return switch (encrypt) {
            case OFF, AUTO -> Set.of();
            case PREFER -> Set.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT);
            case REQUIRE -> Set.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED);
        };
    }
}
