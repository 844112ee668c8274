package io.onlink.control;

import io.onlink.base.config.Config;
import io.onlink.base.config.Listen;
import io.onlink.base.config.Scope;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.status.Report;
import io.onlink.feature.grants.Authority;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings and keys that hosts share, in the form in which {@code onlink members} compares them. */
public final class MeshWide {

    private MeshWide() {}

    /**
     * Returns the shared settings by their keys. The result lacks {@code authority}, because only the agent has read
     * the keys in that file. It has {@code shared-rules} and the access rules only if hosts share the rules.
     */
    public static Map<String, String> settings(Config config) {
        Map<String, String> values = new LinkedHashMap<>();
        Stream<Setting> compared = Scope.COMPARED
                .settings()
                .filter(setting -> setting != Setting.AUTHORITY && setting != Setting.SHARED_RULES);
        // Each host has another subnet, so only the size of automatic subnets is compared.
        Stream<Setting> varying = Stream.of(Setting.values())
                .filter(setting -> setting.mayVary())
                .filter(setting ->
                        setting != Setting.SUBNET || config.autoSubnet().isPresent());
        Stream.of(compared, config.sharedRules().stream(), varying)
                .flatMap(settings -> settings)
                .forEach(setting -> values.put(setting.key(), unordered(meaning(config, setting))));
        return values;
    }

    /** Returns the keys of the settings that are not named on this host. */
    public static Set<String> defaults(Config config) {
        return Stream.of(Setting.values())
                .filter(setting -> !config.isSet(setting))
                .map(Setting::key)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns one text for all spellings of a value, so that hosts do not differ only in their spelling. */
    private static String meaning(Config config, Setting setting) {
        return switch (setting) {
            case OVERLAY_CIDR -> joined(config.overlay());
            case ACCEPT_LANS -> joined(config.acceptLans());
            case SERVICE_HOSTS -> joined(config.serviceHosts());
            case SUBNET -> subnetSizes(config);
            case TOS -> tos(config.carriers().header().orElse(OuterHeader.DEFAULT));
            case HTTP -> httpPort(config);
            default -> config.text(setting);
        };
    }

    private static String joined(List<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    /** Names only the sizes that are not the default. */
    private static String subnetSizes(Config config) {
        PrefixLengths lengths = config.autoSubnet().orElseThrow();
        List<String> sizes = Stream.of(Family.values())
                .filter(family -> lengths.of(family) != Config.AUTO_LENGTHS.of(family))
                .map(family -> "auto/" + lengths.of(family))
                .toList();
        return sizes.isEmpty() ? "auto" : joined(sizes);
    }

    private static String tos(OuterHeader header) {
        return header.tos() == 1 ? "inherit" : "0x%02x".formatted(header.tos());
    }

    /** Each host has another address, so only the port that others can reach is compared. */
    private static String httpPort(Config config) {
        return config.http()
                .filter(listen -> listen.address()
                        .filter(address -> address.isLoopback() || isInMesh(address, config))
                        .isEmpty())
                .map(listen -> "node-ip:" + listen.port())
                .orElse("local");
    }

    private static boolean isInMesh(Ipv4 address, Config config) {
        return (config.overlayUnreachable() ? config.overlay() : config.subnets())
                .stream().anyMatch(prefix -> prefix.contains(address));
    }

    /** The argument of {@code onlink set} that leads to a value of {@link #settings}. Empty for a list that was cut. */
    public static Optional<String> assignment(String key, String value) {
        boolean local = key.equals(Setting.HTTP.key()) && value.equals("local");
        return Optional.of(key + "=" + (local ? "127.0.0.1:" + Listen.METRICS.port() : value))
                .filter(word -> !word.contains(" "));
    }

    /** The settings and the fingerprints of the keys. The order of the mesh keys counts, because the first one encrypts. */
    public static Map<String, String> of(Config config, Keyring keys, Optional<Authority> authority) {
        Map<String, String> values = settings(config);
        values.put(
                Setting.AUTHORITY.key(),
                unordered(
                        String.join(",", authority.map(Authority::fingerprints).orElse(List.of()))));
        values.put("mesh keys", keys.secret() ? String.join(",", keys.fingerprints()) : "none");
        return values;
    }

    /** A long list ends with its hash, so that a difference in the part that is left out shows too. */
    private static String unordered(String list) {
        String sorted = Stream.of(list.split(",", -1)).sorted().distinct().collect(Collectors.joining(","));
        if (sorted.length() <= Report.MAX_TEXT) {
            return sorted.isEmpty() ? "none" : sorted;
        }
        return Report.clipped(sorted, Report.MAX_TEXT / 2) + " (hash " + Integer.toHexString(sorted.hashCode()) + ")";
    }
}
