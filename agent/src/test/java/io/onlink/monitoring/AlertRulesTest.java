package io.onlink.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Alert rules and runbooks are complete and use existing metrics. */
class AlertRulesTest {
    private static final Yaml RULES = Yaml.read(Yaml.GRAFANA.resolve("alerts/onlink.rules.yml"));
    private static final String HOME = "https://onlink.example/grafana/runbooks/";

    static List<Yaml> rules() {
        return RULES.list("groups").stream()
                .flatMap(group -> group.list("rules").stream())
                .toList();
    }

    static List<Yaml> alerts() {
        return rules().stream().filter(rule -> rule.map().containsKey("alert")).toList();
    }

    static Set<String> recorded() {
        return rules().stream()
                .filter(rule -> rule.map().containsKey("record"))
                .map(rule -> rule.text("record"))
                .collect(Collectors.toSet());
    }

    /** That rule reads the alerts of all others. */
    @Test
    void alertForAllOtherErrorsIsTheLastRule() {
        assertThat(rules()).last().extracting(rule -> rule.text("alert")).isEqualTo("OnlinkHostError");
    }

    @ParameterizedTest
    @MethodSource("alerts")
    void alertHasAllFields(Yaml alert) {
        String name = alert.text("alert");
        assertThat(name).matches("Onlink[A-Z][A-Za-z0-9]+");
        assertThat(alert.map().keySet()).containsExactly("alert", "expr", "for", "labels", "annotations");
        assertThat(alert.text("for")).matches("\\d+[mh]");
        assertThat(alert.at("labels").map().keySet()).containsExactly("severity");
        assertThat(alert.text("labels", "severity")).isIn("critical", "warning", "info");
        assertThat(alert.at("annotations").map().keySet()).containsExactly("summary", "description", "runbook_url");
        assertThat(alert.text("annotations", "summary")).endsWith(".").doesNotContain("{{");
        assertThat(alert.text("annotations", "description")).containsPattern("\\{\\{|no other alert");
        assertThat(alert.text("annotations", "runbook_url")).isEqualTo(HOME + name + ".md");
    }

    @Test
    void alertsUseExistingMetrics() {
        Set<String> recorded = recorded();
        Set<String> unknown = new TreeSet<>();
        for (Yaml rule : rules()) {
            Promql.series(rule.text("expr")).forEach(use -> unknown.add(Promql.family(use.name())));
            assertThat(recorded).containsAll(Promql.recorded(rule.text("expr")));
            assertThat(Promql.bareCounters(rule.text("expr"))).isEmpty();
        }
        unknown.removeAll(Promql.catalogue());
        unknown.removeAll(Set.of("up", "ALERTS", "process_start_time_seconds"));
        assertThat(unknown).isEmpty();
    }

    /** Without a staleness marker, Prometheus repeats the last sample of a series for five minutes. */
    @ParameterizedTest
    @MethodSource("alerts")
    void alertIgnoresStaleSamples(Yaml alert) {
        String expression = alert.text("expr");
        if (Promql.readsLastSample(expression)) {
            assertThat(expression).contains("instance:onlink_stale");
            assertThat(alert.text("for"))
                    .as("a sample is stale only after 90 s")
                    .isNotIn("0m", "1m");
        }
    }

    @Test
    void nothingReadsTheClockOfAHost() {
        assertThat(Stream.concat(rules().stream().map(rule -> rule.text("expr")), Board.expressions().stream()))
                .noneMatch(expression -> expression.contains("_timestamp_seconds"))
                .noneMatch(expression -> expression.contains("time()") && expression.contains("process_start_time"));
    }

    @Test
    void everyAlertHasARunbook() {
        assertThat(Yaml.files("runbooks", ".md"))
                .extracting(file -> file.getFileName().toString().replace(".md", ""))
                .filteredOn(name -> name.startsWith("Onlink"))
                .containsExactlyInAnyOrderElementsOf(
                        alerts().stream().map(alert -> alert.text("alert")).toList());
    }

    static List<Path> runbooks() {
        return Yaml.files("runbooks", ".md");
    }

    @ParameterizedTest
    @MethodSource("runbooks")
    void runbookHasFourSections(Path runbook) {
        String text = Yaml.text(runbook);
        assertThat(text).startsWith("# " + runbook.getFileName().toString().replace(".md", "\n"));
        assertThat(text.lines().filter(line -> line.startsWith("## ")))
                .containsExactly("## Meaning", "## Impact", "## Diagnosis", "## Fix");
        String check = text.substring(text.indexOf("## Diagnosis"), text.indexOf("## Fix"));
        assertThat(check).containsPattern("(?m)^    \\S");
        assertThat(text.lines()).allMatch(line -> line.length() <= 120 || line.startsWith("    "));
    }

    /** The HTTP address depends on the settings; the socket always exists. */
    @ParameterizedTest
    @MethodSource("runbooks")
    void runbookCommandsUseTheSocket(Path runbook) {
        String socket = "--unix-socket " + Setting.RUN_DIR.defaultText() + "/onlink.sock http://agent/";
        assertThat(commands(runbook)).noneMatch(command -> command.contains("127.0.0.1"));
        assertThat(commands(runbook))
                .filteredOn(command -> command.startsWith("curl ") && !command.contains("PROMETHEUS"))
                .allSatisfy(command -> assertThat(command).contains(socket));
        assertThat(commands(runbook)).noneMatch(command -> command.matches(".*[^&]&([^&].*)?"));
    }

    /** The commands of a runbook: its indented lines. */
    static List<String> commands(Path runbook) {
        return Yaml.text(runbook)
                .lines()
                .filter(line -> line.startsWith("    "))
                .map(String::strip)
                .toList();
    }

    @Test
    void everyAlertHasTests() {
        List<Yaml> tests =
                Yaml.read(Yaml.GRAFANA.resolve("alerts/onlink.test.yml")).list("tests");
        List<String> names = tests.stream().map(test -> test.text("name")).toList();
        for (Yaml alert : alerts()) {
            String name = alert.text("alert");
            assertThat(names)
                    .anyMatch(test -> test.startsWith(name + " fires"))
                    .anyMatch(test -> test.startsWith(name + " is silent"));
        }
        assertThat(tests)
                .allSatisfy(test -> assertThat(test.map())
                        .isInstanceOf(Map.class)
                        .containsKeys("name", "input_series", "promql_expr_test"));
    }
}
