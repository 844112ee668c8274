package io.onlink.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.Code;
import io.onlink.monitoring.Board.Panel;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules that keep dashboards portable and readable. */
class DashboardLintTest {
    private static final String DATASOURCE = "${datasource}";

    /** Identifiers of Grafana's units. */
    private static final Set<String> UNITS = Set.of("none", "s", "bytes", "bps", "Bps", "pps", "ops", "percentunit");

    private static final Set<String> KINDS =
            Set.of("stat", "timeseries", "table", "bargauge", "state-timeline", "row", "text");

    private static final Pattern DASHBOARD = Pattern.compile("/d/([a-z-]+)\\?.*");

    private static final Pattern RUNBOOK = Pattern.compile("\\$\\{runbooks}/(Onlink\\w+|\\$\\{__value\\.raw})\\.md");

    /** Metrics of Java and the process that dashboards use. */
    private static final Set<String> FOREIGN =
            Set.of("process_cpu_seconds_total", "process_resident_memory_bytes", "jvm_gc_collection_seconds_sum");

    /** Lines of Grafana's grid that fit below two lines of controls in a window of 800 pixels. */
    private static final int FIRST_SCREEN = 16;

    /** Widths in pixels, as measured in Grafana 12.2 in a window of 1440 pixels with the menu open. */
    private static final double COLUMN = 46.5;

    private static final int LETTER = 7;
    private static final int ICON = 34;
    private static final int MARGINS = 52;

    private static final String GREY = "#8e8e8e";

    private static final Map<String, String> STATES_BY_COLOUR = Map.of(
            "green",
            "ok join installed encrypted answered",
            "yellow",
            "negotiating",
            "orange",
            "lossy flap warn",
            "red",
            "error fail down missing blocked refused failed one_way protocol_4_dropped indirect_only no_keys"
                    + " guard_drops agent_silent route_missing",
            GREY,
            "not_probed off peer_off leave");

    private static final Pattern LABEL = Pattern.compile("\\{\\{(\\w+)}}");

    static List<Board> boards() {
        return Board.all();
    }

    static List<Panel> panels() {
        return Board.allPanels().toList();
    }

    @Test
    void fourDashboardsExist() {
        assertThat(boards())
                .extracting(board -> board.json().text("title"))
                .containsExactlyInAnyOrder(
                        "Onlink / Mesh overview",
                        "Onlink / Node",
                        "Onlink / Peers and paths",
                        "Onlink / Membership and gossip");
        assertThat(boards())
                .allSatisfy(board -> assertThat(board.file().getFileName())
                        .hasToString(board.json().text("uid") + ".json"));
    }

    @ParameterizedTest
    @MethodSource("boards")
    void dashboardIsReadOnly(Board board) {
        assertThat(board.json().number("schemaVersion")).isEqualTo(42);
        assertThat(board.json().at("editable").value()).isEqualTo(false);
        assertThat(board.json().text("description")).isNotBlank();
        assertThat(board.json().map()).doesNotContainKeys("id", "__inputs", "__requires");
        assertThat(board.json().list("tags")).extracting(Yaml::value).containsExactly("onlink");
    }

    @ParameterizedTest
    @MethodSource("boards")
    void dashboardHasFourVariables(Board board) {
        assertThat(board.variables())
                .extracting(variable -> variable.text("name"))
                .containsExactly("datasource", "job", "instance", "runbooks");
        Yaml source = board.variables().get(0);
        assertThat(source.text("type") + source.text("query") + source.text("label"))
                .isEqualTo("datasourceprometheusData source");
        assertThat(source.at("current").map()).isEqualTo(Map.of("text", "default", "value", "default"));
        for (Yaml variable : board.variables().subList(1, 3)) {
            assertThat(variable.text("type")).isEqualTo("query");
            assertThat(variable.text("label")).isIn("Job", "Host");
            assertThat(variable.text("datasource", "uid")).isEqualTo(DATASOURCE);
            boolean single = board.showsOneHost() && variable.text("name").equals("instance");
            assertThat(variable.at("multi").value()).isEqualTo(!single);
            assertThat(variable.at("includeAll").value()).isEqualTo(!single);
            assertThat(variable.text("allValue")).isEqualTo(single ? "" : ".+");
            assertThat(variable.number("refresh")).isEqualTo(2);
        }
        assertThat(board.variables().get(3).text("query")).isEqualTo("https://onlink.example/grafana/runbooks");
    }

    @ParameterizedTest
    @MethodSource("boards")
    void panelsDoNotOverlap(Board board) {
        assertThat(board.elements().map(element -> element.number("id"))).doesNotHaveDuplicates();
        assertNoOverlap(board.json().list("panels"));
        board.elements().forEach(row -> assertNoOverlap(row.list("panels")));
    }

    private static void assertNoOverlap(List<Yaml> panels) {
        Set<String> cells = new HashSet<>();
        for (Yaml panel : panels) {
            assertThat(KINDS).contains(panel.text("type"));
            int left = panel.number("gridPos", "x");
            int top = panel.number("gridPos", "y");
            assertThat(left + panel.number("gridPos", "w")).isBetween(1, 24);
            for (int x = left; x < left + panel.number("gridPos", "w"); x++) {
                for (int y = top; y < top + panel.number("gridPos", "h"); y++) {
                    assertThat(cells.add(x + "," + y))
                            .as("place of %s", panel.text("title"))
                            .isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("panels")
    void panelHasDescriptionAndUnit(Panel panel) {
        assertThat(panel.title()).isNotBlank();
        assertThat(panel.json().text("description")).isNotBlank();
        assertThat(panel.json().text("description")).isNotEqualTo(panel.title());
        assertThat(UNITS).contains(panel.json().text("fieldConfig", "defaults", "unit"));
        assertThat(panel.targets()).isNotEmpty();
        assertThat(panel.json().text("datasource", "uid")).isEqualTo(DATASOURCE);
        assertThat(panel.targets())
                .allSatisfy(
                        target -> assertThat(target.text("datasource", "uid")).isEqualTo(DATASOURCE));
        assertThat(panel.targets()).extracting(target -> target.text("refId")).doesNotHaveDuplicates();
        if (panel.json().text("type").equals("timeseries")) {
            assertThat(panel.targets())
                    .allSatisfy(
                            target -> assertThat(target.text("legendFormat")).isNotBlank());
        }
    }

    @ParameterizedTest
    @MethodSource("panels")
    void titleFitsBesideItsIcons(Panel panel) {
        int icons = panel.json().list("links").isEmpty() ? 1 : 2;
        assertThat(COLUMN * panel.json().number("gridPos", "w"))
                .isGreaterThanOrEqualTo(LETTER * panel.title().length() + ICON * icons + MARGINS);
    }

    /** Each visible annotation has a switch, and each link a button. A third line of controls would hide the graphs. */
    @ParameterizedTest
    @MethodSource("boards")
    void controlsFitIntoTwoLines(Board board) {
        assertThat(board.json().list("annotations", "list"))
                .allSatisfy(
                        annotation -> assertThat(annotation.at("hide").value()).isEqualTo(true));
        assertThat(board.json().list("links")).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void nodeBeginsWithStateAndProblemsOfItsHost() {
        Board node = Board.of("onlink-node");
        assertThat(node.panels().get(0).expressions().get(0)).contains("instance:onlink_state");
        assertThat(firstScreen(node)).contains("Problems");
        assertThat(Board.of("onlink-mesh").panels().get(0).links())
                .singleElement()
                .asString()
                .startsWith("/d/onlink-node?var-instance=${__field.labels.instance}&");
    }

    /** The overview would hide the other hosts, and Node cannot show the choice "All". */
    @ParameterizedTest
    @MethodSource("boards")
    void linksBetweenDashboardsDropTheFilter(Board board) {
        assertThat(board.json().list("links")).isNotEmpty().allSatisfy(link -> {
            assertThat(link.text("url")).matches(DASHBOARD).doesNotContain("instance");
            assertThat(link.at("includeVars").value()).isEqualTo(false);
        });
    }

    /** The metrics have only the names of alerts and codes, so the dashboards carry a copy of their texts. */
    @ParameterizedTest
    @CsvSource({"onlink-node, Problems", "onlink-mesh, Alerts"})
    void everyAlertAndCodeIsExplained(String uid, String title) {
        Map<String, String> texts = new HashMap<>();
        Board.of(uid).panels().stream()
                .filter(panel -> panel.title().equals(title) && panel.is("table"))
                .flatMap(panel -> panel.mappings().stream())
                .forEach(mapping -> mapping.at("options")
                        .map()
                        .forEach((name, result) -> texts.put(name, new Yaml(result).text("text"))));
        // The table shows the text of the code in place of OnlinkHostError.
        AlertRulesTest.rules().stream()
                .filter(rule -> !rule.text("alert").matches("|OnlinkHostError"))
                .forEach(rule -> assertThat(texts.get(rule.text("alert")))
                        .as(rule.text("alert"))
                        .isEqualTo(rule.text("annotations", "summary")));
        assertThat(texts.keySet())
                .containsAll(Stream.of(Code.values()).map(Code::label).toList());
    }

    @ParameterizedTest
    @MethodSource("panels")
    void panelShowsSelectedAgentsOnly(Panel panel) {
        for (Yaml target : panel.targets()) {
            String expression = target.text("expr");
            assertThat(expression).contains("job=~\"$job\"");
            for (Promql.Use use : Promql.series(expression)) {
                assertThat(use.selector())
                        .as("%s in %s", use.name(), expression)
                        .contains("job=~\"$job\"");
                if (!use.name().equals("ALERTS")) {
                    assertThat(use.selector())
                            .as(expression)
                            .contains(
                                    panel.board().showsOneHost()
                                            ? "instance=\"$instance\""
                                            : "instance=~\"$instance\"");
                }
            }
            assertThat(Promql.bareCounters(expression)).as(expression).isEmpty();
            assertThat(Promql.ranges(expression)).as(expression).isSubsetOf("$__rate_interval", "$__range");
            assertThat(Promql.recorded(expression)).isSubsetOf(AlertRulesTest.recorded());
        }
    }

    @ParameterizedTest
    @MethodSource("panels")
    void legendUsesExistingLabels(Panel panel) {
        for (Yaml target : panel.targets()) {
            Matcher named = LABEL.matcher(target.text("legendFormat"));
            while (named.find()) {
                String label = named.group(1);
                assertThat(target.text("expr") + rulesOf(target.text("expr")))
                        .as(panel.toString())
                        .containsPattern("\\b" + label + "\\b");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("panels")
    void panelNamesHostsAndLimitsTheirNumber(Panel panel) {
        for (Yaml target : panel.targets()) {
            assertThat(target.text("legendFormat")).doesNotContain("{{instance}}");
            if (target.text("legendFormat").matches(".*\\{\\{(node|peer|address)}}.*")) {
                assertThat(target.text("expr")).containsPattern("(top|bottom)k\\(1[0-2], .* @ end\\(\\)");
            }
        }
        if (panel.json().list("transformations").stream()
                .anyMatch(one -> one.text("id").equals("groupingToMatrix"))) {
            String hosts = panel.title().replaceFirst(".*\\((\\d) worst\\)", "$1");
            assertThat(panel.targets().get(0).text("expr")).contains("topk(" + hosts + ", ");
            assertThat(panel.defaults().at("custom", "wrapHeaderText").value()).isEqualTo(true);
        }
    }

    @ParameterizedTest
    @MethodSource("panels")
    void panelLinksToExistingRunbooksAndDashboards(Panel panel) {
        for (String url : panel.links()) {
            Matcher dashboard = DASHBOARD.matcher(url);
            if (dashboard.matches()) {
                assertThat(Board.of(dashboard.group(1)).panels()).isNotEmpty();
                continue;
            }
            Matcher runbook = RUNBOOK.matcher(url);
            assertThat(runbook.matches()).as(url).isTrue();
            if (!runbook.group(1).startsWith("$")) {
                assertThat(Files.exists(Yaml.GRAFANA.resolve("runbooks/" + runbook.group(1) + ".md")))
                        .as(url)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("boards")
    void eventsOfHostsAreAnnotations(Board board) {
        assertThat(board.json().list("annotations", "list"))
                .extracting(annotation -> annotation.text("name"))
                .contains("Joins", "Deaths", "Restarts", "Upgrades");
    }

    static List<Panel> graphs() {
        return Board.allPanels().filter(panel -> panel.is("timeseries")).toList();
    }

    static List<Panel> tiles() {
        return Board.allPanels().filter(panel -> panel.is("stat")).toList();
    }

    @Test
    void firstScreenShowsHealthHostsRoutesPacketsAndDrops() {
        assertThat(firstScreen(Board.of("onlink-mesh")))
                .contains("Health", "Hosts up", "Paths between hosts (4 worst)", "Routes", "Packets", "Drops");
    }

    private static List<String> firstScreen(Board board) {
        return board.openPanels().stream()
                .filter(panel ->
                        panel.json().number("gridPos", "y") + panel.json().number("gridPos", "h") <= FIRST_SCREEN)
                .map(Panel::title)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("boards")
    void optionalFeaturesAndDetailsAreCollapsed(Board board) {
        assertThat(board.elements().filter(element -> element.text("type").equals("row")))
                .isNotEmpty()
                .allSatisfy(row -> {
                    assertThat(row.at("collapsed").value()).isEqualTo(true);
                    assertThat(row.list("panels")).isNotEmpty();
                });
        // The panel Drops has a line for each cause, and lists only those that have occurred.
        assertThat(board.openPanels())
                .filteredOn(panel -> !panel.title().equals("Drops"))
                .flatExtracting(Panel::expressions)
                .noneMatch(Pattern.compile("encrypt|relay|netlink|jvm_").asPredicate());
    }

    @Test
    void titlesUseWordsOfNewcomers() {
        assertThat(panels())
                .extracting(Panel::title)
                .noneMatch(Pattern.compile("(?i)\\b(view|verdict|carrier|claim|member|reconcil|drift)")
                        .asPredicate());
    }

    @ParameterizedTest
    @MethodSource("graphs")
    void seriesHaveFixedColours(Panel graph) {
        assertThat(legends(graph)).noneMatch(legend -> graph.colour(legend).isEmpty());
    }

    @Test
    void stateHasOneFittingColourEverywhere() {
        Map<String, Set<String>> colours = new HashMap<>();
        BiConsumer<String, String> add = (state, colour) ->
                colours.computeIfAbsent(state, unused -> new TreeSet<>()).add(colour);
        graphs().forEach(graph -> legends(graph).forEach(legend -> add.accept(legend, graph.colour(legend))));
        Board.allPanels()
                .flatMap(panel -> panel.mappings().stream())
                .filter(mapping -> mapping.text("type").equals("value"))
                .forEach(mapping -> mapping.at("options").map().forEach((value, result) -> {
                    Yaml shown = new Yaml(result);
                    if (!shown.text("color").isEmpty()) {
                        add.accept(value.matches("-?\\d+") ? shown.text("text") : value, shown.text("color"));
                    }
                }));
        assertThat(colours)
                .allSatisfy((state, used) -> assertThat(used).as(state).hasSize(1));
        STATES_BY_COLOUR.forEach((colour, states) -> assertThat(states.split(" ", -1))
                .allSatisfy(state -> assertThat(colours.get(state)).as(state).containsExactly(colour)));
    }

    /** The legends that are known in advance, so neither the names of hosts nor access rules. */
    private static List<String> legends(Panel graph) {
        return graph.targets().stream()
                .flatMap(target -> expanded(target.text("legendFormat"), firstMetric(target.text("expr"))))
                .toList();
    }

    /** An expression that has only a recorded series has the first metric of its rule. */
    private static String firstMetric(String expression) {
        if (!Promql.series(expression).isEmpty()) {
            return Promql.series(expression).get(0).name();
        }
        return AlertRulesTest.rules().stream()
                .filter(rule -> Promql.recorded(expression).contains(rule.text("record")))
                .map(rule -> firstMetric(rule.text("expr")))
                .findFirst()
                .orElseThrow();
    }

    /** The expressions of the recorded series that an expression reads. */
    private static String rulesOf(String expression) {
        return AlertRulesTest.rules().stream()
                .filter(rule -> Promql.recorded(expression).contains(rule.text("record")))
                .map(rule -> rule.text("expr"))
                .collect(Collectors.joining());
    }

    private static Stream<String> expanded(String legend, String series) {
        Matcher label = LABEL.matcher(legend);
        if (!label.find()) {
            return Stream.of(legend);
        }
        return Promql.labelValues(series, label.group(1)).stream()
                .filter(value -> !label.group(1).matches("node|peer|address|rule|name"))
                .flatMap(value -> expanded(legend.replace(label.group(), value), series));
    }

    @ParameterizedTest
    @MethodSource("graphs")
    void counterWithoutEventsShowsZero(Panel graph) {
        // A share or a duration has no value without events.
        if (!graph.defaults().text("unit").matches("s|percentunit")) {
            assertThat(graph.expressions()).anyMatch(expression -> !Promql.hidesZeros(expression));
            assertThat(graph.defaults().number("custom", "lineWidth"))
                    .as("a bar of height 0 is invisible")
                    .isPositive();
            assertThat(graph.defaults().at("custom").map())
                    .as("zeros alone get an axis up to 100")
                    .containsKey("axisSoftMax");
        }
    }

    /** Without the mapping, Grafana uses the colour of the lowest threshold, which is mostly green. */
    @ParameterizedTest
    @MethodSource("tiles")
    void tileWithoutDataIsGrey(Panel tile) {
        assertThat(tile.mappings())
                .filteredOn(mapping -> mapping.text("options", "match").equals("null+nan"))
                .extracting(mapping -> mapping.text("options", "result", "color"))
                .containsExactly(GREY);
    }

    /** Grafana shows the last value of a series even if that series has ended long ago. */
    @ParameterizedTest
    @MethodSource("panels")
    void legendShowsNoLastValue(Panel panel) {
        assertThat(panel.json().list("options", "legend", "calcs"))
                .extracting(Yaml::value)
                .doesNotContain("last", "lastNotNull");
    }

    @ParameterizedTest
    @MethodSource("panels")
    void presentStateLeavesOutStaleHosts(Panel panel) {
        assertThat(panel.targets())
                .filteredOn(target -> Boolean.TRUE.equals(target.at("instant").value()))
                .extracting(target -> target.text("expr"))
                .filteredOn(Promql::readsLastSample)
                .allMatch(expression -> expression.contains("instance:onlink_stale"));
    }

    @Test
    void unreachableHostGetsNoZero() {
        assertThat(panels())
                .filteredOn(panel -> !panel.title().matches("State|Down|Hosts down"))
                .flatExtracting(Panel::expressions)
                .noneMatch(Pattern.compile("vector\\(|count\\(up\\{[^}]*}( unless [^}]*})?\\)")
                        .asPredicate());
    }

    /** The job "All" matches every job of a Prometheus. */
    @Test
    void otherExportersDoNotCountAsHosts() {
        assertThat(Board.expressions())
                .flatExtracting(Promql::series)
                .filteredOn(use -> use.name().equals("up"))
                .allMatch(use -> use.selector().contains("job=~\"onlink.*\""));
    }

    @Test
    void panelsReadOnlyExistingMetrics() {
        Set<String> drawn = new TreeSet<>();
        Board.expressions()
                .forEach(expression -> Promql.series(expression).forEach(use -> drawn.add(Promql.family(use.name()))));
        Set<String> unknown = new TreeSet<>(drawn);
        unknown.removeAll(Promql.catalogue());
        unknown.removeAll(Set.of("up", "ALERTS"));
        FOREIGN.forEach(series -> unknown.remove(Promql.family(series)));
        assertThat(unknown).isEmpty();
    }

    @Test
    void valueNamesAreUnique() {
        assertThat(panels())
                .allSatisfy(panel -> panel.json()
                        .list("fieldConfig", "defaults", "mappings")
                        .forEach(mapping -> {
                            if (mapping.text("type").equals("value")) {
                                Map<String, Object> options =
                                        mapping.at("options").map();
                                assertThat(options.values())
                                        .extracting(option -> new Yaml(option).text("text"))
                                        .doesNotHaveDuplicates();
                            }
                        }));
    }
}
