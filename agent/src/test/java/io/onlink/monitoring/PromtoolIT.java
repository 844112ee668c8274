package io.onlink.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.Code;
import io.onlink.monitoring.Board.Panel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks alert rules and the panel expressions with promtool. */
@Tag("netns")
@Timeout(600)
class PromtoolIT {
    private static final Path ALERTS = Yaml.GRAFANA.resolve("alerts");

    @TempDir
    private Path work;

    @Test
    void alertRulesAreValid() {
        assertThat(Tool.promtool(ALERTS, "", "check", "rules", "--lint-fatal", "onlink.rules.yml"))
                .contains("SUCCESS: " + AlertRulesTest.rules().size() + " rules found");
    }

    /** Both examples load the rules, and give each agent its own instance. */
    @Test
    void documentedScrapeConfigurationsAreValid() throws IOException {
        List<String> examples = Pattern.compile("(?s)```yaml\\n(.*?)```")
                .matcher(Yaml.text(Yaml.GRAFANA.resolve("../docs/monitoring.md"))
                        + Yaml.text(Yaml.GRAFANA.resolve("../docs/reference/metrics.md")))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(examples).hasSize(2);
        Files.copy(ALERTS.resolve("onlink.rules.yml"), work.resolve("onlink.rules.yml"));
        for (String example : examples) {
            Files.writeString(work.resolve("prometheus.yml"), example);
            assertThat(Tool.promtool(work, "", "check", "config", "prometheus.yml"))
                    .contains("SUCCESS");
            Yaml agents = Yaml.parse(example).list("scrape_configs").get(0);
            assertThat(agents.text("job_name")).startsWith("onlink");
            assertThat(agents.list("static_configs"))
                    .allSatisfy(targets ->
                            assertThat(targets.text("labels", "instance")).isNotBlank());
        }
    }

    /** Two meshes of two agents each under "All"; the second diverges for a while, then an agent cannot probe. */
    @Test
    void severalMeshesAreJudgedSeparately() throws IOException {
        StringBuilder test = begin("1m");
        for (String agent : List.of("a", "b", "w", "x")) {
            String job = agent.compareTo("c") < 0 ? "onlink" : "onlink-west";
            String labels = "{job=\"" + job + "\", instance=\"" + agent + "\"";
            series(test, "up" + labels + "}", "1x30");
            series(test, "onlink_probe_up" + labels + "}", agent.equals("a") ? "1x23 0x7" : "1x30");
            series(
                    test,
                    "onlink_membership_view_info" + labels + ", hash=\"" + job + "\"}",
                    agent.equals("x") ? "1x10 stale _x10 1x8" : "1x30");
        }
        series(
                test,
                "onlink_membership_view_info{job=\"onlink-west\", instance=\"x\", hash=\"other\"}",
                "_x11 1x10 stale");
        test.append("    promql_expr_test:\n");
        Panel agreement = Board.of("onlink-gossip").panel("Hosts agree");
        expect(test, agreement, "5m", 1);
        expect(test, agreement, "20m", 2);
        expectHealth(test, "5m", "ok");
        expectHealth(test, "20m", "hosts disagree");
        expectHealth(test, "27m", "not probing");
        Files.writeString(work.resolve("meshes.yml"), test);
        assertThat(Tool.promtool(work, "", "test", "rules", "meshes.yml")).contains("SUCCESS");
    }

    /** Each host has one error, and nothing else is wrong. */
    @Test
    void everyErrorLeadsToAnAlertAndColoursTheTile() throws IOException {
        List<String> codes =
                Stream.of(Code.values()).map(Code::label).distinct().toList();
        StringBuilder test = begin("1m");
        for (String code : codes) {
            String labels = "{job=\"onlink\", instance=\"" + code + "\"";
            series(test, "up" + labels + "}", "1x10");
            series(test, "onlink_problems" + labels + ", code=\"" + code + "\"}", "1x10");
        }
        test.append("    promql_expr_test:\n");
        expect(test, "count(ALERTS{alertstate=\"firing\"})", "6m", codes.size());
        expectHealth(test, "1m", "error: .*");
        Files.writeString(work.resolve("codes.yml"), test);
        assertThat(Tool.promtool(work, "", "test", "rules", "codes.yml")).contains("SUCCESS");
    }

    /** The instance does not return after a reboot. The rules run twice an hour here, so that two days pass quickly. */
    @Test
    void alertForServiceLastsLongerThanOneDay() throws IOException {
        StringBuilder test = begin("30m");
        String labels = "{job=\"onlink\", instance=\"b\"";
        series(test, "up" + labels + "}", "1x110");
        series(test, "onlink_node_info" + labels + ", node=\"b\"}", "1x110");
        series(test, "onlink_build_info" + labels + ", version=\"0.8.0\"}", "1x110");
        series(test, "onlink_service_instances" + labels + ", name=\"db\"}", "1 1 stale");
        test.append("    promql_expr_test:\n");
        String firing = "count(ALERTS{alertname=\"OnlinkServiceDown\", alertstate=\"firing\"}) or vector(0)";
        expect(test, firing, "30m", 0);
        expect(test, firing, "3h", 1);
        expect(test, firing, "47h", 1);
        expect(test, firing, "52h", 0);
        Files.writeString(work.resolve("service.yml"), test);
        assertThat(Tool.promtool(work, "", "test", "rules", "service.yml")).contains("SUCCESS");
    }

    /** Begins a test of the rules, with this time between two samples and between two evaluations. */
    private static StringBuilder begin(String interval) {
        return new StringBuilder("rule_files: [" + ALERTS.toAbsolutePath() + "/onlink.rules.yml]\n")
                .append("evaluation_interval: " + interval + "\ntests:\n")
                .append("  - interval: " + interval + "\n    input_series:\n");
    }

    /** Expects that the text of the overview's first tile matches this pattern. */
    private static void expectHealth(StringBuilder to, String time, String state) {
        String tile = query(Board.of("onlink-mesh").panel("Health"));
        String marked = "label_replace(" + tile + ", \"found\", \"yes\", \"state\", \"" + state + "\")";
        expect(
                to,
                "count(" + marked + " and on (found) label_replace(vector(1), \"found\", \"yes\", \"\", \"\"))",
                time,
                1);
    }

    private static String query(Panel panel) {
        return panel.expressions().get(0).replace("$job", ".+").replace("$instance", ".+");
    }

    private static void series(StringBuilder to, String series, String values) {
        to.append("      - { series: '")
                .append(series)
                .append("', values: '")
                .append(values)
                .append("' }\n");
    }

    private static void expect(StringBuilder to, Panel panel, String time, int value) {
        expect(to, query(panel), time, value);
    }

    private static void expect(StringBuilder to, String expression, String time, int value) {
        to.append("      - eval_time: ")
                .append(time)
                .append("\n        expr: '")
                .append(expression);
        to.append("'\n        exp_samples: [{ labels: '{}', value: ")
                .append(value)
                .append(" }]\n");
    }

    @Test
    void panelExpressionsAreValid() throws IOException {
        List<String> expressions = Board.expressions();
        StringBuilder rules = new StringBuilder("groups:\n  - name: dashboards\n    rules:\n");
        for (int i = 0; i < expressions.size(); i++) {
            rules.append("      - record: panel:").append(i).append("\n        expr: '");
            rules.append(Board.substituted(expressions.get(i), "1m").replace("'", "''"));
            rules.append("'\n");
        }
        Files.writeString(work.resolve("dashboards.yml"), rules);
        assertThat(Tool.promtool(work, "", "check", "rules", "--lint=none", "dashboards.yml"))
                .contains("SUCCESS: " + expressions.size() + " rules found");
    }
}
