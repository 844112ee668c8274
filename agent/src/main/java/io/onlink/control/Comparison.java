package io.onlink.control;

import io.onlink.base.config.Setting;
import io.onlink.control.Survey.Host;
import io.onlink.core.mesh.Feature;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The shared settings that have several values in the mesh. Both maps lead from a setting's key to its values, and from
 * each value to the names of the hosts. A host that does not report a setting is not listed under that setting.
 *
 * @param differences the settings that should be equal on all hosts
 * @param variations the settings for which a host may have its own value
 * @param named the values that a user has named, with only the hosts on which they are named
 */
record Comparison(
        Map<String, Map<String, List<String>>> differences,
        Map<String, Map<String, List<String>>> variations,
        Map<String, Map<String, List<String>>> named) {

    /** Hosts with equal settings share one map, so a large mesh has few of these groups. */
    private record Group(Map<String, String> settings, Set<String> defaults, String version, List<String> hosts) {}

    static Comparison of(Survey survey) {
        Map<String, Map<String, List<String>>> all = new HashMap<>();
        Comparison result = new Comparison(new TreeMap<>(), new TreeMap<>(), new HashMap<>());
        Map<String, String> defaultOfVersion = new HashMap<>();
        Set<String> varyingDefaults = new HashSet<>();
        for (Group group : groups(survey)) {
            group.settings.forEach((key, value) -> {
                hostsWith(all, key, value).addAll(group.hosts);
                if (!group.defaults.contains(key)) {
                    hostsWith(result.named, key, value).addAll(group.hosts);
                } else if (!defaultOfVersion
                        .computeIfAbsent(key + " " + group.version, any -> value)
                        .equals(value)) {
                    varyingDefaults.add(key);
                }
            });
        }
        all.forEach((key, values) -> {
            // If only the defaults of two versions differ, the upgrade ends that by itself.
            if (values.size() > 1 && (result.named.containsKey(key) || varyingDefaults.contains(key))) {
                values.values().forEach(Collections::sort);
                (Setting.mayVary(key) ? result.variations : result.differences).put(key, new TreeMap<>(values));
            }
        });
        return result;
    }

    private static List<Group> groups(Survey survey) {
        List<Group> groups = new ArrayList<>();
        IdentityHashMap<Map<String, String>, Map<String, Group>> bySettings = new IdentityHashMap<>();
        for (Host host : survey.withSubnets()) {
            String version = host.member().version();
            Report report = host.report().orElse(null);
            // Gossip tells this setting even without a report, but not whether it is named. In 0.8.0, the default is
            // off.
            String encrypt = Setting.ENCRYPT.key();
            boolean isDefault = (report == null || !report.settings().containsKey(encrypt))
                    ? host.encrypt()
                            .equals(host.member().features().contains(Feature.PLAIN_IN_PRIVATE) ? "auto" : "off")
                    : report.defaults().contains(encrypt);
            groups.add(new Group(
                    Map.of(encrypt, host.encrypt()),
                    isDefault ? Set.of(encrypt) : Set.of(),
                    version,
                    List.of(host.name())));
            if (report != null) {
                bySettings
                        .computeIfAbsent(report.settings(), any -> new HashMap<>())
                        .computeIfAbsent(version, any -> {
                            groups.add(groupOf(report, version));
                            return groups.get(groups.size() - 1);
                        })
                        .hosts
                        .add(host.name());
            }
        }
        return groups;
    }

    private static Group groupOf(Report report, String version) {
        Map<String, String> settings = withDefaults(report.settings());
        settings.remove(Setting.ENCRYPT.key());
        settings.remove(Report.TOKENS);
        settings.remove(Report.OWN_SETTINGS);
        Set<String> defaults = new HashSet<>(report.defaults());
        if (!report.settings().containsKey(Setting.SHARED_RULES.key())) {
            defaults.add(Setting.SHARED_RULES.key());
        }
        return new Group(settings, defaults, version, new ArrayList<>());
    }

    /**
     * Returns a hash from 0 to 2^32 - 1 for each reported setting that should be equal on all hosts. Prometheus
     * compares the hashes of agents with different versions, so the function must not change.
     */
    static Map<String, Long> hashes(Map<String, String> reported) {
        Map<String, Long> hashes = new HashMap<>();
        withDefaults(reported).forEach((key, value) -> {
            if (Setting.ofKey(key).isPresent() && !Setting.mayVary(key)) {
                hashes.put(key, Integer.toUnsignedLong(value.hashCode()));
            }
        });
        // The alert needs to know which host is behind, so this value is the number of the change.
        String change = reported.getOrDefault(Report.MESH_SETTINGS, "").replaceAll("[^0-9]", "");
        hashes.compute(Report.MESH_SETTINGS, (key, hash) -> change.isEmpty() ? null : Long.valueOf(change));
        return hashes;
    }

    /** Returns how to end the difference in a setting. The result is empty if other lines or commands do that job. */
    List<String> fixes(String key) {
        Map<String, List<String>> values = differences.getOrDefault(key, Map.of());
        Setting setting = Setting.ofKey(key).orElse(null);
        if (setting == null) {
            return List.of();
        } else if (setting == Setting.SHARED_RULES || setting == Setting.ACCESS || setting == Setting.ALLOW) {
            String copy = "on a host with the right access rules, run 'onlink set shared-rules=true',"
                    + " and then the line that it prints";
            // That line copies only the settings that its host has.
            return setting != Setting.SHARED_RULES && values.containsKey(setting.defaultText())
                    ? List.of(
                            copy,
                            "if " + key + "=" + setting.defaultText() + " is right, run 'onlink unset " + key
                                    + "' on the other hosts")
                    : List.of(copy);
        } else if (setting == Setting.AUTHORITY) {
            return List.of("give these hosts the same file authority.pub, and restart their agents");
        }
        // A value that a user has chosen wins over any number of defaults, but not over a value of the mesh.
        Map<String, List<String>> chosen = named.getOrDefault(key, Map.of());
        boolean fromMesh =
                (setting == Setting.ENCRYPT && values.containsKey("require") && !chosen.containsKey("require"))
                        || (setting == Setting.SERVICE_HOSTS
                                && values.keySet().stream()
                                        .anyMatch(value -> !value.equals("none") && !chosen.containsKey(value)));
        if (fromMesh) {
            List<String> naming = chosen.values().stream().flatMap(List::stream).toList();
            return naming.isEmpty()
                    ? List.of()
                    : List.of("to follow the mesh, run on " + Problem.some(naming) + ": onlink unset " + key);
        }
        if (chosen.isEmpty()) {
            return List.of(
                    setting == Setting.OVERLAY_CIDR
                            ? "the subnets lie in different ranges; correct a wrong subnet, or name all ranges in"
                                    + " overlay-cidr on all hosts"
                            : "the default of " + key + " depends on other settings; name one value on all hosts");
        }
        Map.Entry<String, List<String>> usual = Collections.max(
                chosen.entrySet(), Comparator.comparingInt(one -> one.getValue().size()));
        if (2 * usual.getValue().size()
                <= chosen.values().stream().mapToInt(List::size).sum()) {
            return List.of("no value of " + key
                    + " has a majority; choose one, and give it to 'onlink set' on the hosts" + " that lack it");
        }
        if (setting == Setting.ENCRYPT
                && !usual.getKey().equals("require")
                && (values.containsKey("off") || values.containsKey("auto"))) {
            return List.of(); // That fix could put plain text on a public path.
        }
        String model = Collections.min(usual.getValue());
        String others = Problem.some(values.entrySet().stream()
                .filter(one -> !one.getKey().equals(usual.getKey()))
                .flatMap(one -> one.getValue().stream())
                .toList());
        Optional<String> assignment = MeshWide.assignment(key, usual.getKey());
        if (assignment.isEmpty()) {
            return List.of("'onlink config " + key + "' on " + model + " shows its value; give that to 'onlink set' on "
                    + others);
        }
        return List.of("to use the value of " + model + ", run on " + others + ": onlink set "
                + Problem.word(assignment.get()));
    }

    /** Agents leave out {@code shared-rules} while they do not share their rules. */
    private static Map<String, String> withDefaults(Map<String, String> reported) {
        Map<String, String> settings = new HashMap<>(reported);
        settings.putIfAbsent(Setting.SHARED_RULES.key(), "false");
        return settings;
    }

    private static List<String> hostsWith(Map<String, Map<String, List<String>>> all, String setting, String value) {
        return all.computeIfAbsent(setting, any -> new HashMap<>()).computeIfAbsent(value, any -> new ArrayList<>());
    }
}
