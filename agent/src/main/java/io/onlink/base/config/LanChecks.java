package io.onlink.base.config;

import io.onlink.base.inet.Prefix;
import java.util.Optional;

/** Finds values of {@code lan} and {@code accept-lans} that contradict other settings. */
final class LanChecks {
    private LanChecks() {}

    static void check(Config config, Values values) {
        for (Prefix lan : config.lans()) {
            problem(config, values, lan).ifPresent(text -> values.problem(Setting.LAN, lan + " " + text));
        }
        if (!config.lans().isEmpty() && config.subnets().size() + config.lans().size() > Config.MAX_SUBNETS_WITH_IPV6) {
            values.problem(
                    Setting.LAN,
                    "and subnet have more than " + Config.MAX_SUBNETS_WITH_IPV6
                            + " values together; combine some into shorter prefixes");
        }
        // Address translation tells packets for a LAN by the link that they leave through.
        if (config.carriers().direct() == CarrierSettings.Direct.AUTO
                && !config.acceptLans().isEmpty()) {
            values.problem(Setting.ACCEPT_LANS, "needs a tunnel to each gateway; set direct to off");
        }
    }

    private static Optional<String> problem(Config config, Values values, Prefix lan) {
        if (!lan.base().isUnicast() || !lan.last().isUnicast()) {
            return Optional.of("contains addresses that cannot be routed");
        }
        if (config.lans().stream().anyMatch(other -> !other.equals(lan) && other.contains(lan))) {
            return Optional.of("is inside another value; remove it");
        }
        if (!values.valid(Setting.OVERLAY_CIDR, Setting.SUBNET)) {
            return Optional.empty();
        }
        if (config.overlay().stream().anyMatch(lan::overlaps)) {
            return Optional.of("overlaps overlay-cidr; set that to a prefix that only the subnets of this mesh use");
        }
        return config.has(lan.family())
                ? Optional.empty()
                : Optional.of("needs an " + lan.family() + " subnet on this host");
    }
}
