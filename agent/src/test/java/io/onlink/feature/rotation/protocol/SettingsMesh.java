package io.onlink.feature.rotation.protocol;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Setting;
import io.onlink.core.status.JobLines;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.meshsettings.MeshValues;
import io.onlink.feature.meshsettings.ModelSettings;
import io.onlink.feature.meshsettings.SettingsChange;
import io.onlink.feature.meshsettings.SettingsLine;
import io.onlink.feature.meshsettings.SettingsPage;
import io.onlink.feature.meshsettings.SettingsState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the mesh's settings to the hosts of a {@link ModelMesh}. */
final class SettingsMesh {
    private static final Map<String, Config> CONFIGS = new HashMap<>();

    final ModelMesh mesh;

    /** The flags of each host, for its next start. */
    final Map<ModelHost, String> flags = new HashMap<>();

    private final Map<ModelHost, ModelSettings> agents = new HashMap<>();
    private final Map<ModelHost, List<String>> files = new HashMap<>();

    /** A run of {@code onlink set --all}. Its status is negative until it ends. */
    static final class Command {
        int status = -1;
        String output = "";
    }

    SettingsMesh(long seed, int size, Optional<Authority> authority, boolean gossips) {
        mesh = new ModelMesh(seed, 0, authority, gossips);
        mesh.passengers = this::start;
        mesh.check = () -> agents.forEach((host, agent) -> agent.keysChanged(host.keyring()));
        for (int i = 0; i < size; i++) {
            mesh.join(mesh.firstKey);
        }
        mesh.hosts.forEach(host -> host.claim = host.claim.featuring(of(host).pass()));
        mesh.hosts.forEach(ModelHost::look);
    }

    private Passenger start(ModelHost host) {
        Config own = CONFIGS.computeIfAbsent(flags.getOrDefault(host, ""), SettingsMesh::config);
        Runnable pass = () -> mesh.after(Duration.ofMillis(20), () -> {
            host.claim = host.claim.featuring(of(host).pass());
            host.spread();
        });
        ModelSettings agent = new ModelSettings(
                own, files.computeIfAbsent(host, any -> new ArrayList<>()), host.keyring(), mesh.authority, pass);
        agents.put(host, agent);
        pass.run();
        return agent.orders;
    }

    private static Config config(String flags) {
        try {
            return FreshHost.reader()
                    .read(
                            List.of(("--node-name=x --subnet=10.42.1.0/24 " + flags)
                                    .strip()
                                    .split(" ", -1)),
                            Map.of());
        } catch (ConfigException e) {
            throw new AssertionError(e);
        }
    }

    ModelSettings of(ModelHost host) {
        return agents.get(host);
    }

    ModelHost host(int number) {
        return mesh.hosts.get(number);
    }

    /** Starts a command that adds a rule, and enforces the rules. */
    Command allow(ModelHost host, String rule, SettingsChange.Mode mode) {
        MeshValues values = of(host).state().values();
        List<String> rules = Stream.concat(values.get(Setting.ALLOW).stream(), Stream.of(rule))
                .toList();
        return set(host, values.with(Setting.ACCESS, List.of("enforce")).with(Setting.ALLOW, rules), mode);
    }

    Command set(ModelHost host, MeshValues values, SettingsChange.Mode mode) {
        SettingsState state = of(host).state();
        return issue(host, state, state.draft(values), mode);
    }

    /** Runs both jobs. The signature between them takes up to a second. */
    Command issue(ModelHost host, SettingsState state, SettingsLine draft, SettingsChange.Mode mode) {
        Command command = new Command();
        String check = SettingsPage.check(state, draft.signed(host.approve.apply(draft.draftStatement())), mode);
        String issue = SettingsPage.issue(draft.signed(host.approve.apply(draft.statement())), mode);
        Runnable done = () -> command.status = 0;
        Runnable second =
                () -> mesh.after(Duration.ofMillis(mesh.random.nextInt(1000)), () -> run(host, issue, command, done));
        run(host, check, command, mode == SettingsChange.Mode.DRY ? done : second);
        return command;
    }

    void run(ModelHost host, String job, Command command, Runnable then) {
        await(host.job(of(host).job(job)), command, then);
    }

    private void await(Transcript job, Command command, Runnable then) {
        Transcript.Part part = job.from(0);
        if (!part.ended()) {
            mesh.after(Duration.ofMillis(50), () -> await(job, command, then));
            return;
        }
        part.lines().forEach(line -> command.output += line.substring(1) + "\n");
        if (part.lines().stream().anyMatch(line -> line.charAt(0) == JobLines.ERROR)) {
            command.status = 1;
        } else {
            then.run();
        }
    }

    /** Lets time pass until the command has ended, and returns it. */
    Command ended(Command command) {
        for (int step = 0; step < 1200 && command.status < 0; step++) {
            mesh.run(Duration.ofMillis(100));
        }
        return command;
    }

    /** Returns the different lines of the running hosts. */
    Set<Optional<SettingsLine>> lines() {
        return mesh.hosts.stream()
                .filter(host -> host.running)
                .map(host -> of(host).line())
                .collect(Collectors.toSet());
    }
}
