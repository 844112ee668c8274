package io.onlink.monitoring;

import java.util.stream.Collectors;

/** Renders the alert rules as the table in docs/reference/alerts.md. */
public final class AlertTable {
    private AlertTable() {}

    /** The table in Markdown, with a line end after each row. */
    public static String markdown() {
        return "| alert | severity | fires after | meaning |\n|---|---|---|---|\n"
                + AlertRulesTest.alerts().stream().map(AlertTable::row).collect(Collectors.joining());
    }

    private static String row(Yaml alert) {
        String name = alert.text("alert");
        String after = alert.text("for").equals("0m") ? "at once" : alert.text("for");
        return "| [" + name + "](../../grafana/runbooks/" + name + ".md) | " + alert.text("labels", "severity") + " | "
                + after + " | " + alert.text("annotations", "summary") + " |\n";
    }
}
