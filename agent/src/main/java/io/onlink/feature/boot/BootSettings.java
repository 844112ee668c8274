package io.onlink.feature.boot;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Origin;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.extension.Subsystem;
import io.onlink.feature.access.BootScript;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Chooses the settings with which a boot prepares the bridge and the access rules. A mistake in the settings stops the
 * agent, but Docker starts its containers anyway, so the boot falls back on settings that the last run has stored.
 */
public final class BootSettings {
    /** A boot writes access rules while these files exist. */
    public static final List<StateFile> FILES = List.of(StateFile.ACCESS, StateFile.ACCESS_NFT);

    private BootSettings() {}

    /**
     * Stores, for the next boot, which addresses the access rules protect. Without {@code access: enforce}, it deletes
     * the stored files.
     */
    public static void keep(Config config, List<Prefix> subnets, StateDirectory state) {
        if (config.access() != Config.AccessMode.ENFORCE) {
            FILES.forEach(state::delete);
            return;
        }
        List<String> flags = new ArrayList<>();
        flags.add(flag(Setting.ACCESS, "enforce"));
        flags.add(flag(Setting.TUNNEL, config.tunnel()));
        subnets.forEach(subnet -> flags.add(flag(Setting.SUBNET, subnet)));
        config.overlay().forEach(prefix -> flags.add(flag(Setting.OVERLAY_CIDR, prefix)));
        config.bridge().ifPresent(bridge -> flags.add(flag(Setting.BRIDGE, bridge)));
        ListFile.access(state).keepNow(flags);
        state.keep(StateFile.ACCESS_NFT, BootScript.of(config, subnets));
    }

    /** Stores the settings now, and returns a subsystem that does so again when the mesh changes them. */
    public static Subsystem keeper(Supplier<Config> settings, List<Prefix> subnets, StateDirectory state) {
        AtomicReference<Config> kept = new AtomicReference<>(settings.get());
        keep(settings.get(), subnets, state);
        return new Subsystem() {
            @Override
            public void afterPass(PassReport report) {
                Config now = settings.get();
                if (!now.equals(kept.getAndSet(now))) {
                    keep(now, subnets, state);
                }
            }
        };
    }

    /** A host that follows the mesh stays closed if its last run was. Its agent adds the mesh's rules. */
    private static Config asLastRun(Config config) {
        boolean closed = !config.isSet(Setting.ACCESS)
                && Stream.of(StateFile.ACCESS, StateFile.SETTINGS)
                        .allMatch(file -> Files.exists(file.in(config.stateDir())));
        return closed ? config.with(Map.of(Setting.ACCESS, "enforce"), Origin.mesh("the last run")) : config;
    }

    /**
     * Reads the settings. If they have a mistake, and the last run enforced access rules, it returns the settings that
     * {@link #keep} has stored. The stored settings have no {@code allow} rule.
     *
     * @param flags the command's flags; only a flag can name another state directory than the service's
     * @param warning gets a text for the user if the stored settings apply
     * @throws ConfigException if a flag is unknown, or if nothing is stored and {@link ConfigReader#atBoot} fails
     */
    public static Config read(List<String> flags, Map<String, String> environment, Consumer<String> warning)
            throws ConfigException {
        try {
            return asLastRun(new ConfigReader().read(flags, environment));
        } catch (ConfigException mistake) {
            Path state = new ConfigReader()
                    .locationWithoutFile(EnumSet.allOf(Setting.class), flags, Map.of())
                    .stateDir();
            // An invalid node name alone is no mistake, because DHCP may name the host later in the boot.
            boolean onlyName =
                    mistake.problems().stream().allMatch(one -> one.setting().equals(Setting.NODE_NAME.key()));
            List<String> stored = ListFile.access(StateDirectory.of(state)).last();
            if (onlyName || stored.isEmpty()) {
                try {
                    return asLastRun(ConfigReader.atBoot(flags, environment));
                } catch (ConfigException unreadable) {
                    return EarlyWorkloads.read(state)
                            .orElseThrow(() -> unreadable)
                            .config();
                }
            }
            warning.accept("using the subnets and the bridge of the last run, because the settings have a mistake: "
                    + mistake.getMessage());
            return ofStored(stored, state);
        }
    }

    static Config ofStored(List<String> flags, Path state) throws ConfigException {
        return ConfigReader.atBoot(
                Stream.concat(
                                flags.stream(),
                                Stream.of(flag(Setting.CONFIG, "/dev/null"), flag(Setting.STATE_DIR, state)))
                        .toList(),
                Map.of());
    }

    static String flag(Setting setting, Object value) {
        return setting.flag() + "=" + value;
    }
}
