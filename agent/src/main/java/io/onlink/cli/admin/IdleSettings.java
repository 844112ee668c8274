package io.onlink.cli.admin;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import java.util.ArrayList;
import java.util.List;

/** Finds the settings that the user has named, but that have no effect because of other settings. */
final class IdleSettings {
    private final Config config;
    private final List<String> found = new ArrayList<>();

    private IdleSettings(Config config) {
        this.config = config;
    }

    /** Returns a sentence for each such setting. */
    static List<String> of(Config config) {
        IdleSettings idle = new IdleSettings(config);
        boolean required = config.encrypt() == Config.Encrypt.REQUIRE;
        idle.check(Setting.MASS_DEPARTURE_SHARE, "(?!100$).*", true, "unless it is 100");
        for (Setting fallback : List.of(Setting.WIREGUARD, Setting.RELAY)) {
            idle.check(fallback, "auto|repair", !config.probe(), "with probe: false");
            idle.check(fallback, "auto|repair", config.guard() == Config.PacketGuard.TC, "with guard: tc");
        }
        idle.check(Setting.PATH_MTU, "true", !config.probe(), "with probe: false");
        idle.check(
                Setting.RELAY_LIMIT, ".*", config.carriers().relay() == CarrierSettings.Relay.OFF, "with relay: off");
        idle.check(Setting.DIRECT, "auto", required, "with encrypt: require");
        idle.check(Setting.UDP, "always", required, "with encrypt: require");
        idle.check(
                Setting.FAST_PATH,
                "true",
                config.bridge().isEmpty() || !config.masquerade(),
                "without bridge and masquerade");
        idle.check(Setting.SERVICE_HOSTS, "(?!none$).+", config.authority().isEmpty(), "without an authority");
        idle.check(Setting.ALLOW, "(?!none$).+", config.access() == Config.AccessMode.OFF, "with access: off");
        return idle.found;
    }

    private void check(Setting setting, String values, boolean isIdle, String why) {
        if (isIdle && config.isSet(setting) && config.text(setting).matches(values)) {
            found.add(setting.key() + ": " + config.text(setting) + " has no effect " + why);
        }
    }
}
