package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.cli.admin.Invitation;
import io.onlink.cli.query.AgentCommands;
import io.onlink.cli.query.DoctorChecks;
import io.onlink.control.MeshWide;
import java.io.PrintStream;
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
                .orElseGet(() -> settings(invitation));
        MeshWide.settings(own).forEach((key, value) -> {
            List<String> others = mesh.stream()
                    .filter(line -> line.startsWith(key + "="))
                    .map(line -> line.substring(key.length() + 1))
                    .filter(other -> !other.equals(value))
                    .toList();
            if (!others.isEmpty()) {
                out.println(warning(key, value, String.join(" or ", others)));
            }
        });
    }

    private static String warning(String key, String own, String others) {
        return "warning: the setting " + key + " is " + own + " here, but " + others
                + " on other hosts of the mesh; to change it, run 'onlink set " + key + "=VALUE'";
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
