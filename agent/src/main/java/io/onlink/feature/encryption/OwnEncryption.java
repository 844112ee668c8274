package io.onlink.feature.encryption;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Site;
import io.onlink.core.state.FactsFile;
import io.onlink.extension.LiveConfig;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the setting {@code encrypt} into the feature bits from which both ends compute their {@link PairMode}.
 * The bits can change during a run. This class is thread-safe.
 *
 * <p>Two things make the bits differ from the setting. One is an open {@link Upgrade}. And before a stricter value
 * takes effect, a trial lets the affected pairs prefer encryption, so that they get their keys without a loss.
 */
public final class OwnEncryption {
    /** A trial ends by itself after this time. That leaves time to restart an agent that has flags. */
    static final Duration TRIAL = Duration.ofMinutes(5);

    private static final Set<Feature> OWN = EnumSet.of(
            Feature.KEY_EXCHANGE,
            Feature.ENCRYPT,
            Feature.ENCRYPT_REQUIRED,
            Feature.PLAIN_IN_PRIVATE,
            Feature.PREFERS_ENCRYPTION,
            Feature.REQUIRES_IN_PUBLIC);

    private final LiveConfig settings;
    private final EspSupport esp;
    private final Upgrade upgrade;
    private final Site site;
    private final LongSupplier clock;
    private volatile @Nullable Trial trial;

    /** A trial also ends when the settings are no longer those in {@code during}. */
    private record Trial(Config.Encrypt value, long endsAt, Config during) {}

    /** Takes the settings and the kernel's abilities. The clock is monotonic and counts nanoseconds. */
    public OwnEncryption(LiveConfig settings, EspSupport esp, FactsFile facts, Site site, LongSupplier clock) {
        this.settings = settings;
        this.esp = esp;
        this.upgrade = new Upgrade(facts);
        this.site = site;
        this.clock = clock;
        endUpgradeIfNamed();
    }

    /** Returns the bits that express a value of the setting. */
    public static Set<Feature> wish(Config.Encrypt value) {
        return switch (value) {
            case OFF -> EnumSet.of(Feature.PLAIN_IN_PRIVATE);
            case AUTO -> EnumSet.of(Feature.PLAIN_IN_PRIVATE, Feature.REQUIRES_IN_PUBLIC);
            case PREFER -> EnumSet.of(Feature.PREFERS_ENCRYPTION);
            case REQUIRE -> EnumSet.of(Feature.ENCRYPT_REQUIRED);
        };
    }

    /** Returns the bits that express the wish of a host with these settings and this history. */
    public static Set<Feature> wish(Config config, FactsFile facts) {
        return wish(config, new Upgrade(facts));
    }

    private static Set<Feature> wish(Config config, Upgrade upgrade) {
        return upgrade.isOpen(config)
                ? EnumSet.of(Feature.PLAIN_IN_PRIVATE, Feature.PREFERS_ENCRYPTION)
                : wish(config.encrypt());
    }

    /** Returns this host's bits for encryption: its wish, and what its kernel can do. */
    public Set<Feature> features() {
        // The trial is read first, because it ends after the settings have changed.
        Trial running = trial;
        Config config = config();
        Set<Feature> features = wish(config, upgrade);
        // An agent of 0.8.0 knows only this bit. With it, such a peer with "prefer" sends no plain text.
        if (features.contains(Feature.REQUIRES_IN_PUBLIC) && hasOnlyPublicPairs()) {
            features.add(Feature.ENCRYPT_REQUIRED);
        }
        if (running != null && running.during.equals(config) && running.endsAt - clock.getAsLong() > 0) {
            features.add(Feature.PREFERS_ENCRYPTION);
            if (running.value == Config.Encrypt.REQUIRE) {
                features.remove(Feature.PLAIN_IN_PRIVATE);
            }
        }
        features.addAll(esp.hasXfrm() ? Set.of(Feature.KEY_EXCHANGE) : Set.of());
        features.addAll(esp.offersEsp() ? Set.of(Feature.ENCRYPT) : Set.of());
        return features;
    }

    /** Returns the {@code advertised} features with the present bits for encryption. */
    public Set<Feature> updated(Set<Feature> advertised) {
        Set<Feature> all = features();
        advertised.stream().filter(feature -> !OWN.contains(feature)).forEach(all::add);
        return all;
    }

    private boolean hasOnlyPublicPairs() {
        return esp.nodeIp().crossesInternet() || (site.network().isEmpty() && site.facesInternet());
    }

    public EspSupport esp() {
        return esp;
    }

    Config config() {
        return settings.get();
    }

    Upgrade upgrade() {
        return upgrade;
    }

    /** A weaker value leaves the upgrade open, so that its removal cuts nothing either. */
    private void endUpgradeIfNamed() {
        if (config().isSet(Setting.ENCRYPT) && PairMode.wish(wish(config().encrypt()), true) == PairMode.REQUIRE) {
            upgrade.end();
        }
    }

    /** Starts or extends the trial of {@code auto} or {@code require}. */
    void tryOut(Config.Encrypt value) {
        trial = new Trial(value, clock.getAsLong() + TRIAL.toNanos(), config());
    }

    /**
     * Takes the value of the settings file, and ends the trial. Returns false, and changes nothing, if the file has
     * other changes, or a value with which the agent could not start again.
     */
    boolean followFile() throws ConfigException {
        if (!settings.followFile(esp::canStartWith)) {
            return false;
        }
        endUpgradeIfNamed();
        endTrial();
        return true;
    }

    void endTrial() {
        trial = null;
    }
}
