package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.cli.admin.Invitation;
import io.onlink.cli.query.AgentCommands;
import io.onlink.cli.query.DoctorChecks;
import io.onlink.control.MeshWide;
import io.onlink.core.status.Problem;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Names the settings in which this host differs from the mesh that it joins. */
final class Differences {
    private Differences() {}

    /** Compares with the members if they answer, because a stored invitation may be out of date. Otherwise it compares with the invitation. */
    static void print(Config own, Invitation invitation, PrintStream out) {
        List<String> mesh = DoctorChecks.ask(own, "/v1/shared")
                .filter(reply ->
                        reply.status() == AgentCommands.OK && !reply.body().isBlank())
                .map(reply -> reply.body().lines().toList())
                .orElse(List.of());
        lines(MeshWide.settings(own), mesh.isEmpty() ? settings(invitation) : mesh, !mesh.isEmpty())
                .forEach(out::println);
    }

    /**
     * A warning for each setting in which most others have one other value, and one command for all of those.
     *
     * @param mesh a line {@code KEY=VALUE} for each other host and key
     * @param asked whether the lines come from members, and not from the invitation
     */
    static List<String> lines(Map<String, String> own, List<String> mesh, boolean asked) {
        List<String> lines = new ArrayList<>();
        List<String> words = new ArrayList<>();
        own.forEach((key, value) -> {
            List<String> others = mesh.stream()
                    .filter(line -> line.startsWith(key + "="))
                    .map(line -> line.substring(key.length() + 1))
                    .toList();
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
        if (!words.isEmpty()) {
            lines.add("To use those values here, run: onlink set " + String.join(" ", words));
        }
        return lines;
    }

    private static List<String> settings(Invitation invitation) {
        List<String> flags =
                invitation.settings().stream().map(setting -> "--" + setting).toList();
        Map<String, String> defaults = Map.of(
                Setting.CONFIG.variable(),
                "/dev/null",
                Setting.ACCEPT_KEYS.variable(),
                "true",
                Setting.NODE_NAME.variable(),
                "any",
                Setting.SUBNET.variable(),
                invitation.values(Setting.OVERLAY_CIDR).isEmpty() ? "10.42.1.0/24" : "auto");
        try {
            return MeshWide.settings(new ConfigReader().read(flags, defaults)).entrySet().stream()
                    .map(one -> one.getKey() + "=" + one.getValue())
                    .toList();
        } catch (ConfigException e) {
            // The invitation is valid only with the user's flags.
            return List.of();
        }
    }
}
