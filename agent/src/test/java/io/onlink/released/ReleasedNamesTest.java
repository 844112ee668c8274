package io.onlink.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.cli.OnlinkCommand;
import io.onlink.core.status.Code;
import io.onlink.feature.services.Listing;
import io.onlink.observe.history.HistoryEvent;
import io.onlink.observe.metrics.MetricTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedNamesTest {
    private static final Pattern OPTIONS = Pattern.compile("(?m)^ +(?:(-\\w), )?(--[a-z-]+|-\\w)(?=[=\\[ ]|$)");
    private static final Pattern SUBCOMMANDS = Pattern.compile("(?m)^  ([a-z-]+) ");
    private static final Pattern METRIC = Pattern.compile("(?m)^\\| `(\\w+)` \\| (\\w+) \\| (.*?) \\| ");
    private static final Pattern ALERT = Pattern.compile("(?m)^ *- alert: (\\w+)$");

    private static final Pattern SWITCHES = Pattern.compile("--(all|apply|brief|check|dry-run|fix|force|grants|json"
            + "|keep-key|metrics|open-firewall|renew|replace|undo|until-restart|watch|yes)");

    /**
     * The test that tries each released flag skips the commands that match this pattern. That test adds an unknown flag
     * to keep a command from acting; if {@code reset --yes} overlooked it, the test machine would be reset. Likewise,
     * {@code containers --follow} would follow the containers of that machine for ever.
     */
    private static final Pattern NOT_RUN =
            Pattern.compile("onlink (authority .*|reset --yes|containers --follow|.* -h|.* --help)");

    private static final String INVITATION =
            "onlink-secret-invitation-1,seed=192.0.2.2,overlay-cidr=10.42.0.0/16,insecure=true,sum=bb226129";

    @TempDir
    private Path directory;

    /**
     * Checks that each command still accepts the flags of earlier releases. Each run gets one such flag and an unknown
     * flag, which keeps the command from acting. The command must object to the unknown flag only. The subcommands of
     * {@code onlink authority} are skipped: they take no agent settings, and AuthorityCommandTest uses all their flags.
     *
     * <p>A command that overlooks the unknown flag must not change this machine either. The commands {@code names} and
     * {@code forget} need a running agent, and find none. {@code set} and {@code unset} get a temporary settings file
     * and {@code --dry-run}. {@code bridge} and {@code hide-links} find neither settings nor state files. {@code drain}
     * and {@code token} find no agent, and no token has the temporary settings file.
     */
    @Test
    void commandsAndOptions() throws IOException {
        Path settings = Files.writeString(directory.resolve("set.yaml"), "subnet: 10.42.1.0/24\n");
        for (String line : Released.names("commands.txt")) {
            String[] words = line.split(" ", -1);
            String flag = words[words.length - 1];
            if (words.length >= 3
                    && flag.startsWith("-")
                    && !NOT_RUN.matcher(line).matches()) {
                List<String> arguments = new ArrayList<>(List.of(words).subList(1, words.length - 1));
                arguments.addAll(
                        switch (words[1]) {
                            case "explain" -> List.of("10.42.2.7");
                            case "remove", "ping" -> List.of("b");
                            case "token" ->
                                switch (words[2]) {
                                    case "create" -> List.of("web-*");
                                    case "revoke" -> List.of("00000000");
                                    default -> List.<String>of();
                                };
                            case "bridge", "hide-links" ->
                                flag.equals("--state-dir") ? List.<String>of() : List.of("--state-dir=" + directory);
                            case "monitoring" -> List.of(directory.toString());
                            case "network" -> List.of("docker");
                            case "init" -> List.of("--node-ip=192.0.2.1", "--overlay-cidr=10.42.0.0/16");
                            case "set" -> List.of("--dry-run", "--config=" + settings);
                            case "unset" -> List.of("mtu", "--dry-run", "--config=" + settings);
                            default -> List.<String>of();
                        });
                arguments.add(flag);
                if (line.matches("onlink (set|unset) --config")) {
                    // Without a settings file, "onlink set" and "onlink unset" end before they look at their flags.
                    arguments.add(settings.toString());
                } else if (flag.equals("-c") || flag.equals("--expires")) {
                    arguments.add("1");
                } else if (flag.equals("--webhook") || flag.equals("--alertmanager")) {
                    arguments.add("http://192.0.2.9:9093");
                } else if (!SWITCHES.matcher(flag).matches()) {
                    arguments.add(
                            flag.equals("-o")
                                    ? "json"
                                    : directory.resolve("value").toString());
                }
                arguments.add("--never-released=1");
                // With --json, a command repeats its error message as a JSON object, so lines that start with "{" are
                // skipped.
                assertThat(run(arguments, ExitException.CONFIG).lines())
                        .filteredOn(error -> error.contains("no such flag") && !error.startsWith("{"))
                        .as(line)
                        .singleElement()
                        .asString()
                        .contains("--never-released");
            }
        }
    }

    @Test
    void helpListsCommandsAndOptions() {
        List<String> names = new ArrayList<>();
        addCommand(names, List.of());
        // The help leaves out the settings for tuning. The commands still accept them, as the test above shows.
        List<String> hidden = Stream.of(Setting.values())
                .filter(Setting::isTuning)
                .map(setting -> " " + setting.flag())
                .toList();
        assertThat(names)
                .containsAll(Released.names("commands.txt").stream()
                        .filter(name -> hidden.stream().noneMatch(name::endsWith))
                        .toList());
    }

    /**
     * Adds to {@code names} the {@code onlink} subcommand that {@code words} spell, and the options and subcommands
     * that its help lists.
     */
    private void addCommand(List<String> names, List<String> words) {
        // The output of --help lists the options, then the subcommands in groups with headings, and then examples.
        String[] help = help(words).split("\nExamples:\n", 2)[0].split("\n\n[A-Z][a-z ]+:\n", 2);
        String command = String.join(" ", words);
        names.add(("onlink " + command).strip());
        OPTIONS.matcher(help[0])
                .results()
                .flatMap(option -> Stream.of(option.group(1), option.group(2)))
                .filter(option -> option != null)
                .forEach(option -> names.add(("onlink " + command).strip() + " " + option));
        if (help.length == 2) {
            for (MatchResult subcommand : SUBCOMMANDS.matcher(help[1]).results().toList()) {
                List<String> more = new ArrayList<>(words);
                more.add(subcommand.group(1));
                addCommand(names, more);
            }
        }
    }

    private String help(List<String> words) {
        List<String> arguments = new ArrayList<>(words);
        arguments.addAll(List.of("--help", "--all"));
        return run(arguments, 0);
    }

    /** Runs {@code onlink} with the arguments, checks its exit status, and returns its stdout and stderr together. */
    private String run(List<String> arguments, int expectedStatus) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        InputStream in = System.in;
        PrintStream out = System.out;
        PrintStream err = System.err;
        System.setIn(new ByteArrayInputStream(INVITATION.getBytes(UTF_8)));
        System.setOut(new PrintStream(output, true, UTF_8));
        System.setErr(System.out);
        try {
            int status = new OnlinkCommand(config -> 0)
                    .run(
                            arguments.toArray(String[]::new),
                            Map.of(
                                    "ONLINK_CONFIG",
                                    directory.resolve("onlink.yaml").toString(),
                                    "ONLINK_RUN_DIR",
                                    directory.toString()));
            assertThat(status).as("%s: %s", arguments, output.toString(UTF_8)).isEqualTo(expectedStatus);
        } finally {
            System.setIn(in);
            System.setOut(out);
            System.setErr(err);
        }
        return output.toString(UTF_8);
    }

    @Test
    void settingsWorkAsFlagsVariablesAndFile() throws Exception {
        for (String line : Released.names("settings.txt")) {
            List<String> flags = new ArrayList<>(List.of("--config=/dev/null"));
            Map<String, String> variables = new HashMap<>(Map.of("ONLINK_CONFIG", "/dev/null"));
            List<String> yaml = new ArrayList<>();
            List<String> keys = new ArrayList<>();
            for (String setting : (line.contains("subnet=") ? line : line + " subnet=10.42.1.0/24").split(" ", -1)) {
                String[] parts = setting.split("=", 2);
                keys.add(parts[0]);
                flags.add("--" + setting);
                variables.put("ONLINK_" + parts[0].toUpperCase(Locale.ROOT).replace('-', '_'), parts[1]);
                yaml.add(parts[0] + ": " + parts[1]);
            }
            Path file = Files.write(directory.resolve("settings.yaml"), yaml);
            assertThat(givenKeys(flags, Map.of())).containsAll(keys);
            assertThat(givenKeys(List.of(), variables)).containsAll(keys);
            assertThat(givenKeys(List.of("--config=" + file), Map.of())).containsAll(keys);
        }
    }

    private static Stream<String> givenKeys(List<String> flags, Map<String, String> variables) throws ConfigException {
        return FreshHost.reader().read(flags, variables).effective().stream()
                .filter(one -> !one.isDefault())
                .map(one -> one.setting().key());
    }

    @Test
    void changesInTheHistory() {
        assertThat(Stream.of(HistoryEvent.What.values()).map(HistoryEvent.What::word))
                .containsAll(Released.names("history-changes.txt"));
    }

    @Test
    void statesOfServiceInstances() {
        assertThat(Stream.of(Listing.State.values()).map(Listing.State::label))
                .containsAll(Released.names("service-states.txt"));
    }

    @Test
    void problemCodes() {
        assertThat(Stream.of(Code.values()).map(Code::label)).containsAll(Released.names("problem-codes.txt"));
    }

    /**
     * The JSON fields in {@code json-rare.txt} appear only in agent states that {@link ReleasedAgentIT} does not reach,
     * so this test looks for their names in the source code of the classes that write them.
     */
    @Test
    void rareJsonFields() throws IOException {
        assertInSources("json-rare.txt", "put|of|object");
    }

    /**
     * The labels in {@code status-rare.txt} appear in {@code onlink status} only in agent states that
     * {@link ReleasedAgentIT} does not reach, so this test looks for them in the source code that prints them.
     */
    @Test
    void rareStatusLabels() throws IOException {
        assertInSources("status-rare.txt", "fact");
    }

    /**
     * Checks the file {@code list}, in which each line has a class name followed by strings. The source code of that
     * class must pass each string to a method whose name matches the regular expression {@code methods}.
     */
    private static void assertInSources(String list, String methods) throws IOException {
        for (String line : Released.names(list)) {
            List<String> words = List.of(line.split(" ", -1));
            try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
                Path source = files.filter(file -> file.endsWith(words.get(0) + ".java"))
                        .findAny()
                        .orElseThrow();
                String code = Files.readString(source);
                assertThat(words.subList(1, words.size()))
                        .allMatch(field -> Pattern.compile("\\.(" + methods + ")\\(([^;]*,)?\\s*\"" + field + "\",")
                                .matcher(code)
                                .find());
            }
        }
    }

    @Test
    void environmentVariables() throws IOException {
        List<String> settings =
                Arrays.stream(Setting.values()).map(Setting::variable).toList();
        String launcher = Files.readString(Path.of("src", "main", "launcher", "onlink"));
        assertThat(Released.names("environment.txt"))
                .allMatch(name -> settings.contains(name) || launcher.contains("${" + name + ":-}"));
    }

    @Test
    void metricsTypesAndLabels() {
        List<String> names = new ArrayList<>();
        METRIC.matcher(MetricTable.render()).results().forEach(metric -> {
            String name = metric.group(1);
            names.add(name + " " + metric.group(2));
            for (String label : metric.group(3).replace("`", "").split("; ", -1)) {
                String[] values = label.split(": ", 2);
                if (values.length == 1) {
                    names.add(name + " " + label);
                } else {
                    Stream.of(values[1].split(", ", -1))
                            .forEach(value -> names.add(name + " " + values[0] + "=" + value));
                }
            }
        });
        assertThat(names).containsAll(Released.names("metrics.txt"));
    }

    /**
     * Ansible silently ignores an inventory variable that no task reads, so the role must still use each variable of
     * earlier releases.
     */
    @Test
    void ansibleRoleReadsItsVariables() throws IOException {
        Path role = Path.of("..", "deploy", "ansible", "roles", "onlink");
        Path defaults = role.resolve("defaults/main.yml");
        StringBuilder uses = new StringBuilder();
        try (Stream<Path> files = Files.walk(role)) {
            for (Path file : files.filter(one -> Files.isRegularFile(one) && !one.equals(defaults))
                    .toList()) {
                uses.append(Files.readString(file));
            }
        }
        for (String name : Released.names("ansible-variables.txt")) {
            assertThat(defaults).content().containsPattern("(?m)^" + name + ":");
            assertThat(uses.toString()).containsPattern("\\b" + name + "\\b");
        }
    }

    @Test
    void alerts() throws IOException {
        String rules = Files.readString(Path.of("..", "grafana", "alerts", "onlink.rules.yml"));
        assertThat(ALERT.matcher(rules).results().map(alert -> alert.group(1)))
                .containsAll(Released.names("alerts.txt"));
    }
}
