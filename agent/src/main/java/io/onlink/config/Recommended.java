package io.onlink.config;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The settings of a new mesh, as {@code onlink init} and the example file have them. They are no defaults, because that would change existing meshes. */
final class Recommended {
    static final Map<Setting, String> VALUES = new EnumMap<>(Map.of(
            Setting.SUBNET,
            "auto",
            Setting.OVERLAY_CIDR,
            "10.50.0.0/16",
            Setting.OVERLAY_UNREACHABLE,
            "true",
            Setting.ACCEPT_KEYS,
            "true",
            Setting.BRIDGE,
            "mybr0",
            Setting.MASQUERADE,
            "true",
            Setting.FORWARD_RULES,
            "true",
            Setting.WIREGUARD,
            "auto",
            Setting.RELAY,
            "auto"));

    private Recommended() {}

    /** The lines that a host with seeds and without a subnet lacks, for people; empty for other hosts. */
    static String missingLines(Config config) {
        if (config.isSet(Setting.SUBNET) || config.seeds().isEmpty() || config.kubernetes()) {
            return "";
        }
        return VALUES.entrySet().stream()
                .filter(line -> !config.isSet(line.getKey()))
                .map(line -> "\n" + line.getKey().key() + ": " + line.getValue())
                .collect(Collectors.joining(
                        "",
                        "For a mesh like that of 'onlink init', add these lines to the settings file of every host. No other network may use overlay-cidr.",
                        ""));
    }
}
