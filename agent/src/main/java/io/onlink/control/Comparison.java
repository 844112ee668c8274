package io.onlink.control;

import io.onlink.base.config.Setting;
import io.onlink.control.Survey.Host;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The shared settings that have several values in the mesh. Both maps lead from a setting's key to its values, and from
 * each value to the names of the hosts. A host that does not report a setting is not listed under that setting.
 *
 * @param differences the settings that should be equal on all hosts
 * @param variations the settings for which a host may have its own value
 */
record Comparison(
        Map<String, Map<String, List<String>>> differences, Map<String, Map<String, List<String>>> variations) {

    static Comparison of(Survey survey) {
        Map<String, Map<String, List<String>>> all = new HashMap<>();
        // Hosts with equal settings share one map, so a large mesh has few maps to read.
        IdentityHashMap<Map<String, String>, List<List<String>>> listsOfMap = new IdentityHashMap<>();
        for (Host host : survey.withSubnets()) {
            hostsWith(all, Setting.ENCRYPT.key(), host.encrypt()).add(host.name());
            host.report()
                    .ifPresent(report -> listsOfMap
                            .computeIfAbsent(report.settings(), settings -> listsFor(all, settings))
                            .forEach(names -> names.add(host.name())));
        }
        Comparison result = new Comparison(new TreeMap<>(), new TreeMap<>());
        all.forEach((setting, values) -> {
            if (values.size() > 1) {
                (Setting.mayVary(setting) ? result.variations : result.differences).put(setting, new TreeMap<>(values));
            }
        });
        return result;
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
        return hashes;
    }

    /** Returns how to end the difference in a setting. The result is empty if other lines or commands do that job. */
    List<String> fixes(String key) {
        Map<String, List<String>> values = differences.getOrDefault(key, Map.of());
        Setting setting = Setting.ofKey(key).orElse(null);
        if (setting == null || (setting == Setting.ENCRYPT && values.containsKey("off"))) {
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
        Map.Entry<String, List<String>> usual = Collections.max(
                values.entrySet(), Comparator.comparingInt(one -> one.getValue().size()));
        if (2 * usual.getValue().size()
                <= values.values().stream().mapToInt(List::size).sum()) {
            return List.of("no value of " + key
                    + " has a majority; choose one, and give it to 'onlink set' on the hosts" + " that lack it");
        }
        String model = usual.getValue().get(0);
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

    /** Returns the lists of names to which a host with these reported settings belongs, except the list for encrypt. */
    private static List<List<String>> listsFor(
            Map<String, Map<String, List<String>>> all, Map<String, String> reported) {
        Map<String, String> settings = withDefaults(reported);
        settings.remove(Setting.ENCRYPT.key());
        settings.remove(Report.TOKENS);
        return settings.entrySet().stream()
                .map(one -> hostsWith(all, one.getKey(), one.getValue()))
                .toList();
    }

    private static List<String> hostsWith(Map<String, Map<String, List<String>>> all, String setting, String value) {
        return all.computeIfAbsent(setting, any -> new HashMap<>()).computeIfAbsent(value, any -> new ArrayList<>());
    }
}
