package io.onlink.extension;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Holds the settings of a running agent. The values of {@code onlink set --all} and this host's own value of
 * {@code encrypt} can change without a restart. It is thread-safe.
 */
public final class LiveConfig {
    private static final List<Setting> CHANGEABLE = List.of(Setting.ENCRYPT);

    private volatile Config own;
    private UnaryOperator<Config> mesh = UnaryOperator.identity();
    private volatile Config config;

    public LiveConfig(Config first) {
        this.own = first;
        this.config = first;
    }

    /** Returns whether an agent can go from one of these settings to the other without a restart. */
    public static boolean needsNoRestart(Config before, Config after) {
        return CHANGEABLE.containsAll(before.differences(after));
    }

    /** Returns the settings in force. It returns the same object until they change. */
    public Config get() {
        return config;
    }

    /** Returns the settings without the values of the mesh. */
    public Config own() {
        return own;
    }

    /** Takes the function that adds the mesh's present values to this host's own settings. */
    public synchronized void followMesh(UnaryOperator<Config> values) {
        mesh = values;
        config = mesh.apply(own);
    }

    /** Returns the settings that a restart would have: those of the file, and this run's flags and variables. */
    public Config reread() throws ConfigException {
        List<Config.Effective> fixed = config.effective().stream()
                .filter(line -> line.overridesFile() && line.setting() != Setting.CONFIG)
                .toList();
        Stream<String> flags = fixed.stream()
                .filter(Config.Effective::isFlag)
                .map(line -> line.setting().flag() + "=" + line.value());
        return new ConfigReader()
                .read(
                        Stream.concat(Stream.of(Setting.CONFIG.flag() + "=" + config.text(Setting.CONFIG)), flags)
                                .toList(),
                        Config.Effective.variables(fixed.stream().filter(line -> !line.isFlag())));
    }

    /**
     * Takes the settings file's present values. Returns false, and changes nothing, if they need a restart or are not
     * {@code acceptable}. A default that would now be another one needs a restart too.
     */
    public synchronized boolean followFile(Predicate<Config> acceptable) throws ConfigException {
        Config next = reread();
        boolean sameValues = Stream.of(Setting.values())
                .allMatch(setting ->
                        CHANGEABLE.contains(setting) || own.text(setting).equals(next.text(setting)));
        if (!sameValues || !needsNoRestart(config, next) || !acceptable.test(next)) {
            return false;
        }
        own = next;
        config = mesh.apply(next);
        return true;
    }
}
