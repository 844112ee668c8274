package io.onlink.control;

import io.onlink.base.config.Config;
import io.onlink.base.config.Scope;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.grant.Authority;
import io.onlink.core.status.Report;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What should be equal on all hosts, in the form in which {@code onlink members} compares it. */
public final class MeshWide {

    private MeshWide() {}

    /** By the keys of the settings. */
    public static Map<String, String> settings(Config config) {
        Map<String, String> values = new LinkedHashMap<>();
        // Reports of all versions have the switches after the other values, and then the two settings below.
        Scope.COMPARED
                .settings()
                .filter(setting -> setting != Setting.OVERLAY_CIDR && setting != Setting.HTTP)
                .sorted(Comparator.comparing(Setting::isBoolean))
                .forEach(setting -> values.put(setting.key(), unordered(config.text(setting))));
        values.put(
                Setting.OVERLAY_CIDR.key(),
                unordered(config.overlay().stream().map(Prefix::toString).collect(Collectors.joining(","))));
        // Each host has another address, so only the port that others can reach is compared.
        values.put(
                Setting.HTTP.key(),
                config.http()
                        .filter(listen ->
                                listen.address().filter(Ipv4::isLoopback).isEmpty())
                        .map(listen -> "node-ip:" + listen.port())
                        .orElse("local"));
        config.sharedRules().forEach(setting -> values.put(setting.key(), unordered(config.text(setting))));
        return values;
    }

    /** The argument of {@code onlink set} that leads to a value of {@link #settings}. Empty for a list that was cut. */
    public static Optional<String> assignment(String key, String value) {
        boolean local = key.equals(Setting.HTTP.key()) && value.equals("local");
        return Optional.of(key + "=" + (local ? Setting.HTTP.defaultText() : value))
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
