package io.onlink.monitoring;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds metrics and selectors in PromQL expressions. */
final class Promql {
    private static final Path METRICS = Path.of("src/test/resources/metrics.txt");
    private static final Pattern SERIES =
            Pattern.compile("(?<![\\w:$\"])(up|ALERTS|(?:onlink|process|jvm)_[a-z0-9_]+)(?![\\w(:])(\\{[^}]*})?");
    private static final Pattern RECORDED = Pattern.compile("\\b(?:job|instance):[a-z0-9_:]+");
    private static final Pattern COUNTED =
            Pattern.compile("(?<![\\w:$\"])((?:onlink|process|jvm)_[a-z0-9_]+_(?:total|bucket|sum|count))(?![\\w:])");

    private Promql() {}

    /** A metric in an expression, with the text in braces after it, or an empty text. */
    record Use(String name, String selector) {}

    static List<Use> series(String expression) {
        List<Use> uses = new ArrayList<>();
        Matcher matcher = SERIES.matcher(expression);
        while (matcher.find()) {
            uses.add(new Use(matcher.group(1), matcher.group(2) == null ? "" : matcher.group(2)));
        }
        return uses;
    }

    /** Whether the expression selects a scraped series without a range. */
    static boolean readsLastSample(String expression) {
        return SERIES.matcher(expression)
                .results()
                .anyMatch(use -> !use.group(1).equals("ALERTS") && !expression.startsWith("[", use.end()));
    }

    /** The recorded series in an expression. */
    static Set<String> recorded(String expression) {
        return RECORDED.matcher(expression)
                .results()
                .map(found -> found.group())
                .collect(Collectors.toSet());
    }

    /** Counters and histogram series that are used without rate, increase or a difference to their own past. */
    static List<String> bareCounters(String query) {
        String expression = query.replaceAll("clamp_min\\((\\w+(?:\\{[^}]*})?) - \\1 offset \\S+, 0\\)", "0");
        List<String> bare = new ArrayList<>();
        Matcher matcher = COUNTED.matcher(expression);
        while (matcher.find()) {
            if (!expression
                    .substring(0, matcher.start())
                    .matches("(?s).*\\b(rate|irate|increase|changes|resets)\\($")) {
                bare.add(matcher.group(1));
            }
        }
        return bare;
    }

    /** The ranges in brackets. */
    static Set<String> ranges(String expression) {
        return Pattern.compile("\\[([^\\]]*)]")
                .matcher(expression)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The metric families that the agent exports. */
    static Set<String> catalogue() {
        return Yaml.text(METRICS)
                .lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" ", -1)[2])
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The values that a label of the series has in an agent without peers. */
    static Set<String> labelValues(String series, String label) {
        return Pattern.compile("(?m)^" + series + "\\{.*\\b" + label + "=\"([^\"]*)")
                .matcher(Yaml.text(METRICS))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether the expression leaves out the series that are 0. */
    static boolean hidesZeros(String expression) {
        return expression.endsWith(" > 0") || expression.endsWith(" > 0)");
    }

    /** The family of a series: its name without a histogram suffix. */
    static String family(String series) {
        return series.replaceFirst("_(bucket|sum|count)$", "");
    }
}
