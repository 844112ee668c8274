package io.onlink.feature.report;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.LiveConfig;
import io.onlink.extension.Subsystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Notes that the settings file has other values than the running agent. */
public record SettingsReport(LiveConfig settings) implements Subsystem {
    @Override
    public void describe(NodeStatus.Builder to) {
        Config config = settings.get();
        String file = config.text(Setting.CONFIG);
        if (!to.isThorough() || config.kubernetes() || !Files.isRegularFile(Path.of(file))) {
            return;
        }
        if (!Files.isReadable(Path.of(file))) {
            to.problem(Code.SETTINGS
                    .note("the agent may not read " + file + " now, so its next start will fail")
                    .run("the file has no secret, so run", "chmod a+r " + Problem.word(file)));
            return;
        }
        try {
            Config now = settings.reread();
            List<Setting> edited = config.differences(now);
            if (!edited.isEmpty()) {
                to.problem(Code.SETTINGS_EDITED
                        .note(file + " was edited after the agent's start: "
                                + Problem.some(edited.stream().map(Setting::key).toList()))
                        .run("to check and apply the file", command(edited, now)));
            }
        } catch (ConfigException e) {
            to.problem(Code.SETTINGS_EDITED
                    .note(file + " now has a mistake, so the agent's next start will fail")
                    .run("to see it", "onlink config"));
        }
    }

    /** Either command applies the whole file. */
    private static String command(List<Setting> edited, Config now) {
        String values = edited.stream()
                .filter(now::isSet)
                .map(setting -> " " + Problem.word(setting.key() + "=" + now.text(setting)))
                .collect(Collectors.joining());
        return values.isEmpty() ? "onlink unset " + edited.get(0).key() : "onlink set" + values;
    }
}
