package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Origin;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.command.client.Answers;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.RunMode;
import io.onlink.core.status.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The settings of a running agent that has flags or variables. No command can change those, so {@code onlink set}
 * prints the agent's new command line. That makes each advice that names {@code set} work for such an agent too.
 *
 * @param running the settings that the agent has reported
 */
record AgentFlags(Answers.Settings running) {
    /** Returns whether the agent has no setting from a file, or has a flag or variable for one of these keys. */
    boolean decideOn(Collection<String> keys) {
        return running.lines().stream().allMatch(Config.Effective::overridesFile)
                || running.lines().stream()
                        .anyMatch(line -> line.overridesFile()
                                && keys.contains(line.setting().key()));
    }

    /** Returns the settings after these changes. A key without values is removed. */
    AgentFlags with(Map<String, List<String>> changes) throws ExitException {
        List<Config.Effective> lines = new ArrayList<>(running.lines());
        for (Map.Entry<String, List<String>> change : changes.entrySet()) {
            Setting setting = HostSettings.setting(change.getKey());
            for (Config.Effective old : running.lines()) {
                if (old.setting() == setting && change.getValue().isEmpty() && !old.isFlag()) {
                    throw ExitException.config(setting.key() + ": the agent has this setting from "
                            + Problem.printable(old.origin().text()) + "; remove it there, and restart the agent");
                }
            }
            lines.removeIf(old -> old.setting() == setting);
            if (!change.getValue().isEmpty()) {
                lines.add(new Config.Effective(
                        setting, String.join(",", change.getValue()), Origin.flag(setting.flag())));
            }
        }
        return new AgentFlags(new Answers.Settings(Optional.empty(), lines));
    }

    /** Checks the values. The errors name no origin, because a new value has none yet. */
    Config config() throws ConfigException {
        try {
            return running.config(Path.of("/dev/null"));
        } catch (ConfigException e) {
            throw e.withoutOriginOf(
                    running.lines().stream().map(line -> line.setting().key()).collect(Collectors.toSet()));
        }
    }

    /** Returns two lines that tell the user how to run the agent with these settings. */
    String advice(RunMode mode) {
        String flags = running.flags().stream().map(Problem::word).collect(Collectors.joining(" "));
        return mode == RunMode.CONTAINER
                ? "Create its container again, with this command after the name of the image:\n    agent " + flags
                : "Stop it with Ctrl-C or SIGTERM, and start it with this command:\n    onlink agent " + flags;
    }
}
