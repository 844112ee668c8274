package io.onlink.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.cli.Commands;
import io.onlink.cli.OnlinkCommand;
import io.onlink.config.Setting;
import io.onlink.observe.metrics.MetricTable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReleasedNamesTest {
    private static final Pattern OPTIONS = Pattern.compile("(?m)^ +(?:(-\\w), )?(--[a-z-]+|-\\w)(?=[= ]|$)");
    private static final Pattern SUBCOMMANDS = Pattern.compile("(?m)^  ([a-z]+) ");
    private static final Pattern METRIC = Pattern.compile("(?m)^\\| `(\\w+)` \\| (\\w+) \\| (.*?) \\| ");
    private static final Pattern ALERT = Pattern.compile("(?m)^ *- alert: (\\w+)$");

    @Test
    void commandsAndOptions() {
        List<String> names = new ArrayList<>();
        addCommand(names, List.of());
        assertThat(names).containsAll(Released.names("commands.txt"));
    }

    /** Adds a command, its options and its subcommands, as its help lists them. */
    private static void addCommand(List<String> names, List<String> words) {
        String[] help = help(words).split("\nCommands:\n", 2);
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

    private static String help(List<String> words) {
        List<String> arguments = new ArrayList<>(words);
        arguments.add("--help");
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream original = System.out;
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            Commands commands =
                    new Commands(() -> "", config -> 0, place -> 0, (config, fix, json, out) -> 0, config -> List.of());
            int status = new OnlinkCommand(commands).run(arguments.toArray(String[]::new), Map.of());
            assertThat(status).as("%s", arguments).isZero();
        } finally {
            System.setOut(original);
        }
        return output.toString(UTF_8);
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

    @Test
    void alerts() throws IOException {
        String rules = Files.readString(Path.of("..", "grafana", "alerts", "onlink.rules.yml"));
        assertThat(ALERT.matcher(rules).results().map(alert -> alert.group(1)))
                .containsAll(Released.names("alerts.txt"));
    }
}
