package io.onlink.control;

import io.onlink.base.config.Setting;
import io.onlink.control.Survey.Host;
import io.onlink.core.status.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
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

    /** Returns the lists of names to which a host with these reported settings belongs, except the list for encrypt. */
    private static List<List<String>> listsFor(
            Map<String, Map<String, List<String>>> all, Map<String, String> reported) {
        Map<String, String> settings = new HashMap<>(reported);
        settings.remove(Setting.ENCRYPT.key());
        settings.remove(Report.TOKENS);
        // Agents of all versions leave this setting out while they do not share their rules.
        settings.putIfAbsent(Setting.SHARED_RULES.key(), "false");
        return settings.entrySet().stream()
                .map(one -> hostsWith(all, one.getKey(), one.getValue()))
                .toList();
    }

    private static List<String> hostsWith(Map<String, Map<String, List<String>>> all, String setting, String value) {
        return all.computeIfAbsent(setting, any -> new HashMap<>()).computeIfAbsent(value, any -> new ArrayList<>());
    }
}
