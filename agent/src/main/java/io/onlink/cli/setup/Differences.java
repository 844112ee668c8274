package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.cli.admin.Invitation;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentClient;
import io.onlink.control.MeshWide;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.meshsettings.command.SettingsClient;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Tells the user of {@code onlink join} in which mesh-wide settings this host differs from the other hosts. Hosts with different
 * values still connect, so nobody would notice the difference otherwise.
 */
final class Differences {
    private Differences() {}

    /** Compares with the members if they answer, because a stored invitation may be out of date. Otherwise it compares with the invitation. */
    static void print(Config own, Invitation invitation, PrintStream out) {
        Map<String, List<String>> mesh = AgentClient.at(own.location()).settingsOfMembers();
        Map<String, String> values = MeshWide.settings(SettingsClient.withMesh(own));
        values.putIfAbsent(Setting.SHARED_RULES.key(), "false");
        List<String> lines =
                lines(values, mesh.isEmpty() ? settings(invitation) : mesh, !mesh.isEmpty(), sharedRules(invitation));
        lines.forEach(out::println);
        AgentClient.at(own.location()).problems().stream()
                .filter(problem -> problem.code() == Code.MESH_SETTINGS && problem.isNote())
                .forEach(problem -> out.println("note: " + problem));
    }

    /** Returns the arguments for the inviter's rules. A new host has counted nothing, so they need --force. */
    private static List<String> sharedRules(Invitation invitation) {
        List<String> words = new ArrayList<>();
        for (Setting setting : List.of(Setting.ACCESS, Setting.ALLOW)) {
            if (!invitation.values(setting).isEmpty()) {
                words.add(Problem.word(setting.key() + "=" + String.join(",", invitation.values(setting))));
            }
        }
        words.addAll(
                invitation.values(Setting.ACCESS).contains("enforce") ? List.of(Options.ANYWAY.name()) : List.of());
        return words;
    }

    /**
     * A warning for each setting in which most others have one other value, and one command for all of those. Settings
     * that may vary between hosts get no line.
     *
     * @param mesh for each key, the values of the other hosts
     * @param asked whether the values come from members, and not from the invitation
     * @param rules what the command needs besides {@code shared-rules=true}, which alone would copy no rule
     */
    static List<String> lines(
            Map<String, String> own, Map<String, List<String>> mesh, boolean asked, List<String> rules) {
        List<String> lines = new ArrayList<>();
        List<String> words = new ArrayList<>();
        own.forEach((key, value) -> {
            if (Setting.mayVary(key)) {
                return;
            }
            List<String> others = mesh.getOrDefault(key, List.of());
            String usual = others.stream()
                    .filter(other -> 2 * Collections.frequency(others, other) > others.size())
                    .findFirst()
                    .orElse(value);
            if (!usual.equals(value)) {
                lines.add("warning: the setting " + key + " is " + value + " here, but " + usual
                        + (asked ? " on most hosts that were asked" : " in the invitation"));
                MeshWide.assignment(key, usual).map(Problem::word).ifPresent(words::add);
            } else if (!others.stream().allMatch(value::equals)) {
                lines.add(
                        "note: the other hosts differ in the setting " + key + "; 'onlink members' shows their values");
            }
        });
        if (words.contains(Setting.SHARED_RULES.key() + "=true")) {
            words.addAll(rules);
        }
        if (!words.isEmpty()) {
            lines.add("To use those values here, run: onlink set " + String.join(" ", words));
        }
        return lines;
    }

    private static Map<String, List<String>> settings(Invitation invitation) {
        List<String> flags =
                invitation.settings().stream().map(setting -> "--" + setting).toList();
        Map<String, String> defaults = Map.of(
                Setting.CONFIG.variable(),
                "/dev/null",
                Setting.NODE_NAME.variable(),
                "any",
                Setting.SUBNET.variable(),
                invitation.values(Setting.OVERLAY_CIDR).isEmpty() ? "10.42.1.0/24" : "auto");
        try {
            return MeshWide.settings(new ConfigReader().read(flags, defaults)).entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, one -> List.of(one.getValue())));
        } catch (ConfigException e) {
            // The invitation is valid only with the user's flags.
            return Map.of();
        }
    }
}
