package io.onlink.monitoring;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A dashboard.
 *
 * @param file where it is
 * @param json its content
 */
record Board(Path file, Yaml json) {
    private static final List<Board> ALL = Yaml.files("dashboards", ".json").stream()
            .map(file -> new Board(file, Yaml.read(file)))
            .toList();

    static List<Board> all() {
        return ALL;
    }

    static Board of(String uid) {
        return ALL.stream()
                .filter(board -> board.file.endsWith(uid + ".json"))
                .findFirst()
                .orElseThrow();
    }

    /** Whether this is the dashboard Node. The others show any number of hosts. */
    boolean showsOneHost() {
        return json.text("uid").equals("onlink-node");
    }

    Panel panel(String title) {
        return panels().stream()
                .filter(panel -> panel.title().equals(title))
                .findFirst()
                .orElseThrow();
    }

    /** A panel, but not a row. */
    record Panel(Board board, Yaml json) {
        String title() {
            return json.text("title");
        }

        boolean is(String type) {
            return json.text("type").equals(type);
        }

        Yaml defaults() {
            return json.at("fieldConfig", "defaults");
        }

        List<String> expressions() {
            return targets().stream().map(target -> target.text("expr")).toList();
        }

        /** The value mappings of all fields. */
        List<Yaml> mappings() {
            List<Yaml> mappings = new ArrayList<>(defaults().list("mappings"));
            overridden("mappings", matcher -> true).forEach(value -> mappings.addAll(value.list()));
            return mappings;
        }

        /** The targets of the links in the title, and of the links on values. */
        List<String> links() {
            List<Yaml> links = new ArrayList<>(json.list("links"));
            links.addAll(defaults().list("links"));
            overridden("links", matcher -> true).forEach(value -> links.addAll(value.list()));
            return links.stream().map(link -> link.text("url")).toList();
        }

        /** The fixed colour of the series with this legend; empty if Grafana chooses one. */
        String colour(String legend) {
            return overridden("color", matcher -> matches(matcher, legend))
                    .map(colour -> colour.text("fixedColor"))
                    .reduce("", (earlier, later) -> later);
        }

        private static boolean matches(Yaml matcher, String legend) {
            String wanted = matcher.text("options");
            return matcher.text("id").equals("byRegexp")
                    ? legend.matches(wanted.substring(1, wanted.length() - 1))
                    : legend.equals(wanted);
        }

        private Stream<Yaml> overridden(String id, Predicate<Yaml> matcher) {
            return json.list("fieldConfig", "overrides").stream()
                    .filter(override -> matcher.test(override.at("matcher")))
                    .flatMap(override -> override.list("properties").stream())
                    .filter(property -> property.text("id").equals(id))
                    .map(property -> property.at("value"));
        }

        List<Yaml> targets() {
            return json.list("targets");
        }

        @Override
        public String toString() {
            return board + " / " + title();
        }
    }

    /** All rows and panels. A collapsed row contains its panels, while those of an open row follow it. */
    Stream<Yaml> elements() {
        return json.list("panels").stream()
                .flatMap(outer -> Stream.concat(Stream.of(outer), outer.list("panels").stream()));
    }

    /** The panels, also those in collapsed rows. */
    List<Panel> panels() {
        return withoutRows(elements());
    }

    /** The panels that are shown without a click. */
    List<Panel> openPanels() {
        return withoutRows(json.list("panels").stream());
    }

    private List<Panel> withoutRows(Stream<Yaml> elements) {
        return elements.filter(panel -> !panel.text("type").equals("row"))
                .map(panel -> new Panel(this, panel))
                .toList();
    }

    static Stream<Panel> allPanels() {
        return all().stream().flatMap(board -> board.panels().stream());
    }

    List<Yaml> variables() {
        return json.list("templating", "list");
    }

    /** All expressions of all panels. */
    static List<String> expressions() {
        List<String> expressions = new ArrayList<>();
        allPanels().forEach(panel -> panel.targets().forEach(target -> expressions.add(target.text("expr"))));
        return expressions;
    }

    /** The expression with its variables replaced, for all agents of the job onlink. */
    static String substituted(String expression, String rateInterval) {
        return expression
                .replace("instance=\"$instance\"", "instance=~\"$instance\"")
                .replace("$__rate_interval", rateInterval)
                .replace("$__range", "10m")
                .replace("$job", "onlink")
                .replace("$instance", ".+");
    }

    @Override
    public String toString() {
        return file.getFileName().toString();
    }
}
